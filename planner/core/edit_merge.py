"""Merges two people's edits of a plan, without asking them about values that were only assumed."""

from collections.abc import Mapping
from dataclasses import replace

from planner.core.assumptions import assumed_places, is_assumed
from planner.core.merge import Conflict, Merge, Side, merge
from planner.core.paths import Names, names_at, path
from planner.core.plan import Plan
from planner.core.plan_edit import PlanEdit
from planner.core.references import reference_faults
from planner.core.rename_detection import follow_path, moved_paths
from planner.core.renaming import remove_references
from planner.core.value_changes import changes
from planner.schema import Assumption


def merge_edits(
    base: Plan, mine: Plan, theirs: Plan, choices: Mapping[str, Side] | None = None
) -> Merge:
    """Merge as ``merge`` does, but an entered value wins over one that followed from an edit."""
    plans = (base, mine, theirs)
    if not any(each.assumed for each in plans) or base in (mine, theirs) or mine == theirs:
        return merge(*plans, choices)
    old, own, other = (replace(each, assumed=()) for each in plans)
    merged = merge(old, own, other, choices)
    if merged.clashes:
        was, my, their = (_Entered(base, each) for each in plans)
        decided: dict[str, Side] = {}
        for each in merged.clashes:
            is_mine = my.has(each, each.mine) or was.loses(each, each.mine)
            if not (is_mine and (their.has(each, each.theirs) or was.loses(each, each.theirs))):
                decided[each.key] = "mine" if is_mine or each.mine is None else "theirs"
        merged = merge(old, own, other, {**(choices or {}), **decided})
        merged = replace(merged, clashes=tuple(e for e in merged.clashes if e.key not in decided))
    edits = [PlanEdit(each, merged.plan) for each in plans]
    entries = {each.field: each for each in (*base.assumed, *theirs.assumed)}
    reasons = {each.field: each.reason for each in base.assumed}
    entries |= {e.field: e for e in mine.assumed if e.reason != reasons.get(e.field, "")}
    assumed = tuple(filter(None, (_merged(each, edits) for each in entries.values())))
    plan = replace(merged.plan, assumed=assumed)
    if not merged.faults:
        return replace(merged, plan=plan)
    broken = (each.place for each in merged.faults if each.names is not None)
    fields = {at: at[:-1] if isinstance(at[-1], int) else at for at in broken}
    plan = remove_references(
        plan, tuple(at for at in fields if is_assumed(plan, *names_at(plan, fields[at])))
    )
    return replace(merged, plan=plan, faults=reference_faults(plan))


class _Entered:
    """Tells which of the values in a conflict a person entered in ``plan``."""

    def __init__(self, base: Plan, plan: Plan) -> None:
        self._assumed = {place.casefold() for place in assumed_places(plan)}
        self._moves = moved_paths(base, plan)

    def _is_entered(self, names: Names) -> bool:
        place = path(
            *(each.partition("\n")[0] for each in names)
        )  # an interface's key has two parts
        return follow_path(place, self._moves).casefold() not in self._assumed

    def has(self, clash: Conflict, value: object) -> bool:
        """Return whether one side's change was entered. Removing something counts as entering."""
        if value is None or clash.field:
            return value is None or self._is_entered(clash.place)
        changed = [e.names for e in changes(clash.base, value, clash.place) if e.new is not None]
        return any(map(self._is_entered, changed))

    def loses(self, clash: Conflict, value: object) -> bool:
        """Return whether one side replaced a value that was entered in this plan."""
        if value is None or clash.field:
            return clash.base is not None and self._is_entered(clash.place)
        changed = (e.names for e in changes(clash.base, value, clash.place) if e.old is not None)
        return any(map(self._is_entered, changed))


def _merged(entry: Assumption, edits: list[PlanEdit]) -> Assumption | None:
    """Give each merged value of a field the state that it has on the side that it came from."""
    states = {}
    for pairs in zip(*(edit.pairs(entry.field) for edit in edits), strict=True):
        was, *sides = (
            pair.old_place in assumed_places(edit.before) if edit.is_unchanged(pair) else None
            for edit, pair in zip(edits, pairs, strict=True)
        )
        known = [each for each in sides if each is not None]
        states[pairs[0].place] = all([each for each in known if each != was] or known or [False])
    settled = tuple(place for place, state in states.items() if not state)
    return replace(entry, settled=settled) if len(settled) < len(states) else None
