"""Tests that only the additions to a client's hardware are ordered and priced."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.core.paths import map_parts, with_value
from planner.engine.core.running.guessed_hardware import guessed_hardware
from planner.engine.core.running.purchase_marking import with_upgrades_marked
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.proposal.preparation import prepare
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.materials import OWNED
from planner.engine.offers.pieces import owned_pieces, pieces
from planner.engine.offers.prices import sums
from tests.documents.proposal.texts import INFO
from tests.support.builders import example
from tests.support.client_designs import client_design
from tests.support.offers import HARDWARE, offer_for
from tests.support.owned import EVERYTHING, owning


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def ordered(plan):
    counts = Counter()
    for line in bill_of_materials(plan):
        if line.group not in (OWNED, "Licenses"):
            counts[line.item] += line.quantity
    return counts


def priced(plan):
    return {piece: count for piece, count in pieces(plan).items() if piece.kind != "licences"}


@pytest.fixture(scope="module")
def upgraded():
    """The client's cluster with a second switch, a card per node, memory and capacity."""
    old = client_design(1)
    new = answered(old, switches=2, cards=(*answers_of(old).cards, Card("Card 3", 2, 25)))
    new = with_value(new, "nodes/*/memory_gib", 384)
    new = with_value(new, "storage/arrays/*/usable_gib", old.storage.arrays[0].usable_gib + 2048)
    return with_upgrades_marked(old, new)


def test_proposal_prices_the_upgrades_and_lists_the_rest_as_it_is_today(upgraded):
    prepared = prepare(offer_for({"A": upgraded}), {"A": upgraded}, INFO)

    assert {(e.type, e.memory_gib or e.size_gib): n for e, n in priced(upgraded).items()} == {
        ("ethernet", None): 1,
        ("memory", 128): 1,
        ("nic", None): 2,
        ("capacity", 2048): 1,
    }
    assert sums(prepared.proposal.offer, "A")["hardware"] == 5 * HARDWARE
    assert owned_pieces(upgraded) == owned_pieces(client_design(1))
    assert guessed_hardware(upgraded) == ()


def test_bill_of_materials_orders_what_is_priced(upgraded):
    lines = bill_of_materials(upgraded)

    assert {line.piece: line.quantity for line in lines if line.piece} == pieces(upgraded)


@pytest.mark.parametrize(
    ("name", "parts", "expected"),
    [
        ("fc-8node-2025", "hbas", {"Fibre Channel HBA": 8, "Fibre Channel cable": 8}),
        ("iscsi-2node-2025", "nics", {"Network adapter": 2, "Ethernet cable": 2}),
    ],
)
@pytest.mark.parametrize("card", ["New card", None])
def test_added_port_is_ordered_with_its_own_cable_only(name, parts, expected, card):
    plan = map_parts(
        owning(example(name), *EVERYTHING),
        f"nodes/*/{parts}",
        lambda _, ports: (*ports, replace(ports[0], name="New", card=card, port=None, owned=False)),
    )

    assert ordered(plan) == expected


@pytest.mark.parametrize("storage", ["s2d-4node-2022", "iscsi-2node-2025"])
def test_added_drives_are_priced_apart_from_identical_owned_ones(storage):
    old = owning(example(storage), *EVERYTHING)
    old = with_value(old, "nodes/*/drives", example("s2d-4node-2022").nodes[0].drives)
    count = 2 * len(old.nodes)
    new = map_parts(old, "nodes/*/drives", lambda _, e: (*e, replace(e[0], name="New", count=2)))

    plan = with_upgrades_marked(old, new)

    assert (ordered(plan), list(priced(plan).values())) == ({"Drive": count}, [count])


def test_second_controller_is_ordered_with_its_cables():
    old = owning(quick_start({"storage": "iSCSI, 20 TB, 1 controller"}), *EVERYTHING)

    plan = with_upgrades_marked(old, answered(old, controllers=2))

    assert ordered(plan) == {"Storage controller": 1, "Ethernet cable": 2}
    assert ordered(answered(plan, single_subnet=True))["Storage controller"] == 1


def test_upgrades_of_hardware_that_the_client_does_not_own_are_part_of_its_price(upgraded):
    plan = answered(upgraded, owns_servers=None, owns_storage=None)

    assert {each.kind for each in priced(plan)} == {"server", "storage", "switch"}
    assert {each.memory_gib for each in priced(plan) if each.kind == "server"} == {384}


def test_added_node_is_new_and_brings_only_its_own_cables():
    plan = answered(client_design(1), nodes=3)

    assert ordered(plan) == {
        "Server": 1,
        "Network adapter (onboard)": 1,
        "Network adapter": 1,
        "Ethernet cable": 6 + 1,  # with the BMC
    }
    assert answers_of(plan).owns_servers


@pytest.mark.parametrize(("first", "owned"), [({"switches": 1}, 1), ({}, 2)])
def test_more_switches_are_new_unless_their_number_was_a_guess(first, owned):
    plan = answered(quick_start({"owned": "switches", **first}), switches=2)

    assert sum(bool(each.owned) for each in plan.switches) == owned


@pytest.mark.parametrize(
    "answers",
    [{"node_names": ("SRV1",)}, {"stacked": True}, {"windows_server": "2022"}, {"nodes": 3}],
)
def test_upgrades_survive_later_answers(upgraded, answers):
    def upgrades(plan):
        return {e.type: n for e, n in priced(plan).items() if e.kind != "server"}

    assert upgrades(answered(upgraded, **answers)) == upgrades(upgraded)


def test_new_card_stays_new_when_the_ports_are_renumbered(upgraded):
    onboard, *others = answers_of(upgraded).cards

    plan = answered(upgraded, cards=(onboard._replace(ports=6), *others))

    assert [each.card for each in plan.nodes[0].nics if each.owned is False] == ["Card 3"] * 2
