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
    lists = [ListRows(each, _count_known_headers) for each in tables if each.rows]
    lists = lists or [ListRows(Sheet("", [[]], 1, ()), _count_known_headers)]
    table = max(lists, key=lambda each: (_count_known_headers(each.headers), len(each.rows)))
    places = {header.key: index for index, header in enumerate(_parse_vm_headers(table.headers))}
    if missing := [header for key, header in COLUMNS.items() if key not in places]:
        are = "column is" if len(missing) == 1 else "columns are"
        fault = (
            f"the {and_list(missing)} {are} missing. The list needs columns named “VM” and "
            "“Application”."
        )
        raise FaultyListError([ListFault(table.first - 1, "", fault)])
    if len(table.rows) > MAX_ROWS:
        raise FaultyListError(
            [
                ListFault(
                    MAX_ROWS, "", f"the list has more than {MAX_ROWS:,} rows, which is the maximum."
                )
            ]
        )
    headers = [plain_header(each) for each in table.headers]
    level_index = (
        headers.index(plain_header(CRITICALITY)) if plain_header(CRITICALITY) in headers else None
    )
    listed, faults = [], []
    for number, row in table.entries(places["name"]):
        cells = [
            _cell(row, index) for index in (places["name"], places["application"], level_index)
        ]
        vm, application, level = cells
        if level.casefold() not in ("", *LEVELS):
            hint = f"is not a valid criticality. Enter {', '.join(LEVELS[:-1])} or {LEVELS[-1]}."
            faults.append(ListFault(number, CRITICALITY, f"“{level}” {hint}"))
        elif vm and application:
            listed.append(ListedVm(vm, application[:100], level.casefold()))
    if not (listed or faults):
        faults.append(
            ListFault(
                table.first,
                "",
                "none of the VMs is assigned to an application. Fill in the “Application” column.",
            )
        )
    if faults:
        raise FaultyListError(faults)
    return tuple(listed)


def _parse_vm_headers(texts: Sequence[str]) -> list[ColumnHeader]:
    return read_headers(texts, "Vm")


def _count_known_headers(texts: Sequence[str]) -> int:
    return len(COLUMNS.keys() & {header.key for header in _parse_vm_headers(texts)})


def _cell(row: Sequence[str], index: int | None) -> str:
    return row[index].strip() if index is not None and index < len(row) else ""
