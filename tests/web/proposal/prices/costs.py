"""Enters costs, markups and quotes on Prices."""

from dataclasses import replace

from planner.engine.core.price_list import ListedPrice
from planner.services.teams import prices
from tests.support.pages import form_data
from tests.web.proposal.pricing import offer_of, price_names

QUOTE = """Description|Qty|Unit|Ext
Secret server|6|5,000.00|30,000.00
Secret rails|6||
Secret DIMM|24|250.00|6,000.00
Rack|1|900.00|900.00
Subtotal|||36,900.00
VAT 20%|||7,380.00"""


def list_cost(row, by, cents):
    server = offer_of(row).prices[0].piece
    listed = ListedPrice(kind="server", name=server.model, cents=None, cost_cents=cents)
    listed = replace(listed, currency="EUR")
    seen = prices.list_digest(prices.price_list(row.team))
    prices.save_price_list(team=row.team, prices=[listed], seen=seen, by=by)


def names(sent):
    """Return the inputs for the cost and the price of each design line, the server's first."""
    costs = [name for name in sent if name.startswith("cost-")]
    return list(zip(costs, price_names(sent), strict=False))


def mark_up_server(client, url, cost="11,480", markup="15", *, follow=False, **others):
    sent = form_data(client.get(url))
    cost_name, price_name = names(sent)[0]
    typed = {cost_name: cost, price_name: "", "markup-hardware": markup}
    return client.post(url, sent | typed | others, follow=follow)


def server_cents(row):
    return offer_of(row).prices[0].unit_price_cents


def custom_line(index, name, cost):
    cells = {"name": name, "cost": cost, "quantity_A": "1", "group": "hardware"}
    return {f"prices-{index}-{column}": text for column, text in cells.items()}


def review(web, url, text, choices=()):
    return web.post(f"{url}quote/", {"text": text, **dict(choices)})


def import_quote(web, url, text, choices):
    page = review(web, url, text, choices)
    assert not page.context["form"].errors
    saved = web.post(
        f"{url}quote/", form_data(page, "review") | {"save": page.context["form"].digest}
    )
    assert saved.status_code == 302
