"""The costs in a distributor's quote are read correctly, or its columns are left to the user."""

import random
from typing import NamedTuple

import pytest

from planner.importers.quote_columns import find_columns
from planner.importers.quotes import Quote
from tests.support.generated import count_cases

ASKS = None


def read(rows):
    """Return the quantity and amount of each row, or ``ASKS`` if the page would ask."""
    quote = Quote(rows)
    columns = find_columns(quote)
    if columns.quantity is None or (columns.unit, columns.total) == (None, None):
        return ASKS
    return [(row.quantity, row.cents) for row in quote.rows(columns)]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Item|Qty|Net Unit Price|Total Price\nPDU|4|410.00|1,640.00", [(4, 164_000)]),
        ("Bezeichnung|Menge|EP|Gesamtpreis\nPDU|4|410,00|1.640,00", [(4, 164_000)]),
        ("Item|Qty|Unit Price|Discount|Net|Total\nPDU|4|600|30%|420|1,680", [(4, 168_000)]),
        ("Item|Qty|List Price|Disc %|Ext Price\nPDU|4|600|30%|1,680", [(4, 168_000)]),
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
        ("Item|Qty|Price\nBundle|1|300\nChassis|1|200\nDrive|2|50", [(1, 30_000)]),
        ("Item|Qty|Price|Total|Weight|Total weight\nPDU|4|100|400|2.5|10", [(4, 40_000)]),
        ("Item|Qty|A|B|C|D\nPDU|4|100|400|2.5|10", ASKS),
        ("Item|Qty|Unit Price|Discount\nPDU|4|600|30%", ASKS),
        ("Item|Qty|Unit Price|Netto\nPDU|4|600|420", ASKS),
        ("Item|Qty|Unit Price|Total\nPDU|4|100|480", ASKS),
        ("Item|Ordered|Price\nPDU|4|410", ASKS),
    ],
)
def test_rows_are_read_or_left_to_the_user(text, expected):
    assert read([line.split("|") for line in text.splitlines()]) == expected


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
    quote = Quote([line.split("|") for line in text.splitlines()])

    assert quote.currencies(find_columns(quote), "EUR") == currencies


class Item(NamedTuple):
    name: str
    quantity: int
    cents: int
    is_component: bool = False


HEADERS = {
    "name": ["Description", "Bezeichnung", "Product", "Text"],
    "quantity": ["Qty", "Menge", "Qty Ordered", "Ordered"],
    "unit": ["Unit price", "Net each", "EP", "Your price", "Rate"],
    "total": ["Total", "Ext. net", "Gesamtpreis", "GP", "Value"],
    "number": ["Pos", "Line", "#"],
    "list": ["List price", "UVP", "Standard", "Price"],
    "list total": ["Ext. list", "Standard value"],
    "discount": ["Discount", "Rabatt", "Off"],
    "tax": ["VAT", "MwSt", "Levy"],
    "gross": ["Total incl. VAT", "Brutto", "Payable"],
    "weight": ["Weight", "kg"],
    "total weight": ["Total weight", "Total kg"],
}


def generate_items(rng):
    items = []
    for number in range(rng.randint(1, 8)):
        quantity = rng.choice([1, 1, 2, 3, 6, 24, 48])
        parts = [rng.randint(500, 900_000) for _ in range(rng.choice([1, 1, 1, 3]))]
        items.append(Item(f"Product {'ABCDEFGH'[number]} for the rack", quantity, sum(parts)))
        if len(parts) > 1:
            items += [Item("Component of the bundle", quantity, cents, True) for cents in parts]
    return items


def generate_quote(rng, items):
    """Return the rows of a quote in a random layout. It always has a unit cost and a total."""
    swapped = str.maketrans(",.", ".,") if rng.random() < 0.5 else {}
    sign = rng.choice(["{}", "{}", "\u20ac{}", "{} EUR"])

    def money(cents):
        return sign.format(f"{cents / 100:,.2f}".translate(swapped))

    keys = [*list(HEADERS)[:4], *rng.sample(list(HEADERS)[4:], rng.randint(0, 8))]
    rng.shuffle(keys)
    rows = [{key: rng.choice(HEADERS[key]) for key in keys}]
    for number, item in enumerate(items, 1):
        total, percent = item.quantity * item.cents, rng.choice([10, 25, 40])
        listed, weight = round(item.cents * 100 / (100 - percent)), rng.randint(11, 300) / 10
        cells = {
            "name": item.name,
            "quantity": str(item.quantity),
            "unit": money(item.cents),
            "total": money(total),
            "number": str(number),
            "list": money(listed),
            "list total": money(listed * item.quantity),
            "discount": f"{percent}%",
            "tax": money(round(total * 0.19)),
            "gross": money(round(total * 1.19)),
            "weight": f"{weight:.1f}".translate(swapped),
            "total weight": f"{weight * item.quantity:.1f}".translate(swapped),
        }
        rows.append(cells)
        if rng.random() < 0.2:
            rows.append({"name": "Rails, included", "quantity": "2"})
    net = sum(item.quantity * item.cents for item in items if not item.is_component)
    for name, factor in rng.choice([(), (("Subtotal", 1), ("VAT 19%", 0.19), ("Total", 1.19))]):
        rows.append({"name": name, "total": money(round(net * factor))})
    return [[row.get(key, "") for key in keys] for row in rows]


def test_generated_quotes_are_read_correctly_or_asked_about():
    count = count_cases(3000)
    asked = 0
    for seed in range(count):
        rng = random.Random(seed)  # noqa: S311
        items = generate_items(rng)

        rows = read(generate_quote(rng, items))

        if rows is ASKS:
            asked += 1
            continue
        sold = [item for item in items if not item.is_component]
        expected = [(item.quantity, item.quantity * item.cents) for item in sold]
        assert [row for row in rows if row[0]] == expected, seed
    assert asked < count / 3
