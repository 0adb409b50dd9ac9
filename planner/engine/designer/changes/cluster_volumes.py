"""Decides which volumes a new cluster gets on a kept array, or in its own pool.

The VMs are copied to new volumes if there is room. Otherwise, their volumes keep their names, which
means that they are handed over. The witness and any spare LUN are always new.
"""

from collections.abc import Sequence
from dataclasses import replace
from itertools import count

from planner.engine.analysis.capacity.array_space import unallocated_gib, volumes_by_array
from planner.engine.analysis.capacity.storage_need import interim_sizes
from planner.engine.analysis.new_cluster import (
    can_hand_over,
    inherited_volumes,
    is_new_cluster,
    kept_arrays,
)
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.derived_values import default_vm_path
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.paths import replace_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import renamed_baseline
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.designer.assumptions import with_guesses_of
from planner.engine.designer.changes.new_volumes import (
    space_taken_gib,
    successor_sizes,
    with_new_volumes,
)
from planner.engine.designer.edit import Values
from planner.engine.designer.stages.storage import POOL
from planner.engine.schema import StorageArray, Volume

VOLUMES = ("storage", "volumes")


def with_own_volumes(before: Plan, plan: Plan) -> Plan:
    """Choose the volumes when a cluster becomes a new one, or its use of a kept array changes."""
    old_names = renamed_baseline(plan).volume_by_name
    returned_names = (plan.volume_by_name.keys() - before.volume_by_name.keys()) & old_names.keys()
    if is_new_cluster(before) and _free_spaces(before) == _free_spaces(plan) and not returned_names:
        return plan
    draft = with_volumes_of_today(plan) if is_new_cluster(before) else plan
    values: dict[str, Values] = {
        volume.name: {} for volume in draft.volumes_on(POOL) if volume.name.casefold() in old_names
    }
    for array in kept_arrays(draft):
        values |= _successors_on(draft, array)
    draft = with_new_volumes(draft, values) if values else draft
    # If the decision is the same as before, the user's edits to the volumes stay.
    return plan if draft.volume_by_name.keys() == plan.volume_by_name.keys() else draft


def _free_spaces(plan: Plan) -> dict[str, float | None]:
    today = renamed_baseline(plan)
    return {array.name: unallocated_gib(today, plan, array) for array in kept_arrays(plan)}


def _successors_on(plan: Plan, array: StorageArray) -> dict[str, Values]:
    """Return the size and LUN ID for the successor of each volume that is not handed over."""
    volumes = [
        volume for volume in inherited_volumes(plan, array) if not _is_pass_through(plan, volume)
    ]
    sizes = successor_sizes(plan, volumes)
    if not _has_room(plan, array, volumes):
        volumes = [
            volume for volume in volumes if not can_hand_over(renamed_baseline(plan), volume)
        ]
    used_ids = {
        volume.lun_id for volume in (*plan.storage.volumes, *renamed_baseline(plan).storage.volumes)
    }
    free_ids = (lun_id for lun_id in count(1) if lun_id not in used_ids)
    return {
        volume.name: {
            "size_gib": sizes[volume.name] or None,
            "lun_id": None if volume.lun_id is None else next(free_ids),
        }
        for volume in volumes
    }


def _has_room(plan: Plan, array: StorageArray, volumes: Sequence[Volume]) -> bool:
    """Return whether copies may fit before any growth. If that is unknown, the plan asks."""
    free_gib = _free_spaces(plan)[array.name]
    added = set(volumes_by_array(plan)[array.name.casefold()]) - set(inherited_volumes(plan, array))
    added_gib = sum(volume.size_gib or 0 for volume in added)
    smaller = interim_sizes(plan)
    sizes = {
        name: min(size_gib, smaller.get(name, size_gib))
        for name, size_gib in successor_sizes(plan, volumes).items()
    }
    needed_gib = added_gib + space_taken_gib(volumes, sizes)
    return free_gib is None or needed_gib <= free_gib


def _is_pass_through(plan: Plan, volume: Volume) -> bool:
    disks = disks_by_volume(plan).get(volume.name.casefold(), ())
    return any(disk.format == "pass_through" for _, disk in disks)


def with_volumes_of_today(plan: Plan) -> Plan:
    """Bring back the volumes whose successors were suggested only for a new cluster."""
    today = renamed_baseline(plan)
    has_default_path = plan.host.vm_path == default_vm_path(plan)
    restored = plan
    for index, (new, old) in enumerate(
        zip(plan.storage.volumes, today.storage.volumes, strict=False)
    ):
        if not _is_suggested_successor(plan, new, old):
            continue
        volume = replace(old, presented_to=new.presented_to)
        restored = replace_at(restored, (*VOLUMES, index), volume)
        restored = rename_all_references(restored, "volumes", {new.name: old.name})
        restored = with_guesses_of(today, restored, (*VOLUMES, old.name))
    if has_default_path and restored.volume_by_name.keys() >= today.volume_by_name.keys():
        restored = with_value(restored, "host/vm_path", today.host.vm_path)
    return restored


def _is_suggested_successor(plan: Plan, new: Volume, old: Volume) -> bool:
    return (
        old.name.casefold() not in plan.volume_by_name
        and new.name.casefold() not in renamed_baseline(plan).volume_by_name
        and is_assumed(plan, *VOLUMES, new.name, "name")
        and (new.array, new.purpose, new.resiliency) == (old.array, old.purpose, old.resiliency)
    )
