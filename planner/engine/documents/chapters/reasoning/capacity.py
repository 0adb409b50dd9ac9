"""Capacity tables for pages and documents: required and available memory, vCPUs and storage."""

from collections.abc import Iterable, Iterator

from planner.engine.analysis.capacity.array_space import ArraySpace, array_spaces
from planner.engine.analysis.capacity.growth import runway
from planner.engine.analysis.capacity.licenses import licenses
from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.capacity.nodes_down import (
    NodesDown,
    capacity_by_nodes_down,
    loses_pool_volumes,
)
from planner.engine.analysis.capacity.processors import (
    PriorityLoad,
    ProcessorSum,
    processors_with_nodes_down,
    vcpus_by_priority,
)
from planner.engine.analysis.capacity.storage_pool import PoolSpace, pool_space
from planner.engine.analysis.capacity.volume_space import (
    VolumeSpace,
    unplaced_spaces,
    volume_spaces,
)
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.placement.site_loss import nodes_without_site
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import (
    format_rounded,
    gib,
    gib_to_tb,
    number,
    pluralize,
    tenths_gib,
)
from planner.engine.core.text.labels import choices
from planner.engine.documents.content.blocks import DASH, Column, Table, table

GIB_IN_A_TIB = 1024
VOLUMES_SHOWN = 64  # with more volumes, only the fullest are listed

PRIORITY_WORDS: dict[str | None, str] = {**choices("Vm", "priority"), None: "not set"}

LIMITING = {"memory": "memory", "vcpus": "CPU"}


def pool_warning(plan: Plan, failure_counts: Iterable[int]) -> str:
    """Warn about the first number of failed nodes that can stop the pool, or return ""."""
    for down in failure_counts:
        if loses_pool_volumes(plan, down):
            return f"{_with_nodes_down(down)}, the Storage Spaces Direct volumes can go offline."
    return ""


def undecided_fields(plan: Plan) -> Iterator[tuple[str, str]]:
    """Yield an (object path, field name) pair for each value missing for the capacity tables."""
    tolerated = plan.capacity.node_failures_to_tolerate
    yield from memory_after_failures(plan).undecided
    yield from processors_with_nodes_down(plan, tolerated).undecided
    yield from nodes_without_site(plan)
    for space in volume_spaces(plan):
        if space.volume.size_gib is None:
            yield path("storage", "volumes", space.volume.name), "size_gib"
        yield from space.undecided
    for array in array_spaces(plan):
        yield from array.undecided
    if plan.has_storage("storage_spaces_direct") and (pool := pool_space(plan)):
        yield from ((subject, field) for subject, field in pool.undecided if field == "resiliency")
    yield from runway(plan).undecided
    yield from licenses(plan, tolerated).undecided


def _with_nodes_down(down: int) -> str:
    return f"With {pluralize(down, 'node')} down" if down else "With all nodes up"


def side_by_side(plan: Plan) -> Table:
    """Return a table of memory and CPU capacity with one row per number of failed nodes."""
    columns: tuple[Column[NodesDown], ...] = (
        Column("Scenario", 19, _format_state),
        Column(
            "Memory available", 14, lambda state: tenths_gib(state.memory.supply_left_gib), "number"
        ),
        Column("Memory required", 13, lambda state: tenths_gib(state.memory.demand_gib), "number"),
        Column("Memory free", 13, lambda state: tenths_gib(state.memory.spare_gib), "number"),
        Column("Cores available", 11, lambda state: number(state.processors.cores_left), "number"),
        Column("vCPUs per core", 13, lambda state: number(state.processors.per_core), "number"),
        Column("Limit on the nodes", 17, lambda state: LIMITING.get(state.limiting or "")),
    )
    empty = "No nodes yet."
    return table(
        "Capacity after node failures",
        capacity_by_nodes_down(plan),
        columns,
        empty=empty,
        note=_capacity_note(plan),
    )


def _capacity_note(plan: Plan) -> str:
    """Return the note for the capacity table, stating its assumptions and any VMs left out."""
    note = "The calculation assumes that the nodes with the most memory or cores are down."
    if any(plan.capacity.growth):
        note += " It includes the growth reserve."
    if warning := pool_warning(plan, (state.down for state in capacity_by_nodes_down(plan))):
        note += f" {warning}"
    unclustered_vms = [vm for vm in plan.vms if not vm.highly_available]
    if not unclustered_vms:
        return note
    memory = sum(vm.count * (vm.memory_gib or 0) for vm in unclustered_vms)
    return (
        f"{note} The table excludes {pluralize(sum(vm.count for vm in unclustered_vms), 'VM')} "
        f"without high availability ({gib(memory)} of memory), which the VM placement analysis "
        "does include."
    )


def _format_state(state: NodesDown) -> str:
    text = f"{pluralize(state.down, 'node')} down" if state.down else "All nodes up"
    return f"{text} (N−{state.down})" if state.down else f"{text} (N)"  # noqa: RUF001 a minus


def volume_table(plan: Plan) -> Table:
    """Return a table of each volume's size, contents, reserves and remaining free space."""
    spaces = [space for space in volume_spaces(plan) if _holds_files(space)]
    fullest = sorted(spaces, key=_spare_share)
    columns: tuple[Column[VolumeSpace], ...] = (
        Column("Volume", 13, lambda space: space.volume.name),
        Column("Size", 12, lambda space: gib(space.volume.size_gib), "number"),
        Column("TiB / TB", 11, lambda space: tib_and_tb(space.volume.size_gib), "number"),
        Column(
            "Virtual disks", 13, lambda space: _if_set(space, "size_gib", space.disks_gib), "number"
        ),
        Column(
            "Saved-state files",
            11,
            lambda space: _if_set(space, "memory_gib", space.state_gib),
            "number",
        ),
        Column("Growth", 14, lambda space: tenths_gib(space.growth_gib), "number"),
        Column("Free space reserve", 13, lambda space: tenths_gib(space.free_gib), "number"),
        Column("Free", 13, lambda space: tenths_gib(space.spare_gib), "number"),
    )
    note = " ".join(_volume_notes(plan, spaces))
    listed_spaces = fullest[:VOLUMES_SHOWN] if len(spaces) > VOLUMES_SHOWN else spaces
    rows = [*listed_spaces, *unplaced_spaces(plan)]
    return table("Volume space", rows, columns, empty="No volumes yet.", note=note)


def array_table(plan: Plan) -> Table:
    """Return a table of each array's capacity, volumes, replicas, snapshots and free space."""
    columns: tuple[Column[ArraySpace], ...] = (
        Column("Array", 18, lambda space: space.array.name),
        Column("Usable", 14, lambda space: gib(space.array.usable_gib), "number"),
        Column("TiB / TB", 14, lambda space: tib_and_tb(space.array.usable_gib), "number"),
        Column("Volumes", 14, lambda space: gib(space.volumes_gib), "number"),
        Column("Replicas", 12, lambda space: gib(space.copies_gib), "number"),
        Column("Snapshots", 14, lambda space: gib(space.snapshots_gib), "number"),
        Column("Free", 14, lambda space: gib(space.spare_gib), "number"),
    )
    note = (
        "The Replicas column shows data replicated from other arrays, and the Snapshots column "
        "shows the planned snapshot reserve. Free capacity is left unassigned for additional "
        "snapshots and later volumes."
    )
    for array_space in array_spaces(plan):
        if array_space.others_gib:
            note += f" Other data takes {gib(array_space.others_gib)} on {array_space.array.name}."
    return table("Array space", array_spaces(plan), columns, empty="No storage arrays.", note=note)


def space(plan: Plan) -> tuple[Table, ...]:
    """Return the space tables for volumes, arrays and the Storage Spaces Direct pool."""
    backing_tables = [array_table(plan)] if plan.storage.arrays else []
    if plan.has_storage("storage_spaces_direct") and plan.nodes:
        backing_tables.append(pool_table(plan))
    return (volume_table(plan), *backing_tables)


def pool_table(plan: Plan) -> Table:
    """Return a table of the Storage Spaces Direct pool's raw capacity, usage and free space."""
    pool = pool_space(plan)

    def format_if_known(value: float) -> str | None:
        return None if pool is None or pool.undecided else gib(value)

    columns: tuple[Column[PoolSpace], ...] = (
        Column("Capacity drives", 16, lambda space: gib(space.raw_gib), "number"),
        Column("TiB / TB", 14, lambda space: tib_and_tb(space.raw_gib), "number"),
        Column("Volumes", 13, lambda space: format_if_known(space.volumes_gib), "number"),
        Column("Pool footprint", 15, lambda space: format_if_known(space.taken_gib), "number"),
        Column("Rebuild reserve", 14, lambda space: gib(space.reserve_gib), "number"),
        Column("Unusable", 13, lambda space: gib(space.stranded_gib), "number"),
        Column("Free", 15, lambda space: format_if_known(space.spare_gib), "number"),
    )
    note = "The rebuild reserve is one capacity drive of each type per node, for up to four nodes. "
    note += "Capacity on larger nodes is unusable if no other node has space for the data copies."
    if pool and any(footprint.max_gib > footprint.gib for footprint in pool.footprints):
        max_footprint = gib(sum(footprint.max_gib for footprint in pool.footprints))
        note += " The footprint of mirror-accelerated parity assumes the smallest mirror tier. "
        note += f"With a larger mirror tier, the volumes use up to {max_footprint}."
    empty = "No local drives are specified for the nodes."
    return table("Pool space", [pool] if pool else [], columns, empty=empty, note=note)


def _volume_notes(plan: Plan, spaces: list[VolumeSpace]) -> Iterator[str]:
    free = format_rounded(plan.capacity.volume_free_percent)
    yield (
        "Free space is the volume size minus the fully expanded virtual disks, the saved-state "
        f"files, the growth reserve and the {free}% free space reserve."
    )
    if any(volume_space.state_gib for volume_space in (*spaces, *unplaced_spaces(plan))):
        yield (
            "With the default stop action, Save, each running VM reserves a file as large as its "
            "memory."
        )
    if measured := [space.volume.name for space in spaces if space.is_measured]:
        yield f"For {names_text(measured)}, the space in use counts instead of the full disk sizes."
    if thin := [space.volume.name for space in spaces if space.volume.thin]:
        yield (f"Although thin provisioned, {names_text(thin)} can still fill up.")
    if len(spaces) > VOLUMES_SHOWN:
        yield f"Only the {VOLUMES_SHOWN} fullest of the {len(spaces):,} volumes are shown."


def _holds_files(space: VolumeSpace) -> bool:
    return space.volume.purpose != "pass_through" or bool(space.taken_gib)


def _if_set(space: VolumeSpace, field: str, total_gib: float) -> str | None:
    """Format a total, or return None if the ``field`` that it adds up is missing anywhere."""
    if any(missing_field == field for _, missing_field in space.undecided):
        return None
    return tenths_gib(total_gib)


def _spare_share(space: VolumeSpace) -> float:
    """Return the fraction of a volume that is free, for use as a sort key.

    A volume whose size or free space is unknown sorts first.
    """
    if space.spare_gib is None or not space.volume.size_gib:
        return float("-inf")
    return space.spare_gib / space.volume.size_gib


def tib_and_tb(size_gib: float | None) -> str | None:
    """Format a size in both TiB and TB, such as "2 / 2.2", or as a dash if it is under 1 TiB.

    Windows counts in TiB, whereas drives are sold in TB.
    """
    if size_gib is None:
        return None
    if size_gib < GIB_IN_A_TIB:
        return DASH
    return f"{format_rounded(size_gib / GIB_IN_A_TIB)} / {format_rounded(gib_to_tb(size_gib))}"


def processor_table(plan: Plan) -> Table:
    """Return a table of the vCPU count for each VM startup priority, highest priority first.

    Each row also shows the running total of vCPUs, and that total divided by the available cores.
    """
    processors = processors_with_nodes_down(plan, plan.capacity.node_failures_to_tolerate)
    columns: tuple[Column[PriorityLoad], ...] = (
        Column("Startup priority", 34, lambda load: PRIORITY_WORDS[load.priority]),
        Column("vCPUs", 22, lambda load: number(load.vcpus), "number"),
        Column("Running total", 22, lambda load: number(load.together), "number"),
        Column("Per available core", 22, lambda load: number(_ratio(load, processors)), "number"),
    )
    return table(
        "vCPUs by startup priority",
        vcpus_by_priority(plan),
        columns,
        note=_processor_note(plan, processors),
    )


def _ratio(load: PriorityLoad, processors: ProcessorSum) -> float | None:
    return (
        load.together / processors.cores_left if load.together and processors.cores_left else None
    )


def _processor_note(plan: Plan, processors: ProcessorSum) -> str:
    limit = (
        "does not limit the number of vCPUs per core"
        if processors.limit is None
        else f"allows a vCPU-to-core ratio of up to {format_rounded(processors.limit)}:1"
    )
    cores = "unknown" if processors.cores_left is None else number(processors.cores_left)
    note = f"Cores available with {pluralize(processors.failures, 'node')} down: {cores}."
    growth = plan.capacity.growth.vcpus
    if growth and processors.per_core is not None:
        ratio = number(processors.per_core)
        note += (
            f" Including the {format_rounded(growth)}% growth reserve, the vCPU-to-core ratio is "
            f"{ratio}:1."
        )
    return f"{note} The plan {limit}."
