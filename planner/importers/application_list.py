"""Parser for a list that assigns VMs to applications, such as an edited waves workbook."""

from collections.abc import Sequence
from typing import NamedTuple

from planner import sandbox
from planner.core.formatting import and_list
from planner.importers.column_headers import ColumnHeader, plain_header, read_headers
from planner.importers.hardware_list import FaultyListError, ListFault
from planner.importers.list_rows import ListRows
from planner.importers.sheets import read_tables
from planner.importers.vms.workbook import Sheet

COLUMNS = {"name": "VM", "application": "Application"}
CRITICALITY = "Criticality"
LEVELS = ("low", "medium", "high")
MAX_ROWS = 20_000


class ListedVm(NamedTuple):
    """A VM and its application. ``criticality`` is "" if the list does not specify it."""

    vm: str
    application: str
    criticality: str = ""


def read_applications(data: bytes) -> tuple[ListedVm, ...]:
    """Parse a .csv file or workbook that assigns VMs to applications.

    Rows without an application are skipped. Raise ``FaultyListError`` with all errors found.
    """
    try:
        tables = read_tables(data)
    except sandbox.ChildError as error:
        raise FaultyListError([ListFault(0, "", str(error))]) from None
    lists = [ListRows(each, _known) for each in tables if each.rows]
    lists = lists or [ListRows(Sheet("", [[]], 1, ()), _known)]
    table = max(lists, key=lambda each: (_known(each.heads), len(each.rows)))
    places = {head.key: at for at, head in enumerate(_heads(table.heads))}
    if missing := [head for key, head in COLUMNS.items() if key not in places]:
        are = "is" if len(missing) == 1 else "are"
        fault = f"{and_list(missing)} {are} missing. Name the columns VM and Application."
        raise FaultyListError([ListFault(table.first - 1, "", fault)])
    if len(table.rows) > MAX_ROWS:
        raise FaultyListError([ListFault(MAX_ROWS, "", f"a list has at most {MAX_ROWS:,} rows.")])
    heads = [plain_header(each) for each in table.heads]
    level_at = (
        heads.index(plain_header(CRITICALITY)) if plain_header(CRITICALITY) in heads else None
    )
    listed, faults = [], []
    for number, row in table.entries(places["name"]):
        cells = [_cell(row, at) for at in (places["name"], places["application"], level_at)]
        vm, application, level = cells
        if level.casefold() not in ("", *LEVELS):
            cure = f"is no criticality: write {', '.join(LEVELS[:-1])} or {LEVELS[-1]}."
            faults.append(ListFault(number, CRITICALITY, f'"{level}" {cure}'))
        elif vm and application:
            listed.append(ListedVm(vm, application[:100], level.casefold()))
    if not (listed or faults):
        faults.append(ListFault(table.first, "", "no VM has an application. Enter them."))
    if faults:
        raise FaultyListError(faults)
    return tuple(listed)


def _heads(texts: Sequence[str]) -> list[ColumnHeader]:
    return read_headers(texts, "Vm")


def _known(texts: Sequence[str]) -> int:
    return len(COLUMNS.keys() & {head.key for head in _heads(texts)})


def _cell(row: Sequence[str], at: int | None) -> str:
    return row[at].strip() if at is not None and at < len(row) else ""
