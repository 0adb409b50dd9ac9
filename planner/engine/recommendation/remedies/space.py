"""Enlarges full volumes, and adds the array capacity or the drives that the volumes need."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from math import ceil

from planner.engine.analysis.capacity.array_space import array_spaces, may_be_rated_in_tib
from planner.engine.analysis.capacity.storage_need import sizes_after_retirement
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.resiliency import MIN_SERVERS
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import upgraded_server
from planner.engine.core.running.guessed_hardware import (
    guessed_topics,
    guessed_volumes,
    leftover_volumes,
    without_leftover_volumes,
)
from planner.engine.core.running.purchase_marking import with_upgrades_marked
from planner.engine.core.text.formatting import (
    and_list,
    choice,
    gib,
    gib_to_tb,
    join_names,
    pluralize,
    tb,
)
from planner.engine.core.text.labels import lower_first
from planner.engine.designer.stages.capacity import resiliency_values
from planner.engine.recommendation.change import (
    Option,
    Outcome,
    RecommendedChange,
    Remedy,
    Step,
)
from planner.engine.recommendation.costs import cost
from planner.engine.recommendation.remedies.added_nodes import (
    add_nodes,
    addable_counts,
    is_switchless,
)
from planner.engine.recommendation.remedies.drives import (
    DRIVE_RULES,
    POOL_SIZE_RULES,
    add_cache,
    add_drives,
    is_pool_short,
    likely_bays,
    use_larger_drives,
    with_matching_cache,
)
from planner.engine.recommendation.remedies.named_items import change_items
from planner.engine.recommendation.remedies.new_parts import owned_names
from planner.engine.recommendation.remedies.replacement import replace_arrays
from planner.engine.rules import Finding
from planner.engine.sizing.pool import MAX_DRIVES, NESTED, Pool, Resiliency

SPACE_RULES = ("space.", "storage.array-too-small", "storage.luns-beyond-array")
MIRROR_RULES = (
    "pool.room-for-nested-mirror",
    "pool.too-few-nodes",
    "pool.two-way-mirror",
    "resiliency.fewer-copies-than-failures",
)
VOLUME_STEP_GIB = 256
MAX_NODE_OPTIONS = 3
NESTED_MIRROR, NESTED_PARITY = NESTED


def _options(
    others: Sequence[Plan], declined: Collection[str], plan: Plan, faults: Sequence[Finding]
) -> Iterator[Option]:
    is_free_space_known = all(array.free_gib is not None for array in plan.storage.arrays)
    guesses = guessed_topics(plan)
    if "drives" in guesses or ("capacity" in guesses and not is_free_space_known):
        return
    faulty_names = {names_in(fault.subject)[-1] for fault in faults} - leftover_volumes(plan)
    if not plan.has_storage("storage_spaces_direct"):
        expand = partial(_add_space, faulty_names, _add_array_capacity)
        yield [expand]
        yield [partial(_add_space, (), _add_array_capacity)]  # Extend no volume.
        if "space" in declined:
            yield [partial(replace_arrays, faults, "larger storage"), expand]
        return

    needs_mirror = any(fault.rule.id in MIRROR_RULES for fault in faults)
    mirror = partial(use_best_resiliency, declined)
    expand = partial(_add_space, faulty_names, partial(_add_any_capacity, declined))
    if needs_mirror:
        # The resiliency goes first, so that drives are bought only once.
        yield [mirror, expand, add_cache]
    yield [expand, add_cache]
    yield [partial(_add_space, (), partial(_add_any_capacity, declined)), add_cache]
    lacks_space = any(
        fault.rule.id.startswith((*SPACE_RULES, *POOL_SIZE_RULES)) for fault in faults
    )
    if lacks_space and not is_switchless(plan):
        for count in addable_counts(plan)[:MAX_NODE_OPTIONS]:
            yield [add_cache, partial(add_nodes, count, others), mirror, expand]


def _add_any_capacity(declined: Collection[str], plan: Plan) -> Outcome | None:
    return _add_array_capacity(plan) or _cheapest_drives(declined, plan)


def _cheapest_drives(declined: Collection[str], plan: Plan) -> Outcome | None:
    """Add drives or use larger ones. An unusual number of bays is the last resort."""
    has_free_bays = "space" not in declined
    for max_count in (likely_bays(plan), MAX_DRIVES) if has_free_bays else (0,):
        outcomes = filter(None, (add_drives(max_count, plan), use_larger_drives(max_count, plan)))
        if allowed := [outcome for outcome in outcomes if outcome[1].key not in declined]:
            best = min(allowed, key=lambda outcome: cost(with_upgrades_marked(plan, outcome[0])))
            may_add_cache = has_free_bays and "cache" not in declined
            return with_matching_cache(plan, best) if may_add_cache else best
    return None


def _add_space(volume_names: Collection[str], buy: Step, plan: Plan) -> Outcome | None:
    """Extend these volumes if they are full, and buy whatever capacity is then missing."""
    size_by_volume = _needed_volume_sizes(plan, volume_names)
    are_guessed = guessed_volumes(plan.baseline or plan).issuperset(size_by_volume)
    plan, extensions = _with_sizes(plan, size_by_volume)
    actions = (f"Extend {join_names(extensions)}.",) if extensions else ()
    title = f"Extend {join_names(size_by_volume)}"
    if extensions and are_guessed:
        title = "Extend the volumes"
        actions = ("Check the real size of each volume, and extend those that are short of space.",)

    if outcome := buy(plan):
        plan, change = outcome
        title = f"{title}, and {lower_first(change.title)}" if extensions else change.title
        return plan, replace(change, title=title, actions=(*change.actions, *actions))
    if extensions:
        return plan, RecommendedChange("space", title, actions)
    return None


def _with_sizes(plan: Plan, size_by_volume: dict[str, int]) -> tuple[Plan, list[str]]:
    """Resize volumes, and also return phrases such as "CSV01 and CSV02 to 512 GiB"."""
    volumes_by_size = by_key((size_gib, name) for name, size_gib in size_by_volume.items())
    phrases = []
    for size_gib, names in volumes_by_size.items():
        plan = change_items(plan, "storage/volumes/*", names, size_gib=size_gib)
        phrases.append(f"{join_names(names)} to {gib(size_gib)}")
    return plan, phrases


def _needed_volume_sizes(plan: Plan, volume_names: Collection[str]) -> dict[str, int]:
    """Return the new size in GiB of each of these volumes that is too small."""
    usable_share = max(1, 100 - plan.capacity.volume_free_percent) / 100
    sizes = {}
    for space in volume_spaces(plan):
        if space.volume.name in volume_names and (space.spare_gib or 0) < 0:
            grows_later = space.volume.name in sizes_after_retirement(plan)
            needed_gib = (space.taken_gib + (0 if grows_later else space.growth_gib)) / usable_share
            sizes[space.volume.name] = VOLUME_STEP_GIB * ceil(needed_gib / VOLUME_STEP_GIB)
    return sizes


def _add_array_capacity(plan: Plan) -> Outcome | None:
    """Add whole terabytes to each array that is too small for its volumes."""
    new_plan = plan
    added_tb_by_array = {}
    for space in array_spaces(without_leftover_volumes(plan)):
        array = space.array
        if may_be_rated_in_tib(plan, array):
            continue
        needed_gib = space.assigned_gib + space.others_gib
        if array.usable_gib and needed_gib > array.usable_gib:
            added_tb = ceil(gib_to_tb(needed_gib - array.usable_gib))
            size_gib = ceil(array.usable_gib + added_tb / gib_to_tb(1))
            new_plan = change_items(new_plan, "storage/arrays/*", [array.name], usable_gib=size_gib)
            added_tb_by_array[array.name] = added_tb
    if not added_tb_by_array:
        return None
    additions = and_list(
        f"{added_tb} TB of usable capacity to {name}"
        for name, added_tb in added_tb_by_array.items()
    )
    title = f"Add {additions}"
    if owned_names(plan).isdisjoint(added_tb_by_array):
        title = "Order " + and_list(
            f"{array.name} with {tb(array.usable_gib or 0)} of usable capacity"
            for array in new_plan.storage.arrays
            if array.name in added_tb_by_array
        )
    return new_plan, RecommendedChange(
        key="space",
        title=title,
        objection="The storage can't take this much",
        parts=tuple(("storage", "arrays", name) for name in added_tb_by_array),
    )


def use_best_resiliency(declined: Collection[str], plan: Plan) -> Outcome | None:
    """Give the volumes the best resiliency for the number of nodes, with any drives it needs.

    Nested parity needs fewer drives than a nested mirror but is slower, so it is a second choice.
    """
    best = Pool(len(plan.nodes), plan.oldest_version).resiliencies[0]
    mirror = _use_resiliency("resiliency", best, declined, plan)
    if mirror is None or best != NESTED_MIRROR:
        return mirror
    parity = _use_resiliency("nested-parity", NESTED_PARITY, declined, plan)
    mirror_plan, change = mirror
    if "resiliency" in declined or is_pool_short(mirror_plan):
        return parity
    if parity is None or parity[0].nodes == mirror_plan.nodes:
        return mirror
    parity_count, mirror_count = (_new_drives(plan, other) for other in (parity[0], mirror_plan))
    drives = f"{pluralize(parity_count, 'new drive')} instead of {mirror_count}"
    if not 0 < parity_count < mirror_count:
        drives = "less capacity" if parity_count else "no new drives"
    alternative = f"Nested mirror-accelerated parity needs {drives}, but writes more slowly."
    return mirror_plan, replace(change, alternative=alternative, objection="Use nested parity")


def _new_drives(before: Plan, after: Plan) -> int:
    nodes = map(upgraded_server, before.nodes, after.nodes, strict=False)
    return sum(row.count or 0 for node in nodes for row in node.drives if row.owned is False)


def _use_resiliency(
    key: str, resiliency: Resiliency, declined: Collection[str], plan: Plan
) -> Outcome | None:
    to_replace = {"two_way_mirror"}
    if len(plan.nodes) > 2:
        to_replace.update(NESTED)  # Nested resiliency exists only for two nodes.
    to_replace.update(kind for kind, needed in MIN_SERVERS.items() if 1 < len(plan.nodes) < needed)
    to_replace.discard(resiliency)
    names = [volume.name for volume in plan.storage.volumes if volume.resiliency in to_replace]
    if not names:
        return None
    new_plan = change_items(plan, "storage/volumes/*", names, **resiliency_values(resiliency))
    article = "" if resiliency == NESTED_PARITY else "a "
    title = f"Use {article}{choice(resiliency, 'resiliency').lower()} for {join_names(names)}"
    actions = []
    if plan.is_existing:
        actions.append(
            "Existing volumes cannot be converted. Replace one at a time, moving its VMs to a "
            "new one."
        )
        new_plan, sizes = _with_sizes(new_plan, _needed_volume_sizes(new_plan, names))
        if sizes:
            actions.append(f"To give the VMs enough headroom, enlarge {join_names(sizes)}.")
    change = RecommendedChange(key, title, tuple(actions))
    if outcome := _cheapest_drives({*declined, *plan.declined_changes}, new_plan):
        new_plan, drives = outcome
        change = replace(
            change,
            title=f"{title}, and {lower_first(drives.title)}",
            actions=(*drives.actions, *change.actions),
            parts=drives.parts,
        )
    return new_plan, change


def remedy(others: Sequence[Plan], declined: Collection[str]) -> Remedy:
    rules = (*SPACE_RULES, *DRIVE_RULES, *MIRROR_RULES)
    return Remedy(rules, partial(_options, others, declined), has_competing_options=True)
