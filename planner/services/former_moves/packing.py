"""Chooses the pilot and orders the groups as earlier versions did.

The pilot consists of whole groups, or of a *sample*: the first few pieces of a larger group.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from planner.engine.analysis.waves import (
    MoveGroup,
    MoveRules,
    Wave,
    batch_pieces,
    extend_pilot,
    fill_waves,
    fits_wave,
    group_rank,
    has_identical_vms,
    least_critical,
    numbered_parts,
    parts_that_fit,
    pilot_size,
    representative_groups,
)


def plan_waves(groups: Iterable[MoveGroup], rules: MoveRules) -> tuple[Wave, ...]:
    """Arrange the VM groups into migration waves, starting with a pilot.

    After the pilot, groups are ordered by criticality, size and name. Blocked groups follow, and
    groups that other migrations may depend on come last. A group waits for the next wave if an
    anti-affinity rule separates it from a group in the current one.

    A wave is full when the next group would exceed its VM limit or its window. A group that exceeds
    them by itself is split, or gets its own wave if its VMs must stay together. If no
    group is marked as the pilot, one is chosen.
    """
    ranked_groups = _split_groups(sorted(groups, key=group_rank), rules)
    ready = [group for group in ranked_groups if not (group.blockers or group.moves_last)]
    blocked = [group for group in ranked_groups if group.blockers and not group.moves_last]
    last = [group for group in ranked_groups if group.moves_last]
    pilot = tuple(group for group in ranked_groups if group.is_pilot and not group.blockers)
    if not pilot:
        pilot = extend_pilot(representative_groups(ready, rules), ready, rules)
    waves = [Wave(pilot, rules)] if pilot else []
    for batch in (ready, blocked, last):
        waves += fill_waves([group for group in batch if group not in pilot], rules)
    return tuple(waves)


def _split_groups(groups: Sequence[MoveGroup], rules: MoveRules) -> list[MoveGroup]:
    """Split the ranked groups that exceed a wave, and set a few VMs aside for the pilot."""
    source, sample_size = _pilot_sample(groups, rules)
    # A split group keeps its place, so that its parts migrate in order.
    parts: list[MoveGroup] = []
    for group in groups:
        if group is source:
            parts += _split_off_pilot(group, sample_size, rules)
        else:
            parts += parts_that_fit(group, rules)
    return parts


def _pilot_sample(groups: Sequence[MoveGroup], rules: MoveRules) -> tuple[MoveGroup | None, int]:
    """Return the group to split the pilot off from, and how many of its pieces to take.

    Return (None, 0) if the user chose a pilot, or if whole groups make one that is as simple.
    """
    ready = [group for group in groups if not (group.blockers or group.moves_last)]
    if any(group.is_pilot for group in ready):
        return None, 0
    unsplit_pilot = representative_groups(ready, rules)
    size = max(1, pilot_size(ready))
    sources = [group for group in least_critical(ready) if len(group.pieces) > size]
    if unsplit_pilot:
        # A group of different VMs is probably an application, so keep it whole if it fits a wave.
        sources = [
            group for group in sources if has_identical_vms(group) or not fits_wave([group], rules)
        ]
    if not sources:
        return None, 0
    source = min(sources, key=lambda group: (group.complications, group.data_gib / group.vms))
    if unsplit_pilot and _effort(unsplit_pilot) <= _effort(source.pieces[:size]):
        return None, 0
    return source, size


def _effort(pilot: Sequence[MoveGroup]) -> tuple[int, float]:
    return max(group.complications for group in pilot), sum(group.data_gib for group in pilot)


def _split_off_pilot(group: MoveGroup, sample_size: int, rules: MoveRules) -> list[MoveGroup]:
    """Split a group into a pilot of up to ``sample_size`` pieces, and parts that fit a wave."""
    sample, *_ = batch_pieces(group.pieces[:sample_size], rules)
    other_batches = batch_pieces(group.pieces[len(sample) :], rules)
    pilot, *other_parts = numbered_parts(group.name, [sample, *other_batches])
    return [replace(pilot, is_pilot=True), *other_parts]
