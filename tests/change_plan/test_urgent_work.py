"""Work that is urgent and needs no purchase does not wait for the delivery."""

from dataclasses import replace
from datetime import date

import pytest

import clusterwright
from planner.engine.change_plan import ProjectDates, change_plan, dated_tasks
from planner.engine.change_plan.edits.outline import recorded_names
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.offers.published import PublishedTexts
from planner.engine.offers.task_dates import published_task_dates
from planner.engine.schema import Observation, OwnWork
from tests.change_plan.migrations import with_work
from tests.change_plan.new_cluster.moves import SATURDAYS, as_stored
from tests.change_plan.storage_changes import extension
from tests.support.offers import offer_for
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("values", "is_first"),
    [
        ({}, True),
        ({"free_gib": None}, True),
        ({"expansion_gib": 9000}, True),
        ({"expansion_gib": 9000, "free_gib": 500}, False),
        ({"expansion_gib": 9000, "free_gib": None}, False),
        ({"used_gib": 2000}, False),
    ],
)
def test_full_volume_is_extended_first_unless_the_space_must_be_bought(values, is_first):
    task = change_plan(extension(**values)).find("extend_volumes")

    assert (task.number == 2) == is_first


def test_stored_order_with_a_late_extension_is_kept():
    order = tuple(task.key for task in change_plan(extension(used_gib=2000)).tasks)

    change = change_plan(replace(extension(), work=OwnWork(order=order)))

    assert tuple(task.key for task in change.tasks) == order


def test_tasks_wait_for_the_delivery_from_the_first_one_that_needs_a_purchase():
    tasks = change_plan(extension()).tasks

    assert [task.key for task in tasks if not task.needs_delivery] == ["prepare", "extend_volumes"]
    assert all(task.attended_minutes == task.minutes for task in tasks)
    assert {task.downtime_minutes for task in tasks} == {0}


DATES = ProjectDates(date(2040, 1, 2), delivery=date(2040, 2, 10))
OFFLINE_WITNESS = Observation(kind="witness_offline", subject="quorum/witness", on="2026-12-29")


def sound_cluster(**answers):
    return running_cluster(servers=["Fabrikam R2, Intel, 2 x 16 cores, 384 GB"] * 2, **answers)


def with_mpio(**request):
    plan = start_change(sound_cluster(mpio="no"))
    plan = clusterwright.changes(plan, **request).plan
    return with_value(plan, "storage/mpio/enabled", True)


def test_nothing_waits_for_a_delivery_if_nothing_is_bought():
    assert not any(task.needs_delivery for task in change_plan(with_mpio()).tasks)


def test_mpio_is_enabled_before_the_delivery_unless_an_older_proposal_dated_it_later():
    plan = with_mpio(replace=["array"])
    older = offer_for({"A": plan}, published=PublishedTexts(opening="", task_dates=DATES))

    def early_kinds(dates):
        tasks = dated_tasks(plan, dates).tasks
        return [task.kind for task in tasks if task.starts_on <= DATES.delivery]

    assert early_kinds(DATES) == ["prepare", "visit_node", "visit_node"]
    assert early_kinds(published_task_dates(older)) == ["prepare"]


def test_repair_alone_is_a_job():
    today = sound_cluster()
    faulty = replace(today, observed=(OFFLINE_WITNESS,))

    assert not change_plan(start_change(today)).tasks
    assert change_plan(start_change(faulty)).tasks[0].key == "repair.witness_offline"


def test_missing_witness_is_set_on_the_old_array_and_then_moves():
    today = sound_cluster(witness="none", mpio="yes")
    plan = clusterwright.changes(today, replace=["array"], recommended=True).plan

    first, final = (task for task in change_plan(plan).tasks if task.kind == "set_witness")

    assert (first.number, first.needs_delivery) == (2, False)
    assert first.work.new_volume.array == today.storage.arrays[0].name
    assert final.work.retired_volume == first.work.new_volume
    assert recorded_names(plan)["set_witness"] == "set_witness HD-CLUSTER"
    assert final.key == "set_witness"
    assert first.key not in [task.key for task in change_plan(as_stored(plan)).tasks]


def test_urgent_tasks_have_no_date_until_a_proposal_gives_them_its_start():
    plan = extension()
    plan = replace(plan, baseline=replace(plan.baseline, observed=(OFFLINE_WITNESS,)))
    plan = with_work(plan, window=SATURDAYS)

    change = change_plan(plan)

    assert [task.starts_on for task in change.tasks[:4]] == [None, None, None, date(2040, 3, 3)]
    assert change.timetable.periods[0].title == change.tasks[0].when == "As soon as possible"
    assert dated_tasks(plan, DATES).tasks[0].starts_on == DATES.start


def test_old_array_stays_until_the_moved_vms_have_been_backed_up():
    plan = clusterwright.changes(sound_cluster(mpio="yes"), replace=["array"]).plan

    tasks = {task.kind: task for task in dated_tasks(plan, DATES).tasks}

    assert (tasks["remove_array"].starts_on - tasks["move_storage"].ends_on).days > 0
