"""Everything on the order list is either priced or stated beside the total as not included."""

import re
from dataclasses import replace

import pytest

from planner.engine.core.paths import map_parts, replace_at
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.deal.price_lines import suggested_lines, with_planned_purchases
from planner.engine.documents.proposal.preparation import prepare, unpriced_purchase_remarks
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.materials import OWNED
from planner.engine.offers.schema import Price
from planner.engine.schema import Drive
from tests.documents.proposal.texts import INFO
from tests.offers.changed_designs import with_nodes_changed
from tests.support.clusters import any_cluster, for_any_cluster, seeded
from tests.support.offers import offer_for
from tests.support.purchases import client_hardware, in_price_units
from tests.support.usual_changes import available_changes

pytestmark = pytest.mark.everyday

NODE_CHANGES = (  # a field, its value today and its value afterward
    ("tpm", "1.2", "2.0"),
    ("ecc_memory", False, True),
    ("power_feeds", ("A",), ("A", "B")),
    ("controller_mode", "raid", "pass_through"),
    ("gpu_count", 0, 2),
    ("memory_gib", None, 1024),
    ("chassis", None, "Enclosure"),
    ("drives", (), (Drive(name="Local", media="ssd", size_gib=960, count=4),)),
)
OUTSIDE_CONTROLLER = ("directory", "domain_controllers_outside_cluster")
WORDS = {"Array replication license": "replication", "Power supply": "power supplies"}


def with_nodes(plan, **values):
    return map_parts(plan, "nodes/*", lambda _, node: replace(node, **values))


def with_another_port(_, array):
    added = (replace(port, name="Added") for port in array.ports[:1])
    return replace(array, ports=(*array.ports, *added))


def any_job(seed):
    """Return a change to a running cluster or, for every third seed, a new cluster."""
    random, plan = seeded(seed), any_cluster(seed)
    changes = random.sample(NODE_CHANGES, 5)
    if seed % 3:
        today = with_nodes(plan, **{field: old for field, old, _ in changes})
        today = replace_at(today, OUTSIDE_CONTROLLER, False)
        plan = start_change(replace(today, scenario="existing_cluster"))
        plan = random.choice(list(available_changes(plan))).apply(plan)
        plan = map_parts(plan, "storage/arrays/*", with_another_port)
        plan = replace_at(plan, OUTSIDE_CONTROLLER, True)
    return with_nodes(plan, **{field: new for field, _, new in changes})


def proposal_for(plan, *added_lines, offer=None):
    offer = offer or offer_for({"A": plan})
    return prepare(replace(offer, prices=offer.prices + added_lines), {"A": plan}, INFO).proposal


@for_any_cluster(120)
def test_every_purchase_is_priced_or_excluded(seed):
    plan = any_job(seed)

    proposal = proposal_for(plan)

    prices = {price.piece: price for price in proposal.offer.prices}
    lines = [line for line in bill_of_materials(plan) if line.group != OWNED]
    servers = {name: line.piece for line in lines if line.item == "Server" for name in line.devices}
    for line in lines:
        if line.piece:
            assert prices[line.piece].quantity["A"] >= (in_price_units(line) or 1)
        elif line.item.endswith(("adapter", "HBA")):
            assert all(prices[servers[name]].includes for name in line.devices)
        else:
            word = "cable" if line.group == "Cables" else WORDS.get(line.item, line.item.lower())
            assert word in " ".join(proposal.offer.price_notes or ()).lower()
            assert word in " ".join(unpriced_purchase_remarks(proposal)).lower()


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("group", "optional", "is_excluded"),
    [("hardware", False, False), ("hardware", True, True), ("services", False, True)],
)
@pytest.mark.parametrize("name", ["TPM", "domain controller"])
def test_only_a_line_that_supplies_a_part_ends_its_exclusion(name, group, optional, is_excluded):
    plan = with_nodes_changed({"tpm": "1.2"}, {"tpm": "2.0"})
    plan = replace(plan, baseline=replace_at(plan.baseline, OUTSIDE_CONTROLLER, False))
    line = Price(group=group, name=name, quantity={"A": 3}, unit_price_cents=100, optional=optional)

    proposal = proposal_for(plan, line)

    assert (name in " ".join(proposal.offer.price_notes)) is is_excluded
    assert (name in " ".join(unpriced_purchase_remarks(proposal))) is is_excluded


@for_any_cluster(12)
def test_suggested_line_ends_only_its_own_exclusion_under_any_name(seed):
    plans = {"A": any_job(seed)}
    offer = offer_for(plans)
    lines = list(suggested_lines(offer, plans))

    for line in lines:
        remaining = suggested_lines(replace(offer, prices=(*offer.prices, line)), plans)
        assert list(remaining) == [other for other in lines if other != line]
    renamed = (replace(line, name="Dell R260", unit_price_cents=100) for line in lines)
    proposal = proposal_for(plans["A"], *renamed)

    notes = " ".join((*(proposal.offer.price_notes or ()), *proposal.offer.exclusions))
    assert not re.search("costs? extra|for a domain controller|for replication", notes)
    assert not re.search("excludes|quantity", " ".join(unpriced_purchase_remarks(proposal)))


@pytest.mark.parametrize(("unit", "is_reported"), [("cable", True), ("set", False)])
def test_cables_that_were_counted_for_a_smaller_design_are_pointed_out(unit, is_reported):
    plans = {"A": quick_start({"nodes": 3})}
    (cables,) = suggested_lines(offer_for(plans), plans)

    proposal = proposal_for(quick_start({"nodes": 4}), replace(cables, unit=unit, counts=None))

    assert ("Check the quantity" in " ".join(unpriced_purchase_remarks(proposal))) is is_reported


def test_suggested_cables_join_each_option_that_no_other_line_covers():
    small, large = quick_start({"nodes": 3}), quick_start({"nodes": 4})
    plans = {"A": small, "B": large, "C": large}
    offer = offer_for(plans)
    (needed,) = suggested_lines(offer, plans)
    suggested = replace(needed, quantity={"A": 1})
    typed = replace(needed, quantity={"C": 5}, counts=None)

    lines = with_planned_purchases(replace(offer, prices=(suggested, typed)), plans).prices

    assert lines[0].quantity == {key: needed.quantity[key] for key in "AB"}
    assert lines[1] == typed


def test_gpus_in_new_servers_are_pointed_out_and_a_stored_offer_stays_complete():
    plan = quick_start({"nodes": 3})
    stored = offer_for({"A": plan})

    proposal = proposal_for(with_nodes(plan, gpu_model="L4", gpu_count=2), offer=stored)

    assert tuple(replace(line, includes=None) for line in proposal.offer.prices) == stored.prices
    assert "6 GPUs" in " ".join(unpriced_purchase_remarks(proposal))


@pytest.mark.parametrize("owned_packs", [None, 2])
def test_owned_servers_are_said_to_be_unlicensed_until_packs_are_deducted(owned_packs):
    plan = client_hardware(is_running=False)
    offer = offer_for({"A": plan})
    offer = replace(offer, prices=tuple(replace(line, owned=owned_packs) for line in offer.prices))

    assumptions = proposal_for(plan, offer=offer).offer.assumptions

    assert any("not yet licensed" in text for text in assumptions) is (owned_packs is None)
