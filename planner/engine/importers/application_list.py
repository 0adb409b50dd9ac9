"""Parser for a list that assigns VMs to applications, such as an edited waves workbook."""

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from planner.engine.core.text.amounts import NO_ANSWER
from planner.engine.core.text.formatting import and_list, join_names, pluralize
from planner.engine.importers.column_headers import plain_header, read_headers
from planner.engine.importers.columns import short_line, text_at
from planner.engine.importers.hardware_list import FaultyListError, ListFault, read_list_sheets
from planner.engine.importers.import_report import ImportRemark, ImportReport
from planner.engine.importers.known_headers import SEVERAL_VMS
from planner.engine.importers.list_rows import ListRows, quote_row

COLUMNS = {"name": "VM", "application": "Application"}
CRITICALITY = "Criticality"
MEANINGS = {**COLUMNS, "criticality": CRITICALITY}
_WORDS = {
    "low": "low, very low, niedrig, gering, basse, faible",
    "medium": "medium, moderate, normal, mittel, moyenne",
    "high": "high, very high, critical, business critical, mission critical, hoch, sehr hoch, "
    "kritisch, haute, elevee, critique",
}
CRITICALITY_BY_WORD = {
    plain_header(word): criticality
    for criticality, words in _WORDS.items()
    for word in words.split(",")
}
MAX_ROWS = 20_000
LONGEST_NAME = 100  # of an application
PLURAL_HEADERS = frozenset(map(plain_header, SEVERAL_VMS.split(",")))
MAX_NAMED = 50  # VMs that one remark names


class ListedVm(NamedTuple):
    """A VM and its application. ``criticality`` is "" if the list does not specify it."""

    vm: str
    application: str
    criticality: str = ""


class ApplicationList(NamedTuple):
    """The VMs read from an application list, and the report on how it was read."""

    vms: tuple[ListedVm, ...]
    report: ImportReport


def read_applications(data: bytes) -> ApplicationList:
    """Parse a .csv file or workbook that assigns VMs to applications.

    If rows contradict each other, the first one counts. Raise ``FaultyListError`` with all errors
    found.
    """
    sheets = read_list_sheets(data)
    lists = (ListRows(sheet, _count_known_headers) for sheet in sheets)
    table = max(lists, key=_rank)
    index_by_key = _find_columns(table.headers)
    if missing := [header for key, header in COLUMNS.items() if key not in index_by_key]:
        are = "column is" if len(missing) == 1 else "columns are"
        fault = (
            f"the {and_list(missing)} {are} missing. The list needs columns named “VM” and "
            "“Application”."
        )
        raise FaultyListError([ListFault(table.first - 1, "", fault)])
    if len(table.rows) > MAX_ROWS:
        fault = f"the list has more than {MAX_ROWS:,} rows, which is the maximum."
        raise FaultyListError([ListFault(MAX_ROWS, "", fault)])
    reader = _RowReader(table, index_by_key)
    vms = tuple(reader.vms())
    if reader.faults:
        raise FaultyListError(reader.faults)
    if not vms:
        fault = "none of the VMs is assigned to an application. Fill in the “Application” column."
        if not any(table.cells(index_by_key["name"])):
            fault = "the list does not name any VMs. Fill in the “VM” column."
        raise FaultyListError([ListFault(table.first, "", fault)])
    meanings = {index: MEANINGS[key] for key, index in index_by_key.items()}
    return ApplicationList(vms, table.report(meanings, reader.remarks, sheets))


class _RowReader:
    """Reads the rows of an application list, collecting ``faults`` and ``remarks``."""

    def __init__(self, table: ListRows, index_by_key: dict[str, int]) -> None:
        self.table = table
        self.index_by_key = index_by_key
        self.faults: list[ListFault] = []
        self.remarks: list[ImportRemark] = []
        self.first_criticalities: dict[str, tuple[int, str]] = {}  # with their row, by application

    def vms(self) -> Iterator[ListedVm]:
        first_assignments: dict[str, tuple[int, str]] = {}  # first row and application, by VM
        unassigned = []
        for number, vm, application, criticality in self._entries():
            if not application or NO_ANSWER.fullmatch(application):
                unassigned.append(vm)
                continue
            if len(application) > LONGEST_NAME:
                application = application[:LONGEST_NAME].rstrip()
                self._remark(number, f"The application name was shortened to “{application}”.")
            first_row, first_application = first_assignments.setdefault(
                vm.casefold(), (number, application)
            )
            if first_application.casefold() == application.casefold():
                yield ListedVm(vm, application, self._criticality(number, application, criticality))
            else:
                self._remark(
                    number,
                    f"{vm} was not added to “{application}” because row {first_row} assigns it to "
                    f"“{first_application}”. A VM can belong to only one application.",
                )
        if unassigned:
            self._remark(
                0,
                f"The list has no application for {pluralize(len(unassigned), 'VM')}: "
                f"{join_names(unassigned, MAX_NAMED)}.",
            )

    def _entries(self) -> Iterator[tuple[int, str, str, str]]:
        """Yield the row number, name, application and criticality of each VM in the list.

        A cell may list several VMs if its header is a plural, such as "Servers".
        """
        index = self.index_by_key["name"]
        is_plural = plain_header(self.table.headers[index]) in PLURAL_HEADERS
        for number, row in self.table.entries(index):
            name = text_at(row, index)
            application = text_at(row, self.index_by_key["application"])
            criticality = text_at(row, self.index_by_key.get("criticality"))
            texts = [name]
            if name and is_plural:  # Split the original cell, which still has its line breaks.
                texts = re.split(r"[,;\n]", row[index])
            names = [*filter(None, map(short_line, texts))]
            if not names:
                self._remark(number, f"{quote_row(row)} was skipped because it names no VM.")
            yield from ((number, vm, application, criticality) for vm in names)

    def _criticality(self, number: int, application: str, text: str) -> str:
        """Return the criticality in a row, or "" if it is missing, unknown or contradictory."""
        if not text or NO_ANSWER.fullmatch(text):
            return ""
        criticality = CRITICALITY_BY_WORD.get(plain_header(text))
        if criticality is None:
            message = f"“{text}” is not a valid criticality. Enter low, medium or high."
            if plain_header(self.table.headers[self.index_by_key["criticality"]]) == "criticality":
                self.faults.append(ListFault(number, CRITICALITY, message))
            else:  # the client's own column may use another scale, such as tiers
                self._remark(number, f"{message} The value was skipped.")
            return ""
        first_row, first_criticality = self.first_criticalities.setdefault(
            application.casefold(), (number, criticality)
        )
        if first_criticality == criticality:
            return criticality
        self._remark(
            number,
            f"The criticality “{text}” was skipped because row {first_row} sets “{application}” to "
            f"{first_criticality}.",
        )
        return ""

    def _remark(self, number: int, text: str) -> None:
        self.remarks.append(ImportRemark(text, number))


def _rank(table: ListRows) -> tuple[int, bool, int]:
    """Rank a sheet as the application list. A summary's "VMs" column holds only counts."""
    names = table.cells(_find_columns(table.headers).get("name"))
    has_names = any(name and not name.isdecimal() for name in names)
    return _count_known_headers(table.headers), has_names, len(table.rows)


def _find_columns(texts: Sequence[str]) -> dict[str, int]:
    headers = read_headers(texts, "ListedVm")
    return {header.key: index for index, header in enumerate(headers) if header.key}


def _count_known_headers(texts: Sequence[str]) -> int:
    return len(COLUMNS.keys() & _find_columns(texts))
