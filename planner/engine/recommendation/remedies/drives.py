"""Gives a Storage Spaces Direct pool more drives, larger drives or a cache."""

from collections.abc import Sequence
from dataclasses import replace
from math import ceil

from planner.engine.analysis.capacity.storage_pool import drive_roles, pool_drives
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.change_plan.effects.node_effects import overfills_pool
from planner.engine.change_plan.effects.vm_files import reformatted_pool_volumes
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device
from planner.engine.core.running.ownership import with_ownership
from planner.engine.core.text.formatting import gib_to_tb, pluralize, tb, with_unit
from planner.engine.recommendation.change import Outcome, RecommendedChange
from planner.engine.recommendation.costs import cost
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.remedies.new_parts import owned_names, server_change
from planner.engine.rules.checks.storage.drives import HYBRID_CACHE_PERCENT, raw_gib
from planner.engine.rules.checks.storage.s2d import MIN_CACHE_DRIVES
from planner.engine.rules.fixes.edits import faulty_subjects
from planner.engine.schema import Drive, Node
from planner.engine.sizing.pool import MAX_DRIVES, MIN_DRIVES

POOL_SIZE_RULES = ("pool.too-small", "pool.volumes-beyond-drives")
DRIVE_RULES = (*POOL_SIZE_RULES, "s2d.too-few-drives", "s2d.unequal-drives", "s2d.hdd-only")
SMALL_CACHE = "drives.small-cache"
USUAL_BAYS = 12  # A server with no more capacity drives than this may well have no more bays.
HARD_DISK_TB = (4, 8, 12, 16, 20)
FLASH_TB = (1.92, 3.84, 7.68, 15.36)
CACHE_TB = (0.8, 1.6, 3.2, 6.4)
NO_BAYS = "There are no free drive bays"


def is_pool_short(plan: Plan) -> bool:
    is_too_small = any(faulty_subjects(plan, rule) for rule in POOL_SIZE_RULES)
    return is_too_small or _lacks_space_to_convert(plan)


def _lacks_space_to_convert(plan: Plan) -> bool:
    """Return whether the last volume to be created again does not fit beside its successor."""
    if plan.baseline is None or not any(existing_device(plan, node) for node in plan.nodes):
        return False
    conversions = list(reformatted_pool_volumes(plan.baseline, plan))
    if not conversions:
        return False
    volumes = (*plan.storage.volumes, conversions[-1].old)
    return overfills_pool(with_value(plan, "storage/volumes", volumes))


def _capacity_drives(node: Node) -> list[Drive]:
    """Return the node's rows of capacity drives of the media that its largest ones have."""
    rows = [row for row in drive_roles(node).capacity if row.count and row.size_gib]
    rows.sort(key=lambda row: row.size_gib or 0)
    return [row for row in rows if row.media == rows[-1].media]


def _count(rows: Sequence[Drive]) -> int:
    return sum(row.count or 0 for row in rows)


def _gib(size_tb: float) -> int:
    return int(size_tb / gib_to_tb(1))


def _size_text(size_gib: float) -> str:
    size_tb = gib_to_tb(size_gib)
    return with_unit(round(1000 * size_tb, -1), "GB") if size_tb < 0.995 else tb(size_gib, 2)


def _drives_text(count: int, role: str, row: Drive) -> str:
    size = f" of {_size_text(row.size_gib)}" if row.size_gib else ""
    return pluralize(count, f"{role} drive") + size


def _possible_counts(plan: Plan, max_count: int) -> list[int]:
    """Return the numbers of capacity drives that all nodes can have, starting with today's."""
    counts = [_count(_capacity_drives(node)) for node in plan.nodes]
    if not counts or not all(counts):
        return []
    cache_count = max(_count(drive_roles(node).cache) for node in plan.nodes)
    cache_count = cache_count and max(cache_count, MIN_CACHE_DRIVES)
    fewest = max(MIN_DRIVES, *counts)
    larger = range(fewest + 1, min(max_count, MAX_DRIVES - cache_count) + 1)
    # Every cache drive should serve the same number of capacity drives.
    return [fewest, *(count for count in larger if count % (cache_count or 1) == 0)]


def likely_bays(plan: Plan) -> int:
    """Return how many capacity drives the servers can be expected to take."""
    is_large = any(_count(_capacity_drives(node)) > USUAL_BAYS for node in plan.nodes)
    return MAX_DRIVES if is_large else USUAL_BAYS


def add_drives(max_count: int, plan: Plan) -> Outcome | None:
    """Give all nodes the same number of capacity drives, as few as the pool needs."""
    for count in _possible_counts(plan, max_count):
        nodes = [_with_count(plan, node, _capacity_drives(node), count) for node in plan.nodes]
        new_plan = replace(plan, nodes=tuple(nodes))
        if not is_pool_short(new_plan):
            row = _capacity_drives(nodes[0])[-1]
            return _added_drives("space", plan, new_plan, "capacity", replace(row, count=count))
    return None


def _with_count(plan: Plan, node: Node, rows: Sequence[Drive], count: int) -> Node:
    """Bring some rows up to a total: in the last one, or in a new row if the client owns that."""
    last_row, added = rows[-1], count - _count(rows)
    if added <= 0:
        return node
    if last_row not in node.drives or (
        node.name in owned_names(plan) and last_row.owned is not False
    ):
        name = free_name(last_row.name, (row.name for row in node.drives))
        return replace(node, drives=(*node.drives, replace(last_row, name=name, count=added)))
    larger_row = replace(last_row, count=(last_row.count or 0) + added)
    return replace(
        node, drives=tuple(larger_row if row is last_row else row for row in node.drives)
    )


def _added_drives(key: str, plan: Plan, new_plan: Plan, role: str, total: Drive) -> Outcome | None:
    added = {
        new.name: _count(new.drives) - _count(old.drives)
        for old, new in zip(plan.nodes, new_plan.nodes, strict=True)
        if new is not old
    }
    if not added:
        return None
    all_drives = _drives_text(total.count or 0, role, total)
    upgrade = f"Bring {{nodes}} up to {all_drives}"
    has_new_drives = role == "capacity" and any(
        row.owned is False for node in with_ownership(plan).nodes for row in _capacity_drives(node)
    )
    if len(set(added.values())) == 1 and not has_new_drives:
        upgrade = f"Add {_drives_text(max(added.values()), role, total)} to {{nodes}}"
    change = RecommendedChange(key, upgrade, objection=NO_BAYS)
    change = server_change(plan, added, change, ordered_with=all_drives)
    check = f"Check that each server has bays for {all_drives}, besides its other drives."
    return new_plan, replace(change, actions=(*change.actions, check))


def use_larger_drives(max_count: int, plan: Plan) -> Outcome | None:
    """Replace the capacity drives with the cheapest set of larger ones that is enough."""
    counts = _possible_counts(plan, max_count)
    if not counts or not is_pool_short(plan):
        return None
    old = max(
        (_capacity_drives(node)[-1] for node in plan.nodes), key=lambda row: row.size_gib or 0
    )
    sizes = map(_gib, HARD_DISK_TB if old.media == "hdd" else FLASH_TB)
    plans = {}
    for size_gib in (size for size in sizes if size > 1.25 * (old.size_gib or 0)):
        for count in counts:
            row = replace(
                old, count=count, size_gib=size_gib, model=None, firmware=None, owned=False
            )
            new_plan = replace(plan, nodes=tuple(_with_only(node, row) for node in plan.nodes))
            if not is_pool_short(new_plan):
                plans[row] = new_plan
                break
    if not plans:
        return None
    row = min(plans, key=lambda row: cost(plans[row]))
    drives = _drives_text(row.count or 0, "capacity", row)
    actions = [f"Check that each server has bays for {drives}, and supports that size."]
    if plan.is_existing:
        actions.append("Replace one drive at a time, and wait for the repair after each.")
    change = RecommendedChange(
        "larger-drives",
        f"Replace the {_size_text(old.size_gib or 0)} drives in {{nodes}} with {drives}",
        tuple(actions),
        objection="The server can't take these drives",
    )
    names = [node.name for node in plan.nodes]
    return plans[row], server_change(plan, names, change, ordered_with=drives)


def _with_only(node: Node, new_row: Drive) -> Node:
    old_rows = _capacity_drives(node)
    others = [row for row in node.drives if row not in old_rows]
    return replace(node, drives=(replace(new_row, name=old_rows[0].name), *others))


def add_cache(plan: Plan) -> Outcome | None:
    """Complete a cache that is missing, or has too few drives in some node."""
    roles = [drive_roles(node) for node in plan.nodes]
    if len(roles) < 2 or any(role.undecided or not role.capacity for role in roles):
        return None
    counts = [_count(role.cache) for role in roles]
    hard_disks_gib = max(
        raw_gib(row for row in pool_drives(node) if row.media == "hdd") or 0 for node in plan.nodes
    )
    count = max(MIN_CACHE_DRIVES, *counts)
    if min(counts) == count or not (any(counts) or hard_disks_gib):
        return None
    rows = [row for role in roles for row in role.cache]
    template = rows[0] if rows else _new_cache(hard_disks_gib)
    count = max(count, template.count or 0)
    empty_row = replace(template, count=0)
    nodes = tuple(
        _with_count(plan, node, role.cache or [empty_row], count)
        for node, role in zip(plan.nodes, roles, strict=True)
    )
    total = replace(template, count=count)
    return _added_drives("cache", plan, replace(plan, nodes=nodes), "cache", total)


def with_matching_cache(before: Plan, outcome: Outcome) -> Outcome:
    """Let a sufficient cache grow with the capacity, so that more space does not cost speed."""
    plan, change = outcome
    caches = [drive_roles(node).cache for node in plan.nodes]
    if plan.environment == "lab" or any(_count(cache) < MIN_CACHE_DRIVES for cache in caches):
        return outcome
    if faulty_subjects(before, SMALL_CACHE) or not faulty_subjects(plan, SMALL_CACHE):
        return outcome
    capacity_count = _count(_capacity_drives(plan.nodes[0]))
    for count in range(max(map(_count, caches)) + 1, min(capacity_count, MAX_DRIVES) // 2 + 1):
        nodes = tuple(
            _with_count(plan, node, cache, count)
            for node, cache in zip(plan.nodes, caches, strict=True)
        )
        new_plan = replace(plan, nodes=nodes)
        if capacity_count % count == 0 and not faulty_subjects(new_plan, SMALL_CACHE):
            drives = _drives_text(count, "cache", caches[0][-1])
            action = f"To keep the cache in proportion, each server also needs bays for {drives}."
            title = f"{change.title}, with more cache"
            return new_plan, replace(change, title=title, actions=(*change.actions, action))
    return _with_larger_cache(plan, change) or outcome


def _with_larger_cache(plan: Plan, change: RecommendedChange) -> Outcome | None:
    """Order larger cache drives, provided that none of the servers has been bought."""
    if owned_names(plan).intersection(node.name for node in plan.nodes):
        return None
    names = {drive.name for node in plan.nodes for drive in drive_roles(node).cache}
    for size_tb in CACHE_TB:
        new_plan = change_items(plan, "nodes/*/drives/*", names, size_gib=_gib(size_tb), model=None)
        if not faulty_subjects(new_plan, SMALL_CACHE):
            return new_plan, replace(change, title=f"{change.title}, with more cache")
    return None


def _new_cache(hard_disks_gib: float) -> Drive:
    """Return pairs of SSDs in the recommended size. Unlike NVMe drives, they fit the same bays."""
    needed_tb = round(gib_to_tb(hard_disks_gib) * HYBRID_CACHE_PERCENT / 100, 1)
    count = MIN_CACHE_DRIVES * max(1, ceil(needed_tb / MIN_CACHE_DRIVES / CACHE_TB[-1]))
    size_tb = next((size for size in CACHE_TB if count * size >= needed_tb), CACHE_TB[-1])
    return Drive(
        name="Cache", media="ssd", bus="sas", role="cache", count=count, size_gib=_gib(size_tb)
    )
