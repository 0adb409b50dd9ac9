"""A cost stays with its line when a model is filled in, and when the price list changes."""

from dataclasses import replace
from datetime import timedelta
from random import Random

import pytest
from django.urls import reverse
from django.utils import timezone

from clusterwright import quick_start
from planner.engine.offers.margin import cost_key, markup_key
from planner.engine.offers.schema import Price
from planner.engine.schema import OtherServer
from planner.models.costs import CostSheet
from planner.services.offers.storing import current_offer, save_offer
from tests.services.started_work import on
from tests.support.details import ANSWERS, MODELS, enter, option_b, single
from tests.support.generated import count_cases
from tests.support.pages import form_data, texts
from tests.support.projects import save
from tests.web.design.pages import browser_of
from tests.web.proposal.prices.costs import (
    import_quote,
    list_cost,
    names,
)
from tests.web.proposal.pricing import offer_of, price_names

pytestmark = pytest.mark.django_db

SERVERS = "Item|Qty|Price\nServer|2|{}"


class Prices:
    """The Prices step of a plan's proposal, with the column for costs."""

    def __init__(self, web, row):
        self.web, self.url = web, reverse("plan-proposal", args=[row.code])
        self.licenses_cents = 50_000
        web.post(self.url)
        self.save(currency="EUR", **{"use-costs": ""})

    @property
    def page(self):
        return self.web.get(self.url)

    def save(self, **typed):
        assert self.web.post(self.url, form_data(self.page) | typed).status_code == 302

    def store_lines(self):
        """Change the price of the licenses, because a save without changes stores no line."""
        self.licenses_cents += 100
        self.save(**{price_names(form_data(self.page))[-1]: str(self.licenses_cents // 100)})

    def lines(self, key="A"):
        """Return the cost and the price of each hardware item in an option."""
        table = self.page.context["table"]
        rows = [row for row in table.groups[0].rows if row.cells[table.keys.index(key)].quantity]
        return [(row.cost.cents, row.price) for row in rows]

    @property
    def server_key(self):
        return names(form_data(self.page))[0][0]


@pytest.mark.everyday
def test_revised_quote_reprices_a_server_whose_model_was_entered(team, alice, sign_in):
    row = single(team, alice, quick_start(ANSWERS))
    prices = Prices(sign_in(alice), row)
    choices = {"row-1": prices.server_key, "markup-hardware": "20"}
    import_quote(prices.web, prices.url, SERVERS.format(8000), choices)

    enter(row, alice, "nodes/*/model", "Fabrikam R2")
    prices.save()
    assert prices.lines()[0] == (800_000, "9,600")
    import_quote(prices.web, prices.url, SERVERS.format(11000), {"row-1": prices.server_key})

    assert prices.lines()[0] == (1_100_000, "13,200")


@pytest.mark.parametrize("seed", range(count_cases(8, sample=2)))
def test_models_in_any_order_keep_the_costs_and_another_model_gets_none(team, alice, sign_in, seed):
    random = Random(seed)  # noqa: S311
    row = option_b(team, alice, quick_start(ANSWERS))
    prices = Prices(sign_in(alice), row)
    cost_names = [name for name, _ in names(form_data(prices.page))]
    typed = {name: str(1000 + index) for index, name in enumerate(cost_names)}
    markup = "20" if seed % 2 else ""  # Without a markup, the costs have no prices.
    prices.save(**typed, **{"markup-hardware": markup})
    expected = {key: sorted(prices.lines(key)) for key in "AB"}

    for path in random.sample(sorted(MODELS), len(MODELS)):
        enter(row, alice, path, MODELS[path])
        random.choice([prices.save, prices.store_lines, lambda: None])()
        assert sorted(prices.lines("B")) == expected["B"]
    assert sorted(prices.lines("A")) == expected["A"]

    prices.store_lines()
    enter(row, alice, "nodes/*/model", "Fabrikam R3")
    assert prices.lines("B").count((None, "")) == 1


def test_newest_cost_is_carried_beside_a_typed_price(team, alice, sign_in):
    row = single(team, alice, quick_start(ANSWERS))
    prices = Prices(sign_in(alice), row)
    cost_name, price_name = names(form_data(prices.page))[0]
    prices.save(**{cost_name: "8,000", price_name: "15,000"})
    enter(row, alice, "nodes/*/model", "Fabrikam R2")
    prices.save(**{prices.server_key: "11,000"})

    enter(row, alice, "nodes/*/nics/*/model", "Fabrikam N25")

    assert prices.lines()[0] == (1_100_000, "15,000")


def test_cost_that_an_earlier_version_lost_comes_back(team, alice, sign_in):
    row = single(team, alice, quick_start(ANSWERS))
    prices = Prices(sign_in(alice), row)
    prices.save(**{prices.server_key: "8,000", "markup-hardware": "20"})
    before_naming = CostSheet.objects.get().values
    for path in ("nodes/*/model", "nodes/*/processor/model"):
        enter(row, alice, path, MODELS[path])
        prices.store_lines()
        CostSheet.objects.update(values=before_naming)

    assert prices.lines()[0] == (800_000, "9,600")


def test_another_model_gets_no_cost_from_a_price_that_is_typed_again(team, alice, sign_in):
    row = single(team, alice, quick_start(ANSWERS))
    prices = Prices(sign_in(alice), row)
    prices.save(**{prices.server_key: "8,000", "markup-hardware": "20"})
    enter(row, alice, "nodes/*/model", "Fabrikam R2")
    prices.store_lines()
    enter(row, alice, "nodes/*/model", "Fabrikam R3")

    with on(timezone.localdate() + timedelta(1)):
        prices.web = browser_of(alice)
        prices.save(**{names(form_data(prices.page))[0][1]: "9,600"})
        assert prices.lines()[0] == (None, "9,600")


def price_as_version_1_7(row, by, cents):
    """Store a server's price and the markup, but not the listed cost."""
    stored, offer = current_offer(row), offer_of(row)
    lines = (replace(offer.prices[0], unit_price_cents=cents), *offer.prices[1:])
    save_offer(stored=stored, offer=replace(offer, prices=lines), version=stored.version, by=by)
    CostSheet.objects.update(values={markup_key("hardware"): 12})


@pytest.mark.parametrize(
    ("price", "cost", "price_after", "is_below_cost"),
    [(918_400, "8,200", 943_000, False), (918_500, "9,700", 918_500, True)],
)
def test_listed_cost_is_kept_only_if_it_gives_the_price(
    editor,
    row,
    alice,
    proposal_url,
    price,
    cost,
    price_after,
    is_below_cost,
):
    list_cost(row, alice, 820_000)
    price_as_version_1_7(row, alice, price)
    url = reverse("team-prices", args=[row.team.pk])
    listed = form_data(editor.get(url))
    (cost_input,) = (name for name, value in listed.items() if value == ["8,200"])

    assert editor.post(url, listed | {cost_input: "9,700"}).status_code == 302

    page = editor.get(proposal_url)
    sent = form_data(page)
    assert sent[names(sent)[0][0]] == [cost]
    assert ("take-costs" in page.text) != is_below_cost
    assert bool(texts(page, "//*[@id='below-cost']//li")) == is_below_cost
    editor.post(proposal_url, sent | {"markup-hardware": "15"})
    assert offer_of(row).prices[0].unit_price_cents == price_after


def test_unreadable_offer_does_not_stop_the_price_list(editor, row, alice):
    list_cost(row, alice, 820_000)
    row.project.offers.update(document="{")
    url = reverse("team-prices", args=[row.team.pk])

    assert editor.post(url, form_data(editor.get(url))).status_code == 302


@pytest.mark.parametrize("cents", [820_000, 0])
def test_price_at_cost_or_of_zero_gets_no_warning(editor, row, alice, proposal_url, cents):
    list_cost(row, alice, 820_000)
    price_as_version_1_7(row, alice, cents)

    assert "below-cost" not in editor.get(proposal_url).text


def test_backup_server_keeps_its_cost_only_when_its_first_model_is_entered(team, alice, sign_in):
    row = single(team, alice, quick_start(ANSWERS | {"backup": "supplied"}))
    prices = Prices(sign_in(alice), row)

    def server():
        rows = (line for group in prices.page.context["table"].groups for line in group.rows)
        return next(line for line in rows if line.name.startswith("Backup server"))

    def name_model(model):
        servers = (OtherServer(name="BK", role="backup", model=model),)
        save(row, alice, lambda plan: replace(plan, other_servers=servers))

    key = cost_key(Price(group="hardware", name=server().name))
    prices.save(**{key: "8000", "purchase-backup_server": "9000"})

    name_model("Fabrikam B1")
    assert (server().cost.cents, server().price) == (800_000, "9,000")
    prices.store_lines()
    assert server().cost.cents == 800_000
    name_model("Fabrikam B2")
    assert (server().cost.cents, server().price) == (None, "")
