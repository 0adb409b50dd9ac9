"""Tests that the designer does not name a new node after a host that still runs VMs."""

import pytest

import clusterwright
from planner.engine.change_plan import change_plan

ANSWERS = {
    "scenario": "hyper_v_migration",
    "vms": "6 x 2/8/100",
    "nodes": 2,
    "storage": "iSCSI",
    "hosts": [{"name": "hv02.example.com"}, {"name": "HV03"}],
}


def test_suggested_names_avoid_the_existing_hosts():
    plan = clusterwright.quick_start(ANSWERS)

    assert [node.name for node in plan.nodes] == ["HV04", "HV05"]
    assert "hv04" in plan.nodes[0].iscsi_initiator
    assert change_plan(plan).waves


@pytest.mark.parametrize("answers", [{"node_names": "HV02"}, {"owned": "servers"}])
def test_node_that_may_be_the_host_keeps_its_name_and_is_not_erased(answers):
    plan = clusterwright.quick_start(ANSWERS | answers)

    assert "hv02" in plan.node_by_name
    assert change_plan(plan).is_blocked
