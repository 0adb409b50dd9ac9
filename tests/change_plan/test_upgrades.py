"""The order and the downtime of upgrades across several versions."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import (
    add_node,
    replace_servers,
    upgrade_windows,
)
from planner.engine.documents.change_steps.procedures import procedure
from tests.change_plan.running_clusters import kinds, sound, today_with, with_set_teams, work_of
from tests.change_plan.second_opinion import objections

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("version", "threads", "is_named"), [("2016", 2, True), ("2016", 1, False), ("2019", 2, False)]
)
def test_core_scheduler_is_confirmed_before_the_work(version, threads, is_named):
    today = today_with(sound(windows_server=version), "nodes/*/processor/threads_per_core", threads)

    keys = {item.key for item in change_plan(upgrade_windows(today)).confirmations}

    assert ("core-scheduler" in keys) == is_named


def test_new_node_joins_in_the_first_round_if_that_avoids_downtime():
    full = today_with(sound(windows_server="2019"), "nodes/*/memory_gib", 128)
    plan = replace(add_node(full), windows_server="2025")

    first, *_ = tasks = work_of(plan)

    assert (first.kind, first.work.setup.windows_server) == ("add_node", "2022")
    assert {task.downtime for task in tasks} == {"none"}
    assert objections(change_plan(plan)) == []


def test_new_node_is_installed_only_once_if_the_cluster_can_spare_a_node():
    plan = replace(add_node(sound(windows_server="2019")), windows_server="2025")

    assert [task.kind for task in work_of(plan) if task.subject == "HD-HV3"] == ["add_node"]


@pytest.mark.parametrize("version", ["2022", "2025"])
def test_vms_from_2012_r2_stop_once_before_the_first_2022_node(version):
    plan = with_set_teams(sound(windows_server="2012 R2", teaming="LBFO"))
    plan = replace(plan, windows_server=version)

    (update,) = [task for task in work_of(plan) if task.downtime != "none"]

    assert (update.kind, update.downtime) == ("update_vm_versions", "all")
    assert (update.before.node_versions, update.before.cluster.upgrade_from) == (("2019",), None)
    assert "Update-VMVersion" in str(list(procedure(plan, update)))
    assert "-HwThreadCountPerCore 0" in str(list(procedure(plan, update)))
    assert "vm-versions" not in [check.key for check in change_plan(plan).confirmations]


def test_vms_of_a_2016_cluster_are_only_checked_for_their_version():
    plan = replace(sound(windows_server="2016"), windows_server="2022")

    assert "update_vm_versions" not in kinds(plan)
    assert "vm-versions" in [check.key for check in change_plan(plan).confirmations]


@pytest.mark.parametrize(
    ("old", "new", "mode", "downtime"),
    [
        ("2012 R2", "2022", "domain", "all"),
        ("2012 R2", "2019", "domain", "none"),
        ("2012", "2019", "domain", "all"),
        ("2016", "2025", "workgroup", "all"),
    ],
)
def test_migration_stops_the_vms_that_the_new_cluster_cannot_take_live(old, new, mode, downtime):
    today = with_value(sound(windows_server=old, teaming="LBFO").baseline, "directory/mode", mode)
    plan = replace(with_set_teams(replace_servers(start_change(today))), windows_server=new)

    change = change_plan(plan)

    assert change.waves
    assert change.downtime == downtime
