"""The capacity per volume, and the arrays and paths or the pool and its drives."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from planner.engine.analysis.capacity.array_space import array_spaces
from planner.engine.analysis.capacity.storage_pool import drive_roles, pool_drives, pool_space
from planner.engine.analysis.capacity.usable_storage import pool_usable_gib, usable_storage_gib
from planner.engine.analysis.capacity.volume_space import (
    VolumeSpace,
    unplaced_spaces,
    volume_spaces,
)
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import has_guessed_volumes
from planner.engine.core.text.formatting import (
    TIMES,
    and_list,
    choice,
    pluralize,
    short_gib,
    storage_size,
    tb,
    windows_size,
)
from planner.engine.documents.chapters.configuration import iscsi_sessions
from planner.engine.documents.chapters.configuration.shared_tables import (
    Setting,
    node_settings,
    tidy,
)
from planner.engine.documents.chapters.configuration.storage import POOL, array_name
from planner.engine.documents.chapters.design.storage_sizing import pool_table
from planner.engine.schema import Drive, Node, Volume
from planner.web.design.details.summaries.parts import (
    NOT_KNOWN,
    NOT_SET,
    Figure,
    Panel,
    Summary,
    facts_panel,
)


@dataclass(frozen=True, slots=True)
class VolumeRow:
    """A volume with its sizes as text. ``percent`` is the share that the VMs' files can fill."""

    name: str
    detail: str
    size: str
    used: str = ""
    free: str = ""
    percent: int | None = None
    is_short: bool = False


def summarize(plan: Plan) -> Summary:
    storage = plan.storage
    if not (storage.type or storage.arrays or storage.volumes):
        return Summary()
    spaces = {space.volume.name: space for space in volume_spaces(plan)}
    rows = [_volume_row(plan, volume, spaces.get(volume.name)) for volume in storage.volumes]
    has_ports = any(array.ports for array in storage.arrays)
    paths = iscsi_sessions.expected_paths(plan) if has_ports else None
    capacity_panels = (*_pool_panels(plan), *_array_panels(plan))  # shown on two tabs
    return Summary(
        tuple(_figures(plan)),
        (
            Panel("Storage paths", "ports", tables=tidy(paths) if paths else ()),
            *capacity_panels,
            *(replace(panel, tab="volumes") for panel in capacity_panels),
        ),
        {"volumes": rows, "volume_note": _volume_note(plan)},
    )


def _total(sizes: Iterable[float | None]) -> float | None:
    """Return the sum, or None if there are no sizes or one is not known."""
    all_sizes = list(sizes)
    return sum(size or 0 for size in all_sizes) if all_sizes and None not in all_sizes else None


def _size_text(size_gib: float | None, otherwise: str = NOT_SET, *, with_gib: bool = False) -> str:
    return otherwise if size_gib is None else storage_size(size_gib, with_gib=with_gib)


def _figures(plan: Plan) -> Iterator[Figure]:
    volumes = plan.storage.volumes
    disks_without_volume = unplaced_spaces(plan)[:1]
    spaces = [*volume_spaces(plan), *disks_without_volume]
    used_gib = _total(None if space.undecided else space.taken_gib for space in spaces)
    for_vms = [space for space in spaces if space.volume.purpose == "csv" or space.taken_gib]
    capacity_gib = _total(volume_space.volume.size_gib for volume_space in for_vms)
    allocated = "assumed for" if has_guessed_volumes(plan) else "allocated to"
    yield _size_text(usable_storage_gib(plan), NOT_KNOWN), "usable"
    yield (
        _size_text(_total(volume.size_gib for volume in volumes), NOT_KNOWN),
        f"{allocated} {pluralize(len(volumes), 'volume')}",
    )
    yield _size_text(used_gib, NOT_KNOWN), "used by VMs"
    if capacity_gib is None or used_gib is None:
        yield NOT_KNOWN, "free for VMs"
    else:
        free_gib = capacity_gib - used_gib
        yield _size_text(abs(free_gib)), "shortfall" if free_gib < 0 else "free for VMs"


def _volume_row(plan: Plan, volume: Volume, space: VolumeSpace | None) -> VolumeRow:
    size_gib = volume.size_gib
    size = NOT_SET if size_gib is None else windows_size(size_gib, with_gib=True)
    row = VolumeRow(volume.name, _volume_detail(plan, volume), size)
    if space is None:
        return row
    if space.undecided:
        return replace(row, used=NOT_KNOWN, free=NOT_KNOWN)
    is_for_vms = volume.purpose == "csv" or space.taken_gib
    if not is_for_vms:
        return row
    if not size_gib:
        return replace(row, used=windows_size(space.taken_gib), free=NOT_KNOWN)
    free_gib = size_gib - space.taken_gib
    free = windows_size(abs(free_gib))
    return replace(
        row,
        used=windows_size(space.taken_gib),
        free=free if free_gib >= 0 else f"{free} short",
        percent=min(100, round(100 * space.taken_gib / size_gib)),
        is_short=free_gib < 0,
    )


def _volume_detail(plan: Plan, volume: Volume) -> str:
    """Name the volume's purpose, resiliency and array, unless they go without saying."""
    details: list[str | None] = []
    if volume.purpose not in (None, "csv"):
        details.append(choice(volume.purpose, "Volume.purpose"))
    if plan.storage_of(volume) == POOL and volume.resiliency:
        details.append(choice(volume.resiliency, "Volume.resiliency"))
    pool_count = 1 if plan.has_storage(POOL) else 0
    if len(plan.storage.arrays) + pool_count > 1:
        details.append(array_name(plan, volume))
    return ", ".join(text for text in details if text and text != volume.name)


def _volume_note(plan: Plan) -> str:
    disks_gib = _total(
        disk.size_gib and disk.size_gib * vm.count for vm in plan.vms for disk in vm.disks
    )
    disks = f" ({_size_text(disks_gib)})" if disks_gib else ""
    note = f"Used space counts virtual disks at their maximum size{disks}, plus saved-state files."
    if spaces := unplaced_spaces(plan):
        unplaced = spaces[0]
        size = _size_text(unplaced.taken_gib)
        qualifier = "At least" if unplaced.undecided else "Another"
        note += f" {qualifier} {size} is not assigned to any of these volumes."
    return f"{note} The rows use Windows' units, and the totals use TB, as storage is sold."


def _pool_panels(plan: Plan) -> Iterator[Panel]:
    if not plan.has_storage(POOL):
        return
    yield facts_panel("Drives in each node", "storage", node_settings(plan, _drives))
    pool = pool_space(plan)
    if pool is None or pool.undecided:
        note = "The pool is calculated once all drives, volume sizes and resiliency types are set."
        yield Panel("Storage pool", "storage", note=note)
    else:
        facts = [("Raw capacity", _size_text(pool.raw_gib, with_gib=True))]
        note = ""
        if (usable_gib := pool_usable_gib(plan)) is not None:
            spare_gib = usable_gib - pool.volumes_gib
            facts += [
                ("Usable capacity", _size_text(usable_gib)),
                ("Volumes", _size_text(pool.volumes_gib, with_gib=True)),
                ("Shortfall" if spare_gib < 0 else "Unassigned", _size_text(abs(spare_gib))),
            ]
            note = "Usable and unassigned capacity assume the current resiliency of the volumes."
        table = pool_table(pool)
        item_heading, size_heading = table.headings
        table = replace(table, headings=(item_heading, replace(size_heading, label="Raw GiB")))
        yield Panel("Storage pool", "storage", tuple(facts), (table,), note=note)


def _drives(node: Node) -> Iterator[Setting]:
    roles = drive_roles(node)
    if roles.undecided:
        yield "Pool drives", _list_drives(pool_drives(node))
        return
    yield "Capacity", _list_drives(roles.capacity) or NOT_SET
    yield "Cache", _list_drives(roles.cache) or "None"


def _list_drives(drives: Iterable[Drive]) -> str:
    def describe(drive: Drive) -> str:
        words = (
            f"{drive.count} {TIMES}" if drive.count else "",
            f"{tb(drive.size_gib, 2)} ({short_gib(drive.size_gib)})" if drive.size_gib else "",
            choice(drive.media, "Drive.media") if drive.media else drive.name,
        )
        return " ".join(filter(None, words))

    return and_list(map(describe, drives))


def _array_panels(plan: Plan) -> Iterator[Panel]:
    for space in array_spaces(plan):
        array, spare_gib = space.array, space.spare_gib
        controllers = len({port.controller for port in array.ports} - {None})
        controller_text = f" on {pluralize(controllers, 'controller')}" if controllers else ""
        # The panel leaves out facts without a text, such as a size of 0.
        facts = (
            ("Ports", f"{len(array.ports)}{controller_text}" if array.ports else None),
            ("Usable capacity", _size_text(array.usable_gib, with_gib=True)),
            ("Volumes", _size_text(space.volumes_gib or None, "")),
            ("Other data", _size_text(space.others_gib or None, "")),
            ("Replicas", _size_text(space.copies_gib or None, "")),
            ("Snapshot reserve", _size_text(space.snapshots_gib or None, "")),
            (
                "Shortfall" if (spare_gib or 0) < 0 else "Unassigned",
                None if spare_gib is None else _size_text(abs(spare_gib)),
            ),
        )
        kind = "File server" if plan.type_of(array) == "smb" else "Array"
        yield facts_panel(f"{kind} {array.name}", "storage", facts)
