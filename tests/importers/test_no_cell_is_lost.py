"""Tests that the list readers use every cell of a messy list, or say that they did not.

A valid cell counts as used if another value in it changes the result, and an invalid one if
clearing it does.
"""

import csv
import io
import random
import re

import pytest
from django.http import QueryDict

from planner.engine import sandbox
from planner.engine.core.faults import InputError
from planner.engine.importers.application_list import read_applications
from planner.engine.importers.hardware_list import read_hardware
from planner.engine.importers.import_report import column_name
from planner.engine.importers.server_list import read_servers
from planner.engine.importers.vms.physical_servers import read_physical_servers
from planner.engine.importers.vms.reader import inventory_as_json
from planner.web.parts.grid import lists
from planner.web.parts.grid.row_paste import paste_into_row_grid
from planner.web.teams.price_list import PriceForm
from tests.importers.cells import paste_into
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow

NAMES = ("ash", "elm", "fir", "oak", "yew", "larch", "maple", "rowan")
SIZES = ("64", "128", "256 GB", "1 TB", "1.024")
PRICES = ("9000", "14.000", "12500.50")
DATES = ("2027-03-05", "24.11.2026", "3/5/2027")
JUNK = ("", "#REF!", "ask Ann", "two\nlines")
ROW_SKIPPED = re.compile(
    "row was skipped|” was skipped:|row of totals|no name|names no VM|no application|not added"
    "|vCPUs were not set"
)


def paste_into_prices(data):
    posted = QueryDict(mutable=True)
    posted["prices-text"] = data.decode()
    values, _, report = paste_into_row_grid(posted, "prices", PriceForm)
    return values, report


# Each reader has its columns with valid values, the name column first.
READERS = {
    "servers": (
        read_servers,
        {"Name": NAMES, "Cores per socket": ("8", "16"), "CPUs": ("2", "4 x Xeon")}
        | {"RAM": SIZES, "Price": PRICES},
    ),
    "applications": (
        read_applications,
        {"VM": NAMES, "Application": ("Shop", "ERP"), "Business criticality": ("high", "low")},
    ),
    "hardware": (
        read_hardware,
        {"Model": NAMES, "Hardware": ("server",), "Vendor": ("Acme", "Initech")}
        | {"Power": ("800", "1.400"), "Notes": ("spare", "leased")},
    ),
    "physical servers": (
        read_physical_servers,
        {"Name": NAMES, "Cores": ("8", "16"), "RAM GB": SIZES[:3], "OS": ("Debian", "RHEL")}
        | {"Disks in use (GiB)": ("90", "900"), "CPU peak %": ("40", "75")},
    ),
    "team prices": (
        paste_into_prices,
        {"Name": NAMES, "Type": ("Server", "License"), "Price": PRICES, "Valid until": DATES},
    ),
    "requirements": (
        paste_into(lists.REQUIREMENTS),
        {"Requirement": NAMES, "Requested by": ("Ann", "Ben"), "Date": DATES},
    ),
    "pasted VMs": (
        paste_into(lists.VMS),
        {"VM": NAMES, "Sockets": ("2", "4"), "Cores": ("2", "6"), "RAM (GB)": SIZES},
    ),
}


def messy_list(chance, columns):
    """Return the rows of a list, the index of its header row and each column's valid values."""
    extra = {"Cost center": ("4711", "4712"), "": ("left", "right")}
    every = [*columns.items(), *chance.sample([*extra.items()], chance.randint(0, 2))]
    chance.shuffle(every)
    rows = [
        [chance.choice(JUNK if chance.random() < 0.1 else values) for _, values in every]
        for _ in range(3)
    ]
    if chance.random() < 0.3:
        rows.append(["Total" if values is NAMES else values[0] for _, values in every])
    if chance.random() < 0.3:
        rows[0].append("stray")
    titles = [["Draft of the client"]] * chance.randint(0, 1)
    return [*titles, [header for header, _ in every], *rows], len(titles), [e for _, e in every]


def read_rows(read, rows):
    text = io.StringIO()
    csv.writer(text, delimiter="\t").writerows(rows)
    try:
        return read(text.getvalue().encode())
    except InputError:
        return None, None


def with_cell(rows, number, index, text):
    changed = [list(row) for row in rows]
    changed[number - 1][index] = text
    return changed


def is_named(report, number, row, index):
    """Return whether a remark quotes a cell, or says that its row was not imported."""
    texts = [" ".join(each.split()) for each in row]
    for remark in report.remarks:
        said = " ".join(remark.text.split())
        if remark.row not in (0, number):
            continue
        if texts[index] and re.search(f'[“" ]{re.escape(texts[index])}[”"]', said):
            return True
        is_about_row = remark.row or any(text and text in said for text in texts)
        if is_about_row and ROW_SKIPPED.search(said):
            return True
    return False


@pytest.mark.parametrize("reader", READERS)
def test_every_cell_is_used_or_reported(reader, monkeypatch):
    monkeypatch.setattr(sandbox, "run", lambda _module, data, _limits: inventory_as_json(data))
    read, columns = READERS[reader]
    checked = 0
    for seed in range(count_cases(120)):
        chance = random.Random(seed)  # noqa: S311  # only picks test cases
        rows, above, valid = messy_list(chance, columns)
        result, report = read_rows(read, rows)
        if report is None:
            continue  # the list was refused with a message
        if above:
            assert any(f"“{rows[0][0]}” was skipped" in each.text for each in report.remarks), seed
        headers = dict(enumerate(rows[above]))
        for number, row in enumerate(rows[above + 1 :], above + 2):
            for index, text in enumerate(row):
                header = column_name(headers.get(index, ""), index)
                if not text or header in report.ignored or is_named(report, number, row, index):
                    continue
                assert header in [each.header for each in report.used], (seed, header)
                others = ["", *valid[index]] if text in valid[index] else [""]
                changes = (with_cell(rows, number, index, each) for each in others)
                assert any(read_rows(read, each)[0] != result for each in changes), (seed, text)
                checked += 1
    assert checked > 20
