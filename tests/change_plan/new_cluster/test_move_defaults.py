"""New plans store their defaults as values, and plans without those values keep their tasks."""

from dataclasses import replace
from datetime import date

import pytest

import clusterwright
from planner.engine.change_plan import ProjectDates, change_plan, dated_tasks
from planner.engine.change_plan.kept_hosts.work import ReuseHost
from planner.engine.change_plan.work import SetTemporaryWitness
from planner.engine.core.paths import with_value
from planner.engine.documents.build_steps import steps
from planner.engine.documents.proposal.build_days import build_days
from planner.engine.offers.clauses import Clause
from planner.engine.offers.schema import Phase
from planner.engine.schema import MaintenanceWindow, TaskEdit
from tests.change_plan.new_cluster.moves import new_servers
from tests.support.kept_hosts import one_kept_host, three_esxi_hosts
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

MARCH = ProjectDates(date(2027, 3, 1))


def task_of(plan, kind):
    return next(task for task in change_plan(plan).tasks if task.kind == kind)


@pytest.mark.parametrize(
    "make", [new_servers, one_kept_host, lambda: new_servers("vmware_migration")]
)
def test_first_wave_is_prepared_in_the_build_task_and_its_price(make):
    plan = make()
    stored = with_value(plan, "migration/setup_hours", None)

    def task_key_of_preparation(plan):
        all_steps = (step for stage in steps(plan) for step in stage.steps)
        return next(step.task_key for step in all_steps if step.key == "prepare-migration")

    build, former_build = task_of(plan, "build_cluster"), task_of(stored, "build_cluster")
    phase = Phase(name=Clause.BUILD.value)
    assert build.minutes - former_build.minutes == 240
    assert build_days(phase, plan) > build_days(phase, stored)
    assert (task_key_of_preparation(plan), task_key_of_preparation(stored)) == (build.key, "")


def days_to_erasure(plan):
    change = dated_tasks(plan, MARCH)
    erasure = next(task for task in change.tasks if isinstance(task.work, ReuseHost))
    return change.waves[-1].ends_on, erasure.starts_on


@pytest.mark.parametrize("disk_gib", [150, 250, 400])  # Some copies run overnight.
def test_host_that_is_emptied_live_waits_for_one_whole_business_day(disk_gib):
    last_wave, erasure = days_to_erasure(one_kept_host(vms=f"12 x 2/8/{disk_gib}"))
    working_days = [
        day
        for day in range(last_wave.toordinal() + 1, erasure.toordinal())
        if day % 7 not in (0, 6)
    ]

    assert len(working_days) == 1


def test_wait_is_longer_if_all_work_needs_a_window():
    saturdays = MaintenanceWindow(days=("saturday",), starts="08:00", hours=10, holds_all_work=True)
    _, erasure = days_to_erasure(one_kept_host())

    assert days_to_erasure(with_value(one_kept_host(), "work/window", saturdays))[1] > erasure


@pytest.mark.parametrize(
    ("path", "value", "days"),
    [
        ("migration/kept_host_wait_days", None, 7),  # as in a stored plan
        ("migration/rollback_days", 10, 10),
        ("migration/method", "backup", 7),
    ],
)
def test_other_hosts_keep_their_rollback_period(path, value, days):
    last_wave, erasure = days_to_erasure(with_value(one_kept_host(), path, value))

    assert (erasure - last_wave).days > days


def test_esxi_hosts_get_no_shorter_wait():
    assert three_esxi_hosts().migration.kept_host_wait_days is None


def test_added_node_validates_on_a_spare_lun_unless_the_outage_is_chosen():
    plan = clusterwright.changes(running_cluster(), add_nodes=1).plan
    chosen = replace(plan, work=replace(plan.work, edits=()))

    assert change_plan(plan).downtime == "none"
    assert task_of(plan, "validate").work.tests_storage
    assert change_plan(chosen).full_validation.stops_vms


@pytest.mark.parametrize(("is_on_cluster", "is_replaced"), [("yes", True), ("no", False)])
def test_witness_share_on_the_cluster_is_replaced_before_the_delivery(is_on_cluster, is_replaced):
    today = running_cluster(
        storage="iSCSI, 6 TB, 1 controller",
        array_free="2 TB",
        witness="file share",
        witness_on_cluster=is_on_cluster,
    )
    plan = clusterwright.changes(today, recommended=True, replace=["array"]).plan

    temporary = [
        task for task in change_plan(plan).tasks if isinstance(task.work, SetTemporaryWitness)
    ]

    assert [(task.is_urgent, task.needs_delivery) for task in temporary] == [
        (True, False)
    ] * is_replaced


@pytest.mark.parametrize(("witness", "has_task"), [("none", True), ("file share", False)])
def test_stored_change_keeps_its_tasks_until_a_temporary_witness_is_selected(witness, has_task):
    on_cluster = {} if witness == "none" else {"witness_on_cluster": "yes"}
    today = running_cluster(storage="iSCSI, 6 TB", array_free="2 TB", witness=witness, **on_cluster)
    plan = clusterwright.changes(today, recommended=True, replace=["servers", "array"]).plan

    def has_temporary_witness(choice):
        tasks = change_plan(with_value(plan, "work/temporary_witness", choice)).tasks
        return any(isinstance(task.work, SetTemporaryWitness) for task in tasks)

    assert plan.work.temporary_witness is True
    assert list(map(has_temporary_witness, (None, True, False))) == [has_task, True, False]


def test_servers_that_join_as_replacements_validate_on_a_spare_lun_too():
    plan = clusterwright.changes(running_cluster(), replace=["servers"]).plan

    assert change_plan(plan).omitted_validation
    assert not change_plan(plan).full_validation


def test_spare_lun_is_no_reason_to_skip_the_validation_once_its_test_is_left_out_too():
    plan = clusterwright.changes(running_cluster(), add_nodes=1).plan
    edit = TaskEdit(name="validate.storage", omitted_because="No LUN is free.")
    plan = with_value(plan, "work/edits", (*plan.work.edits, edit))

    assert [test.reason for test in change_plan(plan).omissions] == ["No LUN is free."] * 2


@pytest.mark.parametrize("scenario", ["hyper_v_migration", "vmware_migration"])
def test_erasing_takes_an_hour_for_each_host_unless_the_plan_is_older(scenario):
    def with_hosts(count):
        hosts = [{"name": f"old{number}"} for number in range(count)]
        answers = {"scenario": scenario, "nodes": 2, "vms": "6 x 2/8/100", "hosts": hosts}
        return clusterwright.quick_start(answers)

    one, four = with_hosts(1), with_hosts(4)

    assert [task_of(plan, "retire_cluster").minutes for plan in (one, four)] == [180, 360]
    stored = with_value(four, "migration/erase_hours", None)
    assert task_of(stored, "retire_cluster").minutes == 120
