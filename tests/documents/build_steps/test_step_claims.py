"""Steps ask for and promise only what is true of the plan."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.script_files import script_text
from planner.engine.documents.build_steps.storage.storage_data import mpio_data
from planner.engine.documents.build_workbook.vm_sheets import vms
from planner.engine.documents.chapters.operations.operation import duties
from planner.engine.schema import Vm
from tests.documents.build_steps.plans import by_key, of_version, read, remedy, with_dhcp
from tests.documents.corpus import for_every_plan, plan_named

PLAN = read("iscsi-2node-2025")
MANUAL_WORK = ("yourself", "manually", "MAC address range", "ask the", "Ask the")


def with_policy(policy):
    mpio = replace(PLAN.storage.mpio, policy=policy)
    return replace(PLAN, storage=replace(PLAN.storage, mpio=mpio))


def with_nodes(plan, **values):
    return replace(plan, nodes=tuple(replace(node, **values) for node in plan.nodes))


@for_every_plan
def test_step_that_runs_without_a_prompt_has_no_manual_work(name):
    automatic = [step for step in by_key(plan_named(name)).values() if step.automatic]

    assert [step.key for step in automatic if any(each in step.how for each in MANUAL_WORK)] == []


@pytest.mark.parametrize("policy", ["Round Robin with Subset", "Weighted Paths"])
def test_policy_that_depends_on_individual_paths_is_not_set_globally(policy):
    plan = with_policy(policy)

    assert not any("mpclaim -L" in line for line in by_key(plan)["claim-disks"].commands)
    assert "PolicyNumber" not in mpio_data(plan)
    assert policy in by_key(plan)["check-disks"].expected


def test_round_robin_may_become_round_robin_with_subset():
    assert "with Subset" in by_key(with_policy("Round Robin"))["check-disks"].expected


def test_nodes_that_use_dhcp_have_no_planned_address():
    steps = by_key(with_dhcp(read("iscsi-6node-2022")))

    assert "planned address" not in steps["check-free-names"].expected
    assert "ping" not in steps["check-free-names"].how
    assert "DHCP" in steps["assign-temporary-address"].expected
    assert "Remove the temporary" not in steps["create-virtual-switches"].how


def test_hyper_v_server_needs_no_proof_of_license():
    free = with_nodes(of_version(PLAN, "2019"), edition="hyper_v_server")

    assert "license" not in by_key(free)["hand-over"].how
    assert "license" in by_key(PLAN)["hand-over"].how


def test_missing_vm_size_does_not_mean_that_updates_interrupt_vms():
    operations = replace(PLAN.operations, updating="cluster_aware")
    plan = replace(PLAN, operations=operations, vms=(*PLAN.vms, Vm(name="Unsized")))

    assert "can interrupt" not in by_key(plan)["set-up-cau"].how


def test_updating_uses_no_custom_script_to_move_roles():
    """Microsoft's troubleshooting guide for Cluster-Aware Updating warns against such scripts."""
    plan = replace(PLAN, operations=replace(PLAN.operations, updating="cluster_aware"))

    assert "PreUpdateScript" not in " ".join(by_key(plan)["set-up-cau"].commands)
    assert "PreUpdateScript" not in script_text("Set-up-updating.ps1", "2025")


@pytest.mark.parametrize(("speed", "advice"), [(1, "Disable VMQ"), (10, "Set-NetAdapterVmq")])
def test_vmq_advice_depends_on_the_nic_speed(speed, advice):
    plan = of_version(read("iscsi-6node-2022"), "2012r2")
    nodes = tuple(
        replace(node, nics=tuple(replace(nic, speed_gbps=speed) for nic in node.nics))
        for node in plan.nodes
    )
    teams = tuple(replace(team, kind="lbfo", mode=None) for team in plan.teams)

    assert advice in by_key(replace(plan, nodes=nodes, teams=teams))["create-virtual-switches"].how


def test_old_pool_is_made_writable_and_its_drives_are_reset():
    how = remedy(plan_named("design:switchless_2022"), "clear-drives")

    assert how.index("-IsReadOnly") < how.index("Remove-StoragePool") < how.index("Reset-Physical")


def test_policy_is_expected_only_from_the_microsoft_dsm_and_a_suitable_array():
    expected = by_key(with_policy("Round Robin with Subset"))["check-disks"].expected

    assert "Microsoft DSM" in expected
    assert "on an ALUA array" in expected


def test_updating_step_leaves_the_core_cluster_group_alone():
    plan = replace(PLAN, operations=replace(PLAN.operations, updating="cluster_aware"))

    assert "core cluster group" not in by_key(plan)["set-up-cau"].how


@pytest.mark.parametrize(("name", "is_needed"), [("6node-2022", True), ("2node-2025", False)])
def test_2008_r2_needs_the_validation_hotfix_with_three_or_more_nodes(name, is_needed):
    step = by_key(of_version(read(f"iscsi-{name}"), "2008r2"))["install-features"]

    assert ("KB2531907" in step.how) is is_needed
    assert step.automatic is not is_needed


def test_clustered_role_is_named_after_its_vm_on_2008_r2():
    step = by_key(of_version(PLAN, "2008r2"))["make-vms-available"]

    assert " -Name " in next(each for each in step.commands if "Add-Cluster" in each)


def test_disk_check_leaves_the_path_count_to_the_engineer():
    (command,) = by_key(PLAN)["check-disks"].unscripted

    assert "mpclaim -s -d $_" in command


def test_media_are_ejected_only_after_the_guests_are_installed():
    assert "guest operating systems" in by_key(PLAN)["eject-media"].before_script


def test_2008r2_live_migrates_because_moving_a_vm_interrupts_it():
    assert "Live migrate the running VMs" in str(duties(plan_named("design:three_nodes_2008r2")))


def test_workbook_has_no_startup_priority_on_2008r2():
    plan = plan_named("design:three_nodes_2008r2")
    sheet = vms(replace(plan, vms=(replace(plan.vms[0], priority="medium"),)))

    assert sheet.rows[0][sheet.headers.index("Startup priority")].value is None
