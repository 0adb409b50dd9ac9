"""Parser for a server price list with one row per server and its total cores and memory."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from planner.engine.core.text import quantities
from planner.engine.core.text.amounts import (
    ESTIMATE,
    AmbiguousError,
    AmountReader,
    unambiguous_text,
)
from planner.engine.core.text.formatting import and_list, format_rounded
from planner.engine.core.text.money import (
    UNCLEAR_CROWNS,
    currency_in,
    has_crown_sign,
    read_currency,
    split_currency,
    without_currency,
)
from planner.engine.core.text.processor_counts import processor_count
from planner.engine.importers.column_headers import SUM, ColumnHeader, read_headers
from planner.engine.importers.columns import short_line
from planner.engine.importers.hardware_list import FaultyListError, ListFault, read_list_sheets
from planner.engine.importers.import_report import ImportRemark, ImportReport
from planner.engine.importers.list_rows import ListRows, unit_notes
from planner.engine.importers.listed_processors import ListedProcessors, find_listed_processors
from planner.engine.importers.vms.workbook import Sheet

MAX_MIB = 5  # maximum size of a price list
MAX_ROWS = 5000
COLUMNS = ("Name", "Cores", "Memory GB", "Price")
FIELDS = dict(zip(COLUMNS, ("name", "cores", "memory_gib", "price"), strict=True))
QUANTITIES = {"Cores": quantities.SERVER_CORES, "Memory GB": quantities.SERVER_MEMORY}
READERS = {
    **{header: quantity.amounts for header, quantity in QUANTITIES.items()},
    "Price": AmountReader(usual=(500, 10_000_000)),
}
SOCKETS = AmountReader(integer=True, maximum=16)
ABOUT_PROCESSORS = re.compile(r"cpu|\bpro[cz]|socke[tl]", re.IGNORECASE)
CORES_IN_MODEL = re.compile(r"\b([0-9]{1,3})(?:c|[ -]?cores?)\b", re.IGNORECASE)
MEANS_ONE_SOCKET = re.compile(quantities.PER_SOCKET, re.IGNORECASE)
MEANS_WHOLE_SERVER = re.compile(rf"{SUM.pattern}|serv(?:er|eur)", re.IGNORECASE)


@dataclass(frozen=True, slots=True, kw_only=True)
class ServerOffer:
    """A server from a price list, with its unit price in the list's currency.

    ``currency`` is "" if the list does not state one. ``model`` is "" if ``name`` is the model
    name. ``processor`` is "" unless the list names a known one.
    """

    name: str
    cores: int
    memory_gib: float
    price: float
    currency: str = ""
    model: str = ""
    processor: str = ""


class ServerList(NamedTuple):
    """The servers read from a price list, and the report on how it was read."""

    servers: tuple[ServerOffer, ...]
    report: ImportReport


def read_servers(data: bytes, *, every: bool = False) -> ServerList:
    """Parse a price list from a .csv file or workbook.

    Rows without a name, size or price are skipped, or count as errors if ``every`` is true. Raise
    ``FaultyListError`` with all errors found.
    """
    if len(data) > MAX_MIB * 2**20:
        raise FaultyListError([ListFault(0, "", f"The file is larger than {MAX_MIB} MiB.")])
    sheets = read_list_sheets(data)
    best = min(map(_PriceList, sheets), key=lambda price_list: len(price_list.missing))
    return best.read(sheets, every=every)


def _named_by_processor(servers: Sequence[ServerOffer]) -> Iterator[ServerOffer]:
    """Add the processor to the names of servers that have the same name and size.

    It becomes part of the model, because a proposal finds a price by the model and size alone.
    """
    sizes = [(server.name.casefold(), server.cores, server.memory_gib) for server in servers]
    counts = Counter(sizes)
    for server, size in zip(servers, sizes, strict=True):
        if counts[size] > 1 and server.processor:
            yield replace(server, name=f"{server.name}, {server.processor}")
        else:
            yield server


def named_by_size(servers: Sequence[ServerOffer]) -> Iterator[ServerOffer]:
    """Add the cores and memory to each name that several servers have."""
    counts = Counter(server.name.casefold() for server in servers)
    for server in servers:
        if counts[server.name.casefold()] > 1:
            size = f"{server.cores} cores, {format_rounded(server.memory_gib)} GiB"
            yield replace(server, name=f"{server.name}, {size}", model=server.name)
        else:
            yield server


class _PriceList:
    """Reads one sheet as a server price list, detecting the number format of each column."""

    def __init__(self, sheet: Sheet) -> None:
        self.table = ListRows(sheet, _count_known_headers)
        headers = _parse_server_headers(self.table.headers)
        self.indexes = {header.key: index for index, header in enumerate(headers)}
        has_socket_columns = "cores_per_socket" in self.indexes and "sockets" in self.indexes
        self.per_socket = has_socket_columns and "cores" not in self.indexes
        if self.per_socket:
            self.indexes["cores"] = self.indexes["cores_per_socket"]
        self.headers = {key: headers[index] for key, index in self.indexes.items()}
        self.unread_processor_columns = {
            index: header.text
            for index, header in enumerate(headers)
            if not header.key and ABOUT_PROCESSORS.search(header.text)
        }
        self.missing = [header for header, key in FIELDS.items() if key not in self.indexes]
        rows = self.table.rows[:MAX_ROWS]
        if "Cores" in self.missing and any(map(self._processors, rows)):
            self.missing.remove("Cores")
        self.readers = dict(READERS)
        self.currency = ""
        self.remarks: list[ImportRemark] = []

    def read(self, sheets: Sequence[Sheet], *, every: bool) -> ServerList:
        self._check_columns_and_length()
        self._detect_formats()
        faults: list[ListFault] = []
        skippable_faults: list[ListFault] = []
        servers = tuple(self._offers(faults, skippable_faults))
        if every or not servers:
            faults += skippable_faults
            faults += (ListFault(remark.row, "", remark.text) for remark in self.table.left_out)
        if faults:
            raise FaultyListError(sorted(faults, key=lambda fault: fault.row))
        if not servers:
            message = "the price list does not contain any servers. Add a row for each server."
            raise FaultyListError([ListFault(self.table.first, "", message)])
        servers = tuple(named_by_size(list(_named_by_processor(servers))))
        return ServerList(servers, self._report(sheets, skippable_faults))

    def _check_columns_and_length(self) -> None:
        if self.missing:
            are = "column is" if len(self.missing) == 1 else "columns are"
            message = (
                f"the {and_list(self.missing)} {are} missing. A price list must have the "
                f"{and_list(COLUMNS)} columns."
            )
            raise FaultyListError([ListFault(self.table.first - 1, "", message)])
        if len(self.table.rows) > MAX_ROWS:
            message = (
                f"the price list has more than {MAX_ROWS:,} rows. Delete the servers that you do "
                "not want to consider."
            )
            raise FaultyListError([ListFault(MAX_ROWS, "", message)])

    def _detect_formats(self) -> None:
        """Detect each column's unit and decimal separator, and the currency in the header."""
        for header, reader in READERS.items():
            key = FIELDS[header]
            if key not in self.indexes:
                continue
            cells = map(without_currency, self.table.cells(self.indexes[key]))
            unit = self.headers[key].unit if reader.unit else ""
            self.readers[header] = reader.fit_to_column(cells, unit)
        notes = unit_notes(self.headers["memory_gib"], self.readers["Memory GB"])
        self.remarks += map(ImportRemark, notes)
        _, self.currency = split_currency(self.table.headers[self.indexes["price"]])

    def _report(self, sheets: Sequence[Sheet], skippable_faults: list[ListFault]) -> ImportReport:
        """Return the report, in which a skipped row has only a remark about its first error."""
        skipped: dict[int, ImportRemark] = {}
        for fault in skippable_faults:
            text = f"{fault.message} This row was skipped."
            skipped.setdefault(fault.row, ImportRemark(text, fault.row, column=fault.column))
        remarks = [remark for remark in self.remarks if remark.row not in skipped]
        return self.table.report(self._meanings(), [*remarks, *skipped.values()], sheets)

    def _meanings(self) -> dict[int, str]:
        meanings = {
            "name": "Name",
            "cores": "Cores per socket" if self.per_socket else "Total cores",
            "memory_gib": f"Memory ({self.readers['Memory GB'].header_unit or 'GiB'})",
            "price": "Price",
            "currency": "Currency",
        }
        if any(map(self._processors, self.table.rows)):
            meanings |= {"sockets": "Processors", "processor": "Processor model"}
        for key in ("sockets", "processor"):
            if any(map(_count_beside_model, self.table.cells(self.indexes.get(key)))):
                meanings.setdefault(key, "Processors")
        if self.per_socket:
            meanings["sockets"] = "Sockets"
        return {self.indexes[key]: text for key, text in meanings.items() if key in self.indexes}

    def _offers(
        self, faults: list[ListFault], skippable_faults: list[ListFault]
    ) -> Iterator[ServerOffer]:
        """Yield a server for each valid row, and append the errors in other rows to ``faults``.

        A row can be skipped if it repeats an earlier one exactly, or lacks a name, size or price,
        as a note below the table does. Its errors go to ``skippable_faults`` instead.
        """
        first_rows: dict[tuple[str, int, float, str], tuple[int, dict[str, str]]] = {}
        for row_number, row in self.table.entries(self.indexes["name"]):
            cells = {header: self._cell(row, key) for header, key in FIELDS.items()}
            cells |= {key: self._cell(row, key) for key in ("sockets", "processor", "currency")}
            processors = self._processors(row)
            if processors and processors.cores and not cells["Cores"]:
                cells["Cores"] = str(processors.cores)
            row_faults: list[ListFault] = []
            name = short_line(cells["Name"])
            if not name:
                message = "cannot be empty. Enter a name for the server."
                row_faults.append(ListFault(row_number, "Name", message))
            values = {
                header: self._amount(row_number, header, cells[header], row_faults)
                for header in READERS
            }
            has_all_numbers = all(re.search(r"\d", cells[header]) for header in READERS)
            if not name or not has_all_numbers:
                skippable_faults += row_faults
                continue

            currency = self._currency(row_number, row, cells["Price"], row_faults)
            cores = self._cores(row_number, row, int(values["Cores"]), row_faults)
            processor = processors.known.name if processors else ""
            configuration = (name.casefold(), cores, values["Memory GB"], processor)
            first_row, first_cells = first_rows.setdefault(configuration, (row_number, cells))
            if first_row != row_number and cells == first_cells:
                message = f"“{name}” repeats row {first_row}."
                skippable_faults.append(ListFault(row_number, "Name", message))
                continue
            if first_row != row_number and not row_faults:
                message = (
                    f"“{name}” is already used in row {first_row} for the same cores and memory. "
                    "Give each server a unique name."
                )
                row_faults.append(ListFault(row_number, "Name", message))

            faults += row_faults
            if not row_faults:
                yield ServerOffer(
                    name=name,
                    cores=cores,
                    memory_gib=values["Memory GB"],
                    price=values["Price"],
                    currency=currency,
                    processor=processor,
                )

    def _processors(self, row: Sequence[str]) -> ListedProcessors | None:
        name, model, sockets = (self._cell(row, key) for key in ("name", "processor", "sockets"))
        return find_listed_processors(name, model, sockets, sockets=_socket_count(sockets))

    def _cell(self, row: Sequence[str], key: str) -> str:
        index = self.indexes.get(key)
        return row[index] if index is not None and index < len(row) else ""

    def _currency(
        self, row_number: int, row: Sequence[str], price: str, faults: list[ListFault]
    ) -> str:
        """Return a row's currency, taken from its price, its currency cell or the list's default.

        If the header names no currency, the first one in a row becomes the list's default. An error
        is appended to ``faults`` if the currency is invalid or differs from that default.
        """
        column = self._cell(row, "currency")
        try:
            expected = currency_in(column) or self.currency
            currency = currency_in(price, expected) or (
                read_currency(column) if column else self.currency
            )
        except ValueError as error:
            faults.append(ListFault(row_number, "Currency", f"“{column}” {error}."))
            return ""
        if not expected and has_crown_sign(price):
            faults.append(ListFault(row_number, "Currency", f"is missing. {UNCLEAR_CROWNS}"))
            return ""
        if column and (stated := currency_in(column)) and stated != currency:
            fault = f"is in {currency}, but the row's currency is {stated}. Correct one of them."
            faults.append(ListFault(row_number, "Price", fault))
        self.currency = self.currency or currency
        if currency != self.currency:
            fault = (
                f"is in {currency}, but other prices are in {self.currency}. Use the same currency "
                "for all prices."
            )
            faults.append(ListFault(row_number, "Price", fault))
        return currency

    def _cores(
        self, row_number: int, row: Sequence[str], cores: int, faults: list[ListFault]
    ) -> int:
        """Return a server's total cores, given the number in its cores column."""
        if processors := self._processors(row):
            known = processors.known
            if processors.sockets and cores in (known.cores, processors.cores):
                return processors.cores
            if processors.sockets or cores % known.cores:
                text = f"{cores} does not match the {known.model}, which has {known.cores} cores."
                self.remarks.append(ImportRemark(text, row_number, column="Cores"))

        cores_text = self._cell(row, "cores")
        if quantities.SOCKETS_AND_CORES.fullmatch(cores_text):
            return cores
        model = self._cell(row, "processor")
        sockets_text = self._cell(row, "sockets") or (model if _count_beside_model(model) else "")
        if self.per_socket or MEANS_ONE_SOCKET.search(cores_text):
            return cores * self._sockets_or_one(row_number, sockets_text)

        # With several sockets, a header such as "Cores" could mean the total or the cores of each.
        sockets = _socket_count(sockets_text)
        header = self.headers["cores"].text
        is_total = MEANS_WHOLE_SERVER.search(header) or "cores_per_socket" in self.headers
        if not sockets and not is_total:
            self._remark_on_unread_count(row_number, row, cores)
        if sockets <= 1 or is_total:
            return cores
        stated_cores = CORES_IN_MODEL.search(f"{sockets_text} {model}")
        if stated_cores and int(stated_cores[1]) in (cores, cores / sockets):
            return sockets * int(stated_cores[1])
        # A quote states the quantity beside the model, in the same cell or in another column.
        if _count_beside_model(sockets_text) or self._has_quantity_column():
            text = f"{cores} was interpreted as the total for all {sockets} processors."
            self.remarks.append(ImportRemark(text, row_number, column=header))
        else:
            fault = (
                f"could mean a total of either {cores} or {cores * sockets} cores because the "
                f"server has {sockets} sockets. Rename the column to “Total cores” or “Cores per "
                "socket”."
            )
            faults.append(ListFault(row_number, "Cores", fault))
        return cores

    def _has_quantity_column(self) -> bool:
        words = "qty|quantity|count|number" if "processor" in self.headers else "qty|quantity"
        return bool(re.search(words, self.headers["sockets"].text, re.IGNORECASE))

    def _remark_on_unread_count(self, row_number: int, row: Sequence[str], cores: int) -> None:
        for index, header in self.unread_processor_columns.items():
            if index < len(row) and row[index] in ("2", "4"):
                text = (
                    f"This column was not read, so the server has {cores} cores in total. If it "
                    "contains the number of processors, rename it to “Sockets”."
                )
                self.remarks.append(ImportRemark(text, row_number, column=header))

    def _sockets_or_one(self, row_number: int, text: str) -> int:
        if sockets := _socket_count(text):
            return sockets
        problem = (
            f"“{text}” is not a number of sockets" if text else "The number of sockets is missing"
        )
        remark = f"{problem}, so one socket was assumed."
        header = self.headers.get("sockets") or self.headers["cores"]
        self.remarks.append(ImportRemark(remark, row_number, column=header.text))
        return 1

    def _amount(self, row_number: int, header: str, text: str, faults: list[ListFault]) -> float:
        """Parse the number in a cell, or append an error to ``faults`` and return 0."""
        if not text:
            faults.append(ListFault(row_number, header, "cannot be empty. Enter a number."))
            return 0
        try:
            value = self._parse_amount(row_number, header, text)
        except ValueError as error:
            problem = str(error).removesuffix(".")
            faults.append(ListFault(row_number, header, f"“{text}” {problem}."))
            return 0
        if not value and header != "Price":  # existing hardware costs nothing
            faults.append(ListFault(row_number, header, f"“{text}” must be greater than 0."))
        return value

    def _parse_amount(self, row_number: int, header: str, text: str) -> float:
        """Return a cell's number, with a remark if it is a guess, or raise ``ValueError``."""
        reader = self.readers[header]
        # ``_cores`` takes care of "per CPU", because it knows the sockets.
        amount = without_currency(MEANS_ONE_SOCKET.sub("", text) if header == "Cores" else text)
        doubt = "is not exact, and was" if ESTIMATE.search(amount) else ""
        try:
            if header in QUANTITIES:
                value = replace(QUANTITIES[header], amounts=reader).read(amount)
            else:
                value = reader.one(amount)
        except quantities.UnreadWordsError as error:
            value = error.value
            doubt = doubt or "contains words that may change its meaning, and was"
        except AmbiguousError as error:
            if not error.likely:
                raise
            value = error.likely[0]
            doubt = "was"
        if doubt:
            guess = f"“{text}” {doubt} interpreted as {unambiguous_text(value)}."
            self.remarks.append(ImportRemark(guess, row_number, column=header))
        return value


def _count_beside_model(cell: str) -> int:
    return processor_count(cell, is_processor=True)


def _socket_count(text: str) -> int:
    """Return the count in "2" or "2 x Xeon Gold 6430", or 0 if the text has none."""
    if count := _count_beside_model(text):
        return count
    try:
        return int(SOCKETS.one(text))
    except ValueError:  # the column probably holds the processor model
        return 0


def _count_known_headers(row: Sequence[str]) -> int:
    return sum(bool(header.key) for header in _parse_server_headers(row))


def _parse_server_headers(row: Sequence[str]) -> list[ColumnHeader]:
    return read_headers((split_currency(text)[0] for text in row), "ServerOffer")
