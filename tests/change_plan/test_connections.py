"""No task cuts running VMs off without saying so."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import add_node, replace_array, replace_servers
from planner.engine.documents.change_steps.procedures import procedure
from tests.change_plan.running_clusters import (
    answered,
    kinds,
    more_memory,
    sound,
    today_with,
    work_of,
)
from tests.change_plan.second_opinion import objections
from tests.documents.change_steps import changes
from tests.support.clusters import any_cluster
from tests.support.edits import edited


@pytest.mark.slow
@pytest.mark.parametrize(
    ("today", "answer"),
    [
        ({"storage": "FC"}, {"storage_cabling": "direct"}),
        ({"storage": "FC", "storage_cabling": "direct"}, {"storage_cabling": "switches"}),
        ({"storage": "iSCSI"}, {"storage_cabling": "direct"}),
        ({"storage": "iSCSI"}, {"storage": "fibre_channel"}),
        ({"storage": "iSCSI"}, {"storage": "sas"}),
        ({"storage": "SAS"}, {"storage": "fibre_channel"}),
    ],
    ids=str,
)
def test_last_storage_path_is_unplugged_only_in_a_stated_outage(today, answer):
    plan = answered(sound(**today), **answer)

    assert objections(change_plan(plan)) == []
    (outage,) = [task for task in work_of(plan) if task.downtime != "none"]
    assert (outage.kind, outage.downtime) == ("manual", "all")
    assert change_plan(plan).without_full_validation.tasks[-1].work.tests_storage
    keys = [step.key for step in procedure(plan, outage)]
    assert keys.index("plan-outage") < keys.index("stop-vms") < keys.index("reconnect")


def test_direct_pool_cables_cannot_move_to_ports_that_the_other_node_lacks():
    plan = sound(storage="S2D", storage_cabling="direct", witness="cloud", certification=None)
    for node in plan.nodes:
        moved = {nic.name for nic in node.nics if nic.direct_cable}
        nics = tuple(
            replace(nic, name=f"{nic.name}0", switch_port=f"{nic.switch_port}0")
            if nic.name in moved
            else nic
            for nic in node.nics
        )
        interfaces = tuple(
            replace(interface, via=f"{interface.via}0") if interface.via in moved else interface
            for interface in node.interfaces
        )
        plan = edited(plan, f"nodes/{node.name}", nics=nics, interfaces=interfaces)

    assert [task.downtime for task in work_of(plan)] == ["all"]


def test_direct_pool_cables_cannot_swap_their_networks_one_node_at_a_time():
    plan = sound(storage="S2D", storage_cabling="direct", witness="cloud", certification=None)
    for node in plan.nodes:
        first, second = (nic.name for nic in node.nics if nic.direct_cable)
        swapped = {first: second, second: first}
        interfaces = tuple(
            replace(interface, via=swapped.get(interface.via, interface.via))
            for interface in node.interfaces
        )
        plan = edited(plan, f"nodes/{node.name}", interfaces=interfaces)

    assert [task.downtime for task in work_of(plan)] == ["all"]


def test_new_node_waits_for_the_array_that_it_is_cabled_to():
    plan = replace_array(add_node(sound(storage="SAS")))

    assert kinds(plan).index("move_storage") < kinds(plan).index("add_node")
    assert {task.downtime for task in work_of(plan)} == {"none"}
    assert objections(change_plan(plan)) == []


def test_new_servers_on_a_new_direct_array_form_a_new_cluster():
    change = change_plan(replace_array(replace_servers(sound(storage="SAS"))))

    assert [task.kind for task in change.tasks[:3]] == ["prepare", "install_array", "build_cluster"]


def test_servers_of_another_vendor_are_cabled_to_each_other():
    plan = answered(
        start_change(any_cluster(192, scenario="existing_cluster")), processor_vendor="intel"
    )

    first, second = plan.nodes
    assert first.name not in [node.name for node in plan.baseline.nodes]
    far_ends = {nic.switch_port for nic in first.nics if nic.direct_cable}
    assert far_ends == {f"{second.name} NIC3", f"{second.name} NIC4"}


def test_array_is_not_converted_under_servers_that_cannot_follow():
    change = change_plan(replace_servers(answered(sound(), storage="sas")))

    assert change.obstacles
    assert change.tasks == ()


def test_one_node_without_a_path_does_not_excuse_cutting_off_the_others():
    change = change_plan(replace_array(sound(5, storage="SAS, 1 controller")))

    assert change.obstacles


def test_array_cables_that_nobody_described_do_not_cause_an_outage():
    plan = today_with(sound(storage="FC"), "storage/arrays/*/ports/*/switch", None)

    assert change_plan(more_memory(plan)).downtime == "none"


def test_node_whose_paths_are_not_planned_yet_does_not_block_the_change():
    plan = with_value(add_node(sound(storage="FC")), "nodes/*/hbas/*/switch_port", None)
    plan = edited(plan, "nodes/HD-HV3/hbas/HBA1", switch=None)

    assert kinds(plan) == ["add_node"]


def test_new_fibre_channel_switch_is_linked_to_its_fabric():
    plan = edited(sound(storage="FC"), "switches/SAN-A", replacement=True)

    (step,) = procedure(plan, work_of(plan)[0])

    assert "Link it to SAN-A (old)" in step.how


@pytest.mark.parametrize("storage", ["S2D", "SMB"])
def test_disk_witness_without_shared_disks_does_not_keep_quorum(storage):
    plan = more_memory(sound(storage=storage, witness="disk", certification=None))

    assert {task.downtime for task in work_of(plan)} == {"unknown"}


@pytest.mark.parametrize(("switches", "is_blocked"), [(4, True), (2, False), ("2, stacked", False)])
def test_only_iscsi_port_must_stay_on_a_switch_that_leads_to_the_array(switches, is_blocked):
    ports = {"NIC1, NIC2": "management, VMs", "NIC3": "iSCSI"}
    plan = start_change(changes.sound(switches=switches, ports=ports))

    moved = change_part(plan, "nodes/HD-HV1/nics/NIC3", switch="LAN-B", switch_port="20")

    assert change_plan(moved).is_blocked == is_blocked
    assert objections(change_plan(moved)) == []


@pytest.mark.parametrize("storage", ["SAS", "SAS, 1 HBA port"])
@pytest.mark.parametrize("prepare", [more_memory, replace_array, replace_servers])
def test_no_sas_cable_names_a_removed_controller(storage, prepare):
    plan = answered(prepare(sound(storage=storage, storage_cabling=None)), controllers=1)

    (array,) = plan.storage.arrays
    ends = {hba.switch_port for node in plan.nodes for hba in node.hbas}
    assert ends <= {f"{array.name} {port.name}" for port in array.ports}
    assert objections(change_plan(plan)) == []
