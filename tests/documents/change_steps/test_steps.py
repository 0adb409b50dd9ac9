"""Tests for the order, the commands and the blanks of a change plan's steps."""

import re
from dataclasses import replace
from typing import get_args

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import Kind
from planner.engine.core.paths import map_parts, with_value
from planner.engine.core.running.baseline import start_change, with_baseline
from planner.engine.documents.build_steps import steps
from planner.engine.documents.change_steps import task_steps, way_back_steps
from planner.engine.documents.change_steps.procedures import PROCEDURES
from planner.engine.schema import Switch
from tests.documents.build_steps.printed_commands import exists, printed_cmdlets
from tests.documents.change_steps.changes import CHANGES, change, sound
from tests.documents.change_steps.reading import assert_in_order, text_of
from tests.support.blanks import blank_values


def first_task(plan, kind):
    return next(task for task in change_plan(plan).tasks if task.kind == kind)


def all_steps(plan):
    return [
        step
        for task in change_plan(plan).tasks
        for step in (*task_steps(plan, task), *way_back_steps(plan, task))
    ]


def text(name, kind, write=task_steps):
    return text_of(write(change(name), first_task(change(name), kind)))


def test_every_kind_of_task_has_a_procedure():
    assert set(PROCEDURES) == set(get_args(Kind)) - {"empty_host"}  # Only migrations have it.


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", CHANGES)
def test_every_task_has_checked_steps_with_unique_keys(name):
    plan = change(name)
    tasks = change_plan(plan).tasks
    found = all_steps(plan)

    assert len(tasks) > 1
    assert all(task_steps(plan, task) for task in tasks)
    assert len({step.key for step in found}) == len(found)
    assert all(step.result and not step.script for step in found)
    assert all(step.nodes for step in found if step.commands)
    assert steps(plan) == ()


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", CHANGES)
def test_no_command_has_an_assumed_address_or_switch_name(name):
    plan = change(name)
    today = plan.baseline
    code = "\n".join(line for step in all_steps(plan) for line in step.commands)
    words = set(re.findall(r"[\w.-]+", re.sub("<[^<>]*>", "", code)))
    guesses = {placed.address for placed in today.host_addresses} - {"192.168.10.1"}
    guesses |= {"HD-HV2", *(switch.name for switch in today.virtual_switches)}

    assert words & guesses == set()


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", CHANGES)
def test_printed_cmdlets_and_parameters_are_in_microsofts_reference(name):
    plan = change(name)
    lines = {line for step in all_steps(plan) for line in (*step.commands, step.verify)}
    used = {pair for line in lines for pair in printed_cmdlets(line)}
    # Windows Server 2022 has this parameter, but the reference omits it.
    used.discard(("New-VMSwitch", "AllowNetLbfoTeams"))

    assert {pair for pair in used if not exists(plan.windows_server, pair)} == set()


def test_assumed_port_is_a_blank_and_a_new_port_is_not():
    plan = change("drawn")
    printed = text("drawn", "visit_node")

    assert "-InterfaceAlias <name of NIC6> -IPAddress <iSCSI-B address of HD-HV2>" in printed
    assert "New-NetIPAddress -InterfaceAlias NIC7" in printed
    assert blank_values(plan, first_task(plan, "visit_node"))["<name of NIC6>"] == "'NIC6'"


def test_confirmed_values_are_printed():
    plan = with_baseline(change("drawn"), replace(change("drawn").baseline, assumed=()))

    assert_in_order(
        text_of(task_steps(plan, first_task(plan, "visit_node"))),
        "Suspend-ClusterNode -Name HD-HV2 -Drain -Wait",
        "Unregister-IscsiSession",
        "-InterfaceAlias NIC6 -IPAddress 192.168.14.12",
        "Set-VMSwitchTeam -Name VM-Switch -NetAdapterName NIC6, NIC8",
        "New-NetIPAddress -InterfaceAlias NIC7 -IPAddress 192.168.14.12",
        "Connect-IscsiTarget",
        "Resume-ClusterNode -Name HD-HV2 -Failback NoFailback",
    )


def test_lacp_to_set_removes_the_port_channel_and_recreates_the_virtual_switch():
    assert_in_order(
        text("lacp_to_set", "visit_node"),
        "Suspend-ClusterNode",
        "Work at the console",
        "throw 'This node runs VMs.'",
        "Remove-VMSwitch",
        "Remove-NetLbfoTeam",
        "Remove the port channel",
        "Create the virtual switch again with a SET team",
        "-EnableEmbeddedTeaming $true",
        "New-NetIPAddress",
        "Resume-ClusterNode",
    )


def test_rollback_from_set_restores_the_port_channel_and_the_team():
    assert_in_order(
        text("lacp_to_set", "visit_node", way_back_steps),
        "Remove-VMSwitch",
        "Create an LACP port channel",
        "-TeamingMode Lacp",
        "-AllowNetLbfoTeams $true",
    )


def test_mpio_claims_the_disks_before_the_second_path_exists():
    assert_in_order(
        text("second_path", "visit_node"),
        "Suspend-ClusterNode",
        "Multipath-IO",
        "New-MSDSMSupportedHW",
        "Restart-Computer",
        "Port: ",
        "Add these zones",
    )


def test_array_ports_are_readdressed_one_at_a_time():
    plan = change("array_addresses")
    found = task_steps(plan, first_task(plan, "cable_array"))

    assert [step.key.partition(":")[0] for step in found[1:-1]] == [
        "disconnect-iscsi",
        "recable",
        "connect-iscsi",
    ] * 2


def test_pool_drives_are_in_maintenance_mode_during_a_visit_on_2019():
    assert_in_order(
        text("pool_memory", "visit_node"),
        "Suspend-ClusterNode",
        "Enable-StorageMaintenanceMode",
        "Shut down",
        "Disable-StorageMaintenanceMode",
        "Resume-ClusterNode",
    )


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", sorted(set(CHANGES) - {"more_space", "new_array"}))
def test_nothing_is_formatted_without_a_new_volume(name):
    assert not re.search(
        "Format-Volume|Clear-Disk|Initialize-Disk", text_of(all_steps(change(name)))
    )


def test_only_the_new_lun_is_formatted():
    printed = text_of(all_steps(change("more_space")))

    assert re.findall(r"PrepareDisk <index> (.+) \d+KB", printed) == ["Archive"]


def test_old_volume_is_removed_only_when_no_vm_uses_it():
    assert_in_order(
        text("new_array", "move_storage"),
        "Test-Cluster -Disk $disk ",
        "Move-VMStorage",
        'throw "A VM uses',
        "Remove-ClusterSharedVolume",
    )


def test_upgrade_secures_the_keys_and_vms_before_it_reinstalls_each_node():
    per_node = (
        "The node still has VMs",
        "Remove-ClusterNode",
        "Windows on the boot disk",
        "Import-PfxCertificate",
        "Add-ClusterNode",
    )

    assert_in_order(
        text_of(all_steps(change("upgrade"))),
        "Export-PfxCertificate",
        *per_node * 2,
        "Update-ClusterFunctionalLevel",
    )


def test_vms_are_off_while_their_processors_change():
    assert_in_order(
        text_of(all_steps(change("other_settings"))),
        "Stop-VM",
        "Set-VMProcessor -Count 6",
        "Start-VM",
    )


def test_pool_node_is_resumed_before_its_data_is_copied_off():
    assert_in_order(
        text("pool_node", "add_node", way_back_steps),
        "Suspend-ClusterNode",
        "-Failback NoFailback",
        "-CleanupDisks",
    )


def test_naming_a_card_model_does_not_replace_the_card():
    plan = with_value(change("pool_memory"), "nodes/*/nics/*/model", "Contoso X25")
    found = task_steps(plan, first_task(plan, "visit_node"))

    assert [step.key.partition(":")[0] for step in found] == [
        "pause-backups",
        "drain-node",
        "fit-parts",
        "check-node",
        "resume-node",
        "resume-backups",
    ]


def test_recreated_switch_leaves_no_setting_to_change_by_hand():
    plan = with_value(change("lacp_to_set"), "virtual_switches/*/load_balancing", "hyper_v_port")
    printed = text_of(task_steps(plan, first_task(plan, "visit_node")))

    assert "-LoadBalancingAlgorithm HyperVPort" in printed
    assert "manually" not in printed


def test_unused_switch_is_checked_before_it_is_powered_off():
    plan = sound()
    spare = Switch(name="SPARE", kind="ethernet")
    plan = with_baseline(plan, replace(plan, switches=(*plan.switches, spare)))

    assert_in_order(
        text_of(task_steps(plan, first_task(plan, "remove_switch"))), "Check that", "Power it off"
    )


def test_volume_that_takes_over_a_name_gets_its_own_folder():
    plan = with_value(start_change(sound()), "storage/arrays/*/replacement", True)
    plan = map_parts(
        plan, "storage/arrays/*/ports/*/address", lambda _, old: f"{old[:-3]}2{old[-2:]}"
    )

    assert_in_order(
        text_of(task_steps(plan, first_task(plan, "move_storage"))),
        "-contains <name of CSV01>",
        "$csv.Name = 'Old CSV01'",
        "AddDisk <index> CSV01",
        "CSV01-2",
        "Move-VMStorage",
        "'Old CSV01'",
        "Remove-ClusterSharedVolume",
    )
