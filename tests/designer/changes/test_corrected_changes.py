"""Tests that the hardware which a change suggests follows a correction of Today."""

from functools import cache

import pytest

from planner.engine.core.running.corrections import apply_corrections
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.corrected_changes import with_corrected_hardware
from planner.engine.designer.changes.planned_changes import add_node, replace_array, replace_servers
from planner.engine.designer.stages.vms import vm_row
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

CORRECTIONS = {
    "vms": (vm_row(name="App", count=50, vcpus=2, memory_gib=8, disk_gib=100),),
    "usable_gib": 60_000,
    "storage": "fibre_channel",
    "processor_vendor": "amd",
    "memory_gib": 512,
}


@cache
def today():
    servers = ["Intel, 2 x 12 cores, 256 GB"] * 3
    return running_cluster(servers=servers, vms="App: 12 x 2/8/100", ports=None, networks=None)


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def corrected(change, **answers):
    correction = apply_corrections(change, answered(today(), **answers))
    return with_corrected_hardware(change, correction.plan)


def replace_everything(plan):
    return replace_array(replace_servers(plan))


@pytest.mark.parametrize("answer", CORRECTIONS)
@pytest.mark.parametrize("plan_change", [replace_everything, add_node])
def test_corrected_change_has_the_hardware_of_one_planned_afterward(plan_change, answer):
    correction = {answer: CORRECTIONS[answer]}

    plan = corrected(plan_change(today()), **correction)

    expected = plan_change(answered(today(), **correction))
    if answer == "storage" and plan_change is replace_everything:  # All cables are numbered again.
        expected = replace_servers(replace_array(answered(today(), **correction)))
    assert (plan.nodes, plan.storage) == (expected.nodes, expected.storage)


@pytest.mark.parametrize("memory_gib", [256, 320], ids=["confirmed", "changed"])
def test_chosen_memory_and_processor_stay(memory_gib):
    change = answered(replace_servers(today()), memory_gib=memory_gib, processor="Xeon Gold 6526Y")

    plan = corrected(change, memory_gib=512, processor_vendor="amd")

    assert plan.nodes == change.nodes


def test_renamed_server_follows_under_its_own_name():
    change = answered(replace_servers(today()), node_names=("N1", "N2", "N3"))

    plan = corrected(change, processor_vendor="amd")

    assert {node.name: node.processor.vendor for node in plan.nodes} == {
        "N1": "amd",
        "N2": "amd",
        "N3": "amd",
    }


def test_servers_that_were_replaced_out_of_order_keep_their_own_addresses():
    change = replace_servers(replace_servers(today(), ["HD-HV3"]))

    for correction in ({"nodes": 2}, {"storage": "fibre_channel"}):
        plan = corrected(change, **correction)

        addresses = [interface.address for node in plan.nodes for interface in node.interfaces]
        assert len(set(addresses)) == len(addresses)
        assert [node.interfaces[0] for node in plan.nodes] == [
            node.interfaces[0] for node in change.nodes
        ]
