"""Reads and writes the answers about the drives and the resiliency of Storage Spaces Direct."""

from __future__ import annotations

from dataclasses import replace
from math import floor
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.engine.core.grouping import common
from planner.engine.core.paths import Names, map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import assume_changes, with_entered
from planner.engine.designer.stages.capacity import resiliency_values
from planner.engine.designer.stages.storage import POOL, shared_volumes
from planner.engine.schema import Drive, Volume
from planner.engine.sizing.pool import NVME

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

MEDIA = {"nvme": "NVMe", "ssd": "SSD", "hdd": "HDD"}  # fastest first
DRIVES = "nodes/*/drives/*"


class Cache(NamedTuple):
    """The cache drives in each node."""

    drives: int
    size_gib: float
    media: str = "nvme"
    bus: str | None = None  # None keeps the drives' bus, or chooses the usual one.


def has_simple_drives(plan: Plan) -> bool:
    """Return whether the nodes all have one kind of capacity drive, and at most one for a cache."""
    configurations = set()
    for node in plan.nodes:
        cache_kinds = sum(_is_cache(drive) for drive in node.drives)
        capacity_kinds = len(node.drives) - cache_kinds
        if cache_kinds > 1 or capacity_kinds > 1:
            return False
        specs = [
            (_is_cache(drive), drive.media, drive.count, drive.size_gib) for drive in node.drives
        ]
        configurations.add(tuple(specs))
    return len(configurations) <= 1


def _is_cache(drive: Drive) -> bool:
    return drive.role == "cache"


def drive_of(plan: Plan, *, is_cache: bool = False) -> Drive | None:
    """Return the first node's capacity drives or, with ``is_cache``, its cache drives."""
    if not plan.nodes:
        return None
    return next((drive for drive in plan.nodes[0].drives if _is_cache(drive) == is_cache), None)


def _with_capacity_drives(plan: Plan, **values: Any) -> Plan:
    """Set fields of the capacity drives. A node without drives first gets assumed ones."""
    if plan.storage.type != POOL:
        return plan

    def set_values(_: Names, drive: Drive) -> Drive:
        return drive if _is_cache(drive) else replace(drive, **values)

    with_defaults = map_parts(plan, "nodes/*/drives", lambda _, existing: existing or (NVME,))
    return map_parts(assume_changes(plan, with_defaults), DRIVES, set_values)


def _bus(media: str) -> Any:
    return "nvme" if media == "nvme" else "sas"


def with_media(plan: Plan, answers: Answers) -> Plan:
    media = answers.drive_media or "nvme"
    drive = drive_of(plan) or NVME
    if drive.media == media:
        return plan
    is_named_after_media = drive.name in MEDIA.values()
    name = MEDIA[media] if is_named_after_media else drive.name
    new_plan = _with_capacity_drives(plan, name=name, media=media, bus=_bus(media))
    return assume_changes(plan, new_plan)


def with_bus(plan: Plan, answers: Answers) -> Plan:
    return _with_capacity_drives(plan, bus=answers.drive_bus) if answers.drive_bus else plan


def drives(plan: Plan) -> tuple[int, float] | None:
    drive = drive_of(plan)
    return (drive.count, drive.size_gib) if drive and drive.count and drive.size_gib else None


def with_drives(plan: Plan, answers: Answers) -> Plan:
    if not answers.drives:
        return _with_capacity_drives(plan, count=None, size_gib=None)
    count, size_gib = answers.drives
    return _with_capacity_drives(plan, count=count, size_gib=floor(size_gib))


def cache(plan: Plan) -> Cache | None:
    drive = drive_of(plan, is_cache=True)
    if drive and drive.count and drive.size_gib:
        return Cache(drive.count, drive.size_gib, drive.media or "nvme")
    return None


def with_cache(plan: Plan, answers: Answers) -> Plan:
    if plan.storage.type != POOL or not answers.cache:
        return map_parts(plan, "nodes/*/drives", _remove_cache_drives)
    plan = assume_changes(plan, _prepare_cache_drives(plan, answers.cache.media))
    entered_values: dict[Names, Any] = {}
    for names, drive in parts_at(plan, DRIVES):
        if _is_cache(drive):
            entered_values[(*names, "count")] = answers.cache.drives
            entered_values[(*names, "size_gib")] = floor(answers.cache.size_gib)
            entered_values[(*names, "media")] = answers.cache.media
            if answers.cache.bus:
                entered_values[(*names, "bus")] = answers.cache.bus
    return with_entered(plan, entered_values)


def _remove_cache_drives(_: Names, node_drives: tuple[Drive, ...]) -> tuple[Drive, ...]:
    return tuple(drive for drive in node_drives if not _is_cache(drive))


def _prepare_cache_drives(plan: Plan, media: str) -> Plan:
    """Add cache drives if there are none, and choose their bus if the media type is new."""
    if drive_of(plan, is_cache=True) is None:
        cache_drive = Drive(name="Cache", role="cache")
        plan = map_parts(plan, "nodes/*/drives", lambda _, existing: (*existing, cache_drive))

    def set_bus(_: Names, drive: Drive) -> Drive:
        gets_new_media = _is_cache(drive) and drive.media != media
        return replace(drive, bus=_bus(media)) if gets_new_media else drive

    return map_parts(plan, DRIVES, set_bus)


def _pool_volumes(plan: Plan) -> list[Volume]:
    return [volume for volume in shared_volumes(plan) if plan.storage_of(volume) == POOL]


def resiliency(plan: Plan) -> str | None:
    return common(volume.resiliency for volume in _pool_volumes(plan))


def with_resiliency(plan: Plan, answers: Answers) -> Plan:
    if answers.resiliency:
        values = resiliency_values(answers.resiliency)
    else:
        values = {"resiliency": None, "mirror_percent": None}
    pool_volumes = _pool_volumes(plan)

    def set_resiliency(_: Names, volume: Volume) -> Volume:
        return replace(volume, **values) if volume in pool_volumes else volume

    return assume_changes(plan, map_parts(plan, "storage/volumes/*", set_resiliency))
