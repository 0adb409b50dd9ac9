"""Reads and writes the answers about the drives and the resiliency of Storage Spaces Direct."""

from __future__ import annotations

from dataclasses import replace
from math import floor
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.core.grouping import common
from planner.core.paths import map_parts, parts_at
from planner.core.plan import Plan
from planner.designer.assumptions import assume_changes, with_entered
from planner.designer.stages.storage import POOL
from planner.designer.stages.volumes import resiliency_values, shared_volumes
from planner.schema import Drive
from planner.sizing.pool import NVME

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

MEDIA = {"nvme": "NVMe", "ssd": "SSD", "hdd": "HDD"}  # fastest first
DRIVES = "nodes/*/drives/*"


class Cache(NamedTuple):
    """The cache drives in each node."""

    drives: int
    size_gib: float
    media: str = "nvme"


def has_simple_drives(plan: Plan) -> bool:
    """Return whether the nodes all have one kind of capacity drive, and at most one for a cache."""
    kinds = {
        tuple(
            (drive.role == "cache", drive.media, drive.count, drive.size_gib)
            for drive in node.drives
        )
        for node in plan.nodes
    }
    return len(kinds) <= 1 and all(len({drive[0] for drive in kind}) == len(kind) for kind in kinds)


def drive_of(plan: Plan, *, is_cache: bool = False) -> Drive | None:
    return next(
        (
            drive
            for node in plan.nodes[:1]
            for drive in node.drives
            if (drive.role == "cache") == is_cache
        ),
        None,
    )


def _with_capacity_drives(plan: Plan, **values: Any) -> Plan:
    if plan.storage.type != POOL:
        return plan
    new = assume_changes(
        plan, map_parts(plan, "nodes/*/drives", lambda _, node_drives: node_drives or (NVME,))
    )
    return map_parts(
        new, DRIVES, lambda _, drive: drive if drive.role == "cache" else replace(drive, **values)
    )


def _bus(media: str) -> Any:
    return "nvme" if media == "nvme" else "sas"


def with_media(plan: Plan, answers: Answers) -> Plan:
    media, drive = answers.drive_media or "nvme", drive_of(plan) or NVME
    if drive.media == media:
        return plan
    name = MEDIA[media] if drive.name in MEDIA.values() else drive.name
    return assume_changes(
        plan, _with_capacity_drives(plan, name=name, media=media, bus=_bus(media))
    )


def drives(plan: Plan) -> tuple[int, float] | None:
    drive = drive_of(plan)
    return (drive.count, drive.size_gib) if drive and drive.count and drive.size_gib else None


def with_drives(plan: Plan, answers: Answers) -> Plan:
    count, size_gib = answers.drives or (None, None)
    return _with_capacity_drives(plan, count=count, size_gib=size_gib and floor(size_gib))


def cache(plan: Plan) -> Cache | None:
    drive = drive_of(plan, is_cache=True)
    if drive and drive.count and drive.size_gib:
        return Cache(drive.count, drive.size_gib, drive.media or "nvme")
    return None


def with_cache(plan: Plan, answers: Answers) -> Plan:
    if plan.storage.type != POOL or not (new_cache := answers.cache):
        return map_parts(
            plan,
            "nodes/*/drives",
            lambda _, node_drives: tuple(drive for drive in node_drives if drive.role != "cache"),
        )
    added = Drive(name="Cache", role="cache")
    new = (
        plan
        if drive_of(plan, is_cache=True)
        else map_parts(plan, "nodes/*/drives", lambda _, node_drives: (*node_drives, added))
    )
    new = map_parts(
        new,
        DRIVES,
        lambda _, drive: (
            replace(drive, bus=_bus(new_cache.media))
            if drive.role == "cache" and drive.media != new_cache.media
            else drive
        ),
    )
    values = {
        "count": new_cache.drives,
        "size_gib": floor(new_cache.size_gib),
        "media": new_cache.media,
    }
    places = (names for names, drive in parts_at(new, DRIVES) if drive.role == "cache")
    return with_entered(
        assume_changes(plan, new),
        {(*names, key): value for names in places for key, value in values.items()},
    )


def resiliency(plan: Plan) -> str | None:
    return common(
        volume.resiliency for volume in shared_volumes(plan) if plan.storage_of(volume) == POOL
    )


def with_resiliency(plan: Plan, answers: Answers) -> Plan:
    new_resiliency = answers.resiliency
    values = (
        resiliency_values(new_resiliency)
        if new_resiliency
        else dict.fromkeys(("resiliency", "mirror_percent"))
    )
    in_pool = [volume for volume in shared_volumes(plan) if plan.storage_of(volume) == POOL]
    return assume_changes(
        plan,
        map_parts(
            plan,
            "storage/volumes/*",
            lambda _, volume: replace(volume, **values) if volume in in_pool else volume,
        ),
    )
