"""Tests that VMs with an old configuration version are updated before they meet a new host."""

from dataclasses import replace

import pytest

from planner.engine.as_built import compare_with_cluster
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.states import edited
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.change_steps.procedures import procedure
from planner.engine.importers.cluster_report import new_plan
from tests.change_plan.new_cluster.moves import old_cluster, replaced
from tests.change_plan.second_opinion import objections
from tests.importers.cluster_reports import VM, read_edited

pytestmark = pytest.mark.slow

CHANGES = {
    "upgrade": lambda today: replace(start_change(today), windows_server="2022"),
    "new node": lambda today: replace(add_node(start_change(today)), windows_server="2022"),
    "replacement": lambda today: replaced(today, "array"),
}


def today_with_versions(windows, files, others):
    today = old_cluster(windows) if windows == "2012 R2" else old_cluster(windows, teaming="SET")
    today = with_value(today, "vms/*/configuration_version", others)
    return edited(today, {("vms", "Files", "configuration_version"): files})


def updates(change):
    return [task for task in change.tasks if task.kind == "update_vm_versions"]


def asks_for_versions(change):
    return any(check.key == "vm-versions" for check in change.confirmations)


@pytest.mark.parametrize(
    ("text", "version"), [("5.0", 5), ("10.0", 10), (None, None), ("0.0", None), ("nan", None)]
)
def test_version_is_read_from_the_report(text, version):
    assert new_plan(read_edited({f"{VM}/Version": text})).vms[0].configuration_version == version


def test_updated_version_is_no_drift():
    plan = new_plan(read_edited({f"{VM}/Version": "5.0"}))

    assert not compare_with_cluster(plan, read_edited({f"{VM}/Version": "9.0"})).deviations


@pytest.mark.parametrize("name", CHANGES)
@pytest.mark.parametrize(("windows", "others"), [("2019", 8), ("2016", None)])
def test_only_the_old_vm_stops_before_any_new_host_takes_vms(name, windows, others):
    plan = CHANGES[name](today_with_versions(windows, 5, others))

    change = change_plan(plan)

    (update,) = updates(change)
    assert (update.downtime, update.stopped_vms) == ("some", ("Files",))
    (host_version,) = update.before.node_versions
    assert host_version in ("2016", "2019")
    assert not any(task.kind == "move_vms" for task in change.tasks[: update.number])
    assert ("HwThreadCountPerCore" in str(list(procedure(plan, update)))) == (
        host_version == "2019"
    )
    assert asks_for_versions(change) == (others is None)
    assert objections(change) == []


@pytest.mark.parametrize("name", ["upgrade", "replacement"])
@pytest.mark.parametrize("version", [8, None])
def test_check_on_site_remains_only_while_a_version_is_unknown(name, version):
    change = change_plan(CHANGES[name](today_with_versions("2019", version, 9)))

    assert (updates(change), asks_for_versions(change)) == ([], version is None)


def test_vms_that_are_recreated_or_stay_below_2022_need_no_update():
    upgrade = replace(start_change(today_with_versions("2016", 5, 5)), windows_server="2019")

    for plan in (upgrade, replaced(today_with_versions("2012 R2", 5, 5), "array")):
        change = change_plan(plan)
        assert change.tasks
        assert (updates(change), asks_for_versions(change)) == ([], False)
