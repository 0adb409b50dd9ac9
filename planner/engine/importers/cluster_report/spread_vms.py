"""Compares VMs that the plan spreads across volumes with the volume where each one belongs.

A VM entry in the plan stands for several identical VMs. If it spreads them across volumes, they
differ in their volume by design. ``planned_by_name`` therefore gives each VM its own volume before
the comparison, and ``undo_spreading`` removes that difference afterward.
"""

import json
from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

from planner.engine.core.workload.vms import additional_volumes
from planner.engine.importers.cluster_report.reading import Part
from planner.engine.plan_json import part_from_document
from planner.engine.schema import Vm


def planned_by_name(entry: Part, names: Iterable[str]) -> dict[str, Part]:
    """Return a copy of the VM entry ``entry`` for each of its VMs, with that VM's volume.

    An entry with ``more_volumes`` assigns its VMs to volumes round-robin: WEB-1 to the first, WEB-2
    to the second, and so on. The number in the name decides, so a missing VM shifts no others.
    """
    if not entry.get("more_volumes"):
        return dict.fromkeys(names, entry)
    disk_layouts = [entry["disks"]]
    for volume in additional_volumes(part_from_document(Vm, entry)):
        disk_layouts.append([disk | {"volume": volume} for disk in entry["disks"]])
    planned: dict[str, Any] = {}
    for name in names:
        number = 1 if name == entry["name"] else int(name.rpartition("-")[2])
        disks = disk_layouts[(number - 1) % len(disk_layouts)]
        planned[name] = entry | {"disks": disks, "more_volumes": []}
    return planned


def undo_spreading(
    entry: Part, planned: Mapping[str, Part], actual: dict[str, Part]
) -> dict[str, Part]:
    """Reverse ``planned_by_name`` for the ``actual`` VMs, so that they can share one entry again.

    Each VM that is on its planned volume gets the volumes of ``entry`` back.
    """
    if not entry.get("more_volumes"):
        return actual
    restored = {name: _with_volumes_of(entry, planned[name], vm) for name, vm in actual.items()}
    # If more VMs were identical as reported, the cluster does not spread them. For example, they
    # are all on the first volume.
    if _count_identical(restored) < _count_identical(actual):
        return actual
    return restored


def _with_volumes_of(entry: Part, planned: Part, actual: Part) -> Part:
    """Return ``actual`` with the entry's volumes, unless a disk is not where it was planned."""
    planned_volumes = _volume_by_disk(planned)
    entry_volumes = _volume_by_disk(entry)
    disks = []
    for disk in actual["disks"]:
        name = disk["name"]
        if name in planned_volumes and disk["volume"] != planned_volumes[name]:
            return actual
        disks.append(disk | {"volume": entry_volumes.get(name, disk["volume"])})
    return actual | {"disks": disks, "more_volumes": entry["more_volumes"]}


def _volume_by_disk(vm: Part) -> dict[str, str | None]:
    return {disk["name"]: disk["volume"] for disk in vm["disks"]}


def _count_identical(vms: dict[str, Part]) -> int:
    """Return the size of the largest group of identical VMs."""
    counts = Counter(json.dumps(vm, sort_keys=True) for vm in vms.values())
    return max(counts.values())
