"""Tests that user input is written as plain text in HTML, Word and Excel proposals."""

import re
from dataclasses import fields, is_dataclass

import pytest

from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.html import document_html
from planner.engine.documents.proposal.preparation import document, prepare, price_workbook
from planner.engine.documents.word.writer import write_word
from planner.engine.offers.prices import price_lines
from tests.documents.proposal.reading import Html, no_pictures, plain, sheet, word_text
from tests.support.any_plan import for_any
from tests.support.builders import example
from tests.support.offers import offer_for, offers

pytestmark = pytest.mark.slow

PLAN = example("article-fc")
INFO = DocumentInfo(made_on="2026-12-22")
CELL = r"[A-Z]+\d+"
PRODUCT = rf"ROUND\({CELL}\*({CELL}|[\d.]+/100),2\)"
SIMPLE = rf"({PRODUCT}|SUM\({CELL}:{CELL}\)|{CELL}\+{CELL}|0)"
IS_KNOWN = rf"OR\(ISNUMBER\({CELL}\),{CELL}=0\)|ISNUMBER\({CELL}\)"
IS_OPEN = rf'COUNTIF\({CELL}:{CELL},"not priced"\)'
PRICE = rf"ROUND\(N\({CELL}\)\*{CELL},2\)"
FORMULA = re.compile(
    rf'={SIMPLE}|=IF\(({IS_KNOWN}),({SIMPLE}|{PRICE}),"not priced"\)'
    rf'|=IF\({IS_OPEN},"not priced",{SIMPLE}\)'
)


def prepared(offer):
    found = prepare(offer, dict.fromkeys(offer.keys, PLAN), INFO)
    assert found.obstacles == ()
    return found


def typed(offer):
    """Yield the user-entered texts of an offer that the proposal always prints."""
    parts = (offer.goals, offer.duties, offer.assumptions, offer.exclusions, offer.questions)
    yield from filter(str.strip, map(plain, _texts((*parts, offer.terms))))
    yield from (plain(line.name) for line in price_lines(offer) if line.quantity(offer.best))


def _texts(thing):
    if isinstance(thing, str):
        if not re.fullmatch(r"\d{4}-\d\d-\d\d", thing):
            yield thing
    elif isinstance(thing, tuple):
        for each in thing:
            yield from _texts(each)
    elif is_dataclass(thing):
        for each in fields(thing):
            yield from _texts(getattr(thing, each.name))


HARMLESS = Html(
    "".join(
        document_html(document(prepared(offer_for(dict.fromkeys(keys, PLAN))), INFO))
        for keys in ("A", "AB")
    )
)


@for_any(offers(), few=12, many=400)
def test_html_proposal_shows_user_text_without_injected_markup(offer):
    page = Html(document_html(document(prepared(offer), INFO)))

    assert page.elements <= HARMLESS.elements
    assert page.attributes <= HARMLESS.attributes
    for text in typed(offer):
        assert text in page.text


@for_any(offers(), few=6, many=60)
def test_word_proposal_contains_all_user_text(offer):
    data = write_word(document(prepared(offer), INFO), no_pictures)

    lines = word_text(data)
    for text in typed(offer):
        assert any(text in line for line in lines)


@for_any(offers(), few=12, many=400)
def test_price_workbook_never_turns_user_text_into_formulas(offer):
    formulas, results = sheet(price_workbook(prepared(offer)))

    names = [plain(str(row[1].value or "")) for row in formulas.iter_rows(min_row=2)]
    for line in price_lines(offer):
        assert any(name.endswith(plain(line.name)) for name in names)
    for row in formulas.iter_rows():
        for cell in row:
            assert cell.hyperlink is None
            if cell.data_type == "f":
                assert cell.column > 4 + len(offer.keys)
                assert FORMULA.fullmatch(cell.value)
                result = results[cell.coordinate].value
                assert result == "not priced" or isinstance(result, int | float)


def test_equal_offers_produce_identical_word_and_excel_files():
    made = [prepared(offer_for({"A": PLAN})) for _ in range(2)]

    assert len({write_word(document(each, INFO), no_pictures) for each in made}) == 1
    assert len({price_workbook(each) for each in made}) == 1
