"""The storage part of the sizing chapter, in whole GiB that add up.

A *space* says how a volume, array or pool is used. *Unplaced* disks are virtual disks that have no
volume. If there are any, ``unplaced_spaces`` returns their space, followed by a total for all
volumes and disks if every volume has a size.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import ceil
from typing import NamedTuple

from planner.engine.analysis.capacity.array_space import (
    ArraySpace,
    array_spaces,
    is_calculated_minimum,
    volumes_by_array,
)
from planner.engine.analysis.capacity.storage_need import (
    is_too_small,
    needed_array_gib,
    needed_volume_sizes,
)
from planner.engine.analysis.capacity.storage_pool import PoolSpace, pool_space
from planner.engine.analysis.capacity.volume_space import (
    VolumeSpace,
    unplaced_spaces,
    volume_spaces,
)
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.resiliency import RESILIENCY_WORDS
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.core.text.formatting import TIMES, gib_to_tb, number, percent, whole_gib
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.documents.build_steps.migration.beside_cluster import space_shortfalls
from planner.engine.documents.content.blocks import Block, Column, Table, Text, table

MAX_NAMES = 4
MAX_VOLUME_ROWS = 24
VOLUME_HEADERS = ("Virtual disks", "Saved-state files", "Growth reserve", "Free space reserve")


class Row(NamedTuple):
    name: str
    figures: list[int | None]


def storage_sizing(plan: Plan) -> tuple[Block, ...]:
    blocks: list[Block] = []
    if spaces := _listed_spaces(plan):
        needs = (*_describe_array_needs(plan, spaces), *_describe_pool_needs(plan, spaces))
        text = " ".join((_describe_volumes(plan, spaces), *needs))
        blocks += [Text(text), _volumes(plan, spaces)]
    if arrays := [space for space in array_spaces(plan) if space.array.usable_gib is not None]:
        blocks.append(_arrays(plan, arrays))
        blocks += map(Text, space_shortfalls(plan))
    if plan.has_storage("storage_spaces_direct"):
        blocks.append(_pool(plan))
    return (Text("Storage", "heading"), *blocks) if blocks else ()


def _listed_spaces(plan: Plan) -> list[VolumeSpace]:
    """Return the CSVs and other volumes in use, or only their total if no disk has a volume."""
    spaces = volume_spaces(plan)
    used_names = {space.volume.name for space in spaces if space.taken_gib or space.undecided}
    if not used_names:
        return list(unplaced_spaces(plan)[1:])  # the unplaced disks come first, then the total
    return [
        space
        for space in spaces
        if space.volume.name in used_names or space.volume.purpose == "csv"
    ]


def _pool(plan: Plan) -> Block:
    pool = pool_space(plan)
    if pool is not None and not pool.undecided:
        return pool_table(pool)
    if unread := unread_nodes(plan):
        return Text(
            "The pool's capacity is not broken down here because the drives in "
            f"{names_text(unread)} are unknown. Get-StoragePool shows its size and how much "
            "is allocated."
        )
    return Text("The pool's capacity cannot be calculated until the open questions are answered.")


def _balance(supply: float | None, uses: Sequence[float | None]) -> list[int | None]:
    """Return the supply, each of its uses and the headroom, in whole GiB that add up.

    If rounding would turn a tight fit into a shortfall, or the reverse, the largest use absorbs it.
    For example, 5.6 and 4.6 fit into 10.4, so they are shown as 5 and 5 of 10 instead of 6 and 5.
    """
    figures = [None if figure is None else round(figure) for figure in (supply, *uses)]
    if supply is None or None in uses:
        return [*figures, None]
    rounded_uses = [round(use or 0) for use in uses]
    difference = round(supply) - sum(rounded_uses)
    is_short = sum(use or 0 for use in uses) > supply + 1e-6
    headroom = min(difference, -1) if is_short else max(difference, 0)
    largest = rounded_uses.index(max(rounded_uses))
    rounded_uses[largest] += difference - headroom
    return [round(supply), *rounded_uses, headroom]


def _figures_table(caption: str, headers: Sequence[str], rows: list[Row], note: str = "") -> Table:
    """Build a table of results of ``_balance``, leaving out the uses that are zero throughout."""
    name_header, *figure_headers = headers
    columns: list[Column[Row]] = [Column(name_header, 20, lambda row: row.name)]
    for index, header in enumerate(figure_headers):
        is_supply_or_headroom = index in (0, len(figure_headers) - 1)
        if is_supply_or_headroom or any(row.figures[index] != 0 for row in rows):
            columns.append(_figure_column(header, index))
    return replace(table(caption, rows, tuple(columns), note=note), dense=True)


def _figure_column(header: str, index: int) -> Column[Row]:
    return Column(header, 13, lambda row: number(row.figures[index]), "number")


def _describe_volumes(plan: Plan, spaces: list[VolumeSpace]) -> str:
    reserves = "growth and free space reserves"
    if not any(space.growth_gib for space in spaces):
        reserves = "free space reserve"
    short = [space for space in spaces if (space.spare_gib or 0) < 0]
    full = [space.volume.name for space in short if space.taken_gib > (space.volume.size_gib or 0)]
    tight = [space.volume.name for space in short if space.volume.name not in full]
    sentences = []
    if full:
        sentences.append(f"{names_text(full)} cannot hold today's VMs at their full size.")
    if tight:
        sentences.append(f"{names_text(tight)} can hold today's VMs, but not the full {reserves}.")
    if any(space.spare_gib is None or space.undecided for space in spaces):
        sentences.append("The calculation is incomplete because some sizes are not known yet.")
    elif unplaced_spaces(plan):
        sentences += _describe_unplaced(plan, spaces)
    if diskless := _diskless_vms(plan):
        sentences.append(
            f"The calculation excludes {names_text(diskless)}, for which no disks are listed."
        )
    subject = "The volume has" if len(spaces) == 1 else "The volumes have"
    growth = " and the planned growth" if any(space.growth_gib for space in spaces) else ""
    enough = f"{subject} enough space for today's VMs{growth}."
    return " ".join(sentences) or enough


def _diskless_vms(plan: Plan) -> list[str]:
    return [vm.name for vm in plan.vms if vm.highly_available and not vm.disks]


def _describe_array_needs(plan: Plan, spaces: list[VolumeSpace]) -> Iterator[str]:
    """Say how much storage the volumes need, or that there is enough if only a volume is short."""
    for array in plan.storage.arrays:
        if (needed := needed_array_gib(plan, array)) is None:
            continue
        volume_names = {volume.name for volume in volumes_by_array(plan)[array.name.casefold()]}
        spare = [space.spare_gib or 0 for space in spaces if space.volume.name in volume_names]
        if is_too_small(plan, array):
            terabytes = number(ceil(gib_to_tb(needed) * 10) / 10)
            yield (
                f"To hold the VMs and all reserves, {array.name} needs at least "
                f"{number(needed)}\u202fGiB ({terabytes}\u202fTB) of usable capacity, with each "
                "volume sized for its own VMs."
            )
        elif min(spare, default=0) < 0 and not _diskless_vms(plan):
            other = " or redistribute the VMs" if sum(spare) >= 0 else ""
            yield f"{array.name} has enough capacity, so resize the volumes{other}."


def _describe_pool_needs(plan: Plan, spaces: list[VolumeSpace]) -> Iterator[str]:
    pool = pool_space(plan) if plan.has_storage("storage_spaces_direct") else None
    if pool and not pool.undecided and any((space.spare_gib or 0) < 0 for space in spaces):
        sizes = needed_volume_sizes(plan)
        if total := sum(sizes.get(footprint.volume.name, 0) for footprint in pool.footprints):
            yield (
                "To hold the VMs and all reserves, the pool must provide at least "
                f"{number(total)}\u202fGiB of volume capacity."
            )


def _describe_unplaced(plan: Plan, spaces: list[VolumeSpace]) -> Iterator[str]:
    unplaced, *totals = unplaced_spaces(plan)
    shows_only_total = spaces == totals
    if shows_only_total:
        yield "The virtual disks are not assigned to volumes, so the table shows only the total."
        return
    size = whole_gib(unplaced.disks_gib)
    if plan.is_existing:
        yield f"Another {size} of virtual disks is stored outside these volumes."
        return
    yield f"The table excludes {size} of virtual disks that are not assigned to a volume yet."
    if any((total.spare_gib or 0) < 0 for total in totals):
        yield "The volumes do not have enough headroom for these disks."


def _volume_figures(space: VolumeSpace) -> tuple[int | None, ...]:
    disks = None if space.undecided else space.disks_gib
    uses = (disks, space.state_gib, space.growth_gib, space.free_gib)
    return tuple(_balance(space.volume.size_gib, uses))


def _volumes(plan: Plan, spaces: list[VolumeSpace]) -> Table:
    names_by_figures = by_key((_volume_figures(space), space.volume.name) for space in spaces)
    rows: list[Row] = [
        Row(abbreviate_names(names, MAX_NAMES) + (" (each)" if len(names) > 1 else ""), [*figures])
        for figures, names in names_by_figures.items()
    ]
    counted = "at their maximum size"
    if any(space.is_measured for space in spaces):
        counted = f"by the space in use where that is known, and otherwise {counted}"
    note = (
        f"Virtual disks are counted {counted}. The free space reserve is "
        f"{'assumed to be ' if plan.is_existing else ''}"
        f"{percent(plan.capacity.volume_free_percent)} of each volume."
    )
    has_saved_state = any(space.state_gib for space in spaces)
    if has_saved_state and plan.is_existing:
        note += " The space for saved-state files is estimated from the memory of the VMs."
    elif has_saved_state and not at_least(plan.oldest_version, "2012"):
        note += " Hyper-V reserves disk space equal to the memory of each running VM."
    elif has_saved_state:
        note += (
            " If a VM's automatic stop action is Save, Hyper-V reserves disk space equal to "
            "its memory."
        )
    if len(rows) > MAX_VOLUME_ROWS:
        rows = sorted(rows, key=lambda row: row.figures[-1] or 0)[:MAX_VOLUME_ROWS]
        note += " Only the volumes with the least headroom are shown."
    return _figures_table(
        "Volumes (GiB)", ("Volume", "Size", *VOLUME_HEADERS, "Headroom"), rows, note
    )


def _arrays(plan: Plan, spaces: list[ArraySpace]) -> Table:
    rows: list[Row] = [
        Row(
            space.array.name,
            _balance(
                space.array.usable_gib,
                (space.volumes_gib, space.copies_gib, space.snapshots_gib, space.others_gib),
            ),
        )
        for space in spaces
    ]
    headers = (
        "Storage",
        "Usable",
        "Volumes",
        "Replicas",
        "Snapshot reserve",
        "Other data",
        "Unassigned",
    )
    notes = []
    if names := [space.array.name for space in spaces if is_calculated_minimum(plan, space.array)]:
        notes.append(
            f"The usable capacity of {names_text(names)} is an estimate based on the volume sizes."
        )
    if any(space.array.replicated_by == "storage_replica" for space in spaces):
        notes.append("The Replicas column includes the Storage Replica log LUNs.")
    return _figures_table("Shared storage (GiB)", headers, rows, " ".join(notes))


def _pool_uses(pool: PoolSpace) -> Iterator[tuple[str, float]]:
    yield "Reserve for repairs after a drive failure", pool.reserve_gib
    if pool.stranded_gib:
        yield "Unusable because the nodes differ in capacity", pool.stranded_gib
    footprints_by_resiliency = by_key(
        ((footprint.volume.resiliency, footprint.factor), footprint)
        for footprint in pool.footprints
    )
    for (resiliency, factor), members in footprints_by_resiliency.items():
        size = number(round(sum(footprint.volume.size_gib or 0 for footprint in members)))
        kind = RESILIENCY_WORDS.get(resiliency or "", "the default resiliency")
        multiple = f"{factor:.5g}"
        yield (
            f"Volumes with {kind} ({size} GiB {TIMES} {multiple})",
            sum(footprint.gib for footprint in members),
        )


def pool_table(pool: PoolSpace) -> Table:
    uses = list(_pool_uses(pool))
    raw, *amounts, headroom = _balance(pool.raw_gib, [amount for _, amount in uses])
    is_shortfall = (headroom or 0) < 0
    rows = [Row("Raw capacity of the pool", [raw])]
    for (label, _), amount in zip(uses, amounts, strict=True):
        rows.append(Row(label, [-(amount or 0)]))
    rows.append(Row("Shortfall" if is_shortfall else "Unallocated", [headroom]))
    columns: tuple[Column[Row], ...] = (
        Column("Item", 80, lambda row: row.name),
        Column("GiB", 20, lambda row: number(row.figures[0]), "number"),
    )
    note = "The unallocated capacity is available for new or larger volumes and their data copies."
    block = table("Storage pool", rows, columns, note=note if (headroom or 0) > 0 else "")
    return replace(block, totals=frozenset({len(rows) - 1}), is_shortfall=is_shortfall)
