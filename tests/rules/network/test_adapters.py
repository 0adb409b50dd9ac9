from dataclasses import replace

import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.network.adapters import (
    no_uplink,
    slow_cluster_link,
    slow_iscsi_link,
    slow_live_migration_link,
    unlike_links,
)
from planner.engine.schema import LiveMigration, NicTeam, VirtualSwitch
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_interface

HV01 = "nodes/HV01"
NIC1 = "nodes/HV01/nics/NIC1"
V1 = "virtual_switches/V1"


def a_virtual_switch(**values):
    return VirtualSwitch(name="V1", **{"type": "external", "via": "NIC1", **values})


def with_switch(*nics, **values):
    return a_plan(a_node(nics=nics), virtual_switches=(a_virtual_switch(**values),))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_switch(a_nic("NIC1")), []),
        (
            with_switch(a_nic("NIC2")),
            [Problem(HV01, "No physical NIC is assigned to V1 on HV01.", "2019")],
        ),
        (with_switch(a_nic("NIC1"), via=None), [Unknown(V1, "via")]),
        (with_switch(a_nic("NIC1"), type=None), [Unknown(V1, "type")]),
        (with_switch(a_nic("NIC1"), type="internal", via=None), []),
        (with_switch(), [Unknown(HV01, "nics")]),
    ],
    ids=["fine", "missing", "no uplink yet", "no type yet", "internal", "no NICs yet"],
)
def test_missing_uplink_rule_reports_external_virtual_switch_without_nic(plan, expected):
    assert list(no_uplink(plan)) == expected


def over_team(team_of_nic, via="T1", *switches):
    node = a_node(nics=(a_nic("NIC1", team=team_of_nic),), interfaces=(an_interface("LAN", via),))
    teams = (NicTeam(name="T1", kind="lbfo"),)
    return a_plan(node, networks=(a_network("LAN"),), teams=teams, virtual_switches=switches)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (over_team("T1"), []),
        (over_team(None), [Problem(HV01, "No physical NIC is assigned to T1 on HV01.", "2019")]),
        (
            over_team(None, "V1", a_virtual_switch(via="T1")),
            [Problem(HV01, "No physical NIC is assigned to V1 on HV01.", "2019")],
        ),
    ],
    ids=["member", "no member", "no member below the switch: said once"],
)
def test_missing_uplink_rule_reports_team_without_nics_only_once(plan, expected):
    assert list(no_uplink(plan)) == expected


def linked(speed_gbps, *purposes, listed=()):
    nic = a_nic("NIC1", speed_gbps=speed_gbps)
    plan = a_plan(
        a_node(nics=(nic,), interfaces=(an_interface("N"),)), networks=(a_network("N", *purposes),)
    )
    return replace(plan, live_migration=LiveMigration(networks=listed))


SLOW = [
    Problem(
        NIC1,
        "HV01 connects to the N network through NIC “NIC1”, which runs at only 0.1 Gbit/s.",
        "2019",
    )
]


@pytest.mark.parametrize(
    ("rule", "purpose"),
    [(slow_iscsi_link, "iscsi"), (slow_live_migration_link, "live_migration")],
    ids=["iSCSI", "live migration"],
)
def test_iscsi_and_live_migration_links_below_1_gbit_are_reported(rule, purpose):
    assert list(rule(linked(1, purpose))) == []
    assert list(rule(linked(0.1, purpose))) == SLOW
    assert list(rule(linked(None, purpose))) == [Unknown(NIC1, "speed_gbps")]
    assert list(rule(linked(0.1, "backup"))) == []


def test_slow_iscsi_link_rule_does_not_apply_to_plan_without_iscsi():
    assert RULES["adapters.slow-iscsi-link"].applies(linked(0.1, "management")) is False


def two_nodes(first, second):
    """Return a plan whose two nodes each connect to network N through a NIC team.

    ``first`` and ``second`` list the speeds in Gbit/s of the teamed NICs in each node.
    """
    nodes = [
        a_node(
            name,
            nics=tuple(
                a_nic(f"NIC{number}", speed_gbps=speed, team="T1")
                for number, speed in enumerate(speeds, 1)
            ),
            interfaces=(an_interface("N", "T1"),),
        )
        for name, speeds in (("HV01", first), ("HV02", second))
    ]
    return a_plan(*nodes, networks=(a_network("N", "smb"),), teams=(NicTeam(name="T1"),))


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        ((10, 10), (10, 10), []),
        ((10, 1), (1, 10), []),
        (
            (10,),
            (25,),
            [
                Problem(
                    "networks/N",
                    "The nodes connect to the N network with different link speeds or NIC "
                    "counts: 10 Gbit/s on HV01 and 25 Gbit/s on HV02.",
                )
            ],
        ),
        (
            (10, 10),
            (10,),
            [
                Problem(
                    "networks/N",
                    "The nodes connect to the N network with different link speeds or NIC "
                    "counts: 2 x 10 Gbit/s on HV01 and 10 Gbit/s on HV02.",
                )
            ],
        ),
        (
            (1, 10),
            (10, 10),
            [
                Problem(
                    "networks/N",
                    "The nodes connect to the N network with different link speeds or NIC "
                    "counts: 10 + 1 Gbit/s on HV01 and 2 x 10 Gbit/s on HV02.",
                )
            ],
        ),
        ((None,), (10,), [Unknown(NIC1, "speed_gbps")]),
    ],
    ids=["alike", "other order", "unlike speed", "unlike number", "unlike mix", "not decided"],
)
def test_link_mismatch_rule_reports_nodes_with_different_link_speeds_on_same_network(
    first, second, expected
):
    assert list(unlike_links(two_nodes(first, second))) == expected


def test_link_mismatch_rule_applies_only_to_multi_node_plans_on_2016_or_later():
    rule = RULES["adapters.unlike-links"]

    assert [rule.level_for(version) for version in ("2012r2", "2016")] == [None, "risk"]
    assert rule.applies(linked(10, "smb")) is False


def iscsi_nics(*models):
    nodes = [
        a_node(
            f"HV{number:02}",
            nics=(a_nic("NIC1", model=model), a_nic("NIC2", model=f"LAN {number}")),
            interfaces=(an_interface("iSCSI", "NIC1"), an_interface("LAN", "NIC2")),
        )
        for number, model in enumerate(models, 1)
    ]
    return a_plan(*nodes, networks=(a_network("iSCSI", "iscsi"), a_network("LAN", "management")))


def test_iscsi_nic_mismatch_rule_applies_only_to_multi_node_plans_on_2012_or_later():
    rule = RULES["adapters.unlike-iscsi-nics"]

    assert [rule.level_for(version) for version in ("2008r2", "2012")] == [None, "risk"]
    assert rule.applies(iscsi_nics("X710")) is False
    assert rule.applies(iscsi_nics("X710", "X710")) is True


def meets_at(speed_gbps, purpose="cluster"):
    node = a_node(nics=(a_nic("NIC1", speed_gbps=speed_gbps),), interfaces=(an_interface("N"),))
    return a_plan(node, networks=(a_network("N", purpose),))


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (meets_at(1), []),
        (
            meets_at(0.9),
            [
                Problem(
                    NIC1,
                    "HV01 connects to the N network through NIC “NIC1”, which runs at only 0.9 "
                    "Gbit/s.",
                    "2019",
                )
            ],
        ),
        (meets_at(None), [Unknown(NIC1, "speed_gbps")]),
        (meets_at(0.1, "management"), []),
    ],
    ids=["exactly at the limit", "just below", "not decided", "other purpose"],
)
def test_slow_cluster_link_rule_reports_heartbeat_nic_below_1_gbit(plan, expected):
    assert list(slow_cluster_link(plan)) == expected


def test_slow_cluster_link_rule_does_not_apply_without_heartbeat_network():
    assert RULES["adapters.slow-cluster-link"].applies(meets_at(0.1, "management")) is False


def named(*names):
    """Return a plan with one node per NIC name, each connected to network N through that NIC."""
    nodes = [
        a_node(f"HV{number:02}", nics=(a_nic(name),), interfaces=(an_interface("N", name),))
        for number, name in enumerate(names, 1)
    ]
    return a_plan(*nodes, networks=(a_network("N", "cluster"),))


def test_nic_name_mismatch_rule_does_not_apply_to_single_node_plan():
    assert RULES["adapters.unlike-names"].applies(named("NIC1")) is False
