"""Tests of the order and the scope of the build steps when existing hosts become nodes."""

import re
from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.documents.acceptance.numbered import numbered_tests
from planner.engine.documents.acceptance.rounds import acceptance_rounds
from planner.engine.documents.build_progress import TaskIndex, all_tasks
from planner.engine.documents.build_steps import steps
from planner.engine.documents.chapters.work.repeated_hosts import repeated_steps
from planner.engine.documents.content.blocks import StageOpening
from tests.documents.build_steps.kept_sites import SITES, site_named, text_of
from tests.documents.build_steps.plans import listed
from tests.support.kept_hosts import HOST, one_kept_host

each_site = pytest.mark.parametrize("site", SITES)


@each_site
def test_steps_follow_the_tasks_and_have_unique_keys(site):
    plan, all_steps = site_named(site)
    tasks = [task.key for task in change_plan(plan).tasks if task.kind != "install_array"]

    printed = [step.task_key for step in all_steps if step.task_key in tasks]

    assert printed == sorted(printed, key=tasks.index)
    assert set(printed) == set(tasks)
    assert len({step.key for step in all_steps}) == len(all_steps)
    assert len({step.anchor for step in all_steps}) == len(all_steps)


def test_host_is_emptied_before_setup_and_its_storage_validated_before_it_joins():
    _, all_steps = site_named("one host")
    order = [
        "approve-erasure", "save-host-certificates", "confirm-empty", "mask-host", "install",
        "zone", "restore-tpm-certificates", "validate-configuration", "pause-load-balancing",
        "add-node", "configure-quorum", "run-acceptance-tests",
    ]  # fmt: skip

    own = {step.action: step for step in all_steps if ":HV02" in step.key}

    assert [action for action in own if action in order] == order
    assert "-Disk $disk -Include Storage -Node HV01, HV02" in text_of(own["validate-configuration"])
    assert not any(step.script for step in own.values())


@pytest.mark.parametrize(("version", "has_virtual_tpm"), [("2012r2", False), ("2016", True)])
def test_certificates_are_saved_only_if_the_host_can_have_a_virtual_tpm(version, has_virtual_tpm):
    plan = one_kept_host(hosts=[HOST | {"windows_server": version}])

    actions = [step.action for step in listed(plan)]

    assert ("save-host-certificates" in actions) == has_virtual_tpm


@each_site
def test_steps_name_no_node_before_its_turn(site):
    plan, _ = site_named(site)
    for stage in steps(plan):
        later = set(plan.node_by_name) - set((stage.cluster or plan).node_by_name)
        for step in stage.steps if later else ():
            if step.task_key != "prepare":
                text = " ".join((text_of(step), *step.nodes)).casefold()
                assert not re.findall("|".join((*later, "every node", "on all nodes")), text), (
                    step.key
                )


@each_site
def test_no_step_of_a_build_at_once_is_lost(site):
    plan, all_steps = site_named(site)
    at_once = listed(replace(plan, scenario="new_cluster", migration=None))

    lost = {step.action for step in at_once} - {step.action for step in all_steps}

    assert lost <= {
        "create-vms",
        "eject-media",
        "vacate-servers",
        "rack-servers",
        "rack-storage",
        "connect-switches",
    }


@each_site
def test_every_trial_is_run_once_its_node_has_joined(site):
    plan, _ = site_named(site)
    tests = [test for _, group in numbered_tests(plan) for test in group]
    later = {node.name for node in plan.nodes}
    done = set()
    for due in acceptance_rounds(plan).values():
        later -= set(due.nodes)
        for test in due.tests:
            assert not any(name in f"{test.trials} {test.do}" for name in later)
            done |= {(test.number, trial) for trial in test.trials or [""]}

    assert done == {(test.number, trial) for test in tests for trial in test.trials or [""]}


def test_single_node_is_not_failed_but_its_storage_and_backup_are_tested_first():
    first, second = acceptance_rounds(site_named("one host")[0]).values()

    assert {test.fails.kind for test in first.tests if test.fails} == {
        "nic",
        "switch",
        "controller",
    }
    assert "vm-restore" in [test.key for test in first.tests]
    assert (first.has_vms, second.has_vms) == (False, True)


def test_wave_names_only_the_servers_of_its_time():
    plan, all_steps = site_named("four hosts")
    task = change_plan(plan).waves[-1]

    (step,) = (step for step in all_steps if step.task_key == task.key)

    assert set(re.findall(r"HOST\d", step.how)) == set(task.sides.existing.names)
    assert set(re.findall(r"HV\d+", dict(step.facts)["Nodes"])) == set(task.sides.cluster.names)


def test_only_a_host_that_is_not_kept_is_retired():
    _, all_steps = site_named("a retired host")

    text = " ".join(text_of(step) for step in all_steps if step.task_key == "retire_cluster")

    assert set(re.findall(r"HOST\d", text)) == {"HOST2"}
    assert "each existing host" not in text


def test_result_for_a_removed_host_does_not_count_for_another():
    index = TaskIndex(all_tasks(site_named("one host")[0]))
    recorded = {"step": "8.37", "title": "Add the node to the cluster", "script": ""}

    assert index.task_of(**recorded, key="add-node:HV02").key == "add-node:HV02"
    assert index.task_of(**recorded, key="add-node:HV03") is None


def test_later_hosts_refer_only_to_steps_with_the_same_commands():
    plan, all_steps = site_named("four hosts")
    by_number = {step.number: step for step in all_steps}

    repeats = dict(repeated_steps(plan, all_steps))

    assert len(repeats) > 40
    for number, earlier in repeats.items():
        assert by_number[number].commands == by_number[earlier.number].commands


@pytest.mark.parametrize(("number", "first"), [(1, 1), (15, 12), (30, 23)])
def test_stage_bar_shows_the_nearest_of_many_stages(number, first):
    opening = StageOpening("", "", ("Stage",) * 30, number)

    assert [mark for mark, _ in opening.marks] == list(range(first, first + 8))
