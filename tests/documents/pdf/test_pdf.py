import io
import logging
import re
import socket
import subprocess
import sys
from collections import Counter
from dataclasses import replace
from functools import cache

import pikepdf
import pypdf
import pypdfium2
import pytest

from planner.engine import plan_json
from planner.engine.diagrams.cluster import draw_cluster
from planner.engine.documents.content.blocks import (
    Bullets,
    Heading,
    KeyFigures,
    Section,
    Table,
    TableCell,
)
from planner.engine.documents.content.document import ContentsEntry, Cover
from planner.engine.documents.optional_chapters import PARTS
from planner.engine.documents.pdf.typesetter import ForbiddenFetchError
from tests.documents.conftest import RARELY_PRINTED, example
from tests.documents.every_block import a_document
from tests.support.builders import EXAMPLES
from tests.support.generated import select_cases

DEFAULT = ("article-3nic-iscsi", "half-done-2019")
ALL = sorted(file.stem for file in EXAMPLES.glob("*.json"))
NAMES = [
    pytest.param(name, marks=() if name in DEFAULT else pytest.mark.very_slow, id=name)
    for name in select_cases(ALL, exhaustive_only=RARELY_PRINTED)
]


def opened(data):
    return pikepdf.open(io.BytesIO(data))


@cache
def page_texts(data):
    """Return the text of each PDF page as a single line, so that line wrapping is irrelevant."""
    pages = pypdf.PdfReader(io.BytesIO(data)).pages
    return tuple(" ".join(page.extract_text().split()) for page in pages)


def text(data):
    return " ".join(page_texts(data))


def tags(element, found=None):
    """Return the set of tag names used in a PDF structure tree."""
    found = set() if found is None else found
    if isinstance(element, pikepdf.Array):
        for each in element:
            tags(each, found)
    elif isinstance(element, pikepdf.Dictionary):
        if "/S" in element:
            found.add(str(element.S))
        if "/K" in element:
            tags(element.K, found)
    return found


@pytest.mark.slow
@pytest.mark.parametrize("name", NAMES)
def test_pdf_of_every_example_embeds_its_plan_json(drawn, name):
    with opened(drawn(name)) as document:
        attached = document.attachments["plan.json"].get_file().read_bytes().decode()

    assert attached == plan_json.dumps(example(name))


def test_pdf_metadata_has_title_author_language_and_pdf_ua_claim(drawn):
    with opened(drawn("article-3nic-iscsi")) as document:
        root = document.Root
        meta = document.open_metadata()

        assert str(root.Lang) == "en-US"
        assert bool(root.MarkInfo.Marked)
        assert bool(root.ViewerPreferences.DisplayDocTitle)
        assert meta["pdfuaid:part"] == "1"
        assert str(document.docinfo.Title) == example("article-3nic-iscsi").title
        assert str(document.docinfo.Author) == "Alice Example"
        assert str(document.docinfo.CreationDate).startswith("D:20261120")


def test_pdf_is_tagged_and_has_bookmarks(drawn):
    with opened(drawn("article-3nic-iscsi")) as document:
        found = tags(document.Root.StructTreeRoot.K)
        with document.open_outline() as outline:
            titles = [item.title for item in outline.root]

    assert {"/H1", "/H2", "/H3", "/Table", "/THead", "/TH", "/TD", "/Caption", "/L"} <= found
    assert titles[:3] == ["Who reads what", "Summary", "Design decisions"]


def figures(element):
    """Return the ``/Figure`` elements of a PDF structure tree."""
    if isinstance(element, pikepdf.Array):
        return [figure for each in element for figure in figures(each)]
    if not isinstance(element, pikepdf.Dictionary):
        return []
    if element.get("/S") == "/Figure":
        return [element]
    return figures(element.K) if "/K" in element else []


def test_every_pdf_figure_has_alt_text(drawn):
    name = "article-3nic-iscsi"
    with opened(drawn(name)) as document:
        said = [str(figure.Alt) for figure in figures(document.Root.StructTreeRoot.K)]

    picture = draw_cluster(example(name))
    assert said[0] == f"{picture.title}. {picture.description}"
    assert all(said)


@pytest.mark.slow
def test_table_of_contents_shows_correct_page_numbers(drawn):
    pages = page_texts(drawn("article-3nic-iscsi"))

    for number, part in enumerate(list(PARTS.values())[1:], start=1):
        first = next(i for i, page in enumerate(pages, 1) if f"Part {number}: " in page)
        assert f"{part.contents} {first} " in pages[0]


def test_cover_and_contents_are_laid_out_twice_and_have_the_page_numbers(setter, caplog):
    sections = tuple(
        Section(str(number), f"Topic {number}.", (Bullets("", ("Text",)),), starts_page=number < 4)
        for number in range(1, 61)
    )
    entry = ContentsEntry("Last part", "Engineers", "The rest", sections[2].anchor)
    cover = Cover("supported", "Supported", "As planned", None, (entry,))
    document = replace(a_document(), sections=sections, cover=cover, has_contents=True, dense=True)

    with caplog.at_level(logging.INFO, "weasyprint.progress"):
        pages = page_texts(setter.document(document))

    layouts = Counter(message for message in caplog.messages if "Creating layout - Page" in message)
    assert [layouts.total(), max(layouts.values())] == [len(pages) + 3, 2]
    assert "The rest 6" in pages[0]
    assert "Topic 1. 4 Topic 2. 5 Topic 3. 6" in pages[1]
    assert f"Topic 60. {len(pages)}" in pages[2]
    assert f"3/{len(pages)}" in pages[2]


@pytest.mark.slow
def test_pages_after_cover_show_page_number_client_and_revision(drawn):
    first, *pages = page_texts(drawn("article-3nic-iscsi"))

    for number, found in enumerate(pages, start=2):
        assert f"{number}/{len(pages) + 1}" in found
        assert "for Contoso. Revision 3, draft. Confidential." in found
    assert f"1/{len(pages) + 1}" not in first


@pytest.mark.parametrize("rows", [2, 12])
def test_rows_taller_than_page_do_not_overflow_into_footer(setter, rows):
    long_text = " ".join(["word"] * 1200)
    cells = ((TableCell("A"), TableCell(long_text)),) * rows
    table = Table("Long", (Heading("A", 20, "text"), Heading("B", 80, "text")), cells)
    document = replace(a_document(), sections=(Section("1", "Long", (table,)),))

    with pypdfium2.PdfDocument(setter.document(document)) as printed:
        margins = [page.get_textpage().get_text_bounded(top=60) for page in printed]

    assert [" ".join(each.split()) for each in margins] == [
        f"Foot {page_number} / {len(margins)}" for page_number in range(1, len(margins) + 1)
    ]


def test_word_wider_than_column_wraps_after_punctuation(setter):
    cells = ((TableCell("07.75.28.60"), TableCell("")),)
    table = Table("Narrow", (Heading("A", 10, "text"), Heading("B", 90, "text")), cells)
    document = replace(a_document(), sections=(Section("1", "Narrow", (table,)),), dense=True)

    with pypdfium2.PdfDocument(setter.document(document)) as printed:
        lines = printed[0].get_textpage().get_text_bounded().splitlines()

    assert {"07.75.28.", "60"} <= {*lines}


def test_names_and_parameters_do_not_wrap_after_their_hyphen(setter):
    cells = ((TableCell("Start node HV-CL01 with the -FixQuorum option"), TableCell("")),)
    headings = (Heading("A", 16, "text"), Heading("B", 84, "text"))
    section = Section("1", "Narrow", (Table("Narrow", headings, cells),))
    document = replace(a_document(), sections=(section,), dense=True)

    with pypdfium2.PdfDocument(setter.document(document)) as printed:
        words = printed[0].get_textpage().get_text_bounded().split()

    assert {"HV-CL01", "-FixQuorum"} <= {*words}


@pytest.mark.parametrize("name", ["C:\\ClusterStorage\\CSV01", "iqn.1991-05.com.microsoft:hv01"])
def test_paths_and_iqns_in_notes_and_lists_stay_on_one_line(setter, name):
    text = " ".join(f"{'or ' * (n % 7)}{name}" for n in range(40))
    table = Table("", (Heading("A", 100, "text"),), ((TableCell("", note=text),),), note=text)
    section = Section("1", "Names", (table, Bullets("", (text,))))
    document = replace(a_document(), sections=(section,), dense=True)

    words = " ".join(page_texts(setter.document(document))).split()

    assert words.count(name) == 120


@pytest.mark.parametrize(("word", "width"), [("A20", 4), ("Management", 9)])
def test_narrow_column_is_widened_instead_of_breaking_a_word(setter, word, width):
    headings = (Heading("A", width, "strong"), Heading("B", 100 - width, "text"))
    table = Table("", headings, ((TableCell(word, "strong"), TableCell("Text")),))
    document = replace(a_document(), sections=(Section("1", "Narrow", (table,)),), dense=True)

    assert word in " ".join(page_texts(setter.document(document))).split()


def test_long_distinguished_name_wraps_only_after_its_commas(setter):
    name = "OU=HV-CL01,OU=Clusters,DC=ad,DC=contoso,DC=example"
    headings = (Heading("A", 20, "text"), Heading("B", 80, "text"))
    table = Table("", headings, ((TableCell(f"The OU is {name}"), TableCell("")),))
    document = replace(a_document(), sections=(Section("1", "Narrow", (table,)),), dense=True)

    words = " ".join(page_texts(setter.document(document))).split()

    pieces = [word for word in words if "=" in word]
    assert "".join(pieces) == name
    assert all(piece.endswith(",") for piece in pieces[:-1])


@pytest.mark.parametrize("word", ["Contoso_Production", 4 * "Contoso_Production"])
def test_facts_and_key_figures_stay_within_the_margins(setter, word):
    pairs = 4 * (("A", f"{word} {word}"),)
    document = replace(a_document(), facts=pairs, sections=(Section("", "", (KeyFigures(pairs),)),))

    with pypdfium2.PdfDocument(setter.document(document)) as pdf:
        letters = pdf[0].get_textpage()
        right_pt = max(letters.get_rect(index)[2] for index in range(letters.count_rects()))

    assert right_pt / 72 * 25.4 <= 190  # A4 with a margin of 20 mm


@pytest.fixture
def own_server():
    """Yield a local listening socket that the code under test must never connect to."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(0.05)
        yield server


@pytest.mark.parametrize("kind", ["file", "http", "https", "ftp"])
@pytest.mark.parametrize(
    "markup",
    [
        '<img src="{}" alt="">',
        '<p style="background: url({})">x</p>',
        '<link rel="stylesheet" href="{}">',
        '<link rel="attachment" href="{}">',
        '<svg xmlns="http://www.w3.org/2000/svg"><image href="{}"/></svg>',
    ],
)
def test_typesetter_refuses_to_fetch_file_and_network_urls(
    setter, kind, markup, own_server, tmp_path
):
    (tmp_path / "x").write_text("private")
    place = tmp_path if kind == "file" else f"127.0.0.1:{own_server.getsockname()[1]}"
    address = f"{kind}://{place}/x"
    html = f'<html lang="en"><title>x</title><body>{markup.format(address)}</body></html>'

    with pytest.raises(ForbiddenFetchError, match=re.escape(address)):
        setter.page(html)
    with pytest.raises(TimeoutError):
        own_server.accept()


def test_parent_process_loads_no_pdf_libraries_or_django_settings():
    code = (
        "import sys, planner.engine.documents.pdf.process, planner.engine.importers.plan_pdf; "
        "from django.conf import settings; "
        "print('weasyprint' in sys.modules, 'pikepdf' in sys.modules, settings.configured)"
    )

    answer = subprocess.run(
        [sys.executable, "-c", code], capture_output=True, text=True, check=True
    )

    assert answer.stdout.split() == ["False", "False", "False"]
