"""Compares VMs that the plan spreads across volumes with the volume where each one belongs."""

import json
from collections import Counter
from collections.abc import Iterable, Mapping

from planner.core.vms import additional_volumes
from planner.importers.cluster_report.reading import Part
from planner.plan_json import part_from_document
from planner.schema import Vm


def planned_by_name(row: Part, names: Iterable[str]) -> dict[str, Part]:
    """Return the plan's VM entry ``row`` for each of its VMs, with the disks on that VM's volume.

    The number in a VM's name decides its turn, so a VM that has become an entry of its own does not
    shift the others.
    """
    if not row.get("more_volumes"):
        return dict.fromkeys(names, row)
    turns = [row["disks"]] + [
        [disk | {"volume": volume} for disk in row["disks"]]
        for volume in additional_volumes(part_from_document(Vm, row))
    ]
    planned = {}
    for name in names:
        index = 0 if name == row["name"] else int(name.rpartition("-")[2]) - 1
        planned[name] = row | {"disks": turns[index % len(turns)], "more_volumes": []}
    return planned


def as_row(row: Part, planned: Mapping[str, Part], actual: dict[str, Part]) -> dict[str, Part]:
    """Return the ``actual`` entry of each VM in the form in which it can stand for ``row``.

    A VM on its ``planned`` volume gets the volumes of the row, so that it equals the other VMs. If
    more VMs are equal without that, the cluster does not spread them, and ``actual`` is returned.
    """
    if not row.get("more_volumes"):
        return actual
    spread = {name: _with_volumes_of(row, planned[name], vm) for name, vm in actual.items()}
    return max(spread, actual, key=_most_alike)


def _with_volumes_of(row: Part, planned: Part, actual: Part) -> Part:
    """Return ``actual`` with the volumes of ``row``, unless a disk is not where it was planned."""
    expected, row_volumes = _volume_by_disk(planned), _volume_by_disk(row)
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


def _most_alike(vms: dict[str, Part]) -> int:
    return max(Counter(json.dumps(vm, sort_keys=True) for vm in vms.values()).values())
