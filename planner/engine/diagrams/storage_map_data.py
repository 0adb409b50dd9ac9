"""Collects the data for the storage map: volumes by array, the nodes that see them, and VMs."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace

from planner.engine.analysis.capacity.volume_space import used_gib_by_volume
from planner.engine.analysis.connections.storage_paths import paths_to
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import windows_size
from planner.engine.core.text.labels import choices
from planner.engine.core.text.name_ranges import name_span
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.diagrams.text import SEPARATOR
from planner.engine.diagrams.wiring import NARROW, TIMES
from planner.engine.schema import Node, StorageArray, Volume

MAX_SEPARATE_VOLUMES = 12  # volumes; above this, identical ones share a row
MAX_SEPARATE_NODES = 8  # above this, nodes with the same volumes share a column
MAX_ROWS = 40


@dataclass(frozen=True, slots=True)
class VolumeRow:
    """A row of the storage map, for one volume or several identical ones.

    Sizes are in GiB per volume, and ``size_gib`` is None if it is not set. ``access`` has one entry
    for each node column of the map, which says whether those nodes can access the volume.
    """

    names: tuple[str, ...]
    note: str
    size_gib: float | None
    used_gib: float
    vm_count: int
    witness: bool
    access: tuple[bool, ...]

    @property
    def name(self) -> str:
        """Return the row's label: a single name, or a range for several volumes."""
        return name_span(self.names)


@dataclass(frozen=True, slots=True)
class Section:
    """A section of the storage map that lists the volumes of one array, file server or pool."""

    name: str
    notes: tuple[str, ...]
    rows: tuple[VolumeRow, ...]


@dataclass(frozen=True, slots=True)
class StorageMap:
    """Everything that the storage map shows.

    Each entry in ``columns`` is a node, or a group of nodes that see the same volumes.
    ``omitted_volumes`` counts the volumes that did not fit, and ``unassigned_disks`` counts the
    virtual disks without a volume.
    """

    columns: tuple[tuple[str, ...], ...]
    sections: tuple[Section, ...]
    omitted_volumes: int
    unassigned_disks: int


def storage_map(plan: Plan) -> StorageMap:
    columns = _columns(plan)
    by_array = by_key(((volume.array or "").casefold(), volume) for volume in plan.storage.volumes)
    free_rows = MAX_ROWS
    sections = []
    omitted_volumes = 0
    for key, volumes in by_array.items():
        rows = _rows(plan, volumes, columns)
        omitted_volumes += sum(len(row.names) for row in rows[free_rows:])
        if rows[:free_rows]:
            array = plan.array_by_name.get(key)
            sections.append(_section(plan, array, rows[:free_rows]))
        free_rows -= len(rows[:free_rows])
    names = tuple(tuple(node.name for node in nodes) for nodes in columns)
    unassigned_disks = len(disks_by_volume(plan).get(None, ()))
    return StorageMap(names, tuple(sections), omitted_volumes, unassigned_disks)


def _columns(plan: Plan) -> tuple[tuple[Node, ...], ...]:
    """Return the nodes in each column of the storage map, normally one node per column.

    In a large cluster, nodes share a column if they access the same volumes.
    """
    if len(plan.nodes) <= MAX_SEPARATE_NODES:
        return tuple((node,) for node in plan.nodes)
    groups: dict[object, list[Node]] = {}
    for node in plan.nodes:
        access = tuple(_can_access(node, volume) for volume in plan.storage.volumes)
        groups.setdefault(access, []).append(node)
    return tuple(map(tuple, groups.values()))


def _can_access(node: Node, volume: Volume) -> bool:
    names = volume.presented_to
    return names is None or node.name.casefold() in {name.casefold() for name in names}


def _section(plan: Plan, array: StorageArray | None, rows: Iterable[VolumeRow]) -> Section:
    if array is None:
        pool = plan.storage.type == "storage_spaces_direct"
        return Section("Storage Spaces Direct" if pool else "Array not set", (), tuple(rows))
    model = " ".join(filter(None, (array.vendor, array.model)))
    counts = [paths_to(plan, node, array) for node in plan.nodes]
    paths_text = ""
    if counts and all(counts) and plan.type_of(array) in ("iscsi", "fibre_channel"):
        min_paths, max_paths = min(counts), max(counts)
        number = f"{min_paths}" if min_paths == max_paths else f"{min_paths} to {max_paths}"
        paths_text = f"{number} path{'' if max_paths == 1 else 's'} per node"
    return Section(array.name, tuple(filter(None, (model, paths_text))), tuple(rows))


def _rows(
    plan: Plan, volumes: list[Volume], columns: tuple[tuple[Node, ...], ...]
) -> tuple[VolumeRow, ...]:
    rows = [_row(plan, volume, columns) for volume in volumes]
    if len(plan.storage.volumes) <= MAX_SEPARATE_VOLUMES:
        return tuple(rows)
    groups = by_key(((row.note, row.size_gib, row.witness, row.access), row) for row in rows)
    return tuple(_merge_rows(group) for group in groups.values())


def _merge_rows(rows: list[VolumeRow]) -> VolumeRow:
    """Merge the rows of identical volumes, averaging their used space and summing their VMs."""
    first = rows[0]
    names = tuple(name for row in rows for name in row.names)
    used_gib = sum(row.used_gib for row in rows) / len(rows)
    vms = sum(row.vm_count for row in rows)
    return replace(first, names=names, used_gib=used_gib, vm_count=vms)


def _row(plan: Plan, volume: Volume, columns: tuple[tuple[Node, ...], ...]) -> VolumeRow:
    disks = disks_by_volume(plan).get(volume.name.casefold(), ())
    vms = {vm.name: vm.count for vm, _ in disks}
    used_gib = sum((disk.size_gib or 0) * vm.count for vm, disk in disks)
    if plan.is_existing and volume.used_gib is not None:
        used_gib = used_gib_by_volume(plan)[volume.name.casefold()]
    return VolumeRow(
        names=(volume.name,),
        note=SEPARATOR.join(_notes(volume)),
        size_gib=volume.size_gib,
        used_gib=used_gib,
        vm_count=sum(vms.values()),
        witness=volume.purpose == "witness",
        access=tuple(_can_access(nodes[0], volume) for nodes in columns),
    )


def _notes(volume: Volume) -> Iterator[str]:
    yield size_text(volume.size_gib)
    if volume.resiliency:
        yield choices("Volume", "resiliency")[volume.resiliency].lower()
    elif volume.purpose not in (None, "csv"):
        yield choices("Volume", "purpose")[volume.purpose].lower()


def size_text(value: float | None) -> str:
    return "size not set" if value is None else windows_size(value)


def volume_count_text(row: VolumeRow) -> str:
    """Return a "3 x" prefix for a row that represents several volumes, or "" for one volume."""
    return f"{len(row.names)}{NARROW}{TIMES}{NARROW}" if len(row.names) > 1 else ""
