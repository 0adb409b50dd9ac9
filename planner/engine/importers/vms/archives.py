"""Extracts the lists in a ZIP archive into memory, within the same limits as a workbook."""

import io
import lzma
import zipfile
import zlib
from pathlib import PurePosixPath

from planner.engine import sandbox
from planner.engine.importers import error_messages
from planner.engine.importers.vms.workbook import ZIP, ZIP_ENCRYPTED, check_unpacked_size

MAX_LISTS = 200  # RVTools writes about 27 files for each vCenter.
LIST_SUFFIXES = (".xlsx", ".xlsm", ".xls", ".csv", ".tsv", ".txt")
# Workbooks are ZIP archives too, and each format has one of these members.
WORKBOOK_MEMBERS = frozenset({"xl/workbook.xml", "xl/workbook.bin", "content.xml"})
HIDDEN_PREFIXES = (".", "~$")  # the metadata of macOS, and Excel's lock files
DAMAGE = (
    zipfile.BadZipFile,
    zlib.error,
    lzma.LZMAError,
    EOFError,
    NotImplementedError,
    OSError,
    UnicodeError,
)


def is_archive(data: bytes) -> bool:
    """Return whether a file is a ZIP archive of other files, rather than a workbook."""
    if not data.startswith(ZIP):
        return False
    try:
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            return WORKBOOK_MEMBERS.isdisjoint(archive.namelist())
    except DAMAGE:
        raise sandbox.Refusal(error_messages.CUT_OFF) from None


def extract_lists(data: bytes) -> list[tuple[PurePosixPath, bytes]]:
    """Return the path and content of each workbook and text file, or raise ``sandbox.Refusal``."""
    try:
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            members = [member for member in archive.infolist() if _may_be_list(member)]
            _check_limits(members)
            return [(_path(member), _extract(archive, member)) for member in members]
    except DAMAGE:
        raise sandbox.Refusal(error_messages.DAMAGED_ARCHIVE) from None


def other_files(data: bytes) -> list[PurePosixPath]:
    """Return the paths of the files that ``extract_lists`` has left in the archive."""
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        members = filter(_has_content, archive.infolist())
        return [_path(member) for member in members if not _may_be_list(member)]


def _extract(archive: zipfile.ZipFile, member: zipfile.ZipInfo) -> bytes:
    with archive.open(member) as content:
        return content.read(member.file_size)  # only as much as was checked


def _path(member: zipfile.ZipInfo) -> PurePosixPath:
    return PurePosixPath(member.filename.replace("\\", "/"))  # Compress-Archive writes backslashes.


def _has_content(member: zipfile.ZipInfo) -> bool:
    return member.file_size > 0 and not _path(member).name.startswith(HIDDEN_PREFIXES)


def _may_be_list(member: zipfile.ZipInfo) -> bool:
    return _has_content(member) and member.filename.casefold().endswith(LIST_SUFFIXES)


def _check_limits(members: list[zipfile.ZipInfo]) -> None:
    if not members:
        raise sandbox.Refusal(error_messages.NO_LISTS_IN_ARCHIVE)
    if len(members) > MAX_LISTS:
        raise sandbox.Refusal(error_messages.TOO_MANY_FILES.format(most=MAX_LISTS))
    if any(member.flag_bits & ZIP_ENCRYPTED for member in members):
        raise sandbox.Refusal(error_messages.PROTECTED_ARCHIVE)
    check_unpacked_size(members, error_messages.ARCHIVE_TOO_LARGE)
