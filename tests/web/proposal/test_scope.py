"""Tests that the checkboxes decide the scope, and that older offers keep theirs."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.offers.clauses import Clause
from planner.engine.offers.schema import Price
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from tests.support.builders import example
from tests.support.pages import form_data
from tests.web.proposal.changes import create, draft_of, edit

pytestmark = pytest.mark.django_db

BACKUP = Price(group="licences", name="Veeam", unit_price_cents=100, quantity={"A": 1})
MOVE = replace(BACKUP, group="services", name="VM migration")


@pytest.fixture
def row(web, team, alice, request):
    plan = replace(example("iscsi-2node-2025"), scenario=getattr(request, "param", "new_cluster"))
    row = create_plan(team=team, plan=plan, by=alice)
    create(web, row)
    return row


def add_lines(row, by, *lines, **changes):
    stored = current_offer(row)
    offer = read_offer(stored)
    offer = replace(offer, prices=(*offer.prices, *lines), **changes)
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)


def printed(row, user):
    return draft_of(row, user).prepared.proposal


def test_words_in_prices_prompt_a_warning_and_only_checkboxes_change_the_scope(web, row, alice):
    send = reverse("plan-proposal-send", args=[row.code])
    before = printed(row, alice).offer

    add_lines(row, alice, BACKUP, MOVE)

    offer = printed(row, alice).offer
    assert (offer.duties, len(offer.exclusions)) == (before.duties, len(before.exclusions))
    (excepted,) = set(offer.exclusions) - set(before.exclusions)
    assert excepted.startswith(Clause.NO_BACKUP.value)
    assert "Veeam" in excepted
    assert web.get(send).text.count("Check the scope") == 1

    edit(web, row, {"migrates": "on", "standard_exclusions": ["NO_UPGRADES"], "exclusions": "Fax"})

    offer = printed(row, alice).offer
    assert Clause.MIGRATES.value in offer.duties.provider
    assert offer.exclusions[:2] == (Clause.NO_UPGRADES.value, "Fax")
    assert "Check the scope" not in web.get(send).text


@pytest.mark.parametrize("row", ["vmware_migration"], indirect=True)
def test_cleared_migration_is_not_billed_and_returns_with_its_days(web, row, alice):
    edit(web, row, {"days-2-A": "5", "days-3-A": "4"})
    before = printed(row, alice)

    edit(web, row, {"migrates": []})

    without = printed(row, alice)
    assert before.totals["A"] - without.totals["A"] == 400_000
    assert without.offer.exclusions[0] == Clause.NO_MIGRATION.value
    assert Clause.NO_UPGRADES.value in without.offer.exclusions
    assert Clause.MIGRATES.value not in without.offer.duties.provider

    edit(web, row, {"migrates": "on"})

    assert replace(printed(row, alice).offer, scope=before.offer.scope) == before.offer


def test_cleared_migration_has_no_waves(web, moving, alice):
    create(web, moving)
    assert printed(moving, alice).calendar.waves

    page = edit(web, moving, {"migrates": [], "then": "send"}, follow=True)

    assert not printed(moving, alice).calendar.waves
    assert "We will migrate" not in page.text


def test_older_offer_changes_only_by_the_checkbox_that_is_cleared(web, row, alice):
    monitoring = replace(MOVE, name="Managed service", optional=True)
    add_lines(row, alice, BACKUP, MOVE, monitoring, scope=None)
    before = printed(row, alice).offer

    shown = form_data(edit(web, row, {"title": "Another title"}, follow=True))

    assert read_offer(current_offer(row)).scope is None
    assert "migrates" in shown
    assert shown["standard_exclusions"] == ["NO_UPGRADES", "NO_DISPOSAL", "NO_OPERATIONS"]

    edit(web, row, {"standard_exclusions": ["NO_UPGRADES", "NO_OPERATIONS"]})

    after = printed(row, alice).offer
    assert set(before.exclusions) ^ set(after.exclusions) == {Clause.NO_DISPOSAL.value}
    assert after.duties == before.duties
