"""Tests that a derived team survives the loss of a switch together with a network card."""

import pytest

from planner.engine.core.paths import map_parts
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start

ANSWERS = {"nodes": 2, "vms": "10 x 2/8/100", "storage": "Fibre Channel", "nics": "4 x 10"}


def switches(node):
    return [nic.switch[-1] for nic in node.nics]


@pytest.mark.parametrize("nics", ["4 x 10", "6 x 10", "8 x 10"])
def test_ports_of_one_card_in_a_team_go_to_different_switches(nics):
    node = quick_start(ANSWERS | {"nics": nics}).nodes[0]

    ends = [(nic.team, nic.card, nic.switch) for nic in node.nics if nic.team]
    assert len(set(ends)) == len(ends) >= 4
    assert switches(node).count("A") == switches(node).count("B")


def test_node_added_to_a_plan_with_uncrossed_cables_is_cabled_like_the_others():
    stored = map_parts(
        quick_start(ANSWERS),
        "nodes/*/nics/*/switch",
        lambda at, _: f"LAN-{'BA'[int(at[3][-1]) % 2]}",
    )

    grown = change_answers(stored, answers_of(stored).given(nodes=3))

    assert [switches(node) for node in grown.nodes] == [list("ABAB")] * 3
