"""Read Test-Cluster reports from .htm, .mht or .xml files.

The files are untrusted, so they are parsed in a subprocess with time and memory limits.
Nothing in a file is downloaded, executed or decompressed.
"""

import codecs
import json
import re
from email import message_from_bytes, policy
from email.message import EmailMessage

import webencodings

from planner.engine import plan_json, sandbox
from planner.engine.validation.report import ReportedOutcome, ValidationReport
from planner.engine.validation.report_files.html_report import (
    HtmlPage,
    HtmlSection,
    report_from_page,
)
from planner.engine.validation.report_files.terms import NOT_A_REPORT, UPLOAD_HINT, outcome_of
from planner.engine.validation.report_files.xml_report import report_from_xml

IS_PDF = f"PDF files are not supported. {UPLOAD_HINT}"
IS_ARCHIVE = (
    "The file is an archive. Extract the report (.htm, .mht or .xml) from the archive, and then "
    "upload the report."
)

PDF_START = b"%PDF-"
ARCHIVE_STARTS = (b"PK\x03\x04", b"\x1f\x8b", b"7z\xbc\xaf", b"Rar!", b"MSCF")
DECLARED_CHARSET = re.compile(
    rb"""(?:charset|encoding)\s*=\s*["']?\s*([\w.:-]{2,40})""", re.IGNORECASE
)
WEB_ARCHIVE = re.compile(rb"^(?:mime-version|content-type: *multipart/)", re.I | re.M)
MAX_BYTES = 20 * 1024 * 1024
LIMITS = sandbox.Limits(seconds=40, memory_mib=1024)
MAX_RESULTS = 1000  # Windows Server has about 80 tests
MAX_KEPT = 4 * 1024 * 1024  # bytes of JSON; fits 64 nodes with 100 warnings per test
EMPTY = f"The file is empty. {UPLOAD_HINT}"
TOO_LARGE = (
    f"The file is larger than {MAX_BYTES // 1024 // 1024} MiB. Run Test-Cluster again without the "
    "Inventory tests (-Ignore Inventory), and upload the new report."
)
OTHER_LANGUAGE = (
    "The report is not in English. Run Test-Cluster on a computer whose Windows display language "
    "is English, and upload the new report."
)
TOO_MUCH = f"The file contains too many tests or messages to be a validation report. {UPLOAD_HINT}"


def may_be_report(data: bytes) -> bool:
    """Return whether the file looks like HTML, MHTML or XML, and so could be a report."""
    return _is_web_archive(data) or decode_text(data[:4000]).startswith("<")


def _is_web_archive(data: bytes) -> bool:
    start = data[:4000]
    is_markup = start.lstrip(codecs.BOM_UTF8 + b" \r\n").startswith(b"<")
    return not is_markup and bool(WEB_ARCHIVE.search(start))


def file_text(data: bytes) -> str:
    """Return the HTML or XML in a file as text, or raise ``Refusal`` for a PDF or an archive."""
    if data.startswith(PDF_START):
        raise sandbox.Refusal(IS_PDF)
    if data.startswith(ARCHIVE_STARTS):
        raise sandbox.Refusal(IS_ARCHIVE)
    if _is_web_archive(data):
        return _extract_page(data)
    return decode_text(data)


def _extract_page(data: bytes) -> str:
    """Extract the HTML page from a web archive (MHTML), which is a MIME message with images."""
    try:
        archive = message_from_bytes(data, _class=EmailMessage, policy=policy.compat32)
        pages = [part for part in archive.walk() if part.get_content_type() == "text/html"]
    except RecursionError:
        raise sandbox.Refusal(NOT_A_REPORT) from None
    if not pages:
        raise sandbox.Refusal(NOT_A_REPORT)
    content = pages[0].get_payload(decode=True)
    charset = pages[0].get_content_charset("")
    return decode_text(content if isinstance(content, bytes) else b"", charset)


def decode_text(data: bytes, charset: str = "") -> str:
    """Decode the data by its byte order mark, else by its declared charset, else as UTF-8.

    Invalid characters are replaced rather than guessed. Test names are plain ASCII, and a wrong
    guess would look correct.
    """
    declared = DECLARED_CHARSET.search(data[:4000])
    label = charset or (declared[1].decode("ascii") if declared else "")
    encoding = webencodings.lookup(label)
    if encoding is None or encoding.name.startswith("utf-16"):  # UTF-16 has a byte order mark.
        encoding = webencodings.UTF8
    text: str = webencodings.decode(data, encoding)[0]
    return text.lstrip()


class NotAReportError(ValueError):
    """The file is not a readable Test-Cluster report. The message tells the user what to do."""


def report_from_file(data: bytes, *, limits: sandbox.Limits = LIMITS) -> ValidationReport:
    """Parse a validation report file, or raise ``NotAReportError``."""
    return plan_json.part_from_text(ValidationReport, read_in_child(__name__, data, limits))


def read_in_child(module: str, data: bytes, limits: sandbox.Limits = LIMITS) -> bytes:
    """Parse a report file in a sandboxed subprocess, and return the subprocess's output.

    ``module`` names the Python module to run on ``data``. Raise ``NotAReportError`` if the file is
    empty, too large or unreadable.
    """
    if not data.strip(b"\0 \t\r\n"):
        raise NotAReportError(EMPTY)
    if len(data) > MAX_BYTES:
        raise NotAReportError(TOO_LARGE)
    try:
        return sandbox.run(module, data, limits)
    except sandbox.RefusedError as error:
        raise NotAReportError(str(error)) from None
    except sandbox.ChildError as error:
        raise NotAReportError(f"The report could not be read. {error} {UPLOAD_HINT}") from error


def report_as_json(data: bytes) -> bytes:
    """Parse a report file and return the report as JSON. This runs in the subprocess."""
    report, _ = report_and_sections(data)
    answer = json.dumps(plan_json.document(report), ensure_ascii=False).encode(errors="replace")
    if len(answer) > MAX_KEPT:
        raise sandbox.Refusal(TOO_MUCH)
    return answer


def report_and_sections(data: bytes) -> tuple[ValidationReport, list[HtmlSection]]:
    """Parse a validation report file, and return the report and a list of its HTML sections.

    The list is empty for an XML file.
    """
    text = file_text(data)
    start = text[:2000].lower()
    if start.startswith(("<?xml", "<report")) and "<html" not in start:
        report = report_from_xml(text)
        sections = []
    else:
        page = HtmlPage(text)
        report = report_from_page(page)
        sections = page.sections
    _check(report)
    return report, sections


def _check(report: ValidationReport) -> None:
    if not report.results:
        raise sandbox.Refusal(NOT_A_REPORT)
    if len(report.results) > MAX_RESULTS:
        raise sandbox.Refusal(TOO_MUCH)
    if all(outcome_of(test.words) is ReportedOutcome.OTHER for test in report.results):
        raise sandbox.Refusal(OTHER_LANGUAGE)


if __name__ == "__main__":
    sandbox.serve(report_as_json)
