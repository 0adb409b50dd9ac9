"""Tests for the checks and values that keep a running cluster safe during a change."""

import re
from dataclasses import replace
from functools import cache

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part, map_parts, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import (
    add_node,
    replace_array,
    replace_servers,
    upgrade_windows,
)
from planner.engine.documents.change_chapters.team_sheets import team_sheets
from planner.engine.documents.change_chapters.team_values import addresses
from planner.engine.documents.change_steps import task_steps, way_back_steps
from planner.engine.documents.content.blocks import Table
from planner.engine.recommendation import recommend
from tests.documents.change_steps.changes import change, pool, sound
from tests.documents.change_steps.reading import assert_in_order, first_page, printed, text_of
from tests.documents.conftest import INFO
from tests.support.projects import with_node
from tests.support.running import running_cluster


def test_real_vms_run_on_the_new_servers_before_the_first_eviction():
    text = printed(change("new_servers"), "add_node", "remove_node")

    trial = "Live migrate every VM to HD-HV3 and HD-HV4"
    assert_in_order(text, "started on newer processors", trial, *["Remove-ClusterNode"] * 2)
    assert text.count("Live migrate every VM") == 1


@pytest.mark.slow
def test_recommended_domain_controller_stops_no_vm_and_ends_up_in_the_dns_lists():
    plan = recommend(running_cluster(domain_controllers="inside")).plan

    assert change_plan(plan).downtime == "none"
    assert_in_order(printed(plan, "add_domain_controller"), "Promote it", "DNS servers")
    assert "Set-DnsClientServerAddress" not in printed(plan, "visit_node")


def test_direct_cables_move_to_a_new_array_only_on_a_drained_node():
    plan = new_sas_array()
    visits = printed(plan, "visit_node")

    assert "Leave its host ports unplugged" in printed(plan, "add_array")
    assert_in_order(visits, *["-Drain", "cable to SAN01 ", "cable to SAN02 ", "Resume-"] * 4)
    assert "zones" not in visits
    assert "Multipath-IO" not in visits
    assert "single-path" in [check.key for check in change_plan(plan).confirmations]


def test_default_folder_moves_before_its_volume_is_removed():
    plan = change("new_array")

    assert_in_order(printed(plan, "move_storage"), plan.host.vm_path, "Remove-ClusterSharedVolume")
    assert printed(plan, "change_settings") == ""


def test_default_folder_follows_a_volume_that_takes_over_a_name():
    plan = with_value(start_change(sound()), "storage/arrays/*/replacement", True)
    plan = with_value(plan, "host/vm_path", r"C:\ClusterStorage\CSV01\Guests")
    text = printed(plan, "move_storage", "change_settings")

    assert_in_order(text, "Set-VMHost", r"C:\ClusterStorage\CSV01-2\Guests")
    assert plan.host.vm_path not in text


def test_rollback_reattaches_the_disks_that_its_task_removed():
    tasks = change_plan(change("new_array")).tasks

    reattaching = [task.kind for task in tasks if task.way_back.startswith("Reattach")]
    assert reattaching == ["set_witness", "move_storage"]


def test_upgrade_validates_before_each_join_and_before_the_point_of_no_return():
    text = printed(change("upgrade"), "prepare", "upgrade_windows", "raise_functional_level")

    each_node = ["Save an image", "Test-Cluster", "Add-ClusterNode"]
    final = ["Test-Cluster", "Update-ClusterFunctionalLevel"]
    assert_in_order(text, "Get-MPIOSetting", *each_node * 2, *final)


def roce_node():
    return add_node(pool(cards={"Card 1": "2 x 25 RoCE", "Card 2": "2 x 25 RoCE"}))


def test_rdma_is_matched_and_tested_before_a_node_joins_the_pool():
    plan = roce_node()

    assert_in_order(
        printed(plan, "prepare", "add_node"),
        "Get-NetQosTrafficClass",
        "use the recorded ones",
        "Get-SmbMultichannelConnection",
        "Add-ClusterNode",
        "CannotPoolReason",
    )
    assert [task.kind for task in change_plan(plan).window_tasks] == ["add_node"]


def sheet_rows(plan):
    """Return the values that change, without the site team's list of purchases."""
    sheets = [
        sheet for sheet in team_sheets(plan, INFO, own_pages=False) if "site" not in sheet.title
    ]
    tables = [block for sheet in sheets for block in sheet.body if isinstance(block, Table)]
    return {row[0].text: [cell.text for cell in row[1:]] for table in tables for row in table.rows}


def test_sheet_lists_access_that_exists_only_during_the_work():
    rows = sheet_rows(replace_array(replace_servers(sound(storage="Fibre Channel, 12 TB"))))

    for subject in ("HD-HV3 to SAN01", "HD-HV1 to SAN02"):
        today, during, afterward, _ = rows[subject]
        assert (today, afterward) == ("None", "None")
        assert during


def test_sheets_book_the_teams_for_reinstallations_and_roce():
    today = sound(windows_server="2016", teaming="LACP", storage="Fibre Channel, 12 TB")
    rows = sheet_rows(upgrade_windows(today))

    assert {row[1] for row in rows.values()} == {"Off during Setup", "No LUNs during Setup"}
    assert "PFC and ETS" in str(list(team_sheets(roce_node(), INFO, own_pages=False)))


def test_sheet_keeps_every_address_of_a_node_on_one_subnet():
    plan = sound(storage="iSCSI, 12 TB, one subnet")

    listed = ", ".join(addresses(plan).values()).split(", ")
    assert set(listed) == {link.address for node in plan.nodes for link in node.interfaces}


@cache
def new_sas_array():
    return replace_array(sound(storage="SAS, 12 TB", storage_cabling="direct"))


def test_single_path_is_disclosed_from_the_first_moved_cable_to_the_last():
    tasks = change_plan(new_sas_array()).tasks

    assert [task.number for task in tasks if "only one path" in task.risk] == [3, 4, 5, 6, 7, 8]
    assert "Throughout tasks 3 to 8" in first_page(new_sas_array())
    assert not any(task.has_single_path for task in change_plan(change("new_array")).tasks)


def test_risk_names_a_stack_instead_of_its_members():
    plan = upgrade_windows(sound(switches="2, stacked", rooms=2, witness="cloud"))

    assert "the whole LAN-A2/LAN-B2 stack" in change_plan(plan).tasks[1].risk


def test_storage_is_validated_while_a_rollback_is_still_possible():
    replacement = printed(change("new_servers"), "add_node", "remove_node")
    upgrade = printed(change("upgrade"), "raise_functional_level")

    assert_in_order(replacement, *["Add-ClusterNode"] * 2, "-Include Storage", "migrate every VM")
    assert replacement.count("-Include Storage") == 1
    assert_in_order(upgrade, "-Include Storage", "Spread the VMs", "a few days", "Update-Cluster")


def test_approver_sees_the_trial_periods():
    assert "A trial of one business day comes before task 4" in first_page(change("new_servers"))
    assert "A trial of a few days comes before task 4" in first_page(change("upgrade"))


def test_switch_test_has_vms_on_every_node_and_checks_their_paths():
    plan = change("drawn")
    steps = task_steps(plan, change_plan(plan).tasks[-1])
    (step,) = (step for step in steps if step.action == "test-switches")

    assert_in_order(text_of([step]), "Spread the VMs", "Power off")
    assert "a path to each LUN on every node" in step.result


@cache
def second_fabric():
    return recommend(sound(storage="FC, 12 TB, 2 controllers, 1 fabric")).plan


def test_nobody_waits_for_paths_through_a_fabric_without_nodes():
    text = printed(second_fabric(), "cable_array")

    assert_in_order(
        text, "A1 and B1 stay down until tasks 4 and 5", "Remove each array port from the zones"
    )
    assert "Add these zones" not in text
    assert "do not return" not in printed(change("drawn"), "cable_array")


def test_port_that_changes_its_fabric_stays_registered():
    text = printed(second_fabric(), "visit_node")

    assert_in_order(text, "Remove these zones", "Leave the node's host entry", "Add these zones")
    assert "from the host entry" not in text


def test_port_that_changes_its_array_names_both_and_ends_with_two_paths():
    plan = new_sas_array()
    steps = task_steps(plan, change_plan(plan).tasks[7])

    assert_in_order(text_of(steps), "On SAN01, remove only", "On SAN02, make sure")
    assert "shows 2 paths" in steps[-3].result


def test_sheets_book_no_work_that_the_steps_lack():
    plan = upgrade_windows(sound(windows_server="2019", teaming="LACP"))

    assert [row[-1] for row in sheet_rows(plan).values()] == ["2", "3"]
    assert "masked" not in printed(plan, "upgrade_windows")


def test_more_memory_needs_no_network_or_storage_settings():
    plan = with_value(start_change(sound()), "nodes/*/memory_gib", 512)

    for subject in ("CHAP", "MtuSize", "each switch"):
        assert subject not in printed(plan, "prepare")
        assert subject in printed(change("drawn"), "prepare")


def test_preparation_states_the_mtu_to_confirm():
    def check(today):
        plan = upgrade_windows(today)
        return task_steps(plan, change_plan(plan).tasks[0])[1].result

    standard = with_value(sound(), "networks/*/mtu", 1500)
    assert "every MTU is 1500" in check(standard)
    jumbo = change_part(standard, "networks/iSCSI-A", mtu=9000)
    assert "9000 on iSCSI-A and 1500 elsewhere" in check(jumbo)


def test_joining_node_takes_the_settings_of_the_others():
    text = printed(change("new_servers"), "add_node")

    assert_in_order(text, "advanced properties", "Add-ClusterNode", "use theirs", "Kerberos")


def test_support_and_pass_through_disks_are_confirmed_before_the_work():
    def keys(name):
        return {check.key for check in change_plan(change(name)).confirmations}

    assert "vendor-support" in (keys("upgrade") & keys("new_servers")) - keys("drawn")
    assert "pass-through" in keys("new_array")


def test_shutdown_step_states_the_memory_to_free():
    today = sound(servers=["Fabrikam R2, Intel, 2 x 16 cores, 128 GB"] * 2, vms="SQL: 4 x 4/32/100")
    text = printed(with_value(start_change(today), "nodes/*/memory_gib", 256), "visit_node")

    assert re.search(r"Free at least 14.GiB of memory", text)
    assert "Shut down SQL" not in text


def test_shutdown_step_names_a_vm_that_fits_on_no_other_node():
    servers = [f"Fabrikam R2, Intel, 2 x 16 cores, {size} GB" for size in (256, 128)]
    today = sound(servers=servers, vms="SQL: 1 x 4/160/100; 2 x 2/8/100")
    text = printed(with_node("HD-HV1", memory_gib=512)(start_change(today)), "visit_node")

    assert re.search(r"Shut down SQL \(160.GiB of memory\)", text)


def test_rollback_tests_the_network_and_repairs_the_domain_trust():
    plan = change("lacp_to_set")
    undo = text_of(way_back_steps(plan, change_plan(plan).tasks[1]))

    assert_in_order(undo, "VLANs and MTU", "NoFailback", "Ping the test VM")
    assert "repair its domain trust" in change_plan(change("upgrade")).tasks[1].way_back


def test_ports_that_are_left_unplugged_are_explained():
    def with_model(_, nic):
        model = "Intel X710" if nic.team else "Intel X520"
        return replace(nic, model=model, card=model, speed_gbps=10)

    today = map_parts(sound(), "nodes/*/nics/*", with_model)

    text = printed(recommend(today).plan, "visit_node")

    assert_in_order(text, "become spare ports", "separate cards of the same model", "Unplugged")
    assert "spare port" not in printed(change("second_path"), "visit_node")
