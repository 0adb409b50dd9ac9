"""Finds the volume in the plan that holds a VM's disk."""

import re
from typing import Any

from planner.engine.importers.cluster_report.platform import resource_values, resources
from planner.engine.importers.cluster_report.reading import (
    Reading,
    find_by_name,
    free_name,
    gib,
    identifier,
)
from planner.engine.importers.cluster_report.report import Answers

SHARED_FOLDER = re.compile(r"[a-z]:\\clusterstorage\\(?P<folder>[^\\]+)", re.IGNORECASE)
SHARE = re.compile(r"\\\\(?P<server>[^\\]+)\\(?P<share>[^\\]+)")


def is_local(path: str) -> bool:
    """Return whether a path is on a node's local drive rather than on a CSV or file share."""
    return not SHARED_FOLDER.match(path) and not SHARE.match(path)


def volume_of_path(reading: Reading, path: str) -> str | None:
    """Return the name of the plan's volume that contains the file at ``path``, or None.

    If the plan is being created from the report and the file is on a share that is not listed yet,
    a volume is added for that share.
    """
    match = SHARED_FOLDER.match(path)
    if match:
        folder = match["folder"]
        if name := reading.volumes.get(folder.casefold()):
            return name
        volume = find_by_name(reading.plan["storage"]["volumes"], folder)
        return volume["name"] if volume else None
    share = SHARE.match(path)
    if not share:
        return None
    volumes = reading.plan["storage"]["volumes"]
    server, share_name = share.groups()
    volume = find_by_name(volumes, share_name) or find_by_name(volumes, f"{server}\\{share_name}")
    if volume is None and reading.is_new:
        volume = {
            "name": free_name(share_name, volumes),
            "purpose": "csv",
            "array": _file_server(reading, server),
        }
        volumes.append(volume)
    return volume["name"] if volume else None


def _file_server(reading: Reading, name: str) -> str:
    arrays = reading.plan["storage"]["arrays"]
    server: Any = find_by_name(arrays, name)
    if server is None:
        server = {"name": name, "type": "smb", "ports": []}
        arrays.append(server)
    return str(server["name"])


def raw_disk(reading: Reading, answers: Answers, number: int) -> tuple[str | None, float | None]:
    """Return (volume name in the plan, size in GiB) for a VM's pass-through disk.

    ``number`` is the disk's number on the node whose command output is ``answers``. Either value is
    None if it is unknown.
    """
    for disk in answers.rows("Get-Disk") or ():
        if disk.integer("Number") != number:
            continue
        guid = identifier(disk.text("Guid"))
        for resource in resources(reading, "Physical Disk"):
            if guid and identifier(resource_values(resource).text("DiskIdGuid")) == guid:
                name = reading.volumes.get(resource.folded("Name"))
                return name, gib(disk.number("Size"))
        return None, gib(disk.number("Size"))
    return None, None
