import pytest

from planner.rules import Problem, Unknown
from planner.rules.checks.network.redundancy import shared_card, shared_switch
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_switch, an_interface

NETWORKS = (a_network("LAN", "management", "vm"), a_network("Heartbeat", "cluster"))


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
                    "The management and heartbeat NICs on HV01 (NIC1 and NIC2) are on the same "
                    "network card (Slot 1).",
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


SAME_NIC = "Management and heartbeat traffic on HV01 share a single NIC (NIC1)."
SAME_CARD = (
    "The management and heartbeat NICs on HV01 (NIC1 and NIC2) are on the same network card "
    "(Slot 1)."
)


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
