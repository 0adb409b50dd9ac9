"""Tests that the printed commands find a running cluster's volumes by either of their names."""

import pytest

from planner.engine.designer.changes.planned_changes import replace_array
from tests.build.engineer_on_site import CommandError, EngineerOnSite, as_new
from tests.build.planned import planned
from tests.change_plan.storage_changes import on_array


def rename_resource(engineer, name, new_name):
    cluster = engineer.cluster
    command = f"(Get-ClusterSharedVolume -Name '{name}').Name = '{new_name}'"
    (cluster.folder / "Rename.ps1").write_text(command, "utf-8")
    assert not cluster.start("Rename.ps1", engineer.plan.nodes[0].name)["errors"]


def test_volume_is_found_by_its_folder_unless_that_is_the_name_of_another(delivered):
    engineer = EngineerOnSite(delivered, replace_array(on_array()))
    move = engineer.task("move_storage")
    engineer.carry_out(until=move)
    rename_resource(engineer, "CSV01", "Cluster Disk 7")
    rename_resource(engineer, "CSV02", "CSV01")

    with pytest.raises(CommandError, match="exactly one"):
        engineer.do(move, "remove-volumes")
    rename_resource(engineer, "CSV01", "Cluster Disk 8")
    for task in engineer.overview.tasks[move.number - 1 :]:
        engineer.do(task)

    assert engineer.cluster.built() == planned(as_new(engineer.plan))
