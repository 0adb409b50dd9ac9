"""Enlarges full volumes, and adds the array capacity or the drives that the volumes need."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from math import ceil

from planner.analysis.capacity.array_space import array_spaces
from planner.analysis.capacity.volume_space import volume_spaces
from planner.analysis.network_layout.networks import free_name
from planner.core.formatting import and_list, choice, gib, gib_to_tb, join_names, pluralize, tb
from planner.core.grouping import by_key
from planner.core.guessed_hardware import guessed_topics
from planner.core.paths import Names, map_parts, names_in
from planner.core.plan import Plan
from planner.designer.stages.volumes import resiliency_values
from planner.recommendation.change import (
    Changed,
    Option,
    Purchase,
    RecommendedChange,
    Remedy,
    nodes_text,
)
from planner.rules import Finding
from planner.rules.fixes.edits import faulty_subjects
from planner.schema import Drive, Node
from planner.sizing.pool import MAX_DRIVES, NESTED, Pool

POOL_RULES = (
    "pool.too-small",
    "pool.volumes-beyond-drives",
    "s2d.too-few-drives",
    "s2d.unequal-drives",
)
MIRROR_RULES = (
    "pool.room-for-nested-mirror",
    "pool.two-way-mirror",
    "resiliency.fewer-copies-than-failures",
)
VOLUME_STEP_GIB = 256


def _options(plan: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    if guessed_topics(plan) & {"capacity", "drives"}:
        return
    full = {names_in(finding.subject)[-1] for finding in faults}
    if any(finding.rule.id in MIRROR_RULES for finding in faults):
        yield [partial(_with_space, full), with_best_resiliency]
    yield [partial(_with_space, full)]
    yield [partial(_with_space, ())]


def _with_space(full: Collection[str], plan: Plan) -> Changed:
    sizes = _larger_volumes(plan, full)
    new = map_parts(plan, "storage/volumes/*/size_gib", lambda at, old: sizes.get(at[2], old))
    by_size = by_key((size, name) for name, size in sizes.items())
    enlarged = join_names(f"{join_names(names)} to {gib(size)}" for size, names in by_size.items())
    actions = (f"Extend {enlarged}.",) if sizes else ()
    if bought := _with_array_capacity(new) or _with_drives(new):
        return bought[0], replace(bought[1], actions=actions)
    return (
        (new, RecommendedChange("space", f"Extend {join_names(sizes)}", actions)) if sizes else None
    )


def _larger_volumes(plan: Plan, full: Collection[str]) -> dict[str, int]:
    usable = max(1, 100 - plan.capacity.volume_free_percent) / 100
    return {
        space.volume.name: VOLUME_STEP_GIB
        * ceil((space.taken_gib + space.growth_gib) / usable / VOLUME_STEP_GIB)
        for space in volume_spaces(plan)
        if space.volume.name in full and (space.spare_gib or 0) < 0
    }


def _with_array_capacity(plan: Plan) -> Changed:
    missing_gib = {
        space.array.name: sum(
            filter(None, (space.volumes_gib, space.copies_gib, space.snapshots_gib))
        )
        - space.array.usable_gib
        for space in array_spaces(plan)
        if space.array.usable_gib
    }
    added_tb = {
        name: ceil(gib_to_tb(size_gib)) for name, size_gib in missing_gib.items() if size_gib > 0
    }
    if not added_tb:
        return None

    def expanded(at: Names, size_gib: float) -> float:
        return ceil(size_gib + added_tb[at[2]] / gib_to_tb(1)) if at[2] in added_tb else size_gib

    return map_parts(plan, "storage/arrays/*/usable_gib", expanded), RecommendedChange(
        "space",
        "Add "
        + and_list(
            f"{size_tb} TB of usable capacity to {name}" for name, size_tb in added_tb.items()
        ),
        purchases=tuple(
            Purchase(1, f"Drives for at least {size} TB more usable capacity in {name}")
            for name, size in added_tb.items()
        ),
        parts=tuple(("storage", "arrays", name) for name in added_tb),
    )


def _is_pool_short(plan: Plan) -> bool:
    return any(faulty_subjects(plan, rule) for rule in POOL_RULES)


def _capacity_drives(node: Node) -> list[Drive]:
    """Return the node's rows of its largest type of drive."""
    drives = [
        drive for drive in node.drives if drive.role != "cache" and drive.count and drive.size_gib
    ]
    return [
        drive for drive in drives if drive.size_gib == max(other.size_gib or 0 for other in drives)
    ]


def _with_drives(plan: Plan) -> Changed:
    """Give all nodes the same number of capacity drives, as few as the pool needs."""
    counts = {
        node.name: sum(drive.count or 0 for drive in _capacity_drives(node)) for node in plan.nodes
    }
    if not (counts and all(counts.values()) and _is_pool_short(plan)):
        return None
    like = _capacity_drives(plan.nodes[0])[0]
    cache = sum(drive.count or 0 for drive in plan.nodes[0].drives) - counts[plan.nodes[0].name]
    for count in range(max(counts.values()), MAX_DRIVES - cache + 1):
        added = {name: count - old_count for name, old_count in counts.items() if old_count < count}
        new = replace(
            plan,
            nodes=tuple(
                _with_added_drives(plan, node, added.get(node.name, 0)) for node in plan.nodes
            ),
        )
        if count % (cache or 1) == 0 and not _is_pool_short(new):
            nodes, numbers = nodes_text(plan, list(added)), set(added.values())
            return new, RecommendedChange(
                "space",
                f"Add {pluralize(min(numbers), 'capacity drive')} to {nodes}"
                if len(numbers) == 1
                else f"Bring {nodes} up to {count} capacity drives",
                purchases=(Purchase(sum(added.values()), drive_text(like)),),
                parts=tuple(("nodes", name) for name in added),
            )
    return None


def drive_text(drive: Drive) -> str:
    size, media = (
        drive.size_gib and tb(drive.size_gib, 2),
        drive.media and choice(drive.media, "media"),
    )
    return f"{size or 'Pool'} {media + ' ' if media else ''}drive, like the existing ones"


def _with_added_drives(plan: Plan, node: Node, count: int) -> Node:
    """Add drives. Those for a server that the client owns get a row of their own."""
    like = _capacity_drives(node)[-1]
    if count and (node.owned or plan.is_existing) and like.owned is not False:
        name = free_name(like.name, (drive.name for drive in node.drives))
        return replace(node, drives=(*node.drives, replace(like, name=name, count=count)))
    larger_row = replace(like, count=(like.count or 0) + count)
    return replace(
        node, drives=tuple(larger_row if drive is like else drive for drive in node.drives)
    )


def with_best_resiliency(plan: Plan) -> Changed:
    """Replace what a two-node pool can offer with the best for this one, and add drives for it."""
    best = Pool(len(plan.nodes), plan.oldest_version).resiliencies[0]
    weaker = {"two_way_mirror", *(NESTED if plan.nodes[2:] else ())} - {best}
    names = [volume.name for volume in plan.storage.volumes if volume.resiliency in weaker]
    if not names:
        return None
    new = map_parts(
        plan,
        "storage/volumes/*",
        lambda _, volume: (
            replace(volume, **resiliency_values(best)) if volume.name in names else volume
        ),
    )
    change = RecommendedChange(
        "resiliency",
        f"Use a {choice(best, 'resiliency').lower()} for {join_names(names)}",
        (
            "Existing volumes cannot be converted. Replace one at a time, moving its VMs to a "
            "new one, and check first that the pool can hold both.",
        ),
    )
    if bought := _with_drives(new):
        new, drives = bought
        change = replace(
            change,
            actions=(f"{drives.title}.", *change.actions),
            purchases=drives.purchases,
            parts=drives.parts,
        )
    return new, change


REMEDIES = (
    Remedy(
        (
            "space.",
            "storage.array-too-small",
            "storage.luns-beyond-array",
            *POOL_RULES,
            *MIRROR_RULES,
        ),
        _options,
    ),
)
