"""Sizes the volumes for their VMs, and each array or the pool for its volumes."""

from collections.abc import Sequence
from dataclasses import replace
from math import ceil, inf
from typing import Any

from planner.engine.analysis.capacity.array_space import array_spaces, space_limit_gib
from planner.engine.analysis.capacity.storage_need import shares_datastores
from planner.engine.analysis.capacity.storage_pool import pool_space
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import mirror_array, primary_arrays, rooms_of
from planner.engine.core.paths import parts_at
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.running_cluster import least_size
from planner.engine.designer.edit import WHOLE_PLAN, Edit, Values
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.servers import may_resize
from planner.engine.designer.stages.storage import (
    POOL,
    has_new_type,
    shared_volumes,
)
from planner.engine.schema import Drive, StorageArray, Volume
from planner.engine.sizing.pool import DRIVE_SIZES_GIB, MIN_DRIVES, MIRROR_PERCENT, Pool, Resiliency
from planner.engine.sizing.vm_volumes import volume_loads
from planner.engine.sizing.volumes import (
    Sizes,
    array_size_gib,
    least_sizes,
    resiliency_for,
    volume_size_factor,
    volume_sizes,
)

SMALL_VOLUMES_GIB = 2  # for the witness and for later cluster validation
VM_SIZES = ("vms/*/count", "vms/*/memory_gib", "vms/*/disks/*/size_gib")
VM_VOLUMES = ("vms/*/disks/*/volume", "vms/*/more_volumes")
DRIVES = ("nodes/*/drives/*/count", "nodes/*/drives/*/size_gib")
USABLE = "storage/arrays/*/usable_gib"
STORAGE_SIZES = ("storage/volumes/*/size_gib", "storage/volumes/*/resiliency", USABLE, *DRIVES)


@stage(
    reads=[
        *VM_SIZES,
        *VM_VOLUMES,
        *STORAGE_SIZES,
        "capacity",
        "scenario",
        "sites/*",
        "windows_server",
        "storage/type",
        "storage/volumes/*/array",
        "storage/arrays/*/free_gib",
        "storage/arrays/*/owned",
    ],
    fills=STORAGE_SIZES,
)
def size_storage(plan: Plan, edit: Edit) -> Plan:
    if not (may_resize(plan, edit) and edit.designs(WHOLE_PLAN)):
        return plan
    volumes_by_array = by_key((volume.array or "", volume) for volume in shared_volumes(plan))
    for array_name, volumes in volumes_by_array.items():
        if array := plan.array_by_name.get(array_name.casefold()):
            plan = _size_array(plan, edit, array, volumes)
        elif plan.storage.type == POOL and len(plan.nodes) > 1:
            plan = _size_pool(plan, edit, volumes)
    return plan


@stage(reads=["storage/type"])
def fit_new_pool(plan: Plan, edit: Edit) -> Plan:
    """Fit a new pool to volumes that keep their sizes. A running cluster's drives stay."""
    is_new_pool = plan.storage.type == POOL and len(plan.nodes) > 1 and has_new_type(plan, edit)
    if not is_new_pool or may_resize(plan, edit):
        return plan
    pool = _pool_of(plan)
    total_gib = _total_gib(shared_volumes(plan))
    resiliency = pool.resiliency(total_gib)

    def volume_values(volume: Volume) -> Values:
        return {} if volume.array or volume.resiliency else resiliency_values(resiliency)

    plan = edit.suggest(plan, "storage/volumes/*", volume_values, fill_empty=True)
    if plan.is_existing:
        return plan
    return _suggest_drives(plan, edit, pool.drives(resiliency, total_gib))


def pool_fits(plan: Plan) -> bool:
    pool = pool_space(plan)
    return pool is not None and not pool.undecided and pool.spare_gib >= 0


def arrays_fit(plan: Plan) -> bool:
    return all(space.spare_gib is not None and space.spare_gib >= 0 for space in array_spaces(plan))


def fixed_sizes(volumes: Sequence[Volume], edit: Edit) -> Sizes:
    """Return the size of each volume that the designer may not resize."""
    return {
        volume.name: volume.size_gib or 0
        for volume in volumes
        if not edit.may_write("storage", "volumes", volume.name, "size_gib")
    }


def resiliency_values(resiliency: Resiliency) -> Values:
    is_parity = resiliency.endswith("mirror_accelerated_parity")
    return {"resiliency": resiliency, "mirror_percent": MIRROR_PERCENT if is_parity else None}


def _total_gib(volumes: Sequence[Volume]) -> float:
    return sum(volume.size_gib or 0 for volume in volumes)


def _size_volumes(
    plan: Plan,
    edit: Edit,
    volumes: Sequence[Volume],
    limit_gib: float,
    *,
    may_grow_later: bool = False,
) -> tuple[Plan, float]:
    """Return the plan with these volumes resized, and their total size in GiB."""
    loads = volume_loads(plan.vms, (volume.name for volume in volumes))
    size_factor = volume_size_factor(plan)
    if may_grow_later and sum(loads.values()) > limit_gib:
        size_factor = 1  # The shortfall is then only what the data lacks.
    sizes = volume_sizes(loads, size_factor, fixed_sizes(volumes, edit), limit_gib)
    plan = edit.suggest(
        plan,
        "storage/volumes/*",
        lambda volume: {"size_gib": sizes.get(volume.name, volume.size_gib)},
    )
    return plan, sum(sizes.values())


def _size_array(plan: Plan, edit: Edit, array: StorageArray, volumes: Sequence[Volume]) -> Plan:
    volume_names = {volume.name for volume in volumes}
    other_volumes = [
        volume
        for volume in plan.storage.volumes
        if volume.array in (None, array.name) and volume.name not in volume_names
    ]
    other_gib = max(SMALL_VOLUMES_GIB, _total_gib(other_volumes))
    may_grow = edit.may_write("storage", "arrays", array.name, "usable_gib")
    limit_gib = inf if may_grow or not array.usable_gib else array.usable_gib - other_gib
    is_purchase = may_grow and not (plan.is_existing or array.owned)
    if is_purchase:  # Round once. The volumes are equal and round only if that costs nothing.
        ordered_gib = _ordered_gib(plan, edit, array)
        limit_gib = (ordered_gib - other_gib) / _snapshot_factor(volumes)
    if not plan.is_existing and (free_gib := space_limit_gib(plan, array)) is not None:
        limit_gib = min(limit_gib, free_gib - other_gib)
    plan, volumes_gib = _size_volumes(
        plan, edit, volumes, limit_gib, may_grow_later=shares_datastores(plan, array)
    )

    snapshots_gib = sum(
        (volume.size_gib or 0) * (volume.snapshot_reserve_percent or 0) / 100
        for volume in plan.storage.volumes
        if volume.array == array.name
    )
    taken_gib = volumes_gib + snapshots_gib + other_gib
    usable_gib: float = ceil(taken_gib / 1024) * 1024
    if is_purchase:
        usable_gib = ordered_gib if taken_gib <= ordered_gib else array_size_gib(taken_gib)
    elif plan.is_change and may_grow and usable_gib != array.usable_gib:  # A stored size stays.
        usable_gib = array_size_gib(taken_gib)
    least_gib = least_size(plan, edit, USABLE) if len(primary_arrays(plan)) == 1 else 0
    values = {"usable_gib": max(usable_gib, least_gib)}
    copies = (array, mirror_array(plan))
    return edit.suggest(plan, "storage/arrays/*", lambda other: values if other in copies else {})


def _least_gib(plan: Plan, edit: Edit, volumes: Sequence[Volume]) -> float:
    """Return the total size of volumes that are each sized for their own VMs."""
    loads = volume_loads(plan.vms, (volume.name for volume in volumes))
    sizes = {**least_sizes(loads, volume_size_factor(plan)), **fixed_sizes(volumes, edit)}
    return sum(sizes.values())


def _suggested_gib(plan: Plan, edit: Edit, array: StorageArray) -> int:
    volumes = [volume for volume in plan.storage.volumes if volume.array in (None, array.name)]
    csvs = [volume for volume in volumes if volume.purpose == "csv"]
    other_gib = max(SMALL_VOLUMES_GIB, _total_gib(volumes) - _total_gib(csvs))
    return array_size_gib(_least_gib(plan, edit, csvs) * _snapshot_factor(csvs) + other_gib)


def _snapshot_factor(volumes: Sequence[Volume]) -> float:
    return 1 + max((volume.snapshot_reserve_percent or 0 for volume in volumes), default=0) / 100


def _ordered_gib(plan: Plan, edit: Edit, array: StorageArray) -> float:
    """Return the suggested capacity, or a larger stored one unless the edit lowers the former."""
    suggested_gib, stored_gib = _suggested_gib(plan, edit, array), array.usable_gib or 0
    before, former = edit.before, edit.former("storage", "arrays", array.name)
    if stored_gib <= suggested_gib or former is None or former.owned or before.is_existing:
        return suggested_gib
    is_lowered = suggested_gib < _suggested_gib(before, Edit(before, before), former)
    return suggested_gib if is_lowered else stored_gib


def _size_pool(plan: Plan, edit: Edit, volumes: Sequence[Volume]) -> Plan:
    pool = _pool_with_fixed_drives(plan, edit)
    if wanted_gib := edit.answers.get("usable_gib"):
        pool = replace(pool, wanted_gib=wanted_gib)
    elif not (pool.count and pool.size_gib):
        pool = replace(pool, wanted_gib=_formerly_requested_gib(edit.before, len(plan.nodes)))
    resiliency = _choose_resiliency(plan, edit, pool, volumes[0])
    volume_names = {volume.name for volume in volumes}

    def volume_values(volume: Volume) -> Values:
        if volume.name not in volume_names:
            return {}
        is_new_in_pool = not volume.resiliency and edit.changed(plan, "storage/type")
        if is_new_in_pool or edit.may_write("storage", "volumes", volume.name, "resiliency"):
            return resiliency_values(resiliency)
        return {}

    draft = edit.suggest(plan, "storage/volumes/*", volume_values, fill_empty=True)
    limit_gib = pool.max_volumes_gib(resiliency)
    if not (plan.is_existing or pool.count or pool.size_gib):  # Round sizes never add a drive.
        pool = replace(pool, wanted_gib=_pool_gib(plan, edit, pool, resiliency))
        limit_gib = min(limit_gib, pool.wanted_gib)
    draft, total_gib = _size_volumes(draft, edit, volumes, limit_gib)
    return _suggest_drives(draft, edit, pool.drives(resiliency, total_gib))


def _pool_gib(plan: Plan, edit: Edit, pool: Pool, resiliency: Resiliency) -> int:
    """Return what ``_ordered_gib`` does, for a pool."""

    def usable_gib(drives: Drive) -> int:
        return pool.usable_gib(resiliency, drives.count or 1, drives.size_gib or 0)

    def suggested_gib(plan: Plan, edit: Edit) -> int:
        return usable_gib(pool.drives(resiliency, _least_gib(plan, edit, shared_volumes(plan))))

    gib, before = suggested_gib(plan, edit), edit.before
    is_same_pool = (
        not edit.changed(plan, "nodes/*", "storage/type", *DRIVES) and not before.is_existing
    )
    if not is_same_pool or "usable_gib" in edit.answers or len(plan.nodes[0].drives) != 1:
        return gib
    has_other_copies = any(volume.resiliency != resiliency for volume in shared_volumes(before))
    if has_other_copies or gib < suggested_gib(before, Edit(before, before)):
        return gib
    return max(gib, usable_gib(plan.nodes[0].drives[0]))


def _pool_with_fixed_drives(plan: Plan, edit: Edit) -> Pool:
    """Return the pool, with the number and size of the capacity drives that must stay."""
    values: dict[str, Any] = {}
    for names, drive in parts_at(plan, "nodes/*/drives/*"):
        for field in ("count", "size_gib"):
            value = getattr(drive, field)
            if value and drive.role != "cache" and not edit.may_write(*names, field):
                # A node of a running cluster may be missing a failed drive.
                is_short = plan.is_existing and field == "count" and value < values.get(field, 0)
                if not is_short:
                    values[field] = value
    return replace(_pool_of(plan), **values)


def _choose_resiliency(plan: Plan, edit: Edit, pool: Pool, first_volume: Volume) -> Resiliency:
    """Keep the current resiliency if it was entered, or if the edit makes no other one best."""
    current = first_volume.resiliency
    best = _best_resiliency(plan, pool, edit)
    if edit.is_entered("storage", "volumes", first_volume.name, "resiliency"):
        return current if current in pool.possible_resiliencies else best
    if current in pool.resiliencies and current != best:
        former_pool = _pool_with_fixed_drives(edit.before, Edit(edit.before, edit.before))
        if best == _best_resiliency(edit.before, former_pool, edit):
            return current
    return best


def _best_resiliency(plan: Plan, pool: Pool, edit: Edit) -> Resiliency:
    volumes = shared_volumes(plan)
    if len(pool.resiliencies) == 1 or not volumes:
        return pool.resiliencies[0]
    loads = volume_loads(plan.vms, (volume.name for volume in volumes))
    return resiliency_for(pool, loads, volume_size_factor(plan), fixed_sizes(volumes, edit))


def _suggest_drives(plan: Plan, edit: Edit, capacity_drives: Drive) -> Plan:
    values = {"count": capacity_drives.count, "size_gib": capacity_drives.size_gib}
    return edit.suggest(
        plan, "nodes/*/drives/*", lambda drive: {} if drive.role == "cache" else values
    )


def _pool_of(plan: Plan) -> Pool:
    """Return the pool, with the number and size of its capacity drives if the user entered them."""
    entered_values = {}
    for names, drive in parts_at(plan, "nodes/*/drives/*"):
        for field in ("count", "size_gib"):
            if drive.role != "cache" and not is_assumed(plan, *names, field):
                entered_values[field] = getattr(drive, field)
    return Pool(
        max(2, len(plan.nodes)),
        plan.windows_server,
        in_two_rooms=bool(rooms_of(plan)),
        is_running=plan.is_existing,
        **entered_values,
    )


def _formerly_requested_gib(plan: Plan, node_count: int) -> float:
    """Return the pool capacity that an earlier answer asked for, or 0 if none did.

    The plan has no field for that answer. It shows only as assumed drives that hold more than the
    volumes need.
    """
    pool = _pool_of(plan)
    volumes = shared_volumes(plan)
    has_entered_drives = pool.count or pool.size_gib
    if has_entered_drives or not (volumes and plan.nodes) or len(plan.nodes[0].drives) != 1:
        return 0
    resiliency = volumes[0].resiliency
    if resiliency not in pool.resiliencies:
        return 0
    (drives,) = plan.nodes[0].drives
    was_smallest_pool = (drives.count, drives.size_gib) == (MIN_DRIVES, DRIVE_SIZES_GIB[0])
    if was_smallest_pool and node_count <= len(plan.nodes):
        return 0  # Stored plans have these drives without a request, so never add more for them.
    needed_drives = pool.drives(resiliency, _total_gib(volumes))
    usable_gib = pool.usable_gib(resiliency, drives.count or 1, drives.size_gib or 0)
    needed_gib = pool.usable_gib(resiliency, needed_drives.count or 1, needed_drives.size_gib or 0)
    return usable_gib if usable_gib > needed_gib else 0
