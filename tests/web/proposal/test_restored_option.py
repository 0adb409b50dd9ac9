"""An option that is removed from a proposal comes back with what was entered for it."""

from dataclasses import replace

import pytest

from planner.engine.offers.schema import Price
from planner.services.offers.options import add_option
from planner.services.offers.storing import current_offer, read_offer, save_offer
from tests.support.pages import form_data
from tests.support.projects import a_running_project
from tests.web.proposal.changes import MORE_MEMORY, create, days_of, draft_of, edit

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]


def add_line(row, user, name, **quantity):
    stored = current_offer(row)
    offer = read_offer(stored)
    line = Price(group="services", name=name, unit_price_cents=50_000, quantity=quantity)
    offer = replace(offer, prices=(*offer.prices, line))
    save_offer(stored=stored, offer=offer, version=stored.version, by=user)


def store_days(row, user, **days):
    """Store the days of the first phase, by option."""
    stored = current_offer(row)
    offer = read_offer(stored)
    phases = (replace(offer.phases[0], days=days, source=None), *offer.phases[1:])
    save_offer(stored=stored, offer=replace(offer, phases=phases), version=stored.version, by=user)


def test_restored_option_has_its_own_name_days_and_quantities(web, row, alice):
    option = add_option(row=row, by=alice)
    create(web, row)
    edit(web, row, {"use-estimates": "", "name_B": "First thought"})
    edit(web, row, {"days-0-B": "7", "name_B": "Premium", "suits_B": "Growth"})
    add_line(row, alice, "Training", B=3)
    add_line(row, alice, "Travel", A=2)
    add_line(row, alice, "Travel", A=1, B=5)
    before = draft_of(row, alice)

    edit(web, row, {"remove-option": "B"})
    store_days(row, alice, A=4)
    add_line(row, alice, "Disposal", A=1)
    edit(web, row, {"offer-option": str(option.code)})

    after = draft_of(row, alice)
    assert after.offer.options == before.offer.options
    assert after.offer.phases[0].days == {"A": 4, "B": 7}
    assert [line.quantity.get("B") for line in after.offer.prices[-4:]] == [3, None, 5, 1]
    assert after.prepared.proposal.totals["B"] == before.prepared.proposal.totals["B"] + 50_000


def test_change_keeps_its_entered_days_while_only_the_assessment_is_offered(web, team, alice):
    today, option = a_running_project(team, alice, MORE_MEMORY)
    create(web, today)
    edit(web, today, {"days-0-A": "7"})
    before = days_of(today, alice)

    edit(web, today, {"assessment-only": ""})
    edit(web, today, {"offer-option": str(option.code)})

    assert days_of(today, alice) == before
    assert before["Preparation"] == {"A": 7}


def test_option_is_restored_as_last_removed_even_without_days(web, row, alice):
    option = add_option(row=row, by=alice)
    create(web, row)

    for days in ({"A": 4, "B": 7}, {"A": 4}):
        store_days(row, alice, **days)
        edit(web, row, {"remove-option": "B"})
        edit(web, row, {"offer-option": str(option.code)})

        assert draft_of(row, alice).offer.phases[0].days == days


def test_restoring_again_from_a_stale_page_keeps_later_edits(web, row, alice, proposal_url):
    option = add_option(row=row, by=alice)
    create(web, row)
    store_days(row, alice, B=7)
    restore = form_data(edit(web, row, {"remove-option": "B"}, follow=True)) | {
        "offer-option": str(option.code)
    }
    web.post(proposal_url, restore)
    edit(web, row, {"days-0-B": "9"})

    web.post(proposal_url, restore)

    offer = draft_of(row, alice).offer
    assert (offer.keys, offer.phases[0].days["B"]) == (("A", "B"), 9)
