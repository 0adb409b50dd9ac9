"""The review of an edit states the total that the proposal has after saving."""

import pytest

from planner.engine.core.running.baseline import start_change
from planner.services.offers.option_prices import option_prices
from planner.services.offers.options import add_option
from tests.documents.change_steps.changes import sound
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.projects import reloaded
from tests.web.design.pages import open_step
from tests.web.design.running_clusters import effects, headline, one_more_node
from tests.web.proposal.changes import create, edit

pytestmark = pytest.mark.everyday


def price(web, row, **values):
    create(web, row)
    edit(web, row, {"use-estimates": "", **values})


def total_of(row, user, key="A"):
    _, prices = option_prices(reloaded(row), user)
    return prices[key].cents // 100


def assert_review_matches_proposal(page, user):
    before = total_of(page.row, user)
    page.leave()
    after = total_of(page.row, user)

    assert f"EUR {abs(after - before):,} {'more' if after > before else 'less'}" in headline(page)
    assert f"from EUR {before:,} to EUR {after:,}" in page.text


def test_price_includes_the_discount_and_the_days(web, edited, alice):
    price(web, edited, discount_percent="10")

    page = one_more_node(web, edited)

    assert_review_matches_proposal(page, alice)


def test_price_includes_the_tasks_of_a_change(web, store, alice):
    row = store(start_change(sound()))
    open_step(web, row, "nodes", nodes=4).save()
    price(web, row, after_hours_rate="1500")

    page = open_step(web, row, "nodes", nodes=5).submit()

    assert_review_matches_proposal(page, alice)


def test_keeping_hosts_adds_days_and_a_period_without_failover(web, store, alice):
    host = {"name": "ESX1 to ESX3", "server": "Dell PowerEdge R650, 2 x Xeon Silver 4314, 384 GB"}
    row = store(
        three_esxi_hosts(
            hosts=[host], nodes=None, server=None, vms="45 x 2/4/100", owned="storage, switches"
        )
    )
    price(web, row)

    page = open_step(web, row, "nodes").submit(host_1_afterward="node")

    assert_review_matches_proposal(page, alice)
    assert "new risk" in headline(page)
    assert any("no failover" in effect for effect in effects(page))
    page = open_step(web, row, "nodes").submit(host_1_memory="400")
    assert "no new risks" in headline(page)


def test_more_vms_change_the_price_of_every_option(web, edited, alice):
    open_step(web, edited, "storage").save(capacity="30")
    add_option(row=reloaded(edited), by=alice)
    price(web, edited)
    before = total_of(edited, alice, "B")
    page = open_step(web, edited, "workload")

    page = page.submit(**{page.name_of("Small: quantity"): "37"})

    assert_review_matches_proposal(page, alice)
    assert f"Option B: EUR {total_of(edited, alice, 'B') - before:,} more" in page.text


def test_incomplete_proposal_gets_a_difference_but_no_total(web, edited):
    create(web, edited)
    edit(web, edited)

    page = one_more_node(web, edited)

    assert "EUR 3,000 more" in headline(page)
    assert "from EUR" not in page.text
