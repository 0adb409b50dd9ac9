"""Tests for an option whose Today turns out to have one more node."""

from functools import cache

import pytest

from planner.engine.analysis.new_cluster import address_clashes, switch_port_clashes
from planner.engine.change_plan import change_plan
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.core.running.device_ids import DevicePath, device_predecessors
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.changes.corrected_changes import with_corrected_hardware
from planner.engine.offers.purchases import purchases
from tests.recommendation.designs import client_cluster

pytestmark = pytest.mark.slow

ANOTHER_NODE = ChangeRequest(add_nodes=1)
REPLACEMENT = ChangeRequest(frozenset({"servers", "array"}))


@cache
def before_and_after(**answers):
    server = "HPE ProLiant DL380 Gen10, 2 x Xeon Gold 6130, 256 GB"
    today = client_cluster(**{"server": server, "windows_server": "2016"} | answers)
    return today, change_answers(today, answers_of(today).given(nodes=len(today.nodes) + 1))


def tasks(plan):
    return [(task.key, task.title, task.downtime) for task in change_plan(plan).tasks]


@pytest.mark.parametrize("wish", [REPLACEMENT, ANOTHER_NODE], ids=["replacement", "node"])
@pytest.mark.parametrize(
    "answers",
    [{}, {"node_names": "OAK-N7", "witness": "none", "windows_server": "2022"}, {"nodes": 2}],
)
def test_request_is_applied_to_the_corrected_cluster(wish, answers):
    today, corrected = before_and_after(**answers)
    change = apply_request(today, wish)

    correction = apply_corrections(change, corrected)
    plan = with_corrected_hardware(change, correction.plan)

    expected = apply_request(corrected, wish)
    assert correction.warnings == ()
    assert purchases(plan) == purchases(expected)
    assert tasks(plan) == tasks(expected)
    assert [*address_clashes(plan), *switch_port_clashes(plan)] == []


def test_node_that_was_installed_meanwhile_is_not_ordered_again():
    today, corrected = before_and_after()
    change = apply_request(today, ANOTHER_NODE)
    choices = {conflict.key: "mine" for conflict in apply_corrections(change, corrected).conflicts}

    plan = with_corrected_hardware(change, apply_corrections(change, corrected, choices).plan)

    assert (len(plan.nodes), purchases(plan)) == (4, ())


def test_progress_stays_with_the_new_node_whose_name_moves():
    today, corrected = before_and_after()
    change = apply_request(today, ANOTHER_NODE)

    former = device_predecessors(change, apply_corrections(change, corrected).plan)

    assert former[DevicePath("nodes/hv05", is_new=True)] == DevicePath("nodes/hv04", is_new=True)
    assert former[DevicePath("nodes/hv04", is_new=False)] is None
