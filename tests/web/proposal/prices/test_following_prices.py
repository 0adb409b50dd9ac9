"""A price that follows its cost is always the stored cost plus the stored markup."""

import random

import pytest
from django.db import DatabaseError

from planner.engine.offers.margin import cost_key, cost_of, marked_up
from planner.models import OfferRevision
from planner.models.costs import CostSheet
from planner.services.offers.storing import current_offer
from tests.support.generated import count_cases
from tests.support.pages import form_data
from tests.web.proposal.prices.costs import (
    custom_line,
    import_quote,
    list_cost,
    mark_up_server,
    names,
    server_cents,
)
from tests.web.proposal.pricing import offer_of

pytestmark = pytest.mark.django_db


@pytest.fixture
def web(editor):
    return editor


def save(web, url, sent):
    """Save a page, and overwrite a colleague's changes if they conflict."""
    page = web.post(url, sent)
    if page.status_code == 200:
        page = web.post(url, form_data(page) | {"replace": str(page.context["stored"].version)})
    assert page.status_code == 302


def test_proposal_keeps_its_listed_cost_and_offers_the_new_one(web, row, alice, proposal_url):
    list_cost(row, alice, 1_000_000)
    sent = form_data(web.get(proposal_url))
    cost_name, price_name = names(sent)[0]
    save(web, proposal_url, sent | {price_name: "", "markup-hardware": "20"})
    assert "take-costs" not in web.get(proposal_url).text

    list_cost(row, alice, 1_300_000)
    page = web.get(proposal_url)
    sent = form_data(page)
    assert (sent[cost_name], sent[price_name]) == (["10,000"], [""])
    assert "13,000" in page.text
    save(web, proposal_url, sent | {"markup-hardware": "30"})
    assert server_cents(row) == 1_300_000

    save(web, proposal_url, form_data(web.get(proposal_url)) | {"take-costs": ""})
    assert server_cents(row) == 1_690_000
    assert "take-costs" not in web.get(proposal_url).text


def test_entered_cost_is_not_compared_with_the_price_list(web, row, alice, proposal_url):
    list_cost(row, alice, 1_000_000)
    mark_up_server(web, proposal_url, cost="10,000")

    assert "take-costs" not in mark_up_server(web, proposal_url, follow=True, cost="9,000").text


def test_prices_follow_a_markup_that_a_colleague_saved_meanwhile(web, row, proposal_url):
    sent = form_data(mark_up_server(web, proposal_url, follow=True, markup="17.293%"))
    save(web, proposal_url, sent | {"markup-hardware": "30"})

    save(web, proposal_url, sent | custom_line(0, "Rack", "1,000"))
    assert offer_of(row).prices[-1].unit_price_cents == 130_000

    save(web, proposal_url, sent | {names(sent)[0][0]: "14,000"})
    assert server_cents(row) == 1_820_000


def test_price_that_is_typed_to_hold_it_stays(web, row, proposal_url):
    sent = form_data(mark_up_server(web, proposal_url, follow=True))

    save(web, proposal_url, sent | {"markup-hardware": "30", names(sent)[0][1]: "13,202"})
    save(web, proposal_url, sent | {"day_rate": "999"})

    assert server_cents(row) == 1_320_200


def fail_to_save(web, url, sent, model):
    def refuse(*args, **kwargs):
        raise DatabaseError

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(model, "save", refuse)
        web.raise_request_exception = False
        web.post(url, sent)
        web.raise_request_exception = True


@pytest.mark.parametrize("model", [CostSheet, OfferRevision])
def test_failed_save_stores_neither_prices_nor_costs(web, row, proposal_url, model):
    sent = form_data(mark_up_server(web, proposal_url, follow=True))
    before = offer_of(row), CostSheet.objects.get().values

    fail_to_save(web, proposal_url, sent | {"markup-hardware": "30"}, model)

    assert (offer_of(row), CostSheet.objects.get().values) == before


def test_restored_revision_names_the_prices_that_no_longer_follow(web, row, proposal_url):
    mark_up_server(web, proposal_url, cost="6,000")
    number = current_offer(row).version
    mark_up_server(web, proposal_url, cost="8,000")

    page = web.post(f"{proposal_url}revisions/{number}/restore/", follow=True)

    (warning,) = (message for message in page.context["messages"] if message.level_tag == "warning")
    assert offer_of(row).prices[0].name in warning.message


@pytest.mark.parametrize("seed", range(count_cases(20, sample=1)))
def test_following_price_is_the_stored_cost_plus_the_markup(web, row, alice, proposal_url, seed):
    rng = random.Random(seed)  # noqa: S311
    list_cost(row, alice, 1_000_000)
    sent = form_data(web.get(proposal_url))
    (_, server_price), (second_cost, second_price), (typed_cost, _) = names(sent)[:3]
    first_input = {server_price: "", second_price: "", second_cost: "500", "markup-hardware": "20"}
    save(web, proposal_url, sent | first_input | custom_line(0, "Rack", "1,000"))
    server, second, typed = offer_of(row).prices[:3]
    rack = offer_of(row).prices[-1]
    pages = [form_data(web.get(proposal_url))] * 2  # what two people have open

    for action in rng.sample(["save", "save", "save", "fail", "list", "take", "import"] * 2, 14):
        person, amount = rng.randrange(2), rng.randint(100, 20_000)
        inputs = [cost_key(server), second_cost, typed_cost, "prices-0-cost"]
        edit = rng.choice([{rng.choice(inputs): amount}, {"markup-hardware": amount % 50}])
        if action == "list":
            list_cost(row, alice, amount * 100)
        elif action == "import":
            quote = f"Item\tQty\tPrice\nQuoted\t1\t{amount}"
            key = cost_key(rng.choice([server, second, typed, rack]))
            import_quote(web, proposal_url, quote, {"row-1": key, f"units-{key}": "1"})
        elif action == "fail":
            fail_to_save(
                web, proposal_url, pages[person] | edit, rng.choice([CostSheet, OfferRevision])
            )
        else:
            save(
                web,
                proposal_url,
                pages[person] | (edit if action == "save" else {"take-costs": ""}),
            )
            pages[person] = form_data(web.get(proposal_url))

        costs = CostSheet.objects.get().values
        lines = {cost_key(line): line for line in offer_of(row).prices}
        for key in map(cost_key, (server, second, rack)):
            assert cost_of(lines[key], costs) is not None
            assert lines[key].unit_price_cents == marked_up(lines[key], costs), action
        assert lines[cost_key(typed)].unit_price_cents == typed.unit_price_cents
