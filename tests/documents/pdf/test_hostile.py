"""Tests that user input is treated as plain text in the document's HTML and in the PDF.

``test_pdf_isolation`` tests a whole plan filled with malicious text, and the resources that PDF
rendering accesses.
"""

import dataclasses
import io
import re

import pikepdf
import pypdf
import pytest

from planner.engine import plan_json
from planner.engine.documents.pdf.missing_characters import MissingCharactersWarning
from planner.engine.documents.pdf.process import render
from planner.engine.schema import Certification, Client
from tests.documents.conftest import INFO, draw_quietly, example, html_of
from tests.documents.pdf.hostile import UNUSUAL, filled
from tests.documents.pdf.tagged import Tagged
from tests.documents.pdf.ua import STATEMENTS
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm, an_interface

HOSTILE = [
    "<img src=file:///nowhere/private>",
    '"><link rel=attachment href=file:///nowhere/private>',
    "'><style>*{background:url(http://127.0.0.1:0/)}</style>",
    "url(http://127.0.0.1:0/)",
    "</pre><script>alert(1)</script>",
    "{{ cover.title }}{% debug %}",
    "&lt;b&gt;&amp;",
]


def hostile_plan(text):
    certification = Certification(
        status="certified",
        windows_server="2019",
        catalog_url=f"javascript:{text}",
        note=text,
    )
    node = a_node(
        name=f"N{text}",
        model=text,
        certification=certification,
        nics=(a_nic(name=f"A{text}", model=text),),
        interfaces=(an_interface(f"L{text}", f"A{text}", "10.0.0.1"),),
    )
    return a_plan(
        node,
        title=text[:200],
        client=Client(name=text, contact=text, reference=text),
        networks=(a_network(f"L{text}", "management", subnet="10.0.0.0/24"),),
        vms=(a_vm(name=f"V{text}", guest_os=text),),
        notes=text,
    )


@pytest.fixture(scope="module")
def harmless_html():
    return html_of(hostile_plan("harmless"))


@pytest.mark.parametrize("text", HOSTILE)
def test_malicious_text_is_escaped_throughout_build_plan_html(text, harmless_html):
    html = html_of(hostile_plan(text))

    def tag_names(page):
        return set(re.findall(r"</?([a-zA-Z]+)", page))

    assert tag_names(html) == tag_names(harmless_html)
    assert html.count(" style=") == harmless_html.count(" style=")
    assert 'href="javascript:' not in html


def test_pdf_preserves_long_names_and_non_latin_text():
    long_name = "W" * 190
    others = "\u05e9\u05dc\u05d5\u05dd \u0645\u0631\u062d\u0628\u0627 \u041f\u0440\u0438 \u03a9"
    plan = dataclasses.replace(
        hostile_plan(long_name), client=Client(name=others, contact="\U0001f600"), notes=long_name
    )

    data = draw_quietly(plan)

    reader = pypdf.PdfReader(io.BytesIO(data))
    text = "".join("".join(page.extract_text().split()) for page in reader.pages)
    assert long_name in text
    assert "\u041f\u0440\u0438" in text
    with pikepdf.open(io.BytesIO(data)) as document:
        attached = document.attachments["plan.json"].get_file().read_bytes().decode()
    assert attached == plan_json.dumps(plan)


# Checks that cannot pass with unusual text. Text without letters has no readable bookmark and no
# Unicode mapping for its glyphs. A row taller than a page leaves no room for its table's headers. A
# document with characters that no font covers must not declare PDF/UA conformance.
UNKEPT = {
    "declares_itself_in_its_metadata",
    "tells_the_letters_of_its_fonts",
    "bookmarks_chapters_and_parts_where_they_are",
    "lists_in_its_contents_what_it_bookmarks",
    "heads_every_table",
}


@pytest.mark.very_slow
def test_pdf_with_characters_missing_from_fonts_is_tagged_but_does_not_claim_pdf_ua():
    plan = filled(example("article-2nic-lab"), UNUSUAL)

    with pytest.warns(MissingCharactersWarning, match=r"U\+E000"):
        data = render(plan, INFO)

    with pikepdf.open(io.BytesIO(data)) as document:
        assert "pdfuaid:part" not in document.open_metadata()
        attached = document.attachments["plan.json"].get_file().read_bytes().decode()
        tagged = Tagged(document)
        faults = {
            name: found
            for name, statement in STATEMENTS.items()
            if name not in UNKEPT and (found := statement(tagged))
        }
    assert attached == plan_json.dumps(plan)
    assert faults == {}
