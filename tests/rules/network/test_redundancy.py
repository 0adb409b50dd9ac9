from dataclasses import replace

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.core.editing.accepted_findings import subject_state
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import Problem, Unknown, check
from planner.engine.rules.checks.network.redundancy import shared_card, shared_switch
from planner.engine.schema import AcceptedFinding
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_switch, an_interface

NETWORKS = (a_network("LAN", "management", "vm"), a_network("Heartbeat", "cluster"))
SAME_NIC = "Management and heartbeat traffic on HV01 share a single NIC (NIC1)."
SAME_CARD = "All cluster traffic on HV01 uses NIC1 and NIC2, which are on one card (Slot 1)."


def two_nics(*nics, vias=("NIC1", "NIC2"), switches=()):
    interfaces = (an_interface("LAN", vias[0]), an_interface("Heartbeat", vias[1]))
    return a_plan(a_node(nics=nics, interfaces=interfaces), networks=NETWORKS, switches=switches)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (two_nics(a_nic("NIC1", card="Onboard"), a_nic("NIC2", card="Slot 1")), []),
        (
            two_nics(a_nic("NIC1", card="Slot 1"), a_nic("NIC2", card="slot 1")),
            [
                Problem(
                    "nodes/HV01",
                    SAME_CARD,
                )
            ],
        ),
        (
            two_nics(a_nic("NIC1", card="Slot 1"), a_nic("NIC2")),
            [Unknown("nodes/HV01/nics/NIC2", "card")],
        ),
        (
            two_nics(a_nic("NIC1"), a_nic("NIC2"), vias=("NIC1", "NIC1")),
            [
                Problem(
                    "nodes/HV01",
                    "Management and heartbeat traffic on HV01 share a single NIC (NIC1).",
                )
            ],
        ),
        (two_nics(a_nic("NIC1"), vias=("NIC1", "NIC1")), []),
    ],
    ids=["two cards", "one card", "not decided", "one of two NICs", "only NIC: said elsewhere"],
)
def test_management_and_heartbeat_on_same_card_are_reported(plan, expected):
    assert list(shared_card(plan)) == expected


@pytest.mark.parametrize(
    ("purpose", "cluster_use", "card", "expected"),
    [
        ("live_migration", "cluster_only", "Slot 2", []),
        ("smb", "cluster_only", "Slot 2", []),
        ("live_migration", None, "Slot 2", []),
        ("live_migration", "none", "Slot 2", [SAME_NIC]),
        ("live_migration", "cluster_only", "Slot 1", [SAME_CARD]),
        ("iscsi", None, "Slot 2", [SAME_NIC]),
    ],
)
def test_any_heartbeat_network_on_separate_card_prevents_shared_nic_card_finding(
    purpose, cluster_use, card, expected
):
    networks = (
        a_network("LAN", "management", "cluster", cluster_use="cluster_and_client"),
        a_network("Other", purpose, cluster_use=cluster_use),
    )
    node = a_node(
        nics=(a_nic("NIC1", card="Slot 1"), a_nic("NIC2", card=card)),
        interfaces=(an_interface("LAN", "NIC1"), an_interface("Other", "NIC2")),
    )

    assert list(shared_card(a_plan(node, networks=networks))) == [
        Problem("nodes/HV01", each) for each in expected
    ]


def converged_on_one_card(count, witness):
    plan = quick_start(
        {
            "client": "Fabrikam",
            "nodes": count,
            "nics": "2 x 25",
            "storage": "SAS",
            "vms": "4 x 2/4/80",
        }
    )
    nodes = (
        replace(n, nics=tuple(replace(e, card="OCP", port=None) for e in n.nics))
        for n in plan.nodes
    )
    quorum = replace(plan.quorum, witness=replace(plan.quorum.witness, type=witness))
    return replace(plan, nodes=tuple(nodes), quorum=quorum)


def card_findings(plan):
    return [each for each in check(plan).findings if each.rule.check is shared_card]


@pytest.mark.parametrize(
    ("nodes", "witness", "label", "level"),
    [
        (4, "disk", "failover", "advice"),
        (2, "cloud", "failover", "advice"),
        (2, "disk", "outage", "risk"),
        (2, None, "unknown", "risk"),
    ],
)
def test_shared_card_level_follows_the_failure_analysis(nodes, witness, label, level):
    plan = converged_on_one_card(nodes, witness)

    findings = card_findings(plan)

    assert simulate_failure(plan, [Component("card", ("HV01", "OCP"))]).label == label
    assert [each.level for each in findings] == [level] * nodes
    assert ("outage" in findings[0].message) == (label == "outage")


@pytest.mark.parametrize(("nodes", "level", "holds"), [(4, "risk", True), (2, "advice", False)])
def test_shared_card_acceptance_lapses_only_if_the_level_rises(nodes, level, holds):
    plan = converged_on_one_card(nodes, "disk")
    state = subject_state(plan, "nodes/HV01", level)
    accepted = AcceptedFinding(
        rule="redundancy.shared-card", subject="nodes/HV01", reason="No free slot", state=state
    )

    assert bool(card_findings(replace(plan, accepted=(accepted,)))[0].accepted) == holds


def on_switches(one, other, *switches):
    return two_nics(a_nic("NIC1", switch=one), a_nic("NIC2", switch=other), switches=switches)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (on_switches("SW1", "SW2", a_switch("SW1"), a_switch("SW2")), []),
        (
            on_switches("SW1", "SW1", a_switch("SW1")),
            [Problem("switches/SW1", "All network connections on HV01 depend on SW1.")],
        ),
        (
            on_switches("SW1", "SW2", a_switch("SW1"), a_switch("SW2", stacked_with="SW1")),
            [
                Problem(
                    "switches",
                    "All network connections on HV01 depend on SW1 and SW2, which are in the "
                    "same stack.",
                )
            ],
        ),
        (on_switches("SW1", None, a_switch("SW1")), [Unknown("nodes/HV01/nics/NIC2", "switch")]),
    ],
    ids=["two switches", "one switch", "one stack", "not decided"],
)
def test_node_depending_on_one_switch_or_stack_is_reported(plan, expected):
    assert list(shared_switch(plan)) == expected


@pytest.mark.parametrize("cable", [{"switch_port": "HV02 NIC2"}, {"direct_cable": True}])
def test_node_on_one_switch_is_not_reported_if_its_second_nic_has_direct_cable(cable):
    lan = a_nic("NIC1", switch="SW1")
    plan = two_nics(lan, a_nic("NIC2", **cable), switches=(a_switch("SW1"),))

    assert list(shared_switch(plan)) == []
