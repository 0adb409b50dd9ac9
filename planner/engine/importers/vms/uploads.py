"""Opens the text files, workbooks and archives of an upload."""

import re
from collections import Counter
from collections.abc import Sequence
from pathlib import PurePosixPath

from planner.engine import sandbox
from planner.engine.importers import error_messages
from planner.engine.importers.text_tables import MAX_ROWS, TooManyRowsError, read_text_table
from planner.engine.importers.vms import rvtools
from planner.engine.importers.vms.archives import extract_lists, is_archive, other_files
from planner.engine.importers.vms.column_meanings import (
    AssignedColumn,
)
from planner.engine.importers.vms.source_files import FORMATS, SourceFile
from planner.engine.importers.vms.workbook import (
    Sheet,
    is_workbook,
    plain_sheet_name,
    read_sheets,
    sheet_names,
)

RVTOOLS_FILE = re.compile(r"rvtools_tab([a-z0-9_]+)\.csv")
ARCHIVE_SUFFIXES = (".zip", ".7z", ".rar", ".tar", ".gz", ".tgz")
NUTANIX_LIST = "vmlist"
NUTANIX_SHEETS = (  # any of these pairs identifies its workbook
    {"vcpu", "vhosts"},
    {"vcpu", "metadata"},
    {"vcpu", NUTANIX_LIST},
    {"vhosts", NUTANIX_LIST},
)


def read_upload(
    contents: Sequence[bytes], names: Sequence[str], assigned: Sequence[AssignedColumn]
) -> list[SourceFile]:
    """Return the uploaded files, with the files of each archive in its place."""
    if len(contents) == 1 and not is_archive(contents[0]):
        return [_read_file(contents[0], assigned)]
    files = []
    for number, content in enumerate(contents, 1):
        name = names[number - 1] if names else f"File {number}"
        if is_archive(content):
            files += _read_archive(content, name if len(contents) > 1 else "", assigned)
            continue
        try:
            file = _read_named_file(content, PurePosixPath(name), assigned)
        except sandbox.Refusal as refusal:
            raise sandbox.Refusal(f"{name}: {refusal}") from None
        file.path = PurePosixPath(name)
        files.append(file)
    seen_paths: Counter[PurePosixPath] = Counter()
    for file in files:
        seen_paths[file.path] += 1
        count = seen_paths[file.path]
        file.label = f"{file.path} ({count})" if count > 1 else str(file.path)
    return files


def _read_archive(data: bytes, folder: str, assigned: Sequence[AssignedColumn]) -> list[SourceFile]:
    """Read the files of an archive. One that cannot be opened does not stop the others."""
    files = []
    too_long = error_messages.LONG_ARCHIVE.format(most=MAX_ROWS)
    row_count = 0
    for path, content in extract_lists(data):
        try:
            file = _read_named_file(content, path, assigned)
        except TooManyRowsError:
            raise sandbox.Refusal(too_long) from None
        except sandbox.Refusal as refusal:
            file = SourceFile(assigned, fault=str(refusal))
        row_count += file.row_count
        if row_count > MAX_ROWS:
            raise sandbox.Refusal(too_long)
        file.path = folder / path
        file.is_archived = True
        files.append(file)
    for path in other_files(data):
        is_inner_archive = path.suffix.casefold() in ARCHIVE_SUFFIXES
        fault = error_messages.INNER_ARCHIVE if is_inner_archive else error_messages.OTHER_TYPE
        files.append(SourceFile(assigned, path=folder / path, is_archived=True, fault=fault))
    return files


def _read_named_file(
    data: bytes, path: PurePosixPath, assigned: Sequence[AssignedColumn]
) -> SourceFile:
    """Read a file, unless it is named after a sheet that an RVTools workbook does not need."""
    match = RVTOOLS_FILE.fullmatch(path.name.casefold())
    if match and not match[1].startswith(tuple(rvtools.SHEETS)):
        return SourceFile(assigned)
    return _read_file(data, assigned, sheet_name=path.stem)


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
