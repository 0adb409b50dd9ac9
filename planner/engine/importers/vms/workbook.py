"""Reads the sheets of an Excel workbook, after checking that it is safe to load.

calamine allocates every cell between the first and the last, so a single cell in the far corner of
a small file could exhaust memory. Sheets that merely declare a large size are harmless.
"""

import codecs
import io
import posixpath
import re
import struct
import zipfile
import zlib
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from typing import IO, NamedTuple
from xml.etree import ElementTree

import python_calamine as calamine
from xlrd.biffh import XLRDError
from xlrd.compdoc import CompDocError

from planner.engine import sandbox
from planner.engine.importers import error_messages
from planner.engine.importers.columns import Row
from planner.engine.importers.text_tables import TooManyRowsError
from planner.engine.importers.vms.shown_cells import ShownCells, put_texts
from planner.engine.importers.vms.xls_cells import XlsCells

Choice = Callable[[frozenset[str]], Collection[str]]

MIB = 1024 * 1024
MAX_UNPACKED = 400 * MIB  # total for the archive members read; vInfo with 8,000 VMs is 40 MiB
MAX_RATIO = 100  # compression ratio of an archive member; real sheets have 10 to 30
MIN_SUSPICIOUS_SIZE = 20 * MIB  # below this, the ratio is ignored
MAX_ROWS = 200_000
MAX_SHEETS = 40  # sheets to read if none has a known name
CHUNK_SIZE = MIB
ZIP = b"PK\x03\x04"
OLE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"  # old Office files, and new ones with a password
ENCRYPTED = "EncryptedPackage".encode("utf-16-le")
ZIP_ENCRYPTED = 0x1  # a flag of an archive member

SHARED = ("xl/sharedStrings.xml", "xl/styles.xml")
DEFINITIONS = ("<!DOCTYPE", "<!ENTITY")
DECLARED_ENCODING = re.compile(rb"""<\?xml[^>]{,200}?encoding=["']([A-Za-z0-9._-]{1,40})["']""")
HIDDEN_ROW = re.compile(rb'<row (?=[^<>]*\bhidden="(?:1|true)")[^<>]*\br="([0-9]+)"')
# A non-empty cell beyond column ZZ, or beyond all rows that a sheet may have.
FAR = re.compile(rb' r="([A-Z]{3}[0-9]+|[A-Z]{1,2}(?:[2-9][0-9]{5}|[0-9]{7}))"[^>]*(?<!/)>(?!</)')


class Sheet(NamedTuple):
    """The rows of a spreadsheet sheet.

    ``first`` is the row number of the first row, and ``hidden`` holds the numbers of the rows that
    a filter hides. ``merged`` holds the first and last row and the column of each merged range, as
    indexes into ``rows``. ``format_texts`` pairs such a column with a text that a number format
    adds there, such as a currency sign.
    """

    name: str
    rows: Sequence[Row]
    first: int
    hidden: Collection[int]
    merged: Sequence[tuple[int, int, int]] = ()
    is_hidden: bool = False
    format_texts: Sequence[tuple[int, str]] = ()


def is_workbook(data: bytes) -> bool:
    """Return whether a file starts like an .xlsx or .xls workbook."""
    return data.startswith((ZIP, OLE))


def read_sheets(
    data: bytes, choose: Choice, *, from_a1: bool = False, with_formats: bool = False
) -> Iterator[Sheet]:
    """Yield the sheets that ``choose`` selects, or the first ``MAX_SHEETS`` if it selects none.

    ``choose`` receives the sheet names in lowercase, without the "tab" prefix of old RVTools
    versions. If ``from_a1`` is true, each sheet starts at cell A1 rather than at its first
    non-empty row and column. Only ``with_formats`` are the ``format_texts`` read, which is slow.
    Raise ``sandbox.Refusal`` if the workbook cannot be read.
    """
    all_names = sheet_names(data)
    picked = choose(frozenset(map(plain_sheet_name, all_names)))
    names = [name for name in all_names if plain_sheet_name(name) in picked]
    names = names or all_names[:MAX_SHEETS]
    hidden: dict[str, set[int]] = {}
    shown_texts = {}
    format_texts = {}
    with _refusing_damaged_files():
        if data.startswith(OLE):
            with _refusing_damaged_xls():
                xls_cells = XlsCells(data)
                hidden = {name: xls_cells.hidden_rows(name) for name in names}
                shown_texts = {name: xls_cells.read(name) for name in names}
                if with_formats:
                    format_texts = {name: xls_cells.format_texts(name) for name in names}
        else:
            with zipfile.ZipFile(io.BytesIO(data)) as archive:
                parts = _sheet_parts(archive)
                hidden = _inspect_archive(archive, {name: parts[name] for name in names})
                cells = ShownCells(archive)
                shown_texts = {name: cells.read(parts[name]) for name in names}
                if with_formats:
                    format_texts = {name: cells.format_texts(parts[name]) for name in names}
        with calamine.load_workbook(io.BytesIO(data)) as book:
            visibility = {entry.name: entry.visible for entry in book.sheets_metadata}
            for name in names:
                sheet = book.get_sheet_by_name(name, load_merged_cells=True)
                rows = sheet.to_python(skip_empty_area=not from_a1)
                start = (0, 0) if from_a1 or sheet.start is None else sheet.start
                put_texts(rows, shown_texts.get(name, {}), start)
                start_row, start_column = start
                merged = [
                    (top - start_row, bottom - start_row, column - start_column)
                    for (top, column), (bottom, _) in sheet.merged_cell_ranges or ()
                ]
                is_hidden = visibility[name] != calamine.SheetVisibleEnum.Visible
                texts = [
                    (column - start_column, text) for column, text in format_texts.get(name, ())
                ]
                yield Sheet(
                    name, rows, start_row + 1, hidden.get(name, ()), merged, is_hidden, texts
                )


def sheet_names(data: bytes) -> list[str]:
    """Return the names of a workbook's sheets, or raise ``sandbox.Refusal``."""
    if data.startswith(OLE):
        return _xls_sheet_names(data)
    with _refusing_damaged_files(), zipfile.ZipFile(io.BytesIO(data)) as archive:
        return list(_sheet_parts(archive))


def _xls_sheet_names(data: bytes) -> list[str]:
    if ENCRYPTED in data:
        raise sandbox.Refusal(error_messages.PROTECTED)
    try:
        with calamine.load_workbook(io.BytesIO(data)) as book:
            return book.sheet_names
    except calamine.CalamineError:  # It reports every cause as an unknown format.
        raise sandbox.Refusal(error_messages.UNREADABLE_XLS) from None


def check_unpacked_size(members: Sequence[zipfile.ZipInfo], message: str) -> None:
    """Raise ``sandbox.Refusal`` with the message if archive members are too large to unpack."""
    total = sum(member.file_size for member in members)
    is_overcompressed = any(
        member.file_size > max(MIN_SUSPICIOUS_SIZE, MAX_RATIO * member.compress_size)
        for member in members
    )
    if is_overcompressed or total > MAX_UNPACKED:
        raise sandbox.Refusal(message.format(size=total // MIB))


@contextmanager
def _refusing_damaged_files() -> Iterator[None]:
    try:
        yield
    except zipfile.BadZipFile, zlib.error, EOFError, KeyError, NotImplementedError, OSError:
        raise sandbox.Refusal(error_messages.CUT_OFF) from None
    except ElementTree.ParseError, UnicodeError, calamine.CalamineError:
        raise sandbox.Refusal(error_messages.CUT_OFF) from None


@contextmanager
def _refusing_damaged_xls() -> Iterator[None]:
    try:
        yield
    except XLRDError, CompDocError, struct.error, AssertionError, LookupError, ValueError:
        raise sandbox.Refusal(error_messages.UNREADABLE_XLS) from None


def plain_sheet_name(name: str) -> str:
    return name.strip().casefold().removeprefix("tab")


def _sheet_parts(archive: zipfile.ZipFile) -> dict[str, str]:
    """Map each sheet name to the path of its XML file in the archive."""
    names = set(archive.namelist())
    if "xl/workbook.xml" not in names:
        raise sandbox.Refusal(_non_workbook_message(names))
    if any(member.flag_bits & ZIP_ENCRYPTED for member in archive.infolist()):
        raise sandbox.Refusal(error_messages.PROTECTED)
    links = {
        link.get("Id"): posixpath.normpath(posixpath.join("/xl", link.get("Target", "")))[1:]
        for link in _small_xml(archive, "xl/_rels/workbook.xml.rels")
    }
    parts = {}
    for sheet in _small_xml(archive, "xl/workbook.xml").iterfind("{*}sheets/{*}sheet"):
        link = next((value for key, value in sheet.items() if key.endswith("}id")), None)
        part = links.get(link, "")
        if part in names:
            parts[sheet.get("name", "")] = part
    return parts


def _non_workbook_message(names: Collection[str]) -> str:
    """Return the error message for a ZIP archive that is not an .xlsx workbook."""
    if "xl/workbook.bin" in names:
        return error_messages.BINARY_EXCEL
    return error_messages.OPEN_DOCUMENT if "content.xml" in names else error_messages.NO_WORKBOOK


def _small_xml(archive: zipfile.ZipFile, part: str) -> ElementTree.Element:
    with archive.open(part) as member:
        data = member.read(MIB + 1)
    if len(data) > MIB:
        raise sandbox.Refusal(error_messages.ENTITIES)
    return ElementTree.fromstring(_decode_refusing_dtd(data))  # noqa: S314 - short, without a DTD


def _inspect_archive(archive: zipfile.ZipFile, sheets: dict[str, str]) -> dict[str, set[int]]:
    """Check a workbook's size and content, and return each sheet's hidden row numbers.

    Raise ``sandbox.Refusal`` before anything is fully decompressed if loading the workbook would
    take too many resources.
    """
    shared = [part for part in SHARED if part in archive.namelist()]
    infos = [archive.getinfo(part) for part in (*shared, *sheets.values())]
    check_unpacked_size(infos, error_messages.TOO_LARGE_UNPACKED)
    for part in shared:
        with archive.open(part) as member:
            _decode_refusing_dtd(member.read(CHUNK_SIZE))
    hidden = {}
    for name, part in sheets.items():
        with archive.open(part) as member:
            hidden[name] = _scan_cells(name, member)
    return hidden


def _decode_refusing_dtd(start: bytes) -> str:
    """Decode XML in its own encoding, or raise ``sandbox.Refusal`` if it has a DTD or entities."""
    declared = DECLARED_ENCODING.match(start)
    encoding = declared[1].decode() if declared else "utf-8-sig"
    if b"\0" in start[:4] or start.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        is_little_endian = start.startswith(codecs.BOM_UTF16_LE) or start[1:2] == b"\0"
        encoding = "utf-16-le" if is_little_endian else "utf-16-be"
    try:
        text = start.decode(encoding, "replace").removeprefix("\ufeff")
    except LookupError:  # an unknown encoding
        raise sandbox.Refusal(error_messages.CUT_OFF) from None
    if any(definition in text for definition in DEFINITIONS):
        raise sandbox.Refusal(error_messages.ENTITIES)
    return text


def _scan_cells(sheet: str, member: IO[bytes]) -> set[int]:
    """Scan a sheet's XML and return the numbers of its hidden rows.

    Raise ``sandbox.Refusal`` if the sheet has too many rows or a cell far outside its table. The
    XML is read in chunks that end at cell boundaries.
    """
    rows = 0
    remainder = b""
    has_more = True
    hidden: set[int] = set()
    while has_more:
        chunk = member.read(CHUNK_SIZE)
        has_more = bool(chunk)
        text = remainder + chunk
        if not rows:  # A DTD can only come before the first row.
            _decode_refusing_dtd(text)
        last_cell_start = text.rfind(b"<c ")
        cut = last_cell_start if has_more and last_cell_start > 0 else len(text)
        text, remainder = text[:cut], text[cut:]
        rows += text.count(b"<row")
        hidden.update(map(int, HIDDEN_ROW.findall(text)))
        far_cell = FAR.search(text)
        if far_cell:
            raise sandbox.Refusal(
                error_messages.FAR_CELL.format(sheet=sheet, cell=far_cell[1].decode())
            )
        if rows > MAX_ROWS:
            raise TooManyRowsError(error_messages.TOO_MANY_ROWS.format(sheet=sheet, most=MAX_ROWS))
    return hidden
