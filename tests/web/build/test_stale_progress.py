"""A progress page that stayed open records the steps that it showed, or says why it cannot."""

from functools import partial

import pytest
from django.contrib.messages import SUCCESS, WARNING

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part
from planner.engine.schema import OwnTask
from planner.services.plans.today import create_project
from tests.change_plan.new_cluster.test_new_cluster import with_new_array
from tests.change_plan.own_work import with_work
from tests.support.progress import open_progress
from tests.support.projects import reloaded, save
from tests.web.build.test_lasting_progress import (
    correct_today,
    finished,
    renamed,
    reversed_nodes,
    three_upgrades,
    without_first_node,
)

pytestmark = pytest.mark.django_db
with_backup = partial(with_work, additions=(OwnTask(name="Back up the VMs", after="prepare"),))
reordered = partial(with_work, order=tuple(f"visit_node.node-{number}" for number in (2, 1, 3)))


@pytest.fixture
def option(team, alice):
    return create_project(team=team, plan=three_upgrades(), by=alice)


def regroup_waves(option, by):
    """Give Today more VMs, and return a task whose VMs have changed, as it was before."""
    before = change_plan(option.document)
    vms = max(option.document.vms, key=lambda vm: vm.count or 1)
    correct_today(
        option, by, lambda plan: change_part(plan, f"vms/{vms.name}", count=vms.count + 3)
    )
    after = change_plan(reloaded(option).document)
    waves = (task for task in before.tasks if task.kind == "move_vms")
    return next(task for task in waves if after.find(task.key).work.vms != task.work.vms)


@pytest.mark.parametrize(
    ("apply", "edit", "subject"),
    [
        (save, with_backup, "HD-HV1"),
        (save, reordered, "HD-HV1"),
        (correct_today, reversed_nodes, "HD-HV1"),
        (correct_today, renamed("HD-HV1", "ZULU"), "ZULU"),
    ],
)
def test_steps_are_recorded_for_the_task_that_was_shown(web, bob, option, apply, edit, subject):
    page = open_progress(web, option)
    apply(option, bob, edit)

    assert not page.finish_tasks(1, 2).messages(WARNING)

    assert [task.subject for task in finished(web, option)] == ["HD-CLUSTER", subject]


def test_mark_is_removed_from_the_step_that_was_shown(web, bob, option):
    page = open_progress(web, option).tick("2.1", "3.1")
    save(option, bob, reordered)

    assert page.untick("2.1").done == ["2.1"]


def test_step_that_is_gone_is_named_and_the_others_are_saved(web, bob, option):
    page = open_progress(web, option)
    correct_today(option, bob, without_first_node)

    page = page.tick("2.1", "4.1")

    assert page.done == ["3.1"]
    assert "HD-HV1" in page.messages(WARNING)
    assert option.step_records.count() == 1


def test_wave_whose_vms_have_changed_is_not_marked(web, alice, bob, team):
    option = create_project(team=team, plan=with_new_array(), by=alice)
    page = open_progress(web, option)
    wave = regroup_waves(option, bob)

    page = page.finish_tasks(wave.number)

    assert "other VMs" in page.messages(WARNING)
    assert not page.messages(SUCCESS)
    assert not option.step_records.exists()
