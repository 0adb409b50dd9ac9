"""Tests how the VMs reach a new cluster on an array with little free space."""

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.shared_space import short_for_copies
from planner.engine.core.text.formatting import gib
from planner.engine.documents.build_steps.migration.beside_cluster import built_plan
from planner.engine.documents.change_steps import task_steps
from tests.change_plan.replacements import replacement
from tests.support.running import running_cluster


def with_free_space(free_gib):
    return replacement(
        vms="Ledger: 1 x 8/48/2800; Shop: 12 x 2/8/160",
        storage="iSCSI, 20 TB",
        volumes={"Data1": "4 TiB, 30% free", "Data2": "3 TiB, 35% free"},
        array_free=f"{free_gib} GiB",
    )


def sizes(plan):
    return {volume.name: volume.size_gib for volume in plan.storage.volumes}


def test_volumes_start_small_and_grow_after_the_old_ones_are_deleted():
    plan = with_free_space(6500)

    change = change_plan(plan)

    *_, retirement, extension = change.tasks
    assert (change.downtime, change.shortfalls) == ("none", ())
    assert (retirement.kind, extension.kind) == ("retire_cluster", "extend_volumes")
    assert 2800 + 12 * 160 < sum(sizes(built_plan(plan)).values()) <= 6500
    assert sizes(extension.before) == sizes(built_plan(plan))
    assert sizes(extension.after) == sizes(plan)
    new_nodes = {node.name for node in plan.nodes}
    assert {node for step in task_steps(plan, extension) for node in step.nodes} == new_nodes


def test_handover_names_exactly_the_space_that_would_avoid_it():
    change = change_plan(with_free_space(2000))
    old, new = change.tasks[0].after, change.tasks[-1].after

    (missing_gib,) = (space.missing_gib for space in short_for_copies(old, new, ()))

    assert gib(missing_gib) in change.waves[0].summary
    assert change_plan(with_free_space(2000 + missing_gib)).downtime == "none"
    assert change_plan(with_free_space(1999 + missing_gib)).stops_vms


def test_handover_gives_no_figure_without_entered_volumes_or_free_space():
    today = running_cluster(vms="20 x 2/8/256", storage="iSCSI, 12 TB", windows_server="2016")
    plan = clusterwright.changes(today, replace=["servers"], windows_server="2025").plan

    summary = change_plan(plan).waves[0].summary

    assert "Enter the free space of SAN01" in summary
    assert "GiB more" not in summary


def test_large_vm_with_a_volume_to_itself_is_not_the_pilot():
    pilot, last = change_plan(with_free_space(2000)).vm_moves

    assert pilot.is_pilot
    assert "Ledger" in last.vms
