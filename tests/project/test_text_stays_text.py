"""Property tests that user text stays plain text in every output format, without injection.

Each output is read back with an independent parser for its format.
"""

import csv
import datetime
import email.policy
import io
import json
import logging
import re
import zipfile
from dataclasses import replace
from email.message import EmailMessage
from email.parser import BytesParser
from functools import cache
from xml.etree import ElementTree

import openpyxl
import pypdf
import pytest
import tree_sitter_powershell
from django.http import HttpResponse
from hypothesis import HealthCheck, example, given, settings, strategies as st
from tree_sitter import Language, Parser

from planner.engine import plan_json
from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.work import Prepare
from planner.engine.diagrams.svg import render_diagram
from planner.engine.diagrams.text import clean_text
from planner.engine.documents.build_steps.psd1 import Shown, is_unprintable, write
from planner.engine.documents.content.blocks import Bullets, Section
from planner.engine.documents.content.document import clean_texts
from planner.engine.documents.html import document_html
from planner.engine.documents.netbox.files import netbox_zip
from planner.engine.documents.pdf.typesetter import Typesetter
from planner.engine.documents.proposal.canvas import Canvas
from planner.engine.documents.word.writer import write_word
from planner.engine.importers.table_export import ExportTable, write_table
from planner.engine.importers.text_tables import unescape_formula
from planner.engine.schema import Client
from planner.engine.schema.fields import one_line, printable_text
from planner.engine.vmware.task_calendar import task_calendar
from planner.paths import PACKAGE
from planner.services.background import mail
from planner.services.plans.saving import create_plan
from planner.web.design.nodes.failure_chart import Drawing
from planner.web.http.request_log import LineFormatter, NoSecrets
from planner.web.http.requests import file_headers
from tests.documents.build_steps.powershell_tokens import SINGLE_QUOTES
from tests.documents.every_block import a_document
from tests.documents.proposal.reading import Html, no_pictures, plain, word_text
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.slow

PIECES = (
    *("=1+1", "+1", "-1", "@SUM(A1)", "\uff1d1", '=HYPERLINK("http://x")', "{=1}", "0012", "1e5"),
    *(";", ",", '"', "'", "\t", "\n", "\r\n", " ", "\u00a0", "a", "Müller", "\u201ex\u201c", "\\"),
    *("<b>", "</text>", "</script>", "&amp;", "{{ x }}", "{% now %}", "$(calc)", "`", "\u2019"),
    *("Bcc: all@example.org", "filename=x.exe", "\u2028", "\u0085", "\x1b[2K", "👩\u200d💻"),
    *("_x0041_", "\u202e", "END:VEVENT"),
)
texts = st.lists(st.sampled_from(PIECES), min_size=1, max_size=6).map("".join) | st.text(
    st.characters(exclude_categories=["Cs"], exclude_characters="\0"), max_size=20
)
visible = texts.filter(one_line)
quick = settings(
    max_examples=100,
    suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.too_slow],
)


def is_formula(cell):
    return cell.lstrip(" ").startswith(("=", "+", "-", "@", "\uff1d", "\uff0b", "\uff0d", "\uff20"))


@quick
@given(texts)
@example(';"=1+1;')
@example("x\n=1+1")
def test_csv_export_preserves_text_without_creating_formulas(text):
    table = ExportTable("", ["Name", "Text"], [["VM1", text]])
    data = write_table(table, "csv").decode("utf-8-sig")

    (_, (name, cell)) = csv.reader(io.StringIO(data, newline=""))
    assert (name, unescape_formula(cell)) == ("VM1", text)
    for delimiter in ",;\t":  # Excel's delimiter depends on the regional settings
        rows = csv.reader(io.StringIO(data, newline=""), delimiter=delimiter)
        assert not [cell for row in rows for cell in row if is_formula(cell)]


@quick
@given(texts)
def test_excel_export_stores_text_as_plain_string(text):
    data = write_table(ExportTable("Some", ["Text"], [[text]]), "xlsx")

    cell = openpyxl.load_workbook(io.BytesIO(data))["Some"]["A2"]
    assert (cell.value or "") == printable_text(text)
    assert (cell.data_type, cell.hyperlink) == ("s" if cell.value else "n", None)


@quick
@given(visible)
def test_netbox_export_preserves_names_without_creating_formulas(text):
    plan = a_plan(a_node(name=text), client=Client(name=text))

    with zipfile.ZipFile(io.BytesIO(netbox_zip(plan, every=True))) as archive:
        (tenant,), (node,) = (
            csv.DictReader(io.StringIO(archive.read(name).decode(), newline=""))
            for name in ("06-tenants.csv", "14-devices.csv")
        )
    names = tenant["name"], node["name"], node["tenant"]
    assert {name.strip() for name in names} == {text.strip()}  # NetBox strips each cell
    assert not any(map(is_formula, names))


@quick
@given(texts)
def test_plan_json_preserves_arbitrary_text(text):
    plan = a_plan(notes=text or None)

    assert json.loads(plan_json.dumps(plan))["notes"] == plan.notes


@quick
@given(texts)
def test_powershell_data_keeps_text_in_one_string_literal(text):
    data = write({"Text": Shown(text), "Next": 1})

    tree = Parser(Language(tree_sitter_powershell.language())).parse(data.encode()).root_node
    strings = re.findall(r"verbatim_string_characters", str(tree))
    inner = data.partition("'")[2].rpartition("'")[0]
    for quote in SINGLE_QUOTES:
        inner = inner.replace(quote * 2, quote)
    assert (tree.has_error, len(strings)) == (False, 1)
    assert inner == "".join("?" if is_unprintable(each) else each for each in text)


def a_document_with(*items):
    section = Section("1", "Texts", (Bullets("", items, "dash"),))
    return clean_texts(
        replace(a_document(), title=items[0], sections=(section,)), re.compile("(?!)")
    )


@settings(quick, max_examples=15)
@given(visible)
def test_word_document_preserves_arbitrary_text(text):
    found = word_text(write_word(a_document_with(text), no_pictures))

    assert found.count(plain(text)) == 2


@quick
@given(visible)
def test_document_html_shows_text_without_injecting_markup(text):
    page, harmless = (Html(document_html(a_document_with(each))) for each in (text, "x"))

    assert page.text.count(plain(text)) >= 3
    assert (page.elements, page.attributes) == (harmless.elements, harmless.attributes)


@pytest.fixture(scope="module")
def typesetter():
    return Typesetter()


LATIN = st.sampled_from([each for each in PIECES if each.isascii() and each.isprintable()])


@settings(quick, max_examples=2)
@given(
    st.lists(st.lists(LATIN, min_size=1, max_size=4).map("".join).filter(str.strip), min_size=20)
)
def test_pdf_prints_text_literally_without_annotations(typesetter, items):
    data = typesetter.document(a_document_with("Texts", *items))

    reader = pypdf.PdfReader(io.BytesIO(data))
    printed = "".join("".join(page.extract_text().split()) for page in reader.pages)
    assert [each for each in items if "".join(each.split()) not in printed] == []
    assert not [page for page in reader.pages if "/Annots" in page]


@pytest.fixture
def plan_page(web, team, alice):
    """Return a function that shows a plan with a text in its fields, and parses the page."""

    @cache
    def page(text):
        plan = a_plan(a_node(name=text), title=text, client=Client(name=text), notes=text)
        return Html(web.get(f"/plans/{create_plan(team=team, plan=plan, by=alice).code}/").text)

    return page


@pytest.mark.django_db
@settings(quick, max_examples=15)
@given(visible)
def test_plan_page_shows_text_without_injecting_markup(plan_page, text):
    found, short, long = map(plan_page, (text, "x", "x" * 100))  # the drawing wraps a long name

    assert plain(text) in found.text
    assert found.elements <= short.elements | long.elements
    assert found.attributes <= short.attributes | long.attributes


@quick
@given(visible)
def test_svg_diagrams_preserve_arbitrary_text(text):
    node = replace(a_plan(a_node(name=text)), title=text)
    diagram = ElementTree.fromstring(render_diagram(node))  # noqa: S314 -- our own
    canvas, chart = Canvas(10, "#000000", text), Drawing(10, 10, text)
    canvas.text((0, 0), "x")
    chart.text(0, 0, text)

    assert clean_text(text) in "".join(diagram.itertext())
    assert Html(canvas.svg()).text == f"{clean_text(text)}x"
    assert plain(Html(chart.svg("wide")).text) == plain(text)


@pytest.mark.django_db
@quick
@given(texts)
def test_email_preserves_text_without_injecting_headers(
    mailoutbox, django_capture_on_commit_callbacks, text
):
    mailoutbox.clear()
    context = {"what": text, "email": "", "timestamp": None, "ip": "", "user_agent": ""}
    with django_capture_on_commit_callbacks(execute=True):
        mail.send(
            to="bob@example.org",
            subject=f"About {text}",
            template="notice.txt",
            context={**context, "account_url": ""},
        )

    sent = mailoutbox[0].message().as_bytes()
    read = BytesParser(EmailMessage, policy=email.policy.default).parsebytes(sent)
    assert read["Subject"].strip() == one_line(f"About {text}")  # it may begin on a line of its own
    assert read["To"] == "bob@example.org"
    assert "Bcc" not in read
    assert read.get_content().startswith(f"Hello,\n\n{printable_text(text)}".strip())


@quick
@given(texts)
def test_download_file_name_cannot_inject_headers(text):
    answer = HttpResponse(headers=file_headers(text))

    read = BytesParser(EmailMessage, policy=email.policy.default).parsebytes(
        answer.serialize_headers() + b"\r\n\r\n"
    )
    assert read["Content-Disposition"].params["filename"] == (
        one_line(text).replace("/", "-") or "file"
    )
    assert sorted(read) == ["Content-Disposition", "Content-Type"]


@quick
@given(texts)
def test_log_record_stays_on_one_line_for_any_text(text):
    record = logging.makeLogRecord({"msg": "Refused: %s", "args": (text,)})
    NoSecrets().filter(record)

    line = LineFormatter().format(record)

    assert len(line.splitlines()) == 1
    assert json.loads(LineFormatter(as_json=True).format(record))["message"] in line


@quick
@given(texts)
def test_calendar_summary_preserves_text_without_injecting_events(text):
    stamp, plan = datetime.datetime(2027, 1, 4, tzinfo=datetime.UTC), a_plan()
    task = Task(
        number=1,
        key=text,
        work=Prepare(),
        subject="",
        title=text,
        summary=text,
        before=plan,
        after=plan,
        minutes=60,
        starts_on=stamp.date(),
        ends_on=stamp.date(),
    )

    lines = (
        task_calendar(ChangePlan(tasks=(task,)), "x", stamp).replace(b"\r\n ", b"").split(b"\r\n")
    )

    (summary,) = (each.decode() for each in lines if each.startswith(b"SUMMARY:"))
    read = re.sub(r"\\(.)", lambda found: "\n" if found[1] == "n" else found[1], summary)
    assert read == f"SUMMARY:{printable_text(text)}"
    assert lines.count(b"END:VEVENT") == 1


# Functions that write an output format, and the only module that may call each, if any.
WRITERS = {
    "csv.writer": "engine/importers/table_export.py",
    "csv.DictWriter": "",
    "write_string": "engine/importers/table_export.py",
    "write_row": "",
    "docx.Document": "engine/documents/word/writer.py",
    "EmailMessage": "services/background/mail.py",
    "content_disposition_header": "web/http/requests.py",
    "mark_safe": "",
}


@pytest.mark.parametrize(("writer", "module"), WRITERS.items())
def test_csv_excel_word_and_email_writers_are_each_called_only_from_their_designated_module(
    writer, module
):
    called = re.compile(rf"(?<![\w\"]){re.escape(writer)}\(")

    places = [
        str(file.relative_to(PACKAGE))
        for file in PACKAGE.rglob("*.py")
        if writer in (source := file.read_text("utf-8")) and called.search(source)
    ]

    assert places == [module] * bool(module)
