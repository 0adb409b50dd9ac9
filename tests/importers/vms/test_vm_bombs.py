"""Tests that VM exports built to exhaust memory or time are quickly rejected with a message."""

import io
import json
import subprocess
import sys
import zipfile

import pytest

from planner.engine.importers.vms.files import read_inventory
from planner.engine.importers.vms.workbook import ENCRYPTED, OLE
from planner.engine.sandbox import ROOT
from tests.support.workbooks import HEAD, MAIN, packed, sheet, workbook

pytestmark = pytest.mark.slow

ROWS = [["VM", "Powerstate", "CPUs", "Memory"], ["WEB01", "poweredOn", 4, 8192]]
MAX_MIB = 100
MAX_SECONDS = 3  # each file takes under 0.5 s on an idle computer


def with_rows(raw):
    return workbook({"vInfo": sheet(ROWS, after=raw)})


def far_cell():
    return with_rows('<row r="1048576"><c r="XFD1048576"><v>1</v></c></row>')


def cell_within_reach():
    return with_rows('<row r="99999"><c r="ZZ99999"><v>1</v></c></row>')


def phantom_rows():
    rows = (
        f'<row r="{row_number}"><c r="A{row_number}" s="0"/></row>'
        for row_number in range(3, 1_048_577)
    )
    return with_rows("".join(rows))


def swollen_sheet():
    """Return a workbook with a sheet that expands from 60 KB to 60 MB when unzipped."""
    with zipfile.ZipFile(io.BytesIO(workbook({"vInfo": ROWS}))) as book:
        files = {name: book.read(name) for name in book.namelist()}
    text = f'<row r="2"><c r="A2" t="inlineStr"><is><t>{"0" * 1_000_000}</t></is></c></row>'
    start = f'{HEAD}<worksheet xmlns="{MAIN}"><sheetData>'
    return packed({**files, "xl/worksheets/sheet1.xml": (start, *[text] * 60, "</sheetData>")})


def outer_entity():
    entity = '<!DOCTYPE x [<!ENTITY a SYSTEM "file:///etc/passwd">]>'
    cell = '<row r="3"><c r="A3" t="inlineStr"><is><t>&a;</t></is></c></row>'
    text = sheet(ROWS, after=cell).replace(HEAD, HEAD + entity)
    return workbook({"vInfo": text})


def entity_in(encoding):
    """Return a workbook that defines XML entities in ``encoding`` rather than Excel's UTF-8."""
    entity = '<!DOCTYPE x [<!ENTITY a "Sheet">]>'
    text = HEAD.replace("UTF-8", encoding) + entity + "<workbook/>"
    if encoding == "UTF-16":
        return workbook({"vInfo": ROWS}, extra={"xl/workbook.xml": text.encode(encoding)})
    declaration, rest = text.split("?>")
    data = f"{declaration}?>".encode() + rest.encode(encoding)
    return workbook({"vInfo": ROWS}, extra={"xl/workbook.xml": data})


BOMBS = {
    "far cell": (far_cell, "Cell XFD1048576 on the “vInfo” sheet contains data but is far outside"),
    "cell within reach": (cell_within_reach, "requires too much memory"),
    "phantom rows": (phantom_rows, "has more than 200,000 rows"),
    "swollen sheet": (swollen_sheet, "is too large to import (57 MiB when uncompressed)"),
    "outer entity": (outer_entity, "which Excel does not create"),
    "entity in UTF-16": (lambda: entity_in("UTF-16"), "which Excel does not create"),
    "entity in EBCDIC": (lambda: entity_in("cp037"), "which Excel does not create"),
    "cut off": (lambda: workbook({"vInfo": ROWS})[:-200], "damaged or incomplete"),
    "protected": (lambda: OLE + bytes(500) + ENCRYPTED, "is password-protected"),
    "damaged .xls": (lambda: OLE + bytes(500), "damaged, password-protected or not"),
    "OpenDocument": (lambda: packed({"content.xml": "<x/>"}), "OpenDocument"),
    "Word": (lambda: packed({"word/document.xml": "<x/>"}), "contains no workbooks"),
}

READ = """
import json, resource, sys, time
from pathlib import Path
from planner.engine.importers.vms.files import NotAnExportError, read_inventory
for file in sorted(Path(sys.argv[1]).iterdir()):
    data, started = file.read_bytes(), time.perf_counter()
    try:
        said = str(read_inventory(data))
    except NotAnExportError as error:
        said = str(error)
    mib = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024
    print(json.dumps([file.name, said, time.perf_counter() - started, mib]))
"""


def test_harmful_files_are_rejected_within_time_and_memory_limits(tmp_path):
    for name, (make, _) in BOMBS.items():
        (tmp_path / name).write_bytes(make())

    run = subprocess.run(
        [sys.executable, "-c", READ, tmp_path], cwd=ROOT, capture_output=True, check=True
    )
    answers = {name: rest for name, *rest in map(json.loads, run.stdout.splitlines())}

    assert all(file.stat().st_size < 6_000_000 for file in tmp_path.iterdir())
    assert {
        name: message in answers[name][0] for name, (_, message) in BOMBS.items()
    } == dict.fromkeys(BOMBS, True)
    assert max(seconds for _, seconds, _ in answers.values()) < MAX_SECONDS
    assert max(mib for _, _, mib in answers.values()) < MAX_MIB


def test_empty_rows_and_formatted_empty_cell_at_very_end_of_sheet_are_ignored():
    corner = '<row r="1048576"><c r="XFD1048576" s="0"/></row>'
    rows = "".join(
        f'<row r="{row_number}"><c r="A{row_number}" s="0"/></row>' for row_number in range(3, 5000)
    )

    found = read_inventory(with_rows(rows + corner))

    assert [each.name for each in found.machines] == ["WEB01"]


def test_vm_in_row_beyond_99999_is_imported():
    row = '<row r="150000"><c r="A150000" t="inlineStr"><is><t>WEB02</t></is></c></row>'

    found = read_inventory(with_rows(row))

    assert [each.name for each in found.machines] == ["WEB01", "WEB02"]
