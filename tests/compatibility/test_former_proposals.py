"""Tests that prices and standard texts saved with the wording of version 1.0.0 still apply."""

from dataclasses import replace

import pytest

from planner.engine.core.price_list import ListedPrice
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.english.stored_prices import is_name_of
from planner.engine.documents.proposal.english.words import quantity
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.former_wording.proposal_texts import CLAUSE_KEYS
from planner.engine.offers.clauses import Clause
from planner.engine.offers.licenses import DESKTOPS
from planner.engine.offers.phases import MIGRATION
from planner.engine.offers.placeholders import map_standard_texts
from planner.engine.offers.schema import Goal, Offer, Phase, Piece
from planner.engine.offers.stored_texts import CLAUSES, with_current_wording
from planner.engine.vmware.costs import ITEMS
from planner.engine.vmware.team_prices import find_listed_cost
from planner.services.offers.offer_defaults import find_list_price, new_offer
from planner.services.offers.storing import create_offer
from planner.services.offers.work_estimates import comparable_job
from planner.services.plans.saving import create_plan
from tests.compatibility.former_wording import former
from tests.documents.conftest import INFO
from tests.support.builders import example
from tests.support.guessed_jobs import facts_of
from tests.support.offers import offer_for

PLANS = {"A": example("iscsi-2node-2025")}
SECTIONS = ("goals", "phases", "payments", "duties", "assumptions", "exclusions", "terms")


def with_former_texts(offer):
    texts = former("standard-texts")
    return map_standard_texts(offer, lambda place, _: texts[place])


def test_every_former_standard_text_is_printed_in_its_current_wording():
    current = Offer(**{name: getattr(TEXTS, name) for name in SECTIONS})

    stored = with_former_texts(current)

    assert stored != current
    assert with_current_wording(stored) == current


def test_current_wording_is_recorded_so_that_stored_copies_survive_a_rewording():
    assert [each for each in Clause if CLAUSE_KEYS.get(each.value) != each.name] == []


def test_keywords_in_a_standard_text_do_not_change_the_scope(monkeypatch):
    text = "You have enough rack space for the new hardware and its cables."
    monkeypatch.setitem(CLAUSES, text, Clause.SERVER_ROOM)

    standard, usual, own = (
        TEXTS.with_scope(Offer(exclusions=each), facts_of(PLANS)).exclusions[len(each) :]
        for each in ((text,), (), ("You supply the cables.",))
    )

    assert standard == usual != own


def test_former_objective_is_omitted_if_the_plan_does_not_meet_it():
    goals = (Goal(goal="Every server is up to date"), Goal(goal="The client's own objective"))
    plans = {"A": example("article-3nic-iscsi")}  # its Windows Server version gets no updates

    proposal = prepare(offer_for(plans, goals=goals), plans, INFO).proposal

    assert proposal.offer.goals == goals[1:]


@pytest.mark.django_db
@pytest.mark.parametrize("phase", [Phase(name="Move"), replace(MIGRATION, name="Go-live")])
def test_new_proposal_shows_days_of_phase_with_another_name(team, alice, phase):
    plans = {"A": replace(PLANS["A"], scenario="vmware_migration")}
    row = create_plan(team=team, plan=plans["A"], by=alice)
    earlier = replace(offer_for(plans), phases=(replace(phase, days={"A": 7}),))
    create_offer(row=row, offer=earlier, by=alice)

    other = create_plan(team=team, plan=plans["A"], by=alice)
    job = comparable_job(other, new_offer(team=team, plans=plans), plans)

    assert job.days_for(MIGRATION) == 7


@pytest.mark.parametrize(
    ("name", "piece"),
    [
        ("Storage system ME5, 2 TiB usable", Piece(kind="storage", model="ME5", size_gib=2048)),
        (
            "Licences for desktop Windows, 3 VMs",
            Piece(kind="licences", model=DESKTOPS, inside=("3 VMs",)),
        ),
    ],
)
def test_price_line_with_former_name_belongs_to_its_item(name, piece):
    assert is_name_of(name, piece)


@pytest.mark.parametrize(
    ("name", "key"),
    [("Client access licences", "cals"), ("Support for the old servers", "old_support")],
)
def test_price_list_entry_with_former_name_prices_its_cost_item(name, key):
    prices = [ListedPrice(kind="yearly", name=name, cents=1200)]

    assert find_listed_cost(prices, ITEMS[key].title, ITEMS[key].unit, "EUR").amount == 12


def test_price_list_entry_with_former_name_prices_desktop_licenses():
    listed = ListedPrice(kind="licences", name="Licences for desktop Windows", cents=1200)

    assert find_list_price([listed], Piece(kind="licences", model=DESKTOPS)) == listed


def test_stored_units_are_printed_in_current_wording():
    assert (quantity(3, "piece"), quantity(3, "licence")) == ("3", "3 licenses")
