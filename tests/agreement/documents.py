"""Reads the waves and prices from the documents that the PDF and Word files are printed from."""

import re
from collections import Counter

from planner.engine.documents.content.blocks import Table
from planner.engine.documents.content.steps import Commands, StepBlock
from tests.agreement.phrases import (
    days,
    downtime,
    methods,
    minutes,
    number,
    plain,
    rollback,
    times,
    vms,
)
from tests.documents.corpus import texts_of

WAVE_TITLE = re.compile(r"(?:\d+\.? )?((?:Wave|Move) .*)")


def blocks(document, kind):
    return [
        block for section in document.sections for block in section.body if isinstance(block, kind)
    ]


def rows(document, *labels):
    """Yield the group heading and the cells by column of each row in the tables with ``labels``."""
    for table in blocks(document, Table):
        headers = [heading.label for heading in table.headings]
        group = ""
        for index, row in enumerate(table.rows if set(labels) <= set(headers) else ()):
            if index in table.groups:
                group = row[0].text
            else:
                yield group, dict(zip(headers, row, strict=True))


def _dates(own_date, period):
    """Return a task's own dates, or the day of its window. A longer period dates no single task."""
    if own_date:
        return days(own_date)
    return {} if period.startswith("During") else {"starts_on": days(period)["starts_on"]}


def from_order_of_work(document):
    for period, cells in rows(document, "Task", "Rollback"):
        if title := WAVE_TITLE.match(plain(cells["Task"].text)):
            yield {
                "title": title[1],
                "minutes": minutes(cells["Time"].text),
                "stops": "stop" in cells["VMs"].text,
                **_dates(cells["Task"].note, period),
            }


def from_wave_steps(document):
    for step in blocks(document, StepBlock):
        facts = {label: plain(value) for label, value in step.facts}
        if "Method" in facts:
            yield {
                "title": plain(step.title),
                **vms(facts["VMs"]),
                "methods": methods(facts["Method"]),
                "downtime": downtime(facts["Downtime"]),
                **rollback(facts["Rollback"]),
                **days(facts["When"]),
                "times": times(facts["When"]),
            }


def from_change_tasks(document):
    """Yield the date of each wave of a replacement, and the VMs that its commands record."""
    for section in document.sections:
        steps = (block for block in section.body if isinstance(block, StepBlock))
        boxes = (
            " ".join(box.lines) for step in steps for box in step.body if isinstance(box, Commands)
        )
        calls = [code for code in boxes if "Record-VMs" in code]
        dates = re.findall(r"When: (.{40})", plain(" ".join(texts_of(section.body))))
        for index, when in enumerate(dates if calls else ()):
            facts = {"starts_on": days(when)["starts_on"]}
            if len(calls) == len(dates) and "-VMNames '" in calls[index]:  # Typed VMs have blanks.
                facts["vms"] = sorted(re.findall(r"(?:-VMNames|,)\s+'(\w+)'", calls[index]))
            yield facts


def from_proposal(document):
    table_notes = " ".join(table.note for table in blocks(document, Table))
    for period, cells in rows(document, "Task"):
        title = WAVE_TITLE.match(plain(cells["Task"].text))
        if not title:
            continue
        facts = {"title": title[1], **_dates("Date" in cells and cells["Date"].text, period)}
        if "Downtime" in cells:
            facts |= vms(re.search(r"igrate (.*?)\.(\s|$)", cells["Task"].note)[1])
            if deadline := cells["Date"].note.partition("Rollback")[2]:
                facts["rollback_until"] = days(deadline)["ends_on"]
            facts["count"] = int(cells["VMs"].text)
            # A wave names its method only if it differs from the one below the table.
            notes = f"{cells['Task'].note}. {table_notes}"
            facts["methods"] = methods(re.search(r"Method: (.*?)(\.|, unless)", notes)[1])
            facts["downtime"] = downtime(cells["Downtime"].text)
        else:
            facts["stops"] = "stop" in cells["Effect on VMs"].text
        yield facts


def bill_in_proposal(document):
    """Return the days and the amount of each phase, at all rates together, and the total."""
    bill = Counter()
    for _, cells in rows(document, "Item", "Quantity", "Total in EUR"):
        item, amount = cells["Item"].text, number(cells["Total in EUR"].text)
        if phase := re.match(r"Phase \d+: ([\w ]*\w)", item):
            bill[phase[1], "days"] += number(cells["Quantity"].text)
            bill[phase[1], "amount"] += amount
        elif item == "Total excluding VAT":
            bill["total"] = amount
    return bill
