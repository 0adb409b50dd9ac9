from dataclasses import replace

import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.failures.survival import one_feed, one_rack
from tests.designs import DESIGNS
from tests.support.builders import (
    a_network,
    a_nic,
    a_node,
    a_plan,
    a_switch,
    an_interface,
    example,
)

ISCSI = example("iscsi-6node-2022")


def with_switches(**values):
    """Return the iSCSI example plan with the given field values set on its switches.

    Each keyword holds one value per switch, with the LAN switches before the SAN switches. The
    array is placed in a separate rack.
    """
    switches = ISCSI.switches
    for field, given in values.items():
        switches = [replace(s, **{field: v}) for s, v in zip(switches, given, strict=True)]
    arrays = tuple(replace(each, rack="R9") for each in ISCSI.storage.arrays)
    storage = replace(ISCSI.storage, arrays=arrays)
    return replace(ISCSI, switches=tuple(switches), storage=storage)


def fed(*feeds):
    plan = with_switches(power_feeds=feeds)
    arrays = tuple(replace(each, power_feeds=("A", "B")) for each in plan.storage.arrays)
    return replace(plan, storage=replace(plan.storage, arrays=arrays))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (fed(("A",), ("B",), ("A",), ("B",)), []),
        (
            fed(("A",), ("B",), ("A",), ("A",)),
            [
                Problem(
                    "switches",
                    "SW-LAN-A, SW-SAN-A and SW-SAN-B are connected only to power feed A. CHV-N01 "
                    "to CHV-N06 can reach PST01 only through SW-SAN-A and SW-SAN-B.",
                )
            ],
        ),
        (fed(("A", "B"), ("A", "B"), ("A",), ()), [Unknown("switches/SW-SAN-B", "power_feeds")]),
    ],
    ids=["crossed", "both on one", "one not planned"],
)
def test_redundant_switches_on_same_power_feed_are_reported(plan, expected):
    assert list(one_feed(plan)) == expected


@pytest.mark.parametrize(
    ("feeds", "expected"),
    [
        (
            (("A",), ("A",)),
            [
                Problem(
                    "switches",
                    "SW1 and SW2 are connected only to power feed A. The VMs keep running, but "
                    "users cannot reach them without SW1 and SW2.",
                )
            ],
        ),
        ((("A",), ("B",)), []),
        ((("A", "B"), ("A", "B")), []),
    ],
)
def test_shared_power_feed_is_reported_when_only_lan_traffic_is_lost(feeds, expected):
    """The nodes are cabled directly to each other, so the cluster itself keeps running."""
    plan = DESIGNS["switchless_2022"]()
    switches = (replace(s, power_feeds=f) for s, f in zip(plan.switches, feeds, strict=True))

    assert list(one_feed(replace(plan, switches=tuple(switches)))) == expected


@pytest.mark.parametrize("order", [1, -1])
def test_switches_in_one_rack_rule_reports_stack_spanning_two_sites_in_any_switch_order(order):
    """The switch stack has a member in each site, so it must count as local to both sites."""
    nodes = (
        a_node(name, site="A", nics=(a_nic(switch=switch),), interfaces=(an_interface("LAN"),))
        for name, switch in (("HV01", "SW1"), ("HV02", "SW2"))
    )
    switches = (a_switch("SW1", site="A"), a_switch("SW2", site="B", rack="R1", stacked_with="SW1"))
    plan = a_plan(
        *nodes, a_node("HV03", site="A"), networks=(a_network("LAN", site="B"),), switches=switches
    )

    (found,) = one_rack(replace(plan, switches=switches[::order]))

    assert "SW1" in found.message


def test_switches_in_one_rack_rule_is_not_raised_when_storage_uses_only_one_switch():
    plan = example("fc-8node-2025")
    only = "FC-A-A"
    nodes = tuple(
        replace(node, hbas=tuple(replace(hba, switch=only) for hba in node.hbas))
        for node in plan.nodes
    )
    arrays = tuple(
        replace(array, ports=tuple(replace(port, switch=only) for port in array.ports))
        for array in plan.storage.arrays
    )

    plan = replace(plan, nodes=nodes, storage=replace(plan.storage, arrays=arrays))

    assert list(one_rack(plan)) == []
