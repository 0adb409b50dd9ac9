"""Costs from quotes, and the prices that follow from them or are typed."""

import json

from tests.second_week.order.pages import PRICES, read_price_rows
from tests.second_week.order.year import Item
from tests.second_week.quotes import quote_questions, review_quote, save_quote
from tests.web.design.pages import text_of


def create_proposal(year):
    """Create a proposal in which only the services have a price."""
    path = f"plans/{year.row.code}/offer/"
    response = year.person.call("POST", path)
    patch = {"currency": "EUR", "day_rate_cents": 100_000}
    if not year.is_change:
        patch["phases"] = response.json()["phases"]
        patch["phases"][0]["days"] = dict.fromkeys(year.options, 2)
    assert year.person.call("PATCH", path, json.dumps(patch), response["ETag"]).status_code == 204


def import_first_quote(year):
    """Give every line of the design a cost, from which a markup calculates its price."""
    year.markup = year.choose([10, 20, 25])
    rows = read_price_rows(year.open(PRICES))
    quoted = [(row.name, _quantity(year, row), _new_cost(year)) for row in rows]
    markups = dict.fromkeys(("markup-hardware", "markup-licences"), year.markup)

    url = year.url("plan-proposal-quote")
    uses = review_quote(year.person, url, quoted, {}).inputs["row-1"]
    keys = {text_of(option): option.get("value") for option in uses.iter("option")}
    choices = {f"row-{number}": keys[row.name] for number, row in enumerate(rows, 1)}
    _import(year, quoted, choices | markups)
    for row, (_, _, cost) in zip(rows, quoted, strict=True):
        for letter, quantity in row.quantities.items():
            year.items[letter][Item(cost)] += quantity


def import_revised_quote(year):
    """Import another cost for one line, which is usually the first."""
    row = _choose_row(year)
    cost = _new_cost(year)
    _import(year, [(row.name, _quantity(year, row), cost)], {"row-1": row.cost_field})
    _record(year, row, cost=cost)


def save_prices(year):
    """Save Prices with another reference, and leave every price and cost as it is shown."""
    year.save(_prices_form(year), {"reference": f"Q-{year.new_number()}"})


def type_price(year):
    row = _choose_row(year)
    price = int(row.cost) * 2 + 7  # No markup gives this price.
    year.save(_prices_form(year), {row.price_field: price})
    _record(year, row, fixed_price=price)


def change_markup(year):
    form = _prices_form(year)
    year.markup += year.choose([5, 15])
    fields = [name for name in form.fields if name.startswith("markup-")]
    year.save(form, dict.fromkeys(fields, year.markup))


def _prices_form(year):
    return year.open(PRICES).get_element_by_id("answers")


def _choose_row(year):
    rows = [row for row in read_price_rows(year.open(PRICES)) if year.letter in row.quantities]
    row = year.random.choice([rows[0], year.random.choice(rows)])
    year.log(f"    {row.name}")
    return row


def _quantity(year, row):
    return row.quantities.get(year.letter) or max(row.quantities.values())


def _new_cost(year):
    """Return a cost that no other line has, by which the record recognizes a renamed line."""
    return 100 * year.new_number()


def _import(year, quoted, choices):
    form = review_quote(year.person, year.url("plan-proposal-quote"), quoted, choices)
    assert not quote_questions(form)
    assert save_quote(year.person, form), "The quote was not saved"


def _record(year, row, **values):
    for letter, quantity in row.quantities.items():
        items = year.items[letter]
        old = next(it for it in +items if (it.cost, year.price_of(it)) == (row.cost, row.price))
        items[old] -= quantity
        items[old._replace(**values)] += quantity
