"""Tests that a failure's result gives the real reason why VMs do not run."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import Component, failure_matrix, simulate_failure
from planner.engine.analysis.placement import place_after_failure
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Quorum, Witness
from tests.support.builders import a_node, a_plan, a_vm, a_vm_disk, example

PLAN = quick_start({"client": "Fabrikam", "nodes": 3, "storage": "iSCSI", "vms": "9 x 2/64/80"})


@pytest.mark.parametrize(("owners", "limit"), [((), "memory"), (("HV02", "HV03"), "owners")])
def test_possible_owners_are_blamed_only_if_the_vms_have_any(owners, limit):
    plan = replace(PLAN, vms=tuple(replace(vm, owners=owners) for vm in PLAN.vms))

    placement = place_after_failure(plan, plan.node_by_name, allowed=lambda _, node: node == "hv03")

    assert placement.not_placed
    assert placement.limiting == limit


def test_vms_on_a_volume_that_no_node_reaches_are_down_before_any_failure():
    plan = example("iscsi-2node-2025")
    (array,) = plan.storage.arrays
    csv = next(each for each in plan.storage.volumes if each.purpose == "csv")
    hidden = replace(csv, name="Hidden", array=array.name, presented_to=("Retired",))
    stranded = a_vm("DB", count=2, memory_gib=2, vcpus=1, disks=(a_vm_disk(volume="Hidden"),))
    storage = replace(plan.storage, volumes=(*plan.storage.volumes, hidden))
    plan = replace(plan, storage=storage, vms=(*plan.vms, stranded))

    for parts in ([], *([Component("node", (node.name,))] for node in plan.nodes)):
        result = simulate_failure(plan, parts)
        assert result.vms_not_placed == ("DB-1", "DB-2")
        assert {"DB-1", "DB-2"}.isdisjoint((*result.hosts, *result.restarted, *result.stopped))
    assert simulate_failure(replace(plan, vms=(stranded,)), []).effect == "outage"


def test_name_that_is_also_a_word_does_not_make_a_reason_an_example():
    names = ("Only", "vote")
    plan = a_plan(*map(a_node, names), quorum=Quorum(witness=Witness(type="none")))

    (row,) = (each for each in failure_matrix(plan).singles if each.parts[0].kind == "node")

    assert (row.is_example, row.names_example) == (True, False)
