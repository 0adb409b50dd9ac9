"""Running clusters whose volumes are extended, replaced or retired."""

from dataclasses import replace
from functools import cache

from planner.engine.core.paths import change_part, map_parts, with_value
from planner.engine.core.running.baseline import start_change
from tests.documents.change_steps.changes import sound
from tests.recommendation.designs import client_cluster
from tests.support.faults import cluster_with

TWO_TIB = "APP: 2 x 2/8/256; SQL: 2 x 4/16/768"
VOLUME = "storage/volumes/CSV01"


def two_way_mirror(vms="16 x 2/8/520"):
    storage = "S2D, 4 x 3.84 TB NVMe, two-way mirror"
    return sound(storage=storage, storage_cabling=None, witness="cloud", vms=vms)


def with_csvs(plan, **values):
    def change(_, volume):
        return replace(volume, **values) if volume.purpose == "csv" else volume

    return map_parts(plan, "storage/volumes/*", change)


def two_csvs(free_gib=2500, **values):
    plan = with_value(client_cluster(nodes=2), "storage/arrays/*/free_gib", free_gib)
    return with_csvs(plan, **{"size_gib": 2000} | values)


@cache
def on_array(**answers):
    return sound(vms=TWO_TIB, **answers)


@cache
def nested_pool():
    storage = "S2D, 4 x 3.84 TB NVMe"
    return sound(vms=TWO_TIB, storage=storage, storage_cabling="switches", witness="cloud")


def without_volumes(today):
    return with_value(with_value(today, "vms/*/more_volumes", ()), "vms/*/disks/*/volume", None)


def without_disks(today):
    return with_value(without_volumes(today), "vms/*/disks", ())


def extension(used_gib=3800, free_gib=5000, expansion_gib=0):
    """Return a change that adds memory, and 2,000 GiB to a volume of 4,000."""
    today = change_part(cluster_with(), VOLUME, size_gib=4000, used_gib=used_gib)
    today = with_value(today, "storage/arrays/*/usable_gib", 40_000)
    today = with_value(today, "storage/arrays/*/free_gib", free_gib)
    plan = with_value(start_change(today), "nodes/*/memory_gib", 1024)
    plan = with_value(plan, "storage/arrays/*/usable_gib", 40_000 + expansion_gib)
    return change_part(plan, VOLUME, size_gib=6000)
