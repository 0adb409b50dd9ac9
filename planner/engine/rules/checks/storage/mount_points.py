"""Rules about the drive letters and folders of cluster disks."""

import re
from collections.abc import Iterator

from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, rule, volume_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import system_drive, witness_volumes
from planner.engine.schema import Volume

MOUNT_FOLDER = re.compile(r"(?P<drive>[a-z]:)\\.*", re.IGNORECASE)


@once_per_plan
def _mount_points(plan: Plan) -> list[tuple[Volume, str]]:
    """Return (volume, normalized drive letter or folder) for each volume with a mount point."""
    return [
        (volume, volume.mount_point.strip().replace("/", "\\").rstrip("\\").casefold())
        for volume in plan.storage.volumes
        if volume.mount_point
    ]


def _has_mount_points(plan: Plan) -> bool:
    """Return whether any volume has a drive letter or mount folder."""
    return bool(_mount_points(plan))


@rule(
    Level.BLOCKER,
    title="Duplicate drive letter or folder",
    why="Two disks cannot use the same drive letter or mount folder at the same time.",
    remedy=(
        "Set “Drive letter or folder” to a unique value for each cluster disk, and use that value "
        "on every node."
    ),
    source=source("DERIVED"),
    applies=_has_mount_points,
)
def taken_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each drive letter or folder that several volumes use or that is the system drive."""
    owners = by_key((mount_point, volume) for volume, mount_point in _mount_points(plan))
    system = (system_drive(plan) or "").casefold()
    for mount_point, volumes in owners.items():
        if mount_point == system:
            for volume in volumes:
                message = (
                    f"{volume.name} uses {volume.mount_point}, which is the system drive on the "
                    "nodes."
                )
                yield Problem(volume_subject(volume), message)
        elif len(volumes) > 1:
            names = join_names(volume.name for volume in volumes)
            message = f"{names} use the same drive letter or folder ({volumes[0].mount_point})."
            yield Problem("storage/volumes", message)


@rule(
    Level.RISK,
    title="Cluster disk mounted on an unsuitable drive",
    why=(
        "A mount folder on a local drive will be missing or contain different data after a "
        "failover, and the witness disk must not host mount points at all."
    ),
    remedy=(
        "Mount the disk in a folder on another cluster disk that has a drive letter and belongs "
        "to the same clustered role."
    ),
    source=source("PRACTICE"),
    applies=_has_mount_points,
)
def below_a_local_drive(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume mounted in a folder on a non-cluster drive or on the witness disk."""
    cluster_drives = {mount_point for _, mount_point in _mount_points(plan)}
    witness = witness_volumes(plan)
    witness_drives = {
        mount_point for volume, mount_point in _mount_points(plan) if volume in witness
    }
    for volume, mount_point in _mount_points(plan):
        folder = MOUNT_FOLDER.fullmatch(mount_point)
        if folder is None:
            continue
        drive = folder["drive"]
        location = f"{volume.name} is mounted at {volume.mount_point}"
        if drive not in cluster_drives:
            message = f"{location}, but {drive.upper()} is not a cluster disk."
            yield Problem(volume_subject(volume), message)
        elif drive in witness_drives:
            message = f"{location}, which is a folder on the witness disk."
            yield Problem(volume_subject(volume), message)


@rule(
    Level.ADVICE,
    title="Unnecessary drive letter",
    why=(
        "A witness disk should not have a drive letter, and CSVs do not need one because they are "
        "mounted in the ClusterStorage folder on the system drive."
    ),
    remedy="Clear the volume's “Drive letter or folder” field.",
    source=source("W-WIT"),
    more_sources=(source("W-CSV"),),
    facts=("QRM-11",),
    applies=_has_mount_points,
)
def letter_of_no_use(plan: Plan) -> Iterator[Problem | Unknown]:
    for volume, _ in _mount_points(plan):
        if volume.purpose in ("csv", "witness"):
            kind = {"csv": "Cluster Shared Volume", "witness": "witness disk"}[volume.purpose]
            message = (
                f"{volume.name} is mounted at {volume.mount_point}, but a {kind} does not need a "
                "drive letter or folder."
            )
            yield Problem(volume_subject(volume), message)
