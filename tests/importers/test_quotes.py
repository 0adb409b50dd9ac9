"""The costs in a distributor's quote are read correctly, or the page asks about them."""

from statistics import fmean

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from planner.engine.importers.quote_columns import find_columns
from planner.engine.importers.quote_currency import find_currency
from planner.engine.importers.quote_sheets import quote_in
from planner.engine.importers.quote_sums import read_rows
from planner.engine.importers.quotes import Quote
from planner.web.proposal.quote_source import QuoteSourceForm
from tests.importers.generated_quotes.printing import generate_quote
from tests.importers.generated_quotes.reviewing import User
from tests.support.generated import count_cases
from tests.support.quotes import cells, workbook

ASKS = None
BUNDLE = "Item|Qty|Price\nBundle|1|300\nChassis|1|200\nDrive|2|50"


def read(text, answers=None):
    """Return the quantity and amount of each row that counts, or ``ASKS`` if the page would ask."""
    quote, answers = Quote(cells(text)), answers or {}
    columns = find_columns(quote)
    if columns.quantity is None or not columns.costs:
        return ASKS
    rows, doubts = read_rows(quote, columns, answers)
    if any(doubt.key not in answers for doubt in doubts):
        return ASKS
    return [(row.quantity, row.cents) for row in rows if not row.is_left_out]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Item|Qty|Net Unit Price|Total Price\nPDU|4|410.00|1,640.00", [(4, 164_000)]),
        ("Bezeichnung|Menge|EP|Gesamtpreis\nPDU|4|410,00|1.640,00", [(4, 164_000)]),
        ("Item|Qty|Unit Price|Discount|Net|Total\nPDU|4|600|30%|420|1,680", [(4, 168_000)]),
        ("Item|Qty|List Price|Disc %|Ext Price\nPDU|4|600|30%|1,680", [(4, 168_000)]),
        ("Item|Qty|List Price|Discount|Price\nPDU|4|600|30%|420", [(4, 168_000)]),
        ("Item|Qty|List Price|Discount|Price\nPDU|4|600|30%|500", ASKS),
        ("Item|Qty|Ext. list|Discount|Net\nPDU|4|2,400|30%|1,680", ASKS),
        ("Item|Qty|Price Each\nPDU|4|410.00", [(4, 164_000)]),
        ("Item|Ordered|Each|Sum\nPDU|4|410|1,640\nDAC|8|35|280", [(4, 164_000), (8, 28_000)]),
        ("Item|Qty|Price\nPDU|2|410.50\nCable|40|4.375", [(2, 82_100), (40, 17_500)]),
        ("Item|Qty|Price\nPDU|2|700,00\nUPS|1|2.400", [(2, 140_000), (1, 240_000)]),
        ("Item|Qty|Price\nPDU|1|R 410\nVAT 20%|1|R 82", [(1, 41_000), (None, 8_200)]),
        ("Item|Aantal|Prijs\nPDU|1|410\nSubtotaal|1|410", [(1, 41_000), (None, 41_000)]),
        ("Item|Aantal|Prijs\nPDU|1|410\nBTW 20%|1|82", [(1, 41_000), (None, 8_200)]),
        ("Item|Qty|Price\nPDU|1|410\nQuote Total||410", [(1, 41_000), (None, 41_000)]),
        (
            "Item|Qty|Price|Total\nA|2|5|10\nB|3|7|21\nTotal|5|12|31",
            [(2, 1000), (3, 2100), (None, 3100)],
        ),
        ("Item|Qty|Price\nTotal Care 5y|1|600\nGrand total|1|600", [(1, 60_000), (None, 60_000)]),
        (
            "Item|Qty|Price\nA|1|\u2013500\nB|1|500,00- \u20ac\nC|1|5 CR",
            [(1, -50_000), (1, -50_000), (1, -500)],
        ),
        (f"{BUNDLE}\nTotal||300", [(1, 30_000), (None, 30_000)]),
        ("Item|Qty|Price|Total|Weight|Total weight\nPDU|4|100|400|2.5|10", [(4, 40_000)]),
        (BUNDLE, ASKS),
        ("Item|Qty|A|B|C|D\nPDU|4|100|400|2.5|10", ASKS),
        ("Item|Qty|Unit Price|Discount\nPDU|4|600|30%", ASKS),
        ("Item|Qty|Unit Price|Netto\nPDU|4|600|420", ASKS),
        ("Item|Qty|Unit Price|Total\nPDU|4|100|480", ASKS),
        ("Item|Ordered|Price\nPDU|4|410", ASKS),
    ],
)
def test_rows_are_read_or_left_to_the_user(text, expected):
    assert read(text) == expected


def test_answer_decides_whether_the_rows_of_a_bundle_count():
    assert read(BUNDLE, {"bundle-2": True}) == [(1, 30_000)]
    assert read(BUNDLE, {"bundle-2": False}) == [(1, 30_000), (1, 20_000), (2, 10_000)]


@pytest.mark.parametrize(
    ("text", "currencies"),
    [
        ("Item|Qty|Unit (USD)|Total (USD)\nPDU|4|100|400", {"USD"}),
        ("Item|Qty|USD Price\nPDU|4|100", {"USD"}),
        ("Item|Qty|Price|Currency\nPDU|4|100|GBP", {"GBP"}),
        ("Currency:|CHF\nItem|Qty|Price\nPDU|4|100", {"CHF"}),
        ("Item|Qty|Unit Price NET\nPDU|4|100", set()),
    ],
)
def test_currency_is_found_wherever_the_quote_names_it(text, currencies):
    quote = Quote(cells(text))
    columns = find_columns(quote)

    assert find_currency(quote, columns, quote.rows(columns), "EUR").others == currencies


def review(generated, quote, seed):
    """Check the result after truthful answers, and return the questions that the page asked."""
    outcome = User(generated).review(quote)
    description = f"Seed {seed}, after {outcome.questions}. {generated}"
    assert outcome.is_refused == generated.is_foreign, description
    assert generated.hints_at_other_currency or "currency" not in outcome.questions, description
    if not generated.is_foreign:
        assert not outcome.form.errors, description
        assert outcome.costs == generated.contents.costs, description
    return outcome.questions


@pytest.mark.slow
def test_generated_quotes_are_read_correctly_or_asked_about():
    questions_of_all, questions_of_complete = [], []
    for seed in range(count_cases(1500, sample=150)):
        generated = generate_quote(seed)

        questions = review(generated, quote_in(generated.sheets), seed)

        questions_of_all.append(questions)
        if generated.is_complete:
            questions_of_complete.append(questions)
    assert fmean(map(bool, questions_of_all)) < 0.65
    assert fmean(map(len, questions_of_all)) < 1.2
    assert fmean(map(bool, questions_of_complete)) < 0.4


def upload(generated):
    """Return the quote that the page reads from an .xlsx file with the generated sheets."""
    data = workbook(
        {sheet.name: sheet.rows for sheet in generated.sheets},
        hidden_sheets=[sheet.name for sheet in generated.sheets if sheet.is_hidden],
        hidden_rows=[index for index, row in enumerate(generated.rows) if row.is_hidden],
        money_format=generated.cell_format,
    )
    source = QuoteSourceForm({}, {"file": SimpleUploadedFile("quote.xlsx", data)})
    assert source.is_valid(), source.errors
    return source.quote


@pytest.mark.slow
@pytest.mark.parametrize(
    "traits",
    [{"hidden rows"}, {"other sheets"}, {"currency in format", "foreign"}],
    ids=["hidden rows", "other sheets", "foreign format"],
)
def test_generated_workbooks_are_read_like_their_sheets(traits):
    remaining, seed = count_cases(4), 0
    while remaining:
        seed += 1
        generated = generate_quote(seed)
        if not traits <= generated.traits:
            continue
        remaining -= 1

        questions = review(generated, upload(generated), seed)

        assert questions == review(generated, quote_in(generated.sheets), seed)
