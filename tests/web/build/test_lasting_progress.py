"""Recorded progress stays with its work while the plan changes."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.running.baseline import with_baseline
from planner.engine.designer.changes.planned_changes import add_node, upgrade_windows
from planner.engine.documents.build_progress import build_state, step_progress
from planner.services.documents.metadata import draft_info
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project
from planner.services.plans.undo import restore_revision
from tests.change_plan.new_cluster.moves import with_new_array
from tests.change_plan.own_work import improved
from tests.change_plan.running_clusters import sound
from tests.support.builders import example
from tests.support.edits import edited
from tests.support.progress import open_progress
from tests.support.projects import reloaded, save
from tests.web.build.progress import (
    correct_today,
    finished,
    renamed,
    reversed_nodes,
    three_upgrades,
    without_first_node,
)

pytestmark = pytest.mark.django_db


@pytest.fixture
def project(team, alice):
    return lambda change: create_project(team=team, plan=change, by=alice)


def test_first_upgrade_round_does_not_count_for_the_second(web, alice, project):
    option = project(upgrade_windows(sound(windows_server="2016"), "2022"))
    open_progress(web, option).finish_tasks(2, 3, 4, 5)

    correct_today(option, alice, lambda plan: replace(plan, windows_server="2019"), side="theirs")

    page = open_progress(web, option)
    assert list(page.started_tasks) == [2]
    assert page.response.context["earlier"]


@pytest.mark.parametrize(
    ("apply", "edits", "subjects"),
    [
        (correct_today, [renamed("HD-HV1", "ZULU"), reversed_nodes], ["ZULU"]),
        (save, [renamed("HD-HV1", "ZULU")], ["ZULU"]),
        (correct_today, [renamed("HD-HV1", "ZULU"), renamed("HD-HV2", "HD-HV1")], ["ZULU"]),
        (correct_today, [without_first_node, renamed("HD-HV2", "HD-HV1")], []),
        (correct_today, [lambda plan: edited(plan, "cluster", name="HARBOR")], ["HD-HV1"]),
    ],
)
def test_progress_follows_its_node_and_returns_with_a_restored_revision(
    web, alice, project, apply, edits, subjects
):
    option = project(three_upgrades())
    open_progress(web, option).finish_tasks(1, 2)

    for edit in edits:
        apply(option, alice, edit)

    preparation, *visits = finished(web, option)
    assert preparation.kind == "prepare"
    assert [task.subject for task in visits] == subjects
    restore_revision(row=option, number=option.version, version=reloaded(option).version, by=alice)
    assert [task.key for task in finished(web, option)] == ["prepare", "visit_node.node-1"]


def test_progress_follows_a_new_server_when_an_earlier_one_is_dropped(web, alice, project):
    option = project(add_node(add_node(sound())))
    *running, _, second = option.document.nodes
    task = change_plan(option.document).find("add_node.new-node-2")
    open_progress(web, option).finish_tasks(task.number)

    save(option, alice, lambda plan: replace(plan, nodes=(*running, second)))

    assert [task.subject for task in finished(web, option)] == [second.name]


def test_progress_follows_a_new_switch_into_today(web, alice, project):
    option = project(improved())
    open_progress(web, option).finish_tasks(2, 3)

    def with_work_done(plan):
        return with_baseline(plan, replace(plan.baseline, switches=plan.switches))

    save(option, alice, with_work_done)

    assert [task.key for task in finished(web, option)] == ["cable_array.array-1.switch-2"]


def test_finished_visit_does_not_count_for_other_work_on_the_node(web, alice, project):
    option = project(three_upgrades())
    open_progress(web, option).finish_tasks(2)

    correct_today(option, alice, lambda plan: edited(plan, "nodes/HD-HV1", memory_gib=512))
    save(option, alice, lambda plan: edited(plan, "nodes/HD-HV1/processor", cores_per_socket=24))

    assert change_plan(reloaded(option).document).find("visit_node.node-1")
    assert finished(web, option) == []


def test_replacement_stays_done_when_both_clusters_are_renamed_and_sorted(web, alice, project):
    option = project(with_new_array())
    tasks = change_plan(option.document).tasks
    open_progress(web, option).finish_tasks(*(task.number for task in tasks))

    correct_today(option, alice, renamed("HD-HV1", "ZULU"))
    correct_today(option, alice, reversed_nodes)
    save(option, alice, renamed(option.document.nodes[0].name, "YANKEE"))
    save(option, alice, reversed_nodes)

    steps = open_progress(web, option).steps
    assert [step.key for step in steps if step.step and not step.is_done] == []


def test_documents_of_each_revision_show_the_progress_of_a_renamed_node(web, alice, team):
    plan = example("iscsi-2node-2025")
    row = create_plan(team=team, plan=plan, by=alice)
    page = open_progress(web, row)
    page.tick(*(step.number for step in page.steps))

    row = save(row, alice, renamed(plan.nodes[0].name, "ZULU"))

    assert len(open_progress(web, row).done) == len(page.steps)
    for number, printed in enumerate((plan, reloaded(row).document), start=1):
        attempts = draft_info(row, row.revisions.get(number=number)).attempts
        assert build_state(step_progress(printed, attempts)).next is None
