import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.network.aggregation import (
    one_card,
    split_port_channel,
)
from planner.engine.schema import NicTeam
from tests.support.builders import a_nic, a_node, a_plan, a_switch

T1 = "teams/T1"
NIC2 = "nodes/HV01/nics/NIC2"


def teamed(*nics, kind="lbfo", mode="lacp", stacked=None, **values):
    """Return a plan with one node, HV01, whose NICs all belong to the NIC team T1.

    Each dict in ``nics`` holds the field values of one NIC. ``kind`` and ``mode`` describe the
    team. The plan has the switches SW1 and SW2, and ``stacked`` names the switch that SW1 is
    stacked with.
    """
    members = tuple(a_nic(f"NIC{index}", team="t1", **nic) for index, nic in enumerate(nics, 1))
    switches = (a_switch("SW1", stacked_with=stacked), a_switch("SW2"))
    teams = (NicTeam(name="T1", kind=kind, mode=mode),)
    return a_plan(a_node(nics=members), teams=teams, switches=switches, **values)


SW1, SW2, OPEN = {"switch": "SW1"}, {"switch": "SW2"}, {"switch": None}
ENDS = "its members on HV01 connect to SW1 and SW2, which are not stacked."


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (teamed(SW1, SW1), []),
        (teamed(SW1, SW2, stacked="SW2"), []),
        (teamed(SW1, SW2, mode="switch_independent"), []),
        (teamed(SW1, SW2, kind="set"), []),
        (teamed(SW1, SW2), [Problem(T1, f"Team “T1” uses LACP mode, but {ENDS}")]),
        (
            teamed(SW1, SW2, kind="vendor", mode="static"),
            [Problem(T1, f"Team “T1” uses static mode, but {ENDS}")],
        ),
        (teamed(SW1, SW2, mode=None), [Unknown(T1, "mode")]),
        (teamed(SW1, OPEN), [Unknown(NIC2, "switch")]),
        (teamed(OPEN), []),
    ],
    ids=[
        "one switch",
        "one stack",
        "switch independent",
        "SET",
        "LACP",
        "static",
        "mode not decided",
        "switch not decided",
        "single link",
    ],
)
def test_lacp_or_static_team_across_unstacked_switches_is_reported(plan, expected):
    assert list(split_port_channel(plan)) == expected


CARD1, CARD2, NO_CARD = {"card": "Slot 1"}, {"card": "Slot 2"}, {"card": None}
ALONE = Problem(
    T1, "All members of NIC team “T1” share one network card on HV01 (Slot 1).", is_minor=True
)


@pytest.mark.parametrize(
    ("plan", "expected"),
    [
        (teamed(CARD1, CARD2), []),
        (teamed(CARD1, CARD2, NO_CARD), []),
        (teamed(CARD1), []),
        (teamed(CARD1, {"card": "slot 1"}), [ALONE]),
        (teamed(CARD1, NO_CARD), [Unknown(NIC2, "card")]),
    ],
    ids=["two cards", "two cards and an open one", "single link", "one card", "not decided"],
)
def test_team_with_all_members_on_one_card_is_reported(plan, expected):
    assert list(one_card(plan)) == expected


def test_rule_on_host_bypassing_virtual_switch_applies_only_with_switch_on_2012_or_later():
    rule = RULES["aggregation.beside-the-virtual-switch"]

    assert rule.applies(teamed(SW1)) is False
    assert (rule.level_for("2008r2"), rule.level_for("2012")) == (None, "risk")
