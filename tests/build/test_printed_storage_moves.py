"""Tests that run the printed commands for replacing volumes on a simulated cluster."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import add_node, replace_array
from tests.build.engineer_on_site import CommandError, EngineerOnSite, as_new
from tests.build.planned import planned
from tests.change_plan.schedule.dated_work import batches_of, new_array
from tests.change_plan.storage_changes import nested_pool, on_array, two_way_mirror, without_disks


def before_the_move(delivered, today):
    """Build a cluster, and follow a plan for a new array that lists no virtual disks."""
    engineer = EngineerOnSite(delivered, replace_array(today))
    engineer.plan = replace_array(without_disks(today))
    engineer.overview = change_plan(engineer.plan)
    move = engineer.task("move_storage")
    engineer.carry_out(until=move)
    return engineer, move


def test_vms_that_the_plan_cannot_locate_end_up_on_the_new_array(delivered):
    engineer, move = before_the_move(delivered, on_array())

    for task in engineer.overview.tasks[move.number - 1 :]:
        engineer.do(task)

    assert engineer.cluster.built() == planned(as_new(replace_array(on_array())))
    assert engineer.degradations() == []


def test_batches_bring_every_vm_to_the_new_array(delivered):
    plan = new_array(vms="App: 3 x 2/4/1500", windows_server="2022")
    engineer = EngineerOnSite(delivered, plan)

    engineer.carry_out()

    assert len(batches_of(plan)) == 3
    assert engineer.cluster.built() == planned(as_new(plan))


def test_vm_that_spans_two_volumes_is_not_merged_into_one(delivered):
    (disk,) = on_array().vms[-1].disks
    disks = (replace(disk, volume="CSV01"), replace(disk, name="Logs", volume="CSV02"))
    today = change_part(on_array(), "vms/SQL", disks=disks, more_volumes=())
    engineer, move = before_the_move(delivered, today)

    with pytest.raises(CommandError, match=r"A VM uses .*CSV01"):
        engineer.do(move)


def test_volume_with_the_configuration_store_stays_in_the_cluster(delivered):
    engineer, move = before_the_move(delivered, on_array())
    resource = {
        "Name": "Cluster-WMI für virtuelle Computer",
        "Type": "Virtual Machine Cluster WMI",
        "Parameters": {"ConfigStoreRootPath": r"C:\ClusterStorage\CSV02\Hyper-V"},
    }
    engineer.cluster.ask("work", name="Add-CoreResource", arguments=resource)

    with pytest.raises(CommandError, match=r"CSV02, because it holds the configuration store"):
        engineer.do(move)


def test_nested_volumes_are_replaced_once_the_pool_has_rebalanced(delivered):
    engineer = EngineerOnSite(delivered, add_node(nested_pool()))
    move = engineer.task("move_storage")
    engineer.carry_out(until=move)

    with pytest.raises(CommandError, match="CSV01 is still in the cluster"):
        engineer.do(move, "delete-volumes")
    engineer.cluster.ask("set", name="IsRebalancing", value=True)
    with pytest.raises(CommandError, match="The pool is busy"):
        engineer.do(move)
    engineer.cluster.ask("set", name="IsRebalancing", value=False)
    for task in engineer.overview.tasks[move.number - 1 :]:
        engineer.do(task)

    assert engineer.cluster.built() == planned(as_new(engineer.plan))


def test_volumes_get_a_new_resiliency_under_their_old_names(delivered):
    today = with_value(two_way_mirror("4 x 2/8/120"), "storage/volumes/*/size_gib", 1024)
    plan = with_value(start_change(today), "storage/volumes/*/resiliency", "nested_two_way_mirror")
    engineer = EngineerOnSite(delivered, plan)

    engineer.carry_out()

    assert engineer.cluster.built()["volumes"] == [
        rf"Cluster Virtual Disk ({name}): C:\ClusterStorage\{name}-2" for name in ("CSV01", "CSV02")
    ]
