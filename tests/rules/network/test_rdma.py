import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.network.rdma import (
    infiniband_below_virtual_switch,
    lost_in_a_team,
    roce_without_dcb,
    taken_nic,
    untagged_roce,
)
from planner.engine.schema import NicTeam, VirtualSwitch
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_switch, an_interface

NIC1 = "nodes/HV01/nics/NIC1"


def over(*kinds, purpose="smb"):
    """Return a plan with one node per RDMA type in ``kinds``, each connected to network N."""
    nodes = [
        a_node(f"HV{index:02}", nics=(a_nic("NIC1", rdma=kind),), interfaces=(an_interface("N"),))
        for index, kind in enumerate(kinds, 1)
    ]
    return a_plan(*nodes, networks=(a_network("N", purpose),))


def cabled(kind, dcb, switch="SW1", port=None):
    nic = a_nic("NIC1", rdma=kind, switch=switch, switch_port=port)
    node = a_node(nics=(nic,), interfaces=(an_interface("N"),))
    switches = (a_switch("SW1", dcb=dcb), a_switch("SW2", dcb=False))
    return a_plan(node, networks=(a_network("N", "smb"),), switches=switches)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (cabled("roce_v2", True), []),
        (
            cabled("roce", False),
            [
                Problem(
                    "switches/SW1",
                    "Data Center Bridging (DCB) is not enabled on switch SW1, which carries RoCE "
                    "traffic for NIC1 on HV01.",
                )
            ],
        ),
        (cabled("roce", None), [Unknown("switches/SW1", "dcb")]),
        (cabled("roce", True, switch=None), [Unknown(NIC1, "switch")]),
        (cabled("roce", True, switch=None, port="HV02 NIC1"), []),
    ],
    ids=["with DCB", "without", "not decided", "switch not decided", "from node to node"],
)
def test_roce_on_switch_without_dcb_is_reported(plan, expected):
    assert list(roce_without_dcb(plan)) == expected


def on_host_adapter(vlan, via="V1", kind="roce_v2", purpose="smb"):
    node = a_node(nics=(a_nic("NIC1", rdma=kind),), interfaces=(an_interface("N", via),))
    switch = VirtualSwitch(name="V1", via="NIC1", type="external")
    networks = (a_network("N", purpose, vlan=vlan),)
    return a_plan(node, networks=networks, virtual_switches=(switch,))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (on_host_adapter(1), []),
        (
            on_host_adapter(0),
            [Problem("networks/N", "The N network carries untagged RoCE traffic over V1.")],
        ),
        (on_host_adapter(None), [Unknown("networks/N", "vlan")]),
        (on_host_adapter(0, via="NIC1"), []),
        (on_host_adapter(0, kind="iwarp"), []),
        (on_host_adapter(0, purpose="cluster"), []),
    ],
    ids=["tagged", "untagged", "not decided", "NIC of its own", "iWARP", "not SMB"],
)
def test_untagged_roce_over_virtual_switch_is_reported(plan, expected):
    assert list(untagged_roce(plan)) == expected


@pytest.mark.parametrize(
    ("speed_gbps", "expected"), [(None, []), (1, []), (10, [Unknown(NIC1, "rdma")])]
)
def test_unset_rdma_type_is_open_question_only_for_fast_nic_under_virtual_switch(
    speed_gbps, expected
):
    node = a_node(nics=(a_nic("NIC1", speed_gbps=speed_gbps),))
    switch = VirtualSwitch(name="V1", via="NIC1", type="external")

    plan = a_plan(node, virtual_switches=(switch,))

    assert list(infiniband_below_virtual_switch(plan)) == expected


@pytest.mark.parametrize("name", ["infiniband-below-virtual-switch", "untagged-roce", "taken-nic"])
def test_rules_on_rdma_over_virtual_switch_do_not_apply_without_virtual_switch(name):
    assert RULES[f"rdma.{name}"].applies(cabled("roce", True)) is False


def with_rdma(rdma, version="2012r2", team=None, via="NIC1"):
    node = a_node(nics=(a_nic("NIC1", rdma=rdma, team=team),))
    switch = VirtualSwitch(name="V1", via=via, type="external")
    teams = (NicTeam(name="T1", kind="lbfo"),)
    return a_plan(node, windows_server=version, teams=teams, virtual_switches=(switch,))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_rdma("none"), []),
        (
            with_rdma("roce"),
            [
                Problem(
                    NIC1,
                    "NIC “NIC1” on HV01 cannot use RDMA because it is bound to virtual switch "
                    "“V1”.",
                    "2012r2",
                )
            ],
        ),
        (
            with_rdma("iwarp", team="T1", via=None),
            [
                Problem(
                    NIC1,
                    "NIC “NIC1” on HV01 cannot use RDMA because it is a member of team “T1”.",
                    "2012r2",
                )
            ],
        ),
        (with_rdma("roce", via="NIC2"), []),
        (with_rdma(None), [Unknown(NIC1, "rdma")]),
        (with_rdma("roce", "2016"), []),
    ],
    ids=["no RDMA", "below a switch", "in a team", "free", "not decided", "2016"],
)
def test_rdma_nic_in_team_or_virtual_switch_is_reported_before_2016(plan, expected):
    assert list(taken_nic(plan)) == expected


def in_team(kind, rdma="iwarp", purpose="smb"):
    nics = (a_nic("NIC1", rdma=rdma, team="T1"), a_nic("NIC2", rdma="iwarp"))
    interfaces = (an_interface("N", "T1"), an_interface("M", "NIC2"))
    return a_plan(
        a_node(nics=nics, interfaces=interfaces),
        networks=(a_network("N", purpose), a_network("M", "smb")),
        teams=(NicTeam(name="T1", kind=kind),),
    )


LOST = [Problem("teams/T1", "Team “T1” contains RDMA NICs (NIC1 on HV01) but is not a SET team.")]


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (in_team("set"), []),
        (in_team("lbfo"), LOST),
        (in_team("vendor"), LOST),
        (in_team(None), [Unknown("teams/T1", "kind")]),
        (in_team("lbfo", rdma="none"), []),
        (in_team("lbfo", purpose="management"), []),
    ],
    ids=["SET", "LBFO", "vendor", "kind not decided", "no RDMA", "other traffic"],
)
def test_rdma_nic_in_lbfo_or_vendor_team_is_reported(plan, expected):
    assert list(lost_in_a_team(plan)) == expected


@pytest.mark.parametrize(
    ("rule_id", "plan"),
    [
        ("rdma.lost-in-a-team", over("iwarp")),
        ("rdma.few-host-adapters", over("iwarp")),
        ("rdma.not-on-every-node", over("iwarp")),
        ("rdma.not-on-every-node", over("none", "none")),
    ],
    ids=["no team", "no switch", "one node", "no RDMA"],
)
def test_rdma_rules_are_skipped_if_required_team_switch_second_node_or_rdma_nic_is_missing(
    rule_id, plan
):
    assert RULES[rule_id].applies(plan) is False
