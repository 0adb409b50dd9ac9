"""What a proposal charges for licenses, and what it says about the client's own."""

from dataclasses import replace

import pytest

from planner.engine.documents.proposal.english.prices import prices
from planner.engine.documents.proposal.plan_price import price_plan
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers import offer_json
from planner.engine.offers.prices import lines_of, sums
from planner.engine.offers.schema import Price
from tests.documents.proposal.texts import INFO, text_of
from tests.support.licenses import ASSURED, changed, cluster, owning, running
from tests.support.offers import CENTS, offer_for
from tests.support.purchases import sale_of

PACK_CENTS = CENTS["licences"]
NAME = "Windows Server 2025 Datacenter"


def with_license_line(offer, **values):
    lines = (replace(line, **values) if line.group == "licences" else line for line in offer.prices)
    return replace(offer, prices=tuple(lines))


def proposal_for(*options, **values):
    plans = dict(zip("AB", options, strict=False))
    return prepare(with_license_line(offer_for(plans), **values), plans, INFO).proposal


def packs(offer, key="A"):
    return [line.quantity(key) for line in lines_of(offer, key) if line.group == "licences"]


def assumptions(plan):
    return " ".join(proposal_for(plan).offer.assumptions)


def test_two_core_pack_costs_an_eighth_unless_it_has_a_price():
    proposal = proposal_for(cluster())

    assert not proposal.open
    assert packs(proposal.offer) == [4, 4]
    assert sums(proposal.offer, "A")["licences"] == 4.5 * PACK_CENTS
    offer = proposal_for(cluster(), small_pack_cents=100).offer
    assert sums(offer, "A")["licences"] == 4 * PACK_CENTS + 400


def test_price_list_needs_only_the_price_of_a_large_pack():
    plan = cluster(owned="servers, storage, switches")

    assert price_plan(plan, {NAME: 800}).total == 3600
    assert price_plan(plan, {NAME: 800, f"{NAME}, 2-core pack": 110}).total == 3640


def test_larger_of_the_two_deductions_counts_in_each_option_and_its_order():
    few, many = (owning(cluster(), ASSURED, None, "datacenter", cores) for cores in (24, 52))

    offer = proposal_for(few, many, owned=2).offer

    assert (packs(offer, "A"), packs(offer, "B")) == ([2, 4], [1, 2])
    sale = sale_of(few, offer.prices)
    assert [line.quantity for line in sale.materials if line.group == "Licenses"] == [2, 4]
    assert not list(sale.differences())


def test_whole_packs_that_were_entered_or_sold_stay_valid():
    proposal = proposal_for(cluster(), counts=None, quantity={"A": 5})
    sale = sale_of(cluster(), proposal.offer.prices)

    assert not proposal.open
    assert packs(proposal.offer) == [5]
    assert not list(sale.differences())
    assert [line.quantity for line in sale.materials if line.group == "Licenses"] == [5]


def test_client_who_owns_all_packs_is_told_what_to_provide():
    proposal = proposal_for(cluster(), owned=5)

    text = text_of(*prices(proposal))

    assert f"Licenses provided by you: {NAME} for 72 cores." in text
    assert "pack" not in text
    assert "hardware and licenses" not in text
    assert offer_json.loads(offer_json.dumps(proposal.offer)).prices == proposal.offer.prices


@pytest.mark.parametrize(("kind", "moves"), [("volume", True), (ASSURED, True), ("oem", False)])
def test_licenses_that_move_come_with_a_warning_about_the_overlap(kind, moves):
    plan = owning(cluster(scenario="vmware_migration"), kind, "2025", "datacenter", 48)

    assert "You have told us that you own" in assumptions(plan)
    assert ("one server at a time" in assumptions(plan)) is moves


@pytest.mark.parametrize(
    ("name", "is_stated"), [("Windows Server 2025 user CAL", False), ("RDS user CAL", True)]
)
def test_proposal_that_sells_cals_does_not_call_them_needless(name, is_stated):
    plans = {"A": changed(running("2019 datacenter"), version="2025")}
    offer = offer_for(plans)
    line = Price(name=name, group="licences", quantity={"A": 60}, unit_price_cents=5_000)

    offer = prepare(replace(offer, prices=(*offer.prices, line)), plans, INFO).proposal.offer

    assert ("CALs" in " ".join(offer.assumptions)) is is_stated


def test_upgrade_states_the_guess_and_when_the_old_cals_suffice():
    plan = changed(running("2019 datacenter"), version="2025")

    assert "Software Assurance" in assumptions(plan)
    assert "CALs" in assumptions(plan)
    assert "We assume that they cover 72 cores" in assumptions(owning(plan, ASSURED))
    assert "one server at a time" not in assumptions(owning(plan, ASSURED))
