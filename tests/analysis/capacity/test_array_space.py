from planner.engine.analysis.capacity.array_space import array_spaces
from planner.engine.rules.checks.storage.storage import array_too_small
from tests.support.builders import a_plan, a_volume, an_array, storage


def test_used_array_space_includes_volumes_replicas_and_snapshot_reserves():
    arrays = (an_array("A", usable_gib=1000), an_array("B", usable_gib=500, replicates_to="A"))
    volumes = (
        a_volume("V1", array="A", size_gib=400, snapshot_reserve_percent=25),
        a_volume("V2", array="B", size_gib=300, snapshot_reserve_percent=0),
    )

    first, second = array_spaces(storage(a_plan(), type="iscsi", arrays=arrays, volumes=volumes))

    assert (first.volumes_gib, first.copies_gib, first.snapshots_gib) == (400, 300, 100)
    assert (first.spare_gib, second.spare_gib) == (200, 200)


def test_array_free_space_is_unknown_without_snapshot_reserve():
    volumes = (a_volume("V1", size_gib=400),)
    arrays = (an_array("A", usable_gib=1000),)

    (found,) = array_spaces(storage(a_plan(), type="iscsi", arrays=arrays, volumes=volumes))

    assert (found.volumes_gib, found.spare_gib) == (400, None)
    assert found.undecided == (("storage/volumes/V1", "snapshot_reserve_percent"),)


def test_storage_replica_logs_use_space_on_both_arrays():
    source = an_array("A", usable_gib=415, replicates_to="B", replicated_by="storage_replica")
    arrays = (source, an_array("B", usable_gib=500), an_array("C", usable_gib=500))
    volumes = tuple(
        a_volume(name, array="A", size_gib=200, snapshot_reserve_percent=0) for name in ("V1", "V2")
    )
    plan = storage(a_plan(), type="iscsi", arrays=arrays, volumes=volumes)

    assert [each.spare_gib for each in array_spaces(plan)] == [-5, 80, 500]
    assert [each.subject for each in array_too_small(plan)] == ["storage/arrays/A"]
