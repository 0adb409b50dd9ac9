"""Says how much space the VMs need, for the wizard's Storage step."""

import math
from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import (
    ArraySpace,
    array_spaces,
    may_be_rated_in_tib,
)
from planner.engine.analysis.capacity.storage_need import sizes_after_retirement
from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.analysis.resiliency import RESILIENCY_WORDS
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key, common
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import GUESSED_VOLUMES, has_guessed_volumes
from planner.engine.core.running.kept_hosts import other_nodes
from planner.engine.core.text.formatting import (
    GIB_PER_TIB,
    and_list,
    gib_to_tb,
    is_shown_in_tb,
    join_names,
    percent,
    storage_size,
    tb,
    with_unit,
)

MIN_SPARE_SHARE = 0.1  # the share of an array from which its unassigned capacity is mentioned


def describe_need(plan: Plan) -> str:
    """Return sentences on the space that the VMs need, and on the storage that provides it."""
    spaces = volume_spaces(plan)
    disks_gib = sum(space.disks_gib for space in spaces)
    if not disks_gib:
        return ""
    free = min(plan.capacity.volume_free_percent, 99) / 100
    data_gib = sum(space.taken_gib for space in spaces)
    growth_gib = sum(space.growth_gib for space in spaces)
    needed_gib = (data_gib + growth_gib) / (1 - free)
    shares = {
        "for their disks and saved memory": data_gib,
        "for growth": growth_gib,
        "of free space": needed_gib * free,
    }
    size = tb if is_shown_in_tb(needed_gib) else storage_size  # One unit lets a reader add them.
    phrases = [f"{size(size_gib)} {use}" for use, size_gib in shares.items() if size_gib]
    sentences = [f"The VMs need {size(needed_gib)}: {and_list(phrases)}."]
    sentences += _describe_order(plan)
    if has_guessed_volumes(plan):
        place = "in Today" if plan.is_change else "below"
        sentences += [GUESSED_VOLUMES, f"Enter the real ones {place}."]
    else:
        sentences += [_describe_resiliency(plan), *_describe_spare(plan)]
    return " ".join(filter(None, (*sentences, *_question_units(plan))))


def _describe_order(plan: Plan) -> Iterator[str]:
    if plan.is_existing:
        return
    for array in plan.storage.arrays[:1]:
        is_suggested = is_assumed(plan, "storage", "arrays", array.name, "usable_gib")
        if array.usable_gib and is_suggested and not array.owned:
            yield f"The order is rounded up to {storage_size(array.usable_gib)}."
    if sizes_after_retirement(plan):
        yield "The volumes start smaller, and are extended once the datastores are deleted."
    spare_servers = [node for node in other_nodes(plan) if node.owned]
    if any(hba.owned is False for node in spare_servers for hba in node.hbas):
        yield "The HBAs are ordered. If the servers already have them, select their ports."
    if any(drive.owned is False for node in spare_servers for drive in node.drives):
        yield "The drives are ordered. If the servers already have them, enter them."


def _question_units(plan: Plan) -> Iterator[str]:
    for array in plan.storage.arrays:
        if may_be_rated_in_tib(plan, array):
            figure = round(gib_to_tb(array.usable_gib or 0), 2)
            yield (
                f"The volumes exceed the capacity of {array.name}. If the array counts as Windows "
                f"does, enter its capacity as {figure:g} TiB."
            )


def _describe_spare(plan: Plan) -> Iterator[str]:
    arrays = by_key((_spare_text(plan, space), space.array.name) for space in array_spaces(plan))
    for spare, names in arrays.items():
        if spare:
            where = f"each of {join_names(names)}" if len(names) > 1 else names[0]
            yield f"On {where}, {spare} is left unassigned for snapshots and later volumes."


def _spare_text(plan: Plan, space: ArraySpace) -> str:
    usable_gib = space.array.usable_gib
    spare_gib = space.spare_gib
    if not (usable_gib and spare_gib) or spare_gib < MIN_SPARE_SHARE * usable_gib:
        return ""
    share = percent(round(100 * spare_gib / usable_gib))
    size = storage_size(spare_gib)
    if plan.is_existing:  # A volume that is entered with this size must fit.
        size = with_unit(math.floor(100 * spare_gib / GIB_PER_TIB) / 100, "TiB")
    return f"{size} ({share})"


def _describe_resiliency(plan: Plan) -> str:
    resiliency = common(volume.resiliency for volume in plan.storage.volumes)
    return f"The volumes use {RESILIENCY_WORDS[resiliency]}." if resiliency else ""
