"""A progress page that stayed open records the steps that it showed, or says why it cannot."""

from functools import partial

import pytest
from django.contrib.messages import SUCCESS, WARNING

from planner.engine.schema import OwnTask
from planner.services.plans.today import create_project
from tests.change_plan.new_cluster.moves import with_new_array
from tests.change_plan.own_work import with_work
from tests.support.progress import open_progress
from tests.support.projects import save
from tests.web.build.progress import (
    correct_today,
    finished,
    regroup_waves,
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
