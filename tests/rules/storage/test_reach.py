import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.storage.reach import (
    array_on_one_switch,
    array_out_of_reach,
    dead_end_hba,
)
from planner.engine.schema import ArrayPort
from tests.support.builders import (
    a_node,
    a_plan,
    a_switch,
    an_array,
    an_hba,
    storage,
)

A_TO_B = (
    a_switch("A1", kind="fibre_channel", fabric="A"),
    a_switch("A2", kind="fibre_channel", fabric="a"),
    a_switch("B1", kind="fibre_channel", fabric="B"),
    a_switch("X", kind="fibre_channel"),
    a_switch("LAN"),
)
PORTS = "storage/arrays/SAN01/ports"


def ports(*switches):
    return tuple(ArrayPort(name=f"P{index}", switch=name) for index, name in enumerate(switches))


def hbas(*switches):
    return tuple(an_hba(f"FC{index}", switch=name) for index, name in enumerate(switches))


def on_fc(mine, theirs, switches=A_TO_B):
    plan = a_plan(a_node(hbas=hbas(*mine)), switches=switches)
    return storage(plan, type="fibre_channel", arrays=(an_array(ports=ports(*theirs)),))


OUT_OF_REACH = Problem("nodes/HV01", "HV01 has no HBA in the same fabric as SAN01.")


@pytest.mark.parametrize(
    ("mine", "theirs", "expected"),
    [
        (["A1"], ["A1"], []),
        (["A1"], ["a2"], []),
        (["A1", "B1"], ["B1"], []),
        (["A1"], ["B1"], [OUT_OF_REACH]),
        (["A1", "A2"], ["B1", "B1"], [OUT_OF_REACH]),
        (["A1"], ["X"], []),
        (["LAN"], ["A1"], []),
        (["A1", None], ["B1"], [Unknown("nodes/HV01/hbas/FC1", "switch")]),
        (["A1"], ["B1", None], [Unknown(f"{PORTS}/P1", "switch")]),
        (["A1", None], ["A2", None], []),
        ([], [None], []),
        (["A1"], [], []),
    ],
    ids=[
        "one switch",
        "one fabric",
        "one HBA of two",
        "two fabrics",
        "no HBA of two",
        "fabric not named",
        "FCoE without a fabric",
        "HBA open",
        "port open",
        "one way is sure",
        "no HBA",
        "no port",
    ],
)
def test_node_without_hba_in_fabric_of_array_is_reported(mine, theirs, expected):
    assert list(array_out_of_reach(on_fc(mine, theirs))) == expected


def test_node_needs_no_hba_in_fabric_of_array_if_it_reaches_replication_partner_of_array():
    node = a_node(hbas=hbas("A1"))
    first = an_array("ONE", ports=ports("A1"), replicates_to="two")
    second = an_array("TWO", ports=ports("B1"))
    alone = an_array("THREE", ports=ports("B1"))
    plan = storage(
        a_plan(node, switches=A_TO_B), type="fibre_channel", arrays=(first, second, alone)
    )

    assert list(array_out_of_reach(plan)) == [
        Problem("nodes/HV01", "HV01 has no HBA in the same fabric as THREE.")
    ]


@pytest.mark.parametrize(
    ("mine", "theirs", "expected"),
    [
        (["A1", "B1"], ["A2", "B1"], []),
        (
            ["A1", "B1"],
            ["A2"],
            [
                Problem(
                    "nodes/HV01/hbas/FC1",
                    "FC1 on HV01 is connected to B1, but no storage array is connected to that "
                    "switch's fabric.",
                )
            ],
        ),
        (["B1"], ["A1"], []),
        (["A1", None], ["A1"], [Unknown("nodes/HV01/hbas/FC1", "switch")]),
        (["A1", "B1"], ["A1", None], []),
        (["A1", "X"], ["A1"], []),
    ],
    ids=[
        "both reach",
        "one dead end",
        "none reaches",
        "HBA open",
        "port open",
        "fabric not named",
    ],
)
def test_hba_in_fabric_without_array_is_reported(mine, theirs, expected):
    assert list(dead_end_hba(on_fc(mine, theirs))) == expected


@pytest.mark.parametrize("rule_id", ["reach.array-out-of-reach", "reach.dead-end-hba"])
def test_fabric_reach_rules_apply_only_with_fibre_channel_switches(rule_id):
    assert RULES[rule_id].applies(on_fc([], [])) is True
    assert RULES[rule_id].applies(on_fc([], [], (a_switch(),))) is False
    assert RULES[rule_id].applies(storage(on_fc([], []), type="sas")) is False


@pytest.mark.parametrize(
    ("mine", "theirs", "expected"),
    [
        (["A1", "B1"], ["A1", "B1"], []),
        (
            ["A1", "B1"],
            ["A1", "A2"],
            [
                Problem(
                    "storage/arrays/SAN01",
                    "All ports on SAN01 are connected to the same switch, stack or fabric (A1 "
                    "and A2).",
                )
            ],
        ),
        (["A1", "B1"], ["A1", None], [Unknown(f"{PORTS}/P1", "switch")]),
        (["A1", "B1"], ["A1"], []),
        (["A1", "A2"], ["A1", "A2"], []),
    ],
    ids=["two fabrics", "one fabric", "open", "a single port", "nodes in one fabric too"],
)
def test_array_with_all_ports_in_one_fabric_is_reported(mine, theirs, expected):
    assert list(array_on_one_switch(on_fc(mine, theirs))) == expected
