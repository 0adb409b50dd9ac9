"""Opens the text files, workbooks and archives of an upload."""

from collections.abc import Sequence
from dataclasses import replace

from planner import sandbox
from planner.importers import error_messages
from planner.importers.text_tables import read_text_table
from planner.importers.vms import plain_list
from planner.importers.vms.archives import extract_lists, is_archive
from planner.importers.vms.column_meanings import (
    AssignedColumn,
)
from planner.importers.vms.source_files import FORMATS, SourceFile
from planner.importers.vms.workbook import (
    Sheet,
    is_workbook,
    plain_sheet_name,
    read_sheets,
    sheet_names,
)

NUTANIX_LIST = "vmlist"
NUTANIX_SHEETS = (  # any of these pairs identifies its workbook
    {"vcpu", "vhosts"},
    {"vcpu", "metadata"},
    {"vcpu", NUTANIX_LIST},
    {"vhosts", NUTANIX_LIST},
)


def read_upload(data: bytes, assigned: Sequence[AssignedColumn]) -> list[SourceFile]:
    """Read a file, or each file of an archive, whose plain .csv lists become one workbook."""
    if not is_archive(data):
        return [_read_file(data, assigned)]
    files = []
    plain_lists = SourceFile(assigned)
    for path, content in extract_lists(data):
        try:
            file = _read_file(content, assigned, sheet_name=path.stem)
        except sandbox.Refusal as refusal:
            raise sandbox.Refusal(f"{path}: {refusal}") from None
        file.prefix_names(str(path))
        if file.reader is plain_list and file.delimiter:
            plain_lists.recognized += file.recognized
            plain_lists.notes += file.notes
        else:
            files.append(replace(file, path=str(path)))
    return [*files, plain_lists]


def _read_file(data: bytes, assigned: Sequence[AssignedColumn], sheet_name: str = "") -> SourceFile:
    if not data.strip(b"\0 \t\r\n"):
        raise sandbox.Refusal(error_messages.EMPTY)
    if is_workbook(data):
        return _read_workbook(data, assigned)
    table = read_text_table(data)
    file = SourceFile(assigned, table.delimiter)
    file.add(Sheet(sheet_name, table.rows, 1, ()))
    return file


def _read_workbook(data: bytes, assigned: Sequence[AssignedColumn]) -> SourceFile:
    """Find the tables in a workbook's sheets, trying known sheet names first.

    If none of those lists VMs, the other sheets are searched too, in case one was renamed.
    """
    file = SourceFile(assigned, names=sheet_names(data))
    names = frozenset(map(plain_sheet_name, file.names))
    # Nutanix Collector names its sheets like RVTools, but gives them other columns.
    file.is_nutanix = "vhost" not in names and any(pair <= names for pair in NUTANIX_SHEETS)
    if file.is_nutanix:
        if NUTANIX_LIST in names:
            for sheet in read_sheets(data, lambda _: {NUTANIX_LIST}):
                file.add(sheet)
        if not file.reader:
            raise sandbox.Refusal(error_messages.NUTANIX_WITHOUT_LIST)
        return file
    known_sheets = {name for reader in FORMATS for name in reader.sheets(names)}
    for sheet in read_sheets(data, lambda _: known_sheets):
        file.add(sheet)
    if known_sheets and names - known_sheets and not file.reader:
        formats = [match.reader for match in file.recognized]
        for sheet in read_sheets(data, lambda _: names - known_sheets):
            file.add(sheet, formats=formats)
    return file
