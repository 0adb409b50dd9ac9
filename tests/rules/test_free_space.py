"""The free space of a running cluster's volumes, and of an array that the client keeps."""

from dataclasses import replace

import pytest

from clusterwright import quick_start
from planner.engine.analysis.capacity.array_space import array_spaces
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.change_plan.shared_space import shortfalls, space_assumptions
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change, without_baseline
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.designer.changes.planned_changes import replace_array
from planner.engine.designer.design import as_entered, design
from planner.engine.recommendation import recommend
from planner.engine.rules import check
from tests.support.edits import edited
from tests.support.purchases import answered
from tests.support.running import running_cluster

ARRAY = "storage/arrays/SAN01"
CSV01 = "storage/volumes/CSV01"
SHORT = "space.array-lacks-free-space"


def enter(plan, place, **values):
    return design(plan, as_entered(plan, edited(plan, place, **values)))


def levels(plan):
    return {
        finding.rule.id: finding.level
        for finding in check(plan).findings
        if finding.rule.id.startswith("space.")
    }


def measured(size_gib, used_gib):
    """Return a cluster whose VMs could fill 2,976 GiB, and whose second volume has room."""
    plan = enter(running_cluster(), "storage/volumes/CSV02", size_gib=4000, used_gib=100)
    return enter(plan, CSV01, size_gib=size_gib, used_gib=used_gib)


def with_vm_count(plan, count):
    return answered(plan, vms=(replace(plan.vms[0], count=count), *plan.vms[1:]))


def migration():
    return quick_start(
        {
            "scenario": "vmware_migration",
            "owned": "storage",
            "storage": "iSCSI, 20 TB",
            "vms": "40 x 2/8/200",
        }
    )


def test_measured_space_overrides_larger_virtual_disks():
    assert levels(measured(1000, 400)) == {}


@pytest.mark.slow
def test_nearly_full_volume_is_extended_although_its_disks_would_fit():
    today = measured(5000, 4600)

    extended = recommend(today).plan

    assert levels(today) == {"space.volume-nearly-full": "risk"}
    assert levels(extended) == {}
    assert extended.storage.volumes[0].size_gib > 5000
    assert volume_spaces(extended)[0].taken_gib == 4600


def test_added_vms_count_in_full_and_avoid_the_full_volume():
    change = start_change(measured(5000, 4600))
    disk = replace(change.vms[0].disks[0], volume=None)
    added = replace(change.vms[0], name="Added", count=1, disks=(disk,), more_volumes=())

    change = answered(change, vms=(*change.vms, added))

    assert [space.taken_gib for space in volume_spaces(change)[:2]] == [4600, 100 + 128]


def test_new_array_is_sized_for_the_measured_data():
    change = replace_array(measured(5000, 4600))

    assert volume_spaces(change)[0].taken_gib == 4600
    assert levels(change) == {}


@pytest.mark.slow
def test_outgrown_guess_gives_a_question_and_a_task():
    change = with_vm_count(start_change(running_cluster()), 36)

    assert set(levels(change).values()) == {"unknown", "advice"}
    assert "space" in [advice.key for advice in recommend(change).changes]


def test_vms_beyond_the_entered_array_are_a_risk_with_guessed_volumes():
    change = with_vm_count(start_change(running_cluster()), 100)

    assert levels(change) == {"space.volume-overfull": "risk"}


@pytest.mark.parametrize("removed", ["CSV01", "CSV02"])
def test_assumed_disks_move_to_the_remaining_volume_of_a_change(removed):
    change = start_change(running_cluster())
    volumes = tuple(volume for volume in change.storage.volumes if volume.name != removed)
    after = without_broken_references(with_value(change, "storage/volumes", volumes))

    plan = design(change, as_entered(change, after))

    assert list(disks_by_volume(plan)) == [volumes[0].name.casefold()]


def test_migration_asks_for_the_free_space_of_a_kept_array():
    assert levels(migration()) == {SHORT: "unknown"}


@pytest.mark.parametrize("free_gib", [0, 5000])
def test_shortfall_on_a_kept_array_is_a_risk_that_an_expansion_resolves(free_gib):
    plan = enter(migration(), ARRAY, free_gib=free_gib)
    (space,) = array_spaces(plan)
    until_vmware_is_retired = {"space.volume-without-reserve": "advice"}

    assert levels(plan) == {SHORT: "risk"} | until_vmware_is_retired
    assert space.spare_gib == free_gib - space.volumes_gib
    assert levels(recommend(plan).plan) == until_vmware_is_retired


def test_suggested_volumes_fit_into_the_free_space():
    plan = enter(migration(), ARRAY, free_gib=11_000)

    assert array_spaces(migration())[0].volumes_gib > 11_000 >= array_spaces(plan)[0].volumes_gib
    assert SHORT not in levels(plan)


@pytest.mark.parametrize(("added_gib", "is_short"), [(0, False), (500, False), (501, True)])
def test_change_needs_free_space_only_for_what_it_adds(added_gib, is_short):
    today = enter(measured(3000, 400), ARRAY, free_gib=500)

    change = enter(start_change(today), CSV01, size_gib=3000 + added_gib)

    assert (SHORT in levels(change)) == is_short


def test_replacement_array_does_not_inherit_the_free_space():
    today = enter(measured(3000, 400), ARRAY, free_gib=0)

    change = enter(enter(start_change(today), ARRAY, replacement=True), CSV01, size_gib=4000)

    assert levels(change) == {}
    assert without_baseline(change).storage.arrays[0].free_gib is None


@pytest.mark.parametrize(("free_gib", "is_short"), [(1000, True), (6000, False)])
def test_second_cluster_must_fit_into_the_free_space(free_gib, is_short):
    today = enter(running_cluster(), ARRAY, free_gib=free_gib)

    assert bool(list(shortfalls(today, today, ()))) == is_short
    assert list(space_assumptions(today, today, ())) == []
