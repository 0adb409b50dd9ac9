"""Finds the storage that rules out building a cluster one host at a time."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import (
    ArraySpace,
    added_gib,
    array_spaces,
    available_gib,
    is_calculated_minimum,
    volumes_by_array,
)
from planner.engine.analysis.spare_lun import unused_lun
from planner.engine.change_plan.new_cluster.host_moves import host_moves
from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import added_capacity_gib
from planner.engine.core.text.formatting import join_names, storage_size

SPARE_LUN_GIB = 1


def storage_obstacles(plan: Plan) -> Iterator[str]:
    if unsuitable := list(_unsuitable_target(plan)):
        yield from unsuitable
        return
    for space in array_spaces(plan):
        yield from _full_array(plan, space)
    yield from _small_volumes(plan)


def needed_space_gib(plan: Plan, space: ArraySpace) -> float:
    """Return the space for the new volumes, and for a temporary spare LUN if none is planned."""
    has_luns = space.assigned_gib and plan.type_of(space.array) != "smb"
    return added_gib(plan, space) + (SPARE_LUN_GIB if has_luns and not unused_lun(plan) else 0)


def _unsuitable_target(plan: Plan) -> Iterator[str]:
    on_nodes = [array.name for array in hosted_arrays(plan)]
    if plan.storage.type == "storage_spaces_direct":
        on_nodes.append("Storage Spaces Direct")
    if on_nodes:
        yield (
            f"The cluster's storage ({join_names(on_nodes)}) uses the nodes' own drives, and "
            "Clusterwright does not plan how to build that one host at a time. Choose an external "
            "array or a file server on the Storage step, or plan new servers for all nodes."
        )
    elif not plan.storage.volumes or not (plan.storage.type or plan.storage.arrays):
        yield (
            "The plan has no shared storage that could take the VMs before their host is erased. "
            "On the Storage step, choose an array or a file server with at least one volume."
        )
    for array in plan.storage.arrays:
        if array.persistent_reservations is False and plan.type_of(array) != "smb":
            yield (
                f"{array.name} cannot hold cluster disks, because it lacks SCSI-3 persistent "
                "reservations. Plan an array that supports them."
            )


def _full_array(plan: Plan, space: ArraySpace) -> Iterator[str]:
    array = space.array
    needed_gib, free_gib = needed_space_gib(plan, space), available_gib(plan, array)
    if free_gib is not None:
        if needed_gib > free_gib:
            expansion = " after its expansion" if added_capacity_gib(array) else ""
            yield (
                f"{array.name} is {storage_size(needed_gib - free_gib)} short. The new volumes "
                f"need {storage_size(needed_gib)} beside all of the existing data, but it has "
                f"{storage_size(free_gib)} free{expansion}. Free up that space, expand "
                f"{array.name}, or plan new storage."
            )
        return
    is_thin = any(volume.thin for volume in volumes_by_array(plan)[array.name.casefold()])
    if array.usable_gib is None or is_calculated_minimum(plan, array) or is_thin:
        return
    if needed_gib > array.usable_gib:
        yield (
            f"{array.name} is at least {storage_size(needed_gib - array.usable_gib)} short. The "
            f"new volumes need {storage_size(needed_gib)}, but its whole capacity is "
            f"{storage_size(array.usable_gib)}. Plan more capacity on the Storage step."
        )


def _small_volumes(plan: Plan) -> Iterator[str]:
    sizes = [volume.size_gib for volume in plan.storage.volumes if volume.purpose != "witness"]
    if None in sizes:
        return
    data_gib = sum(move.member.data_gib for move in host_moves(plan))
    missing_gib = data_gib - sum(filter(None, sizes))
    if missing_gib > 0:
        yield (
            f"The planned volumes are at least {storage_size(missing_gib)} too small for the "
            f"VMs' {storage_size(data_gib)} of data, so the hosts cannot all be emptied. Enlarge "
            "the volumes."
        )
