"""A correction in Today reaches a planned change without becoming a purchase or a task."""

from dataclasses import replace
from functools import cache

import pytest

import clusterwright
from planner.engine import plan_json
from planner.engine.change_plan import change_plan
from planner.engine.core.editing.assumptions import confirm_edited, follow_assumed
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.editing.renaming import rename_nics
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import (
    existing_device,
    start_change,
    with_renames_recorded,
)
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.core.running.stored_baseline import cluster_description, starts_from
from planner.engine.designer.changes.planned_changes import add_node, replace_array, replace_servers
from planner.engine.offers.purchases import purchases
from tests.support.running import running_cluster

today = cache(running_cluster)


def renamed(plan, list_path, index, name):
    parts = plan.storage if list_path[0] == "storage" else plan
    old_name = getattr(parts, list_path[-1])[index].name
    return apply_renames(plan, list_path, list_path[-1], {old_name: name})


def other_subnets(plan):
    text = plan_json.dumps(plan).replace("192.168.1", "10.20.1")
    return plan_json.loads(text)


def renamed_nics(plan):
    for node in plan.nodes:
        plan = change_part(plan, f"nodes/{node.name}/nics/NIC2", name="LOM2")
    return rename_nics(plan, [(node.name, "NIC2", "LOM2") for node in plan.nodes])


def renamed_and_upgraded(plan):
    change = start_change(plan)
    edited = change_part(renamed(change, ("nodes",), 1, "BIG"), "nodes/BIG", memory_gib=512)
    return with_renames_recorded(change, follow_assumed(change, edited))


CORRECTIONS = {
    "model": lambda plan: with_value(plan, "nodes/*/model", "R3"),
    "serial": lambda plan: change_part(plan, f"nodes/{plan.nodes[1].name}", serial="CZ1"),
    "node name": lambda plan: renamed(plan, ("nodes",), 1, "SRV2"),
    "switch name": lambda plan: renamed(plan, ("switches",), 0, "CORE"),
    "array name": lambda plan: renamed(plan, ("storage", "arrays"), 0, "VAULT"),
    "network name": lambda plan: renamed(plan, ("networks",), -1, "SAN-2"),
    "volume name": lambda plan: renamed(plan, ("storage", "volumes"), 0, "DATA"),
    "NIC name": renamed_nics,
    "subnets": other_subnets,
    "VMs": lambda plan: with_value(plan, "vms/*/vcpus", 3),
}
CHANGES = {
    "nothing": start_change,
    "recommended": lambda plan: clusterwright.recommend(plan).plan,
    "renamed": renamed_and_upgraded,
    "added node": add_node,
    "new servers": replace_servers,
    "new array": replace_array,
}


@cache
def planned(name):
    return CHANGES[name](today())


def corrected(*names):
    plan = today()
    for name in names:
        plan = follow_assumed(plan, confirm_edited(plan, CORRECTIONS[name](plan)))
    return plan


def work(plan):
    quantities = sorted(purchase.quantity for purchase in purchases(plan))
    return quantities, sorted(task.kind for task in change_plan(plan).tasks)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize(
    "names", [list(CORRECTIONS)[start::3] for start in range(3)], ids=", ".join
)
def test_correction_adds_no_purchase_and_no_task(change, names):
    running = corrected(*names)
    correction = apply_corrections(planned(change), running)

    assert [conflict.description for conflict in correction.conflicts] == []
    assert correction.warnings == ()
    assert starts_from(correction.plan, running)
    assert work(correction.plan) == work(planned(change))
    assert ("192.168.1" in plan_json.dumps(correction.plan)) == ("subnets" not in names)
    if change == "nothing":
        assert cluster_description(correction.plan).nodes == running.nodes


def test_corrected_subnet_reaches_moved_interface():
    *others, moved = today().nodes[0].interfaces
    interfaces = (*others, replace(moved, via="NIC4"))
    change = change_part(start_change(today()), "nodes/HD-HV1", interfaces=interfaces)

    correction = apply_corrections(change, corrected("subnets"))

    interface = correction.plan.nodes[0].interfaces[-1]
    assert not correction.needs_review
    assert interface.via == "NIC4"
    assert interface.address == moved.address.replace("192.168.", "10.20.") != moved.address


def test_planned_name_survives_corrected_name():
    node = apply_corrections(planned("renamed"), corrected("node name", "serial")).plan.nodes[1]
    assert (node.name, node.former_name, node.serial) == ("BIG", "SRV2", "CZ1")


def test_replacement_gets_no_correction_of_the_server_that_it_replaces():
    change = change_part(start_change(today()), "nodes/HD-HV2", model="R3")
    plan = apply_corrections(change, corrected("model", "serial")).plan

    assert plan.nodes[1].serial is None
    assert existing_device(plan, plan.nodes[1]) is None


def test_name_that_both_states_add_needs_review():
    change = planned("added node")
    correction = apply_corrections(change, renamed(today(), ("nodes",), 1, change.nodes[2].name))

    assert "uses that name for something else" in correction.warnings[0]
    assert len(correction.plan.nodes) == 3
    assert existing_device(correction.plan, correction.plan.nodes[1]).memory_gib == 128
    assert existing_device(correction.plan, correction.plan.nodes[2]) is None


def test_correction_follows_server_whose_name_the_change_swaps():
    change = start_change(today())
    for index, name in ((0, "SPARE"), (1, "HD-HV1"), (0, "HD-HV2")):
        change = with_renames_recorded(change, renamed(change, ("nodes",), index, name))

    plan = apply_corrections(change, corrected("serial")).plan

    assert {node.memory_gib: node.serial for node in plan.nodes} == {384: None, 128: "CZ1"}


def test_forgotten_vm_moves_to_the_new_array_too():
    forgotten = replace(today().vms[0], name="PRINT")
    running = replace(today(), vms=(*today().vms, forgotten))

    correction = apply_corrections(planned("new array"), running)

    assert not correction.needs_review
    assert correction.plan.vms[-1].disks == planned("new array").vms[0].disks
    assert work(correction.plan) == work(planned("new array"))
