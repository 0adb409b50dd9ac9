"""Reads the waves from the REST API, the pages and their downloads.

Each function returns a dict for each wave, with the facts that its output states.
"""

import datetime
import io
import re

import openpyxl
from django.urls import reverse

from planner.web.parts.wizard_steps.steps import tasks_step
from tests.agreement.phrases import (
    days,
    downtime,
    html,
    methods,
    minutes,
    plain,
    rollback,
    text_of,
    times,
    vms,
)


def from_changes(tasks):
    for task in tasks:
        if wave := task["wave"]:
            yield {
                "title": task["title"],
                "vms": sorted(wave["vms"]),
                "count": len(wave["vms"]),
                "methods": methods(wave["method_label"]),
                "minutes": task["minutes"],
                "downtime": task["downtime_minutes"],
                "stops": task["downtime"] in ("some", "all"),
                **rollback(task["rollback"]),
                "starts_on": task["starts_on"],
                "ends_on": task["ends_on"],
            }


def from_task_list(web, row):
    url = reverse("plan-wizard", args=[row.code, tasks_step(row.document).slug])
    page = html(web.get(url, {"task": "move_vms.pilot"}))
    for link in page.xpath("//*[@id='tasks']//li/a"):
        title = plain(link.find("b").text)
        if not title.startswith(("Wave ", "Move ")):
            continue
        board = page if link.get("aria-current") else html(web.get(link.get("hx-get")))
        checks = {
            text_of(item[0]): text_of(item[1]) for item in board.get_element_by_id("task-checks")[0]
        }
        names = board.xpath("//table[@class='wave-vms']/tbody/tr/th")
        yield {
            "title": title,
            "vms": sorted(map(text_of, names)),
            "methods": sorted({plain(cell.text) for cell in board.find_class("wave-method")}),
            "minutes": minutes(checks["Duration"]),
            "stops": "stop" in text_of(link.find_class("downtime")[0]),
            **rollback(checks["Rollback"]),
            **days(checks["Date"]),
        }


def from_waves_page(web, row):
    page = html(web.get(reverse("plan-waves", args=[row.code])))
    for line in page.xpath("//tr[starts-with(@id, 'wave-')]"):
        cells = {cell.get("data-label"): text_of(cell) for cell in line.findall("td")}
        yield {
            "title": text_of(line.find("th/a")),
            **_from_description("\n".join(map(text_of, line.xpath("th//small")))),
            "count": int(cells["VMs"]),
            "methods": methods(cells["Method"]),
            "downtime": downtime(cells["Downtime"]),
            "starts_on": days(cells["Date"])["starts_on"],
            "times": times(cells["Date"]),
        }


def _from_description(text):
    names = re.search(r"This wave migrates (.*)\.", text)[1]
    return vms(names) | rollback(text.partition("Rollback: ")[2])


def from_workbook(data):
    book = openpyxl.load_workbook(io.BytesIO(data))
    members = _records(book["VMs"])
    for wave in _records(book["Waves"]):
        hours = wave["Longest downtime, hours"]
        yield {
            "title": wave["Name"],
            "vms": sorted(vm["VM"] for vm in members if vm["Wave"] == wave["Wave"]),
            "count": wave["VMs"],
            "methods": methods(wave["Method"]),
            "downtime": None if hours in (None, "") else round(60 * hours),
            **rollback(wave["Rollback"]),
            "starts_on": wave["Date"],
            "times": times(f"{wave['Start']} {wave['End']}"),
        }


def _records(sheet):
    headers, *rows = sheet.values
    return [dict(zip(headers, row, strict=True)) for row in rows]


def from_calendar(data):
    for event in data.decode().replace("\r\n ", "").split("BEGIN:VEVENT\r\n")[1:]:
        fields = {}
        for line in event.splitlines():
            name, _, value = line.partition(":")
            fields[name.partition(";")[0]] = value.replace("\\n", "\n").replace("\\", "")
        description = re.split(r"\n(During task|The work starts)", fields.get("DESCRIPTION", ""))[0]
        if match := re.search(r"Method: (.*)\n(.*)", description):
            start = datetime.datetime.fromisoformat(fields["DTSTART"])
            end = datetime.datetime.fromisoformat(fields["DTEND"])
            yield {
                "title": fields["SUMMARY"].partition(": ")[2],  # after the job's name
                **_from_description(description),
                "methods": methods(match[1]),
                "downtime": downtime(match[2]),
                "starts_on": start.date().isoformat(),
                "ends_on": (end - datetime.timedelta(seconds=1)).date().isoformat(),
                "times": (f"{start:%H:%M}", f"{end:%H:%M}") if "T" in fields["DTEND"] else (),
            }
