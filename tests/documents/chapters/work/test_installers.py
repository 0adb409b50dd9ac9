"""Each piece of work has one owner, on whom the steps, the sheets and the proposal agree."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.change_steps import task_steps
from planner.engine.documents.proposal.english.offered_work import client_duties, offered_work
from planner.engine.documents.work import work_stages
from planner.engine.schema import TaskEdit
from tests.change_plan.own_work import with_work
from tests.change_plan.running_clusters import more_memory
from tests.change_plan.schedule.dated_work import memory_upgrade
from tests.documents.chapters.work.sold_work import added_node, designed, proposal_for
from tests.documents.corpus import sheets_of, texts_of
from tests.documents.replacements import SOUND, replacement
from tests.support.printed_jobs import all_steps, step_text
from tests.support.requests import request_for, with_backup
from tests.support.running import running_cluster

BALANCER = "AutoBalancerMode"


def steps_of(plan, action):
    return [step for stage in work_stages(plan) for step in stage.steps if step.action == action]


def instructions(plan, action):
    return " ".join(step.how for step in steps_of(plan, action))


def sheet(plan, team):
    (section,) = (each for each in sheets_of(plan) if each.title == f"For the {team} team")
    return " ".join(texts_of(section.body))


def setup_duties(plan):
    duties = [duty for duty in client_duties(proposal_for(plan)) if duty.startswith("Configures")]
    return [word for word in ("switches", "storage") if any(word in duty for duty in duties)]


@pytest.mark.parametrize(
    "make",
    [
        designed,
        lambda: designed(storage="Fibre Channel"),
        lambda: designed("vmware_migration"),
    ],
)
def test_engineer_sets_up_purchased_switches_and_arrays(make):
    plan = make()
    switches, array = instructions(plan, "connect-switches"), instructions(plan, "rack-storage")

    assert "firmware" in switches
    assert "firmware" in array
    assert "pool" in array
    assert "Have the" not in switches + array
    assert "the engineer sets up" in sheet(plan, "network")
    assert "the engineer sets up" in sheet(plan, "storage")
    assert setup_duties(plan) == []


@pytest.mark.parametrize(
    ("place", "team", "action", "duty"),
    [
        ("switches/*/owned", "network", "connect-switches", "switches"),
        ("storage/arrays/*/owned", "storage", "rack-storage", "storage"),
    ],
)
def test_client_sets_up_what_they_own(place, team, action, duty):
    plan = with_value(designed(), place, True)

    assert f"Have the {team} team" in instructions(plan, action)
    assert "firmware" not in instructions(plan, action)
    assert f"the {team} team sets up" in sheet(plan, team)
    assert setup_duties(plan) == [duty]


def test_replacement_creates_the_new_pool_and_leaves_the_switches_to_the_client():
    plan = replacement("new_array")

    assert "pool" in instructions(plan, "rack-storage")
    assert setup_duties(plan) == ["switches"]


def test_sheet_names_whoever_the_task_is_left_to():
    plan = designed("vmware_migration")
    key = next(task.key for task in change_plan(plan).tasks if task.kind == "install_array")
    plan = with_work(plan, edits=(TaskEdit(name=key, done_by="Northwind Support"),))

    assert "Northwind Support sets up" in sheet(plan, "storage")
    assert "the engineer sets up" in sheet(plan, "network")


def test_client_restores_and_the_engineer_checks_the_backups_before_the_work():
    plan = memory_upgrade()

    assert instructions(plan, "verify-backups").startswith("Have the client")
    assert "last backup" in instructions(plan, "pause-backups")


@pytest.mark.parametrize(
    ("make", "action"), [(added_node, "add-node"), (memory_upgrade, "drain-node")]
)
def test_load_balancing_is_paused_when_the_work_on_nodes_begins(make, action):
    plan = make()
    steps = [step for task in change_plan(plan).tasks for step in task_steps(plan, task)]

    pause, restore = (step for step in steps if BALANCER in step.how)

    assert pause is next(step for step in steps if step.action == action)
    assert restore is steps[-2]  # before the handover
    running_nodes = [node.name for node in change_plan(plan).tasks[0].before.nodes]
    assert any(name in pause.how.partition(BALANCER)[0] for name in running_nodes)
    assert "already 0" in pause.how


def test_client_configures_their_devices_for_an_added_node_but_not_for_more_memory():
    assert setup_duties(added_node()) == ["switches", "storage"]
    assert setup_duties(memory_upgrade()) == []


def test_load_balancing_is_left_alone_without_a_node_to_drain():
    today = running_cluster(**SOUND)
    plan = more_memory(start_change(replace(today, nodes=today.nodes[:1])))

    assert steps_of(plan, "hand-over")
    assert not any(BALANCER in step.how for stage in work_stages(plan) for step in stage.steps)


def test_test_migration_of_a_large_disk_is_the_clients_rehearsal():
    plan = designed("vmware_migration", vms="2 x 4/16/2500")

    (issue,) = offered_work(proposal_for(plan), "A").issues

    assert issue.is_client_duty


def test_backup_server_that_we_supply_is_racked_before_it_is_used():
    plan = with_backup(request_for())

    (step,) = (step for step in all_steps(plan) if step.key == "test-backup")

    assert "Rack the backup server" in step_text(step)
