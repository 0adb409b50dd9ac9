"""Replaces volumes of a running cluster with new ones, to which the VMs' disks then move."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from planner.engine.analysis.capacity.volume_space import corrected_loads
from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.derived_values import default_vm_path
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.paths import Names, path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import successor_name
from planner.engine.designer.assumptions import assume_changes, with_entered
from planner.engine.designer.edit import Values
from planner.engine.schema import Volume
from planner.engine.sizing.vm_volumes import volume_loads
from planner.engine.sizing.volumes import Sizes, least_sizes, volume_size_factor


def successor_sizes(plan: Plan, volumes: Sequence[Volume]) -> Sizes:
    """Return the size that each volume needs for its VMs' growth, and at least that of today."""
    loads = volume_loads(plan.vms, (volume.name for volume in volumes if volume.purpose == "csv"))
    loads = corrected_loads(plan, loads)
    needs = least_sizes(loads, volume_size_factor(plan)) if any(loads.values()) else {}
    return {volume.name: max(volume.size_gib or 0, needs.get(volume.name, 0)) for volume in volumes}


def space_taken_gib(volumes: Sequence[Volume], sizes: Sizes) -> float:
    """Return the space that volumes of these sizes take with their snapshots."""
    return sum(
        sizes[volume.name] * (1 + (volume.snapshot_reserve_percent or 0) / 100)
        for volume in volumes
    )


def with_new_volumes(plan: Plan, values_by_volume: Mapping[str, Values]) -> Plan:
    """Replace each named volume with a copy that has a name of its own and these values."""
    volumes = list(plan.storage.volumes)
    taken = [volume.name for volume in (*volumes, *(plan.baseline or plan).storage.volumes)]
    new_names = {}
    # A volume may hold more than the plan's VMs, so the designer must not shrink it later.
    sizes: dict[Names, float | None] = {}
    for index, old in enumerate(volumes):
        if old.name in values_by_volume:
            is_installed = old.name.casefold() in (plan.baseline or plan).volume_by_name
            name = successor_name(old.name, taken) if is_installed else old.name
            taken.append(name)
            new_names[old.name] = name
            volumes[index] = replace(old, name=name, mount_point=None, **values_by_volume[old.name])
            sizes["storage", "volumes", name, "size_gib"] = volumes[index].size_gib
            plan = remove_accepted(plan, path("storage", "volumes", old.name))

    draft = assume_changes(plan, with_value(plan, "storage/volumes", tuple(volumes)))
    draft = rename_all_references(with_entered(draft, sizes), "volumes", new_names)
    # A CSV's folder need not be named after it, so any such folder may be on a replaced volume.
    folders = (plan.host.vm_path or "").casefold().split("\\")
    if any(name.casefold() in folders for name in ("ClusterStorage", *new_names)):
        draft = with_value(draft, "host/vm_path", default_vm_path(draft))
    return draft
