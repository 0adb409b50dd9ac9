"""Spreadsheet export and import of hardware models and their certifications.

There is one row for each model and Windows Server version that it is certified for. The column
headers are the field names of ``cluster-plan/1``, and the importer accepts the same headers.
"""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple, get_args

from planner.engine import sandbox
from planner.engine.core.faults import InputError
from planner.engine.core.field_paths import Leaf, leaves
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.components import (
    FIELDS,
    MAX_NAME_LENGTH,
    HardwareModel,
    model_name,
)
from planner.engine.core.text.amounts import (
    LARGEST,
    NO_ANSWER,
    USUAL,
    AmbiguousError,
    AmountReader,
    unambiguous_text,
)
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.core.text.labels import choices, field_info
from planner.engine.importers.column_headers import (
    MAX_HEADER_ROW,
    NO,
    YES,
    matching_option,
    plain_header,
    read_headers,
)
from planner.engine.importers.dates import day_comes_first, read_date
from planner.engine.importers.import_report import ImportRemark, ImportReport
from planner.engine.importers.list_rows import ListRows, unit_notes
from planner.engine.importers.sheets import read_tables
from planner.engine.importers.table_export import ExportTable
from planner.engine.importers.vms.workbook import Sheet
from planner.engine.plan_json import InvalidPlanError, part_from_document
from planner.engine.schema import Certification, Hba, Nic, Node, StorageArray
from planner.engine.schema.fields import one_line

KINDS: dict[str, type] = {"server": Node, "nic": Nic, "hba": Hba, "array": StorageArray}
SLUGS = {kind: slug for slug, kind in KINDS.items()}
HARDWARE = "hardware"
MODEL = ("vendor", "model")
CERTIFICATION = {leaf.key: leaf for leaf in leaves(Certification)}
MAX_ROWS = 5000
MAX_FAULTS = 50
MAX_SUMMARIZED_FAULTS = 10
MAX_NAMED_ROWS = 3
# Common names for hardware and its certification.
SYNONYMS = {
    HARDWARE: {
        "server": "servers, node, host, serveur, knoten",
        "nic": "nics, network card, network adapter, netzwerkkarte, netzwerkadapter, carte reseau",
        "hba": "hbas, fibre channel hba, fc hba",
        "array": "arrays, storage, storage array, storage system, san, speichersystem, baie",
    },
    "status": {
        "certified": "yes, x, listed, zertifiziert, ja, certifie, oui",
        "not_certified": "no, not listed, nicht zertifiziert, nein, non certifie, non",
    },
}
VALUE_BY_SYNONYM = {
    (key, plain_header(word)): value
    for key, synonyms in SYNONYMS.items()
    for value, words in synonyms.items()
    for word in words.split(",")
}


def hardware_columns(kind: type) -> dict[str, Leaf]:
    """Map each spreadsheet column header for the hardware class ``kind`` to its plan field."""
    return {leaf.key: leaf for leaf in leaves(kind) if leaf.path[0] in FIELDS[kind]}


COLUMNS = tuple(
    dict.fromkeys(
        [
            HARDWARE,
            *MODEL,
            *CERTIFICATION,
            *(key for kind in FIELDS for key in hardware_columns(kind)),
        ]
    )
)


def hardware_rows(model: HardwareModel) -> Iterator[list[Any]]:
    texts = {key: leaf.of(model.part) for key, leaf in hardware_columns(type(model.part)).items()}
    texts[HARDWARE] = SLUGS[type(model.part)]
    for certification in model.certifications or (Certification(),):
        certification_texts = {key: leaf.of(certification) for key, leaf in CERTIFICATION.items()}
        yield [_cell({**texts, **certification_texts}.get(column)) for column in COLUMNS]


def _cell(value: Any) -> Any:
    if isinstance(value, bool):
        return "yes" if value else "no"
    return value


def hardware_list(models: Iterable[HardwareModel]) -> ExportTable:
    """Return an export table with a row for each model and certified Windows Server version."""
    return ExportTable(
        "Hardware", COLUMNS, (row for model in models for row in hardware_rows(model))
    )


LABELS = {key: key for key in COLUMNS}


@dataclass(frozen=True, slots=True)
class ListFault:
    """An error in an imported list, located by spreadsheet row number and column header.

    Row 0 means that the error applies to the whole file.
    """

    row: int
    column: str
    message: str

    @property
    def place(self) -> str:
        """Return the error's row and column as text, or "" if it applies to the whole file."""
        column = f", column {self.column}" if self.column else ""
        return f"Row {self.row}{column}" if self.row else ""

    def __str__(self) -> str:
        return f"{self.place}: {self.message}" if self.place else self.message


class FaultyListError(InputError):
    """An imported list is invalid. ``faults`` holds all errors that were found."""

    def __init__(self, faults: Iterable[ListFault]) -> None:
        self._faults = tuple(faults)
        super().__init__(_summarize(self._faults))

    @property
    def faults(self) -> tuple[ListFault, ...]:
        """Return all errors found in the list, in row order."""
        return self._faults


def _summarize(faults: Sequence[ListFault]) -> str:
    """Describe the first errors, and give one that several rows have only once."""
    groups = list(by_key(((fault.column, fault.message), fault) for fault in faults).values())
    texts = []
    for first, *repeats in groups[:MAX_SUMMARIZED_FAULTS]:
        rows = [str(fault.row) for fault in repeats[:MAX_NAMED_ROWS]]
        if len(repeats) > MAX_NAMED_ROWS:
            rows.append(f"{len(repeats) - MAX_NAMED_ROWS:,} more")
        texts.append(str(first))
        if rows:
            noun = "row" if len(rows) == 1 else "rows"
            texts[-1] += f" The same applies to {noun} {and_list(rows)}."
    summary = "; ".join(texts)
    if hidden_count := sum(map(len, groups[MAX_SUMMARIZED_FAULTS:])):
        summary += f" The list has {pluralize(hidden_count, 'more error')}."
    return summary


def read_list_sheets(data: bytes) -> list[Sheet]:
    """Return at least one sheet of a .csv file or workbook, or raise ``FaultyListError``."""
    try:
        return [sheet for sheet in read_tables(data) if sheet.rows] or [Sheet("", [[]], 1, ())]
    except sandbox.ChildError as error:
        raise FaultyListError([ListFault(0, "", str(error))]) from None


class HardwareListResult(NamedTuple):
    """The models read from a hardware list, and the report on how it was read."""

    models: list[HardwareModel]
    report: ImportReport


def read_hardware(data: bytes) -> HardwareListResult:
    """Read hardware models from a .csv file or workbook, or raise ``FaultyListError``."""
    sheets = read_list_sheets(data)
    lists = [_SheetReader(sheet) for sheet in sheets]
    return next((table for table in lists if not table.missing), lists[0]).read(sheets)


def is_hardware_list(data: bytes) -> bool:
    """Return whether a file contains a table with the headers of a hardware list."""
    try:
        tables = read_tables(data)
    except sandbox.ChildError:
        return False
    return any(
        _count_required_headers(row) > 1 for sheet in tables for row in sheet.rows[:MAX_HEADER_ROW]
    )


class _SheetReader:
    def __init__(self, sheet: Sheet) -> None:
        self.table = ListRows(sheet, _count_required_headers)
        self.headers = read_headers(self.table.headers, "Hardware", LABELS)
        self.index_by_key = {
            header.key: index for index, header in enumerate(self.headers) if header.key
        }
        self.header_by_key = {header.key: header for header in self.headers if header.key}
        self.models: dict[tuple[type, str], HardwareModel] = {}  # by class and casefolded name
        self.missing = [
            header for header in (HARDWARE, "model") if header not in self.header_by_key
        ]
        self.remarks: list[ImportRemark] = []
        self.readers: dict[str, AmountReader] = {}
        self.day_first = day_comes_first(self._cells("checked_on"))

    def _cells(self, key: str) -> list[str]:
        return self.table.cells(self.index_by_key.get(key))

    def read(self, sheets: Sequence[Sheet]) -> HardwareListResult:
        """Return all models in the list, which is one of ``sheets``, or raise an error."""
        faults = list(self._header_faults())
        if len(self.table.rows) > MAX_ROWS:
            message = f"the list has more than {MAX_ROWS:,} rows. Split it into several files."
            faults.append(ListFault(MAX_ROWS, "", message))
        if faults:
            raise FaultyListError(faults)
        for row_number, cells in self.table.entries(self.index_by_key["model"]):
            faults += self._read_row(row_number, self._texts_by_key(cells))
        if faults:
            raise FaultyListError(
                replace(fault, column=self._header_text(fault.column))
                for fault in faults[:MAX_FAULTS]
            )
        meanings = {index: _meaning(key) for key, index in self.index_by_key.items()}
        report = self.table.report(meanings, self.remarks, sheets)
        return HardwareListResult(list(self.models.values()), report)

    def _texts_by_key(self, cells: Sequence[str]) -> dict[str, str]:
        """Return a row's texts with synonyms resolved, and without placeholders such as "n/a"."""
        texts = {}
        for key, index in self.index_by_key.items():
            if index >= len(cells) or NO_ANSWER.fullmatch(cells[index]):
                continue
            text = cells[index] if key == "note" else one_line(cells[index])
            texts[key] = VALUE_BY_SYNONYM.get((key, plain_header(cells[index])), text)
        return texts

    def _header_text(self, key: str) -> str:
        """Return a column's header as it is spelled in the file."""
        return self.header_by_key[key].text if key in self.header_by_key else key

    def _header_faults(self) -> Iterator[ListFault]:
        for key in self.missing:
            yield ListFault(self.table.first - 1, key, "this required column is missing.")
        used_headers = {plain_header(header.text) for header in self.header_by_key.values()}
        for header in self.headers:
            if header.key or not header.text:
                continue
            if plain_header(header.text) in used_headers:
                yield ListFault(
                    self.table.first - 1, header.text, "this column appears more than once."
                )
            elif self.missing:
                message = (
                    f"this column was not recognized. The valid columns are {', '.join(COLUMNS)}."
                )
                yield ListFault(self.table.first - 1, header.text, message)

    def _read_row(self, row_number: int, row: dict[str, str]) -> list[ListFault]:
        """Add the model in a row to ``models``, and return the row's errors."""
        kind = KINDS.get(row.get(HARDWARE, "").casefold())
        if kind is None:
            message = f"enter one of these values: {', '.join(KINDS)}."
            return [ListFault(row_number, HARDWARE, message)]
        if not row.get("model"):
            return [ListFault(row_number, "model", "enter a value.")]
        columns = hardware_columns(kind)
        if "vendor" not in columns:  # no vendor field, so prefix the model name instead
            vendor = row.pop("vendor", "")
            if not plain_header(row["model"]).startswith(plain_header(vendor)):
                row["model"] = f"{vendor} {row['model']}"
        has_certification = any(row.get(key) for key in CERTIFICATION if key != "note")
        if row.get("note") and not has_certification:
            note = row.pop("note")
            text = f"“{note}” was skipped because notes belong to a certification."
            self.remarks.append(ImportRemark(text, row_number, column=self._header_text("note")))

        valid_keys = {HARDWARE, *columns, *CERTIFICATION}
        message = f"this column does not apply to the “{row[HARDWARE]}” hardware type."
        faults = [
            ListFault(row_number, key, message) for key in row if row[key] and key not in valid_keys
        ]
        part, part_faults = self._part(row_number, kind, columns, row)
        certification, certification_faults = self._part(
            row_number, Certification, CERTIFICATION, row
        )
        faults += part_faults + certification_faults
        if faults:
            return faults
        return self._add_model(row_number, part, certification)

    def _add_model(
        self, row_number: int, part: Any, certification: Certification
    ) -> list[ListFault]:
        """Add a model, or another certification for a model in an earlier row. Return errors."""
        name = model_name(part)
        if len(name) > MAX_NAME_LENGTH:
            message = f"shorten the name to {MAX_NAME_LENGTH} characters or fewer."
            return [ListFault(row_number, "model", message)]
        key = type(part), name.casefold()
        model = self.models.get(key, HardwareModel(part))
        conflicts = [
            ListFault(row_number, header, f"this value conflicts with an earlier row for {name}.")
            for header, leaf in hardware_columns(type(part)).items()
            if leaf.of(part) not in (None, leaf.of(model.part))
        ]
        self.models[key], certification_faults = _add_certification(
            row_number, model, certification
        )
        return conflicts + certification_faults

    def _part(
        self, row_number: int, kind: type, columns: dict[str, Leaf], row: dict[str, str]
    ) -> tuple[Any, list[ListFault]]:
        """Build an object of the class ``kind`` from a row, and return (object, errors).

        ``columns`` maps headers to fields, and ``row`` maps headers to cell texts. The object is
        None if there are errors.
        """
        # The schema requires a name for a node, adapter or array, which the list does not have.
        document: dict[str, Any] = {} if kind is Certification else {"name": "-"}
        faults = []
        for header, leaf in columns.items():
            if row.get(header):
                container = document
                for step in leaf.path[:-1]:
                    container = container.setdefault(step, {})
                try:
                    container[leaf.path[-1]] = self._value(row_number, leaf, row[header])
                except ValueError as error:
                    faults.append(ListFault(row_number, header, f"{error}."))
        if faults:
            return None, faults
        try:
            return part_from_document(kind, document), []
        except InvalidPlanError as error:
            for fault in error.errors:
                header = fault.place.replace(".", "_")
                faults.append(ListFault(row_number, header, f"{fault.message}."))
            return None, faults

    def _value(self, row_number: int, leaf: Leaf, text: str) -> Any:
        """Convert a cell's text to the type of the plan field ``leaf``.

        Text that cannot be converted is returned unchanged. Raise ``ValueError`` if the text is
        ambiguous.
        """
        member_types = get_args(leaf.bare)
        kind = member_types[0] if member_types else leaf.bare
        if kind is bool:
            folded = text.casefold()
            if folded in YES:
                return True
            return False if folded in NO else text
        if kind in (int, float):
            return self._amount(row_number, leaf, text)
        if leaf.key == "checked_on":
            return read_date(text, day_first=self.day_first)
        options = choices(leaf.part, leaf.name)
        return matching_option(text, options) or text

    def _amount(self, row_number: int, leaf: Leaf, text: str) -> Any:
        unit = field_info(leaf.part, leaf.name).unit
        header = self.header_by_key[leaf.key]
        if leaf.key not in self.readers:
            reader = AmountReader(unit, usual=USUAL.get(leaf.key, (0, LARGEST)))
            self.readers[leaf.key] = reader.fit_to_column(self._cells(leaf.key), header.unit)
            self.remarks += map(ImportRemark, unit_notes(header, self.readers[leaf.key]))
        try:
            amount = self.readers[leaf.key].one(text)
        except AmbiguousError as error:
            if error.likely is None:
                raise
            amount = error.likely[0]
            guess = f"“{text}” was interpreted as {unambiguous_text(amount)} {unit}".strip()
            self.remarks.append(ImportRemark(f"{guess}.", row_number, column=header.text))
        except ValueError:
            if re.match("[0-9]", text):
                raise
            # Words and negative numbers are left for the schema to reject with its own message.
            return int(text) if re.fullmatch("-[0-9]+", text) else text
        return int(amount) if amount == int(amount) else amount


def _meaning(key: str) -> str:
    """Return the label of the field in the column ``key``."""
    columns = (CERTIFICATION, *map(hardware_columns, FIELDS))
    leaf = next((leaf_by_key[key] for leaf_by_key in columns if key in leaf_by_key), None)
    return field_info(leaf.part, leaf.name).label if leaf else "Hardware type"


def _count_required_headers(row: Sequence[str]) -> int:
    """Return how many of the required column headers a row contains."""
    return len(
        {HARDWARE, "model"} & {header.key for header in read_headers(row, "Hardware", LABELS)}
    )


def _add_certification(
    row_number: int, model: HardwareModel, certification: Certification
) -> tuple[HardwareModel, list[ListFault]]:
    """Return (model, errors) after adding a certification, unless it is empty or has errors."""
    if certification == Certification():
        return model, []
    if certification.status is None or certification.windows_server is None:
        header = "status" if certification.status is None else "windows_server"
        fault = "a value is required because other certification fields are filled in."
        return model, [ListFault(row_number, header, fault)]
    if model.get_certification(certification.windows_server):
        fault = f"this Windows Server version is already listed for {model_name(model.part)}."
        return model, [ListFault(row_number, "windows_server", fault)]
    return model.with_certification(certification), []
