"""Tests for what a change plan's steps do before and after they disturb the cluster."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import Prepare
from planner.engine.core.paths import with_value
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.changes.planned_changes import add_node, upgrade_windows
from planner.engine.documents.change_steps import task_steps, way_back_steps
from planner.engine.documents.work import work_stages
from tests.documents.build_steps.printed_commands import executed_lines
from tests.documents.change_steps.changes import change, sound
from tests.documents.change_steps.reading import actions, first_task, steps_of, text_of
from tests.support.kept_hosts import fully_validated


def test_shutdown_explains_a_locked_guest_without_forcing_it():
    plan = change("other_settings")
    steps = [step for task in change_plan(plan).tasks for step in task_steps(plan, task)]
    migration = clusterwright.quick_start({"scenario": "hyper_v_migration", "vms": "2 x 2/8/80"})
    steps += [step for stage in work_stages(migration) for step in stage.steps]
    shutdowns = [step for step in steps if "Stop-VM" in " ".join(executed_lines(step.body))]

    assert set(actions(shutdowns)) == {"stop-vms", "shut-down-wave"}
    for step in shutdowns:
        assert "shut it down from inside" in step.how
        assert "-Force" not in " ".join(executed_lines(step.body))


@pytest.mark.parametrize(
    ("place", "is_provided"), [("inside", True), (None, True), ("outside", False)]
)
def test_full_validation_secures_a_domain_controller_before_it_stops_the_vms(place, is_provided):
    plan = fully_validated(add_node(sound(domain_controllers=place)))

    order = actions(steps_of(plan, "full_validation"))

    assert ("keep-domain-controller" in order[: order.index("stop-vms")]) is is_provided


@pytest.mark.parametrize("protocol", ["kerberos", "credssp", None])
def test_all_nodes_use_kerberos_before_the_first_gets_windows_server_2025(protocol):
    plan = upgrade_windows(with_value(sound(), "live_migration/authentication", protocol))
    earlier = change_plan(plan).tasks[: first_task(plan, "upgrade_windows").number - 1]
    printed = text_of(step for task in earlier for step in task_steps(plan, task))

    assert (
        printed.count("(Get-ClusterNode).Name -VirtualMachineMigrationAuthenticationType Kerberos")
        == 1
    )
    assert "CredSSP" not in text_of(steps_of(plan, "upgrade_windows"))


def test_upgrade_to_an_earlier_version_keeps_the_protocol():
    plan = upgrade_windows(sound(windows_server="2019"))

    assert "Kerberos" not in text_of(steps_of(plan, "prepare"))


@pytest.mark.parametrize("name", ["upgrade", "drawn", "new_servers", "new_array", "pool_node"])
def test_backups_pause_for_disruptive_steps_and_run_again_after_every_task(name):
    plan = change(name)
    for task in change_plan(plan).tasks:
        for steps in (task_steps(plan, task), way_back_steps(plan, task)):
            is_paused = False
            for action in actions(steps):
                if action in ("pause-backups", "resume-backups"):
                    is_paused = action == "pause-backups"
                elif action in ("drain-node", "add-node", "recable", "validate-storage"):
                    assert is_paused, (task.title, action)
                elif action in ("prove-new-nodes", "move-vm-storage", "check-pool", "hand-over"):
                    assert not is_paused, (task.title, action)
            assert not is_paused, task.title


@pytest.mark.parametrize(("name", "is_skippable"), [("pool_memory", True), ("upgrade", False)])
def test_matching_certificates_need_no_export_unless_a_node_is_installed(name, is_skippable):
    plan = change(name)
    steps = task_steps(plan, replace(first_task(plan, "prepare"), work=Prepare(("Desktop",))))

    assert "distribute-tpm-certificates" in actions(steps)
    assert ("Skip this step" in text_of(steps)) is is_skippable


def test_backups_resume_before_a_pool_rebalances():
    keys = actions(steps_of(change("nested_servers"), "add_node"))
    start = keys.index("pause-backups")

    assert keys[start + 1 : start + 5] == [
        "retire-drives",
        "add-node",
        "resume-backups",
        "check-pool",
    ]


def test_backups_pause_before_the_nodes_are_patched():
    keys = actions(steps_of(change("upgrade"), "upgrade_windows"))

    assert keys.index("pause-backups") < keys.index("check-upgrade-readiness")


def test_every_round_starts_with_its_checks_even_if_a_new_node_has_that_version():
    request = ChangeRequest(windows_server="2025", add_nodes=1)
    plan = apply_request(sound(windows_server="2019"), request)
    steps = [step for task in change_plan(plan).tasks for step in task_steps(plan, task)]
    order = actions(steps)

    assert order.count("check-vms") == 2
    assert "2025" in steps[order.index("resolve-findings")].how
    assert "2022" in steps[order.index("resolve-findings")].how


def test_compatibility_mode_skips_the_running_test_vm():
    field = "live_migration/processor_compatibility"
    plan = with_value(add_node(with_value(sound(), field, False)), field, True)
    steps = [step for task in change_plan(plan).tasks for step in task_steps(plan, task)]

    assert "$_.State -eq 'Off'" in text_of(
        [step for step in steps if step.action == "change-settings"]
    )
