"""Tests that a conflict names whoever saved the conflicting value, and not the last to save."""

from dataclasses import replace

import pytest

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.models import Membership
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import OfferConflictError, read_offer, save_offer
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.saving import create_plan, save_plan
from tests.support.projects import save
from tests.web.design.pages import browser_of, open_step

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice, bob, mallory):
    Membership.objects.create(team=team, user=mallory, role="editor")
    return create_plan(team=team, plan=quick_start({}), by=alice)


def test_wizard_names_the_author_of_each_conflicting_answer(web, row, bob, mallory):
    one_answer, two_answers = (open_step(web, row, "addresses") for _ in range(2))
    open_step(browser_of(bob), row, "addresses").save(domain="bob.example")
    open_step(browser_of(mallory), row, "addresses").save(cluster_name="MAL-CL1")

    (first,) = one_answer.submit(domain="alice.example").summary
    (second,) = two_answers.submit(domain="alice.example", cluster_name="ALI-CL1").summary

    assert ("Bob" in first, "Mallory" in first) == (True, False)
    assert "Bob and Mallory" in second


@pytest.mark.parametrize(
    ("fields", "is_named"), [(["memory_gib"], True), (["memory_gib", "rack_unit"], False)]
)
def test_table_names_the_only_author_of_its_conflicts(row, alice, bob, mallory, fields, is_named):
    save(row, bob, lambda plan: with_value(plan, "nodes/*/memory_gib", 1024))
    save(row, mallory, lambda plan: with_value(plan, "nodes/*/rack_unit", 7))
    mine = row.document
    for field in fields:
        mine = with_value(mine, f"nodes/*/{field}", 32)

    with pytest.raises(StaleSaveError) as error:
        save_plan(row=row, plan=mine, version=1, by=alice)

    assert error.value.by == (bob if is_named else None)


def test_proposal_names_nobody_if_several_people_changed_the_part(row, alice, bob, mallory):
    stored = create_first_offer(row=row, by=alice)
    offer = read_offer(stored)

    def save_price(by, index, cents, base, version):
        prices = list(base.prices)
        prices[index] = replace(prices[index], unit_price_cents=cents)
        edited = replace(base, prices=tuple(prices))
        return save_offer(stored=stored, offer=edited, version=version, by=by).offer

    def author_of_conflict():
        with pytest.raises(OfferConflictError) as error:
            save_price(alice, 0, 300, offer, 1)
        return error.value.who

    bobs = save_price(bob, 0, 100, offer, 1)
    assert author_of_conflict() == bob
    save_price(mallory, 1, 200, bobs, 2)
    assert author_of_conflict() is None
