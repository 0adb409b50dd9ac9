"""The failure results and findings of real clusters, as the designer builds them from answers."""

import pytest

from planner.engine.analysis.failures import components_of, simulate_failure
from planner.engine.documents.build_steps.networks.switch_ports import port_networks
from planner.engine.rules import Level, check
from tests.analysis.failures.designs import fail, single_failures
from tests.designs.answered import ANSWERED, answered

MESH, LACP = "3-switchless-mesh", "6-lacp-teams"
# For each design, the parts whose failure has an impact. All other parts must be redundant.
IMPACTS = {
    "1-unlike-servers": {"LAN-A": "outage", "Onboard": "outage", "Card 2": "degraded"},
    "2-back-to-back": {"Onboard": "degraded", "Card 2": "degraded"},
    MESH: {},
    "4-direct-fibre-channel": {},
    "5-one-rdma-card": {"Card 1": "failover"},
    LACP: {"LAN-A": "outage", "LAN-B": "outage"},
    "7-standby-controller": {"A": "failover"},
    "8-intel-and-amd": {
        **dict.fromkeys(("LAN-A", "LAN-B"), "outage"),
        **dict.fromkeys(("NIC1", "NIC2", "NIC4", "Onboard", "Card 2"), "degraded"),
        "NIC3": "no_live_migration",
    },
}
FAULTS = {
    "1-unlike-servers": {
        "capacity.too-little-memory-after-failures",
        "paths.one-card",
        "paths.one-switch",
        "redundancy.shared-card",
        "redundancy.shared-switch",
    },
    LACP: {"bandwidth.no-guarantee", "redundancy.shared-switch"},
    "8-intel-and-amd": {
        "nodes.mixed-processor-makes",
        "paths.single-path",
        "single_points.single-nic",
        "single_points.single-switch",
    },
}


def impacts(plan, *kinds):
    """Return the name and impact of each part of these kinds whose failure is noticed."""
    parts = (part for part in components_of(plan) if part.kind in kinds)
    results = {(part.last, simulate_failure(plan, [part]).label) for part in parts}
    return {(name, label) for name, label in results if label != "unnoticed"}


def faults(plan):
    """Return the rules that report a risk or worse, except for those that depend on the date."""
    found = {each.rule.id for each in check(plan).findings if each.level.rank <= Level.RISK.rank}
    return {each for each in found if not each.startswith("lifecycle.")}


def mesh(nodes, cables):
    storage = ", ".join(f"NIC{3 + each}" for each in range(cables))
    return answered(
        MESH,
        nodes=nodes,
        cards={"Onboard": "2 x 10", "Card 2": f"{cables} x 25 iWARP"},
        ports={"NIC1, NIC2": "management, VMs", storage: "storage, heartbeat, live migration"},
    )


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", ANSWERED)
def test_design_has_exactly_its_known_weaknesses(name):
    plan = answered(name)
    kinds = ("nic", "hba", "card", "drive", "switch", "controller", "witness")

    assert impacts(plan, "node") == {(node.name, "failover") for node in plan.nodes}
    assert impacts(plan, *kinds) == set(IMPACTS[name].items())
    assert faults(plan) == FAULTS.get(name, set())


def test_only_switch_stops_the_cluster():
    assert not fail(answered("1-unlike-servers"), "switch:LAN-A").keeps_quorum


def test_nodes_cabled_back_to_back_keep_quorum_but_lose_their_users_with_the_only_switch():
    failure = fail(answered("2-back-to-back", switches=1), "switch:LAN-A")

    assert (failure.label, failure.keeps_quorum, failure.volumes_lost) == ("outage", True, ())


@pytest.mark.parametrize(("nodes", "cables", "rerouted"), [(3, 2, 2), (4, 3, 2), (4, 6, 0)])
def test_cable_of_a_mesh_reroutes_only_a_pair_that_has_no_other(nodes, cables, rerouted):
    plan = mesh(nodes, cables)

    assert len(fail(plan, "nic:HV01/NIC3").rerouted) == rerouted
    assert faults(plan) == set()


def test_incomplete_mesh_is_reported():
    assert "s2d.no-full-mesh" in faults(mesh(nodes=4, cables=2))


@pytest.mark.parametrize(
    ("storage", "expected"),
    [("FC, standby controller", {"standby.single-active-path"}), ("iSCSI", set())],
)
def test_one_cable_to_each_controller_is_redundant_only_if_both_are_active(storage, expected):
    plan = answered("4-direct-fibre-channel", storage=storage)

    assert faults(plan) == expected
    assert len(impacts(plan, "nic", "hba")) == len(expected)


def test_failure_of_a_stack_names_both_members():
    assert "LAN-B" in fail(answered(LACP), "switch:LAN-A").why


def test_failure_title_does_not_repeat_the_kind_of_part():
    titles = single_failures(answered(LACP))

    assert [each.split(",")[0] for each in titles if "Onboard" in each] == ["Card 2"]


def test_switch_port_of_a_vm_team_carries_the_untagged_vm_network():
    plan = answered(LACP)

    untagged, tagged = port_networks(plan, plan.nodes[0], plan.nodes[0].nics[1])

    assert ([each.purposes for each in untagged], tagged) == ([("vm",)], ())
