"""Tests that a replacement orders what it needs, and leaves sound hardware alone."""

from functools import cache

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import retired_devices
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.offers.cable_materials import ROUTES, cable_lines
from planner.engine.recommendation import recommend
from planner.engine.recommendation.requested_change import plan_request
from planner.engine.schema import Switch
from tests.recommendation.designs import client_cluster, faults

OLD_CLUSTER = {
    "windows_server": "2016 datacenter",
    "server": "Dell PowerEdge R630, 2 x Xeon E5-2630 v3, 192 GB",
    "vms": "Ledger: 1 x 4/32/400; Desk: 14 x 2/8/90",
    "cards": {"Onboard": "2 x 1", "Slot 1": "2 x 10"},
    "ports": {"NIC1, NIC2": "management, VMs, heartbeat, live migration", "NIC3, NIC4": "iSCSI"},
    "switches": 4,
    "switch_speed": 1,
    "storage_switch_speed": 10,
    "witness": "disk",
    "domain_controllers": "outside",
}
beside_another_fault = pytest.mark.parametrize("witness", ["disk", "none"])


@cache
def today(**answers):
    return client_cluster(**OLD_CLUSTER | answers)


@cache
def advice(**answers):
    return recommend(today(**answers))


def retired_switches(plan):
    return [device.name for device in retired_devices(plan) if isinstance(device, Switch)]


def ordered_cables(plan, route):
    lines = (line for line in cable_lines(plan) if line.group == "Cables")
    return [(line.quantity, line.speed_gbps) for line in lines if route in line.specification]


@beside_another_fault
def test_only_the_slow_switches_are_replaced(witness):
    plan = advice(witness=witness).plan

    assert retired_switches(plan) == ["LAN-A", "LAN-B"]
    assert [nic.speed_gbps for nic in plan.nodes[0].nics] == [25, 25, 10, 10]
    assert "cable_array" not in [task.kind for task in change_plan(plan).tasks]


@pytest.mark.parametrize(("wish", "count"), [("array", 2), ("switches", 4)])
def test_fast_switches_are_replaced_only_on_request(wish, count):
    plan = plan_request(today(), ChangeRequest(frozenset({wish})), recommend).plan

    assert len(retired_switches(plan)) == count


@beside_another_fault
def test_new_switches_get_their_own_links_and_uplinks(witness):
    plan = advice(witness=witness).plan

    assert ordered_cables(plan, ROUTES["link"]) == [(2, 25)]
    assert ordered_cables(plan, ROUTES["uplink"]) == [(2, None)]


@pytest.mark.parametrize(
    ("others", "expected"),
    [((), [(2, 1), (2, 10)]), (("servers",), [(2, 10)]), (("servers", "array"), [])],
)
def test_order_covers_the_temporary_links_of_the_tasks(others, expected):
    plan = apply_request(today(), ChangeRequest(frozenset({"switches", *others})))
    links = {vlan.switches for vlan in change_plan(plan).temporary_vlans if vlan.needs_cable}

    assert ordered_cables(plan, ROUTES["temporary"]) == expected
    assert len(links) <= sum(quantity for quantity, _ in expected)


@beside_another_fault
def test_two_servers_are_offered_at_the_size_that_the_wizard_gives_them(witness):
    plan = advice(witness=witness).plan
    pair = change_answers(plan, answers_of(plan).given(nodes=2))

    assert len(plan.nodes) == 3
    assert (pair.nodes[0].processor.cores, pair.nodes[0].memory_gib) == (16, 384)
    assert faults(pair) == set()
    alternative = advice(witness=witness).changes[0].alternative
    assert "Two servers with 16 cores and 384\u202fGiB" in alternative


@pytest.mark.parametrize("answers", [{"nodes": 2}, {"vms": "60 x 4/6/40"}])
def test_two_servers_are_not_offered_if_they_save_nothing(answers):
    replacement = advice(**answers).changes[0]

    assert replacement.key == "replace-cluster"
    assert "Two servers" not in replacement.alternative
