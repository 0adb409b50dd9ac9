"""A change keeps Virtual Machine Manager in charge of the cluster."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.documents.work import work_stages
from tests.change_plan.replicas import BOOKS, beside_a_fault, replaced, today, with_groups
from tests.documents.change_steps.reading import actions

pytestmark = pytest.mark.slow


def managed(**answers):
    return with_value(today(**answers), "operations/management_tool", "vmm")


def all_actions(plan):
    return actions(step for stage in work_stages(plan) for step in stage.steps)


def statements(plan):
    return {entry.key: entry.statement for entry in change_plan(plan).confirmations}


@beside_a_fault
def test_vmm_is_upgraded_before_the_first_node(faults):
    request = ChangeRequest(windows_server="2025")
    plan = apply_request(managed(faults=faults, version="2022"), request)

    order = all_actions(plan)

    assert "2025 or later" in statements(plan)["vmm-version"]
    assert order.index("check-vmm") < order.index("drain-node")
    assert order.count("refresh-vmm") == len(plan.nodes)


@beside_a_fault
def test_replacement_adds_the_new_cluster_and_removes_the_old_one(faults):
    expected = ["check-vmm", "add-to-vmm", "accept-wave", "remove-from-vmm", "destroy-cluster"]

    order = all_actions(replaced(managed(faults=faults)))

    assert sorted(expected, key=order.index) == expected


def test_vmm_is_not_mentioned_unless_it_is_used_and_affected():
    for plan in (replaced(today()), with_groups(managed(), BOOKS)):
        assert not [key for key in (*all_actions(plan), *statements(plan)) if "vmm" in key]
