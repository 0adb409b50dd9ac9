"""Compares VMs that the plan spreads across volumes with the volume where each one belongs."""

import json
from collections import Counter
from collections.abc import Iterable, Mapping

from planner.core.vms import additional_volumes
from planner.importers.cluster_report.reading import Part
from planner.plan_json import part_from_document
from planner.schema import Vm


def planned_by_name(row: Part, names: Iterable[str]) -> dict[str, Part]:
    """Return a copy of the VM entry ``row`` for each of its VMs, with that VM's volume.

    An entry with ``more_volumes`` assigns its VMs to volumes round-robin: WEB-1 to the first, WEB-2
    to the second, and so on. The number in the name decides, so a missing VM shifts no others.
    """
    if not row.get("more_volumes"):
        return dict.fromkeys(names, row)
    disk_layouts = [row["disks"]]
    for volume in additional_volumes(part_from_document(Vm, row)):
        disk_layouts.append([disk | {"volume": volume} for disk in row["disks"]])
    planned = {}
    for name in names:
        number = 1 if name == row["name"] else int(name.rpartition("-")[2])
        disks = disk_layouts[(number - 1) % len(disk_layouts)]
        planned[name] = row | {"disks": disks, "more_volumes": []}
    return planned


def undo_spreading(
    row: Part, planned: Mapping[str, Part], actual: dict[str, Part]
) -> dict[str, Part]:
    """Reverse ``planned_by_name`` for the ``actual`` VMs, so that they can share one entry again.

    Each VM that is on its planned volume gets the volumes of ``row`` back.
    """
    if not row.get("more_volumes"):
        return actual
    restored = {name: _with_volumes_of(row, planned[name], vm) for name, vm in actual.items()}
    if _count_identical(restored) < _count_identical(actual):
        return actual  # The cluster does not spread these VMs.
    return restored


def _with_volumes_of(row: Part, planned: Part, actual: Part) -> Part:
    """Return ``actual`` with the volumes of ``row``, unless a disk is not where it was planned."""
    expected = _volume_by_disk(planned)
    row_volumes = _volume_by_disk(row)
    if any(
        expected.get(disk["name"], disk["volume"]) != disk["volume"] for disk in actual["disks"]
    ):
        return actual
    disks = [
        disk | {"volume": row_volumes.get(disk["name"], disk["volume"])} for disk in actual["disks"]
    ]
    return actual | {"disks": disks, "more_volumes": row["more_volumes"]}


def _volume_by_disk(vm: Part) -> dict[str, str | None]:
    return {disk["name"]: disk["volume"] for disk in vm["disks"]}


def _count_identical(vms: dict[str, Part]) -> int:
    """Return the size of the largest group of identical VMs."""
    counts = Counter(json.dumps(vm, sort_keys=True) for vm in vms.values())
    return max(counts.values())
