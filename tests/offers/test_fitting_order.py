"""What is ordered fits together, and a purchase has one description everywhere."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part, map_parts, with_value
from planner.engine.designer.changes.planned_changes import begin_change
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.followed import describe_followed
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import pieces
from planner.engine.offers.schema import Piece, Price
from planner.engine.recommendation import recommend
from planner.engine.recommendation.remedies.new_cluster import replace_cluster
from planner.engine.rules import check
from planner.engine.schema import Certification
from planner.web.design.review.hardware_changes import describe_hardware
from planner.web.parts.wizard_steps.passed_checks import of_networking
from tests.support.offers import offer_for
from tests.support.order_fit import misfits, unused_cards
from tests.support.purchases import sale_of

UNEVEN = {"nodes": 2, "storage": "iSCSI", "cards": {"Card 1": "2 x 10", "Card 2": "1 x 1"}}
REJECTED = "Realtek RTL8125"


def edited(plan, values):
    after = plan
    for pattern, value in values.items():
        subject, _, field = pattern.rpartition("/")
        after = change_part(after, subject, **{field: value})
    return design(plan, as_entered(plan, after))


def switches(plan):
    return {piece.inside: count for piece, count in pieces(plan).items() if piece.kind == "switch"}


@pytest.mark.parametrize("cards", [UNEVEN["cards"], {"Card 1": "3 x 10"}])
def test_two_new_switches_that_back_each_other_up_are_one_product(cards):
    plan = quick_start(UNEVEN | {"cards": cards})

    assert switches(plan) == {("24 ports", "10 Gbit/s"): 2}
    assert misfits(plan) == []


def test_pair_for_storage_is_sized_apart_from_the_pair_for_the_lan():
    cards = {"Card 1": "2 x 1", "Card 2": "2 x 25"}

    plan = quick_start({"nodes": 2, "storage": "iSCSI", "cards": cards, "switches": 4})

    assert switches(plan) == {("8 ports", "1 Gbit/s"): 2, ("8 ports", "25 Gbit/s"): 2}


@pytest.mark.parametrize("switch", [None, "LAN-A"])
def test_cable_of_a_bmc_fits_or_goes_to_the_clients_switch(switch):
    plan = with_value(quick_start({}), "nodes/*/management_switch", switch)

    (cable,) = (line for line in bill_of_materials(plan) if "BMC to" in line.specification)

    assert ("client's management switch" in cable.specification) == (switch is None)
    assert misfits(plan) == []


def with_rejected_card(**answers):
    plan = quick_start({"cards": {REJECTED: "2 x 25", "Slot 2": "2 x 25"}, **answers})
    rejection = Certification(status="not_certified", windows_server=plan.windows_server)

    def reject(_, nic):
        return replace(nic, certification=rejection) if nic.card == REJECTED else nic

    return map_parts(plan, "nodes/*/nics/*", reject)


@pytest.mark.parametrize("answers", [{}, {"owned": "servers"}])
def test_rejected_card_is_gone_after_its_fix(answers):
    plan = with_rejected_card(**answers)

    fixed = recommend(plan).plan

    assert REJECTED not in repr(fixed.nodes)
    assert {nic.card for nic in fixed.nodes[0].nics} > {"Slot 2"}
    assert REJECTED in " ".join(describe_hardware(plan, fixed))


def test_change_removes_the_rejected_card():
    plan = with_rejected_card(scenario="existing_cluster", server="2 x 16 cores, 512 GB")

    tasks = change_plan(recommend(begin_change(plan)).plan).tasks

    removed = [port for task in tasks for port in getattr(task.work, "removed_ports", ())]
    assert {port.card for port in removed} == {REJECTED}


def test_added_card_has_the_ports_that_are_ordered():
    fixed = recommend(quick_start(UNEVEN | {"cards": {"Card 1": "3 x 10"}})).plan

    (adapters,) = (line for line in bill_of_materials(fixed) if line.item == "Network adapter")

    assert list(Counter(nic.card for nic in fixed.nodes[0].nics).values()) == [3, 3]
    assert (adapters.quantity, "3 ports" in adapters.specification) == (4, True)


def test_fix_orders_no_card_that_it_leaves_unused():
    plan = quick_start(UNEVEN)

    fixed = recommend(plan).plan

    assert fixed != plan
    assert unused_cards(fixed) == []


def test_new_cluster_on_new_switches_gets_four_ports_on_two_cards():
    today = quick_start(
        {"scenario": "existing_cluster", "windows_server": "2016", "nodes": 4, "switches": 2}
        | {"server": "2 x 8 cores, 256 GB", "vms": "26 x 2/8/270", "storage": "iSCSI, 10 TB"}
        | {"cards": {"Onboard": "4 x 1", "Card 2": "2 x 1"}}
    )

    change, _ = replace_cluster((), begin_change(today))

    assert [nic.card for nic in change.nodes[0].nics] == ["Card 1", "Card 2"] * 2
    assert [finding for finding in check(change).findings if not finding.missing] == []


def test_suggested_array_addresses_make_way_for_the_nodes():
    plan = quick_start({"nodes": 2, "storage": "iSCSI"})
    ports = [port for port in plan.storage.arrays[0].ports if port.network == "iSCSI-A"]
    prefix = ports[0].address.removesuffix("101")

    after = edited(plan, {"nodes/HV01/interfaces/iSCSI-A/address": ports[0].address})

    nodes = [use.interface.address for use in after.connections_by_network["iscsi-a"]]
    array = [port.address for port in after.storage.arrays[0].ports if port.network == "iSCSI-A"]
    first = int(array[0].removeprefix(prefix))
    assert nodes == [f"{prefix}101", f"{prefix}102"]
    assert array == [f"{prefix}{first}", f"{prefix}{first + 1}"]


def test_message_names_the_nodes_that_make_up_for_a_smaller_one():
    plan = quick_start({})

    message = describe_followed(plan, edited(plan, {"nodes/HV01/memory_gib": 128}))

    assert "HV02 and HV03" in message
    assert "per node" not in message


def test_fix_for_a_full_volume_says_that_the_volume_grows():
    plan = quick_start({"vms": "6 x 2/8/400", "storage": "iSCSI, 2 TB"})
    plan = as_entered(plan, change_part(plan, "storage/volumes/CSV01", size_gib=100))

    (change,) = (change for change in recommend(plan).changes if change.key == "space")

    assert change.title.startswith("Extend CSV01")


def test_storage_path_over_a_link_that_nobody_entered_does_not_pass():
    plan = quick_start({"storage": "iSCSI", "switches": 4})
    lan = dict(zip((switch.name for switch in plan.switches[2:]), ("LAN-A", "LAN-B"), strict=True))

    def to_lan(_, nic):
        return replace(nic, switch=lan[nic.switch], switch_port=None) if nic.switch in lan else nic

    def asked(design):
        return {finding.rule.id for finding in check(design).findings} & {"reach.no-link-to-array"}

    moved = map_parts(plan, "nodes/*/nics/*", to_lan)
    linked = moved
    for storage_switch, lan_switch in lan.items():
        linked = change_part(linked, f"switches/{storage_switch}", connected_to=(lan_switch,))

    assert (bool(asked(plan)), bool(asked(moved)), bool(asked(linked))) == (False, True, False)
    assert not any("paths to the array" in text for text in of_networking(check(moved)))


@pytest.mark.parametrize(
    ("cards", "stands"), [({"Card 1": "3 x 10"}, True), (UNEVEN["cards"], False)]
)
def test_accepted_switch_stays_on_the_order_list_if_its_cables_fit(cards, stands):
    """Version 1.9.0 sized each switch for its nodes' ports alone."""
    plan = quick_start(UNEVEN | {"cards": cards})
    lines = [line for line in offer_for({"A": plan}).prices if line.piece.kind != "switch"]
    small = ("8 ports", "10 Gbit/s" if stands else "1 Gbit/s")
    for inside in (("24 ports", "10 Gbit/s"), small):
        piece = Piece(kind="switch", type="ethernet", inside=inside)
        lines.append(Price(group="hardware", name="Switch", piece=piece, quantity={"A": 1}))

    sale = sale_of(plan, lines)

    assert (small in [line.piece.inside for line in sale.materials if line.piece]) == stands
    assert (list(sale.differences()) == []) == stands


def test_switch_without_an_uplink_keeps_a_spare_port():
    plan = quick_start({"nodes": 6, "storage": "FC"})

    sizes = {
        piece.inside[0]
        for piece in pieces(plan)
        if piece.type == "fibre_channel" and piece.kind == "switch"
    }

    assert sizes == {"24 ports"}
