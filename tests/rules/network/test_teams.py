from dataclasses import replace

import pytest

from planner.engine.rules import Problem, Unknown
from planner.engine.rules.checks.network.teams import (
    lbfo_below_virtual_switch,
    set_without_virtual_switch,
    unlike_lbfo_members,
    unlike_set_members,
)
from planner.engine.schema import NicTeam, VirtualSwitch
from tests.support.builders import a_network, a_nic, a_node, a_plan, an_interface

T1 = "teams/T1"
HV01 = "nodes/HV01"
SAME = {"model": "E810", "speed_gbps": 25, "driver": "1.0", "firmware": "2.0"}


def a_team(kind, mode=None):
    return NicTeam(name="T1", kind=kind, mode=mode)


def with_members(kind, *nics, **values):
    node = a_node(nics=tuple(replace(nic, team="t1") for nic in nics))
    return a_plan(node, teams=(a_team(kind),), **values)


def with_team(kind, version="2019", mode=None, via="T1", **values):
    switches = (VirtualSwitch(name="V1", via=via, type="external"),) if via else ()
    teams = (a_team(kind, mode),)
    return a_plan(windows_server=version, teams=teams, virtual_switches=switches, **values)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (
            with_team("lbfo", "2022"),
            [Problem(T1, "Virtual switch “V1” is bound to “T1”, which is an LBFO team.", "2022")],
        ),
        (with_team("lbfo", "2019"), []),
        (with_team("lbfo", "2022", via=None), []),
        (with_team("set", "2022"), []),
        (with_team(None, "2022"), [Unknown(T1, "kind")]),
    ],
    ids=["2022", "2019", "no virtual switch", "SET", "not decided"],
)
def test_virtual_switch_on_lbfo_team_is_reported_on_2022_or_later(plan, expected):
    assert list(lbfo_below_virtual_switch(plan)) == expected


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_team("set"), []),
        (
            with_team("set", via=None),
            [Problem(T1, "No virtual switch is bound to SET team “T1”.")],
        ),
        (with_team("lbfo", via=None), []),
        (
            replace(
                with_team("set", via=None),
                virtual_switches=(VirtualSwitch(name="V1", type="external"),),
            ),
            [Unknown("virtual_switches/V1", "via")],
        ),
        (
            replace(
                with_team("set"),
                nodes=(a_node(interfaces=(an_interface("LAN", "T1"),)),),
                networks=(a_network("LAN"),),
            ),
            [
                Problem(
                    T1,
                    "The hosts connect directly to SET team “T1” instead of through its virtual "
                    "switch.",
                )
            ],
        ),
    ],
    ids=["bound", "not bound", "LBFO", "uplink not decided", "hosts beside the switch"],
)
def test_set_team_without_virtual_switch_is_reported(plan, expected):
    assert list(set_without_virtual_switch(plan)) == expected


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_members("set", a_nic("A", **SAME), a_nic("B", **SAME)), []),
        (with_members("set", a_nic("A", **SAME), a_nic("B", **{**SAME, "model": "e810"})), []),
        (with_members("set", a_nic("A")), []),
        (with_members("lbfo", a_nic("A", model="X"), a_nic("B", model="Y")), []),
        (with_members(None, a_nic("A"), a_nic("B")), [Unknown(T1, "kind")]),
    ],
    ids=["alike", "another spelling", "single member", "LBFO", "kind not decided"],
)
def test_rule_on_mismatched_set_team_members_accepts_matching_nics_and_ignores_lbfo_teams(
    plan, expected
):
    assert list(unlike_set_members(plan)) == expected


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (with_members("lbfo", a_nic("A", speed_gbps=10), a_nic("B", speed_gbps=10)), []),
        (
            with_members("lbfo", a_nic("A", speed_gbps=10), a_nic("B", speed_gbps=1)),
            [
                Problem(
                    HV01,
                    "The NICs in team “T1” on HV01 do not match: A (10 Gbit/s) and B (1 Gbit/s).",
                    "2019",
                )
            ],
        ),
        (
            with_members("lbfo", a_nic("A", speed_gbps=10), a_nic("B")),
            [Unknown("nodes/HV01/nics/B", "speed_gbps")],
        ),
        (
            with_members("lbfo", a_nic("A", rdma="infiniband")),
            [Problem(HV01, "LBFO team “T1” on HV01 contains InfiniBand adapters: A.", "2019")],
        ),
        (with_members("set", a_nic("A", speed_gbps=10), a_nic("B", speed_gbps=1)), []),
    ],
    ids=["alike", "unlike", "not decided", "InfiniBand", "SET: said elsewhere"],
)
def test_lbfo_team_with_mixed_speeds_or_infiniband_is_reported(plan, expected):
    assert list(unlike_lbfo_members(plan)) == expected
