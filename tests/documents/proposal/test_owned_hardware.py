"""Tests that a proposal neither sells the client's own hardware nor relies on guesses about it."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.plan_templates import for_other_clients
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.nodes.preparation import paper_check
from planner.engine.documents.proposal.english.side_costs import SUPPORT_FOR_OWNED
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.documents.proposal.failure_lines import failure_lines
from planner.engine.documents.proposal.hardware_prices import with_pieces
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers import offer_json
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.clauses import Clause
from planner.engine.offers.materials import OWNED
from planner.engine.offers.pieces import pieces
from planner.engine.offers.prices import sums, total
from planner.engine.offers.schema import Offer, Price
from planner.engine.schema import Requirement
from planner.web.design.review.hardware_changes import describe_hardware
from tests.documents.proposal.texts import INFO
from tests.support.builders import example
from tests.support.kept_hosts import standalone_hosts
from tests.support.offers import HARDWARE, offer_for
from tests.support.owned import ARRAYS, EVERYTHING, SERVERS, SWITCHES, owning
from tests.support.purchases import sale_of

NEW = example("iscsi-2node-2025")
MIXED = replace(NEW, nodes=(replace(NEW.nodes[0], owned=True), NEW.nodes[1]))


def proposal_for(plan, offer=None):
    prepared = prepare(offer or offer_for({"A": plan}), {"A": plan}, INFO)
    assert prepared.obstacles == ()
    return prepared.proposal


@pytest.mark.parametrize("name", ["iscsi-2node-2025", "s2d-4node-2022", "article-fc"])
def test_owned_hardware_is_listed_but_neither_ordered_nor_charged(name):
    new = example(name)
    plan = owning(new, *EVERYTHING)

    proposal = proposal_for(plan, offer_for({"A": new}, hardware_support_years=3))

    offer, lines = proposal.offer, bill_of_materials(plan)
    assert {"hardware": 0} | sums(offer, "A") == sums(offer_for({"A": new}), "A") | {"hardware": 0}
    assert (proposal.open, offer.hardware_support_years) == ((), None)
    assert Clause.CLIENT_HARDWARE.value in offer.assumptions
    assert SUPPORT_FOR_OWNED in offer.exclusions
    assert {line.group for line in lines} == {"Licenses", OWNED}
    assert {line.item for line in lines} == {line.item for line in bill_of_materials(new)}


def test_only_the_new_one_of_two_identical_servers_is_sold():
    before = offer_for({"A": NEW})

    offer = proposal_for(MIXED, before).offer

    assert total(offer, "A") == total(before, "A") - HARDWARE
    assert len({line.name for line in offer.prices}) == len(offer.prices)
    servers = [(e.group, e.quantity) for e in bill_of_materials(MIXED) if e.item == "Server"]
    assert servers == [("Servers", 1), (OWNED, 1)]
    assert list(sale_of(MIXED, offer.prices).differences()) == []


def test_stored_prices_return_when_the_hardware_is_no_longer_owned():
    before = offer_for({"A": NEW})
    stored = offer_json.dumps(with_pieces(before, {"A": owning(NEW, *EVERYTHING)}, TEXTS))

    assert with_pieces(offer_json.loads(stored), {"A": NEW}, TEXTS) == before
    assert '"owned"' not in offer_json.dumps(before)


def test_typed_line_that_sells_owned_servers_is_reported_but_work_on_them_is_not():
    offer = offer_for({"A": NEW})
    servers, *others = offer.prices
    work = Price(
        group="services", name="Setup", unit_price_cents=1, quantity={"A": 2}, counts="server"
    )
    offer = replace(offer, prices=(replace(servers, piece=None, counts=None), work, *others))

    proposal = proposal_for(owning(NEW, SERVERS), offer)

    assert [(e.name, e.in_offer, e.in_plan) for e in proposal.open] == [(servers.name, 2, 0)]


@pytest.mark.parametrize(("owned", "is_delivered"), [(EVERYTHING, False), ((SERVERS,), True)])
def test_schedule_has_a_delivery_only_if_hardware_is_bought(owned, is_delivered):
    proposal = prepare(Offer(), {"A": owning(NEW, *owned)}, INFO).proposal

    assert bool(proposal.calendar.delivery) == is_delivered


def test_change_of_ownership_removes_no_hardware_from_the_design():
    assert describe_hardware(NEW, owning(NEW, *EVERYTHING)) == []


def test_copy_for_another_client_sells_everything():
    assert pieces(for_other_clients(owning(NEW, *EVERYTHING))) == pieces(NEW)


@pytest.mark.parametrize(
    ("owned", "unconfirmed", "goals"),
    [
        ((), set(), {Clause.FAILOVER.value, Clause.MAINTENANCE.value, Clause.GROWTH.value}),
        ((ARRAYS,), {"controller"}, {Clause.FAILOVER.value, Clause.MAINTENANCE.value}),
        (
            (SWITCHES,),
            {"switch"},
            {Clause.FAILOVER.value, Clause.MAINTENANCE.value, Clause.GROWTH.value},
        ),
        ((SERVERS,), {"connection", "switch", "server"}, set()),
    ],
)
def test_nothing_is_promised_on_guessed_hardware(owned, unconfirmed, goals):
    proposal = proposal_for(owning(quick_start({"nodes": 2}), *owned))

    facts, offer = proposal.best, proposal.offer
    assert {
        e for line in facts.failures if line.outcome.is_guess for e in line.subjects
    } == unconfirmed
    assert facts.is_highly_available == (not unconfirmed)
    assert {each.goal for each in offer.goals} & {
        Clause.FAILOVER.value,
        Clause.MAINTENANCE.value,
        Clause.GROWTH.value,
    } == goals
    assert offer.assumptions[0].startswith(Clause.SIZED.value.partition("{")[0]) == (
        Clause.GROWTH.value in goals
    )


@pytest.mark.parametrize("cabling", [None, "direct"])
def test_new_arrays_controller_depends_on_guessed_cards_only_without_switches(cabling):
    plan = standalone_hosts(2, storage_cabling=cabling)

    (line,) = (line for line in failure_lines(plan) if "controller" in line.subjects)

    assert line.outcome.is_guess == (cabling == "direct")


@pytest.mark.parametrize(("owned", "is_met"), [((), True), ((SERVERS,), None)])
def test_requirement_stays_open_on_guessed_hardware(owned, is_met):
    plan = replace(quick_start({}), requirements=(Requirement(name="Growth", measure="growth"),))

    (answered,) = proposal_for(owning(plan, *owned)).answers("A")

    assert answered.answer.is_met is is_met


def test_build_on_the_clients_servers_protects_their_data_right_after_the_review():
    owned, new = (
        [step.key for stage in steps(quick_start(each)) for step in stage.steps]
        for each in ({"owned": "servers"}, {})
    )

    assert owned[len(list(paper_check(quick_start({}))))] == "vacate-servers"
    assert len(owned) == len(new) + 1
