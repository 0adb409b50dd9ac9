"""Tests for parsing Test-Cluster reports in their original, resaved and damaged forms."""

import json
import quopri
import re
from pathlib import Path

import pytest

from planner.engine import plan_json, sandbox
from planner.engine.validation.report import (
    MessageLevel,
    ReportedNode,
    ReportedOutcome,
    ReportMessage,
    ValidationReport,
)
from planner.engine.validation.report_files import html_report, reader
from planner.engine.validation.report_files.reader import NotAReportError, report_from_file
from planner.engine.validation.report_files.terms import CUT_OFF, MAX_INFO, MAX_MARKED, NOT_A_REPORT

SAMPLE = Path(__file__).parent.parent / "data" / "validation-report" / "windows-2016.htm"
DATA = SAMPLE.read_bytes()
TEXT = DATA.decode("utf-8-sig")


def read(data):
    """Parse a report in this process instead of in the sandbox subprocess."""
    data = data.encode() if isinstance(data, str) else data
    return plan_json.part_from_text(ValidationReport, reader.report_as_json(data))


def result(report, name):
    return next(each for each in report.results if each.name == name)


def with_outcome(name, outcome_text, picture, text=TEXT):
    """Return the sample report with the outcome text and icon of one test replaced."""
    row = re.escape(f"{name}</a></id></td>") + r".*?</description>"
    cells = (
        f"{name}</a></id></td><td><result>{picture}</result></td>"
        f"<td><description>{outcome_text}</description>"
    )
    changed, times = re.subn(row, lambda _: cells, text, flags=re.DOTALL)
    assert times == 1
    return changed


def with_lines(name, lines):
    """Return the sample report with lines appended to the output of one test."""
    start = TEXT.index(f">{name}</h2>")
    stop = TEXT.index('<div class="info">Stop', start)
    return TEXT[:stop] + lines + TEXT[stop:]


def archive(content, declared='text/html; charset="utf-8"'):
    """Wrap the content in MHTML, as browsers and Windows Server 2008 R2 and 2012 save it."""
    headers = (
        "From: <Saved by Windows Internet Explorer 8>\r\nMIME-Version: 1.0\r\n"
        'Content-Type: multipart/related;\r\n\ttype="text/html";\r\n\tboundary="----=_Next"\r\n\r\n'
        f"------=_Next\r\nContent-Type: {declared}\r\n"
        "Content-Transfer-Encoding: quoted-printable\r\n\r\n"
    )
    return headers.encode() + quopri.encodestring(content) + b"\r\n------=_Next--\r\n"


def test_windows_server_2016_report_yields_nodes_times_and_results():
    report = report_from_file(DATA)

    assert report.machines[0] == ReportedNode(
        "Compute1.Corp.contoso.com",
        "Validated",
        "Microsoft Windows Server 2016 Datacenter",
        "14393",
    )
    assert [each.name[:8] for each in report.machines] == [f"Compute{n}" for n in range(1, 5)]
    assert (report.started, report.completed) == (
        "11/19/2017 8:31:38 PM",
        "11/19/2017 8:32:40 PM",
    )
    assert report.counts == {"not_applicable": 10, "success": 44}
    assert list(dict.fromkeys(each.category for each in report.results)) == [
        "Hyper-V Configuration",
        "Inventory",
        "Network",
        "Storage",
        "System Configuration",
    ]


def test_parsed_result_keeps_messages_and_drops_timestamps():
    report = read(DATA)

    assert result(report, "Validate Disk Arbitration").messages == (
        ReportMessage(
            MessageLevel.NOT_APPLICABLE,
            "No disks were found on which to perform cluster validation tests.",
        ),
    )
    assert [each.text for each in result(report, "Validate Network Communication").messages] == [
        "Analyzing connectivity results ...",
        "Multiple communication paths were detected between each pair of nodes.",
    ]


@pytest.mark.parametrize(
    ("outcome_text", "picture", "expected"),
    [
        ("Warning", "WarningImg", ReportedOutcome.WARNING),
        ("Failed", "FailImg", ReportedOutcome.FAILED),
        ("Canceled", "CancelImg", ReportedOutcome.CANCELLED),
        ("Not Run", "", ReportedOutcome.NOT_RUN),
        ("Passed with remarks", "WarningImg", ReportedOutcome.WARNING),
        ("Postponed", "ClockImg", ReportedOutcome.OTHER),
        ("", "", ReportedOutcome.OTHER),
    ],
)
def test_outcome_is_parsed_and_original_text_is_preserved(outcome_text, picture, expected):
    name = "Validate Disk Failover"

    found = result(read(with_outcome(name, outcome_text, f'<IMG name="{picture}">')), name)

    assert (found.outcome, found.words) == (expected, outcome_text)


def test_unknown_validation_test_is_kept_in_parsed_report():
    text = TEXT.replace("Validate Disk Failover", "Validate Quantum Disks")

    assert result(read(text), "Validate Quantum Disks").category == "Storage"


def test_info_and_warning_messages_are_capped_separately():
    lines = '<div class="info">Well.</div>' * 30 + '<div class="warn">Slow.</div>' * 101
    name = "Validate Network Communication"

    found = result(read(with_lines(name, lines)), name)

    weights = [each.weight for each in found.messages]
    assert (weights.count(MessageLevel.INFO), weights.count(MessageLevel.WARNING)) == (
        MAX_INFO,
        MAX_MARKED,
    )
    assert found.left_out == 2 + 30 - MAX_INFO + 1


def test_nested_html_in_message_is_flattened_to_plain_text():
    lines = (
        '<div class="error">Node <b>HV01</b> has<div>two &lt;script&gt; faults\0.</div></div><p>No'
    )
    name = "Validate Network Communication"

    found = result(read(with_lines(name, lines)), name)

    assert found.messages[-1] == ReportMessage(
        MessageLevel.ERROR, "Node HV01 has two <script> faults\ufffd."
    )


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    "data",
    [
        TEXT.encode(),
        TEXT.encode("utf-16"),
        f"\ufeff{TEXT}".encode("utf-16-le"),
        f"\ufeff{TEXT}".encode("utf-16-be"),
        TEXT.replace("\r\n", "\n").encode(),
        re.sub(r'(class|id|name)="(\w+)"', r"\1=\2", TEXT).encode(),
        TEXT.replace("&#xD;&#xA;", "file:///C:/Reports/Validation%20Report.htm").encode(),
        archive(DATA),
        archive(TEXT.encode(), "text/html"),
        archive(TEXT.encode("utf-16"), 'text/html; charset="unicode"'),
    ],
    ids=[
        *("no mark", "utf-16", "little-endian", "big-endian", "unix lines", "bare attributes"),
        *("full links", "archive", "archive of a browser", "archive in utf-16"),
    ],
)
def test_resaved_report_gives_same_result_as_original(data):
    assert read(data) == read(DATA)


@pytest.mark.parametrize(
    ("declared", "encoding", "expected"),
    [
        ("windows-1252", "cp1252", "Köln"),
        ("windows-1250", "cp1250", "Köln"),
        ("utf-8", "cp1252", "K\ufffdln"),
        ("utf-16", "utf-8", "Köln"),
        ("no-such-code", "utf-8", "Köln"),
        ("rot13", "utf-8", "Köln"),
        ("idna", "utf-8", "Köln"),
        ("undefined", "utf-8", "Köln"),
    ],
)
def test_report_is_decoded_with_declared_charset_or_utf_8(declared, encoding, expected):
    text = with_lines("Validate Network Communication", '<div class="warn">Köln</div>')
    text = text.replace("charset=utf-8", f"charset={declared}")

    found = result(read(text.encode(encoding)), "Validate Network Communication")

    assert found.messages[-1].text == expected


def test_charset_that_browsers_do_not_know_is_ignored():
    text = with_lines("Validate Network Communication", '<div class="warn">A\\ud800B</div>')

    report = read(text.replace("charset=utf-8", "charset=raw-unicode-escape"))

    assert result(report, "Validate Network Communication").messages[-1].text == "A\\ud800B"


def channel(**values):
    kind, number = values.pop("Type", ""), values.pop("id", "")
    inner = "".join(
        f"<{name}><Value><![CDATA[{value}]]></Value></{name}>" for name, value in values.items()
    )
    return f'<Channel Type="{kind}" id="{number}">{inner}'


def xml(*channels):
    return f'<?xml version="1.0"?><Report><Channel>{"".join(channels)}</Channel></Report>'


STORAGE = "<Channel><Type>Summary</Type><id>53</id><ChannelName><![CDATA[Storage]]></ChannelName>"
DISKS = channel(SummaryChannel="53", Title="Validate Disk Failover", Result="Warning")


def test_xml_report_is_parsed_into_results_and_messages():
    message = '<Message Level="Warn"><![CDATA[The disk is slow.]]></Message>'

    report = read(xml(f"{STORAGE}</Channel>", f"{DISKS}{message}</Channel>"))

    (found,) = report.results
    assert (found.category, found.name) == ("Storage", "Validate Disk Failover")
    assert found.outcome is ReportedOutcome.WARNING
    assert found.messages == (ReportMessage(MessageLevel.WARNING, "The disk is slow."),)


GERMAN = re.sub(r"<description>[^<]*", "<description>Erfolg", TEXT)
SIGN_IN = "<html><h2>Sign in</h2><form><input type=password></form></html>"
BOMB = '<!DOCTYPE r [<!ENTITY a "aaaa"><!ENTITY b "&a;&a;">]>'


@pytest.mark.parametrize(
    ("data", "message"),
    [
        ("<html><body><h1>Inventory</h1></body></html>", NOT_A_REPORT),
        ("Name,Result\r\nDisk,Success", NOT_A_REPORT),
        (bytes(range(256)) * 9, NOT_A_REPORT),
        ("<html><h2>Backup jobs</h2><tr><td>Job<td>1<td>Success</table></html>", NOT_A_REPORT),
        (SIGN_IN, html_report.SIGN_IN),
        (b"%PDF-1.7 ...", reader.IS_PDF),
        (b"PK\x03\x04 ...", reader.IS_ARCHIVE),
        (TEXT[: len(TEXT) // 2], CUT_OFF),
        (TEXT[: TEXT.index("</html>")], CUT_OFF),
        (archive(DATA)[:60_000], CUT_OFF),
        (archive(b"", "image/png"), NOT_A_REPORT),
        (GERMAN, reader.OTHER_LANGUAGE),
        (xml(f"{STORAGE}</Channel>", DISKS), CUT_OFF),
        (xml(f"{STORAGE}</Channel>"), NOT_A_REPORT),
        ("<?xml version='1.0'?><testsuites><testcase/></testsuites>", NOT_A_REPORT),
        (f"<?xml version='1.0'?>{BOMB}<Report>&b;</Report>", NOT_A_REPORT),
        ("<?xml version='1.0'?>" + "<a>" * 200_000 + "</a>" * 200_000, NOT_A_REPORT),
        ("<div><table><tr>" * 5_000, NOT_A_REPORT),
    ],
    ids=[
        *("another page", "csv", "bytes", "another product", "sign-in page", "pdf", "zip", "half"),
        *("last line gone", "half an archive", "archive without a page", "german"),
        *("half an xml", "xml without tests", "another xml", "entities", "deep xml", "deep page"),
    ],
)
def test_invalid_report_file_is_refused_with_specific_message(data, message):
    with pytest.raises(sandbox.Refusal) as error:
        read(data)

    assert str(error.value) == message


def test_deeply_nested_mime_archive_is_refused():
    parts = "".join(
        f"Content-Type: multipart/mixed; boundary=b{n}\r\n\r\n--b{n}\r\n" for n in range(1500)
    )

    with pytest.raises(sandbox.Refusal, match="is not a Test-Cluster validation report"):
        read(f"MIME-Version: 1.0\r\n{parts}")


def test_report_with_too_many_tests_is_refused():
    row = re.search(r"<tr>(?:(?!<tr>).)*Validate Disk Failover.*?</tr>", TEXT, re.DOTALL)[0]

    with pytest.raises(sandbox.Refusal, match="too many tests"):
        read(TEXT.replace(row, row * 1000))


def test_report_exceeding_stored_size_limit_is_refused(monkeypatch):
    size = len(reader.report_as_json(DATA))

    monkeypatch.setattr(reader, "MAX_KEPT", size)
    assert len(reader.report_as_json(DATA)) == size

    monkeypatch.setattr(reader, "MAX_KEPT", size - 1)
    with pytest.raises(sandbox.Refusal, match="too many tests or messages"):
        reader.report_as_json(DATA)


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", reader.EMPTY),
        (b"\r\n  ", reader.EMPTY),
        (bytes(reader.MAX_BYTES + 1), reader.EMPTY),
        (b"x" * (reader.MAX_BYTES + 1), reader.TOO_LARGE),
        (b"%PDF-1.7", reader.IS_PDF),
    ],
    ids=["empty", "blank", "zeros", "too large", "said by the child"],
)
def test_empty_oversized_or_pdf_file_raises_not_a_report_error(data, message):
    with pytest.raises(NotAReportError) as error:
        report_from_file(data)

    assert str(error.value) == message


def test_report_parsing_is_stopped_at_time_limit():
    with pytest.raises(
        NotAReportError, match=r"could not be read\. Processing timed out after 0\.01 seconds"
    ):
        report_from_file(DATA, limits=sandbox.Limits(seconds=0.01))


def test_parsed_sample_report_json_stays_under_50_kb():
    answer = reader.report_as_json(DATA)

    assert len(answer) < 50_000
    assert json.loads(answer)["results"][0]["outcome"] == "success"
