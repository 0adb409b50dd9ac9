"""Merges two people's edits of a plan, without asking them about values that were only assumed.

``base`` is the plan that both started from, and ``mine`` and ``theirs`` are the edited copies. The
values are merged first. Each merged value is then marked as assumed or entered, as it was on the
side that it came from.
"""

from collections.abc import Mapping
from dataclasses import replace

from planner.engine.core.editing.assumptions import assumed_places, is_assumed
from planner.engine.core.editing.merge import Conflict, Merge, Side, merge
from planner.engine.core.editing.plan_edit import PlanEdit, ValuePair
from planner.engine.core.editing.rename_detection import follow_path, moved_paths
from planner.engine.core.editing.renaming import remove_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import Names, field_position, names_at, path
from planner.engine.core.plan import Plan
from planner.engine.core.references import reference_faults
from planner.engine.schema import Assumption


def merge_edits(
    base: Plan,
    mine: Plan,
    theirs: Plan,
    choices: Mapping[str, Side] | None = None,
    *,
    protects_theirs: bool = False,
) -> Merge:
    """Merge as ``merge`` does, but an entered value wins over one that followed from an edit.

    With ``protects_theirs``, none of their changes is replaced without a conflict.
    """
    if base.baseline and mine.baseline and theirs.baseline:
        baselines = merge_edits(base.baseline, mine.baseline, theirs.baseline)
        if not baselines.open and not baselines.faults:
            base, mine, theirs = (
                replace(plan, baseline=baselines.plan) for plan in (base, mine, theirs)
            )
    has_assumptions = base.assumed or mine.assumed or theirs.assumed
    if not has_assumptions or base in (mine, theirs) or mine == theirs:
        return merge(base, mine, theirs, choices)
    merged = _merge_values(base, mine, theirs, choices or {}, protects_theirs)
    plan = replace(merged.plan, assumed=_merge_assumptions(base, mine, theirs, merged.plan))
    if not merged.faults:
        return replace(merged, plan=plan)
    # A reference to something that the other person removed can go if it was only assumed.
    assumed_references = tuple(
        fault.place
        for fault in merged.faults
        if fault.names is not None
        and is_assumed(plan, *names_at(plan, field_position(fault.place)))
    )
    plan = remove_references(plan, assumed_references)
    return replace(merged, plan=plan, faults=reference_faults(plan))


def _merge_values(
    base: Plan, mine: Plan, theirs: Plan, choices: Mapping[str, Side], protects_theirs: bool
) -> Merge:
    """Merge everything but the assumptions, and keep only the conflicts that need a person."""
    plans = (replace(base, assumed=()), replace(mine, assumed=()), replace(theirs, assumed=()))
    merged = merge(*plans, choices)
    if not merged.clashes:
        return merged
    automatic = _automatic_choices(base, mine, theirs, merged.clashes)
    if protects_theirs:
        automatic = {key: side for key, side in automatic.items() if side == "theirs"}
    merged = merge(*plans, {**choices, **automatic})
    conflicts = tuple(conflict for conflict in merged.clashes if conflict.key not in automatic)
    return replace(merged, clashes=conflicts)


def _automatic_choices(
    base: Plan, mine: Plan, theirs: Plan, conflicts: tuple[Conflict, ...]
) -> dict[str, Side]:
    """Decide each conflict in which at most one person made a deliberate change.

    A change is deliberate if the new value was entered, or if it replaces a value that was.
    """
    base_values = _EnteredValues(base, plan=base)
    my_values = _EnteredValues(base, mine)
    their_values = _EnteredValues(base, theirs)

    def is_deliberate(side: _EnteredValues, conflict: Conflict, value: object) -> bool:
        return side.includes(conflict, value) or base_values.is_replaced(conflict, value)

    choices: dict[str, Side] = {}
    for conflict in conflicts:
        if not is_deliberate(my_values, conflict, conflict.mine):
            choices[conflict.key] = "theirs"
        elif not is_deliberate(their_values, conflict, conflict.theirs):
            choices[conflict.key] = "mine"
    return choices


class _EnteredValues:
    """The values that a person entered in ``plan``, looked up by their paths in ``base``.

    A conflict with a ``field`` is about one value. Any other is about a whole list item, so each
    changed value of that item counts.
    """

    def __init__(self, base: Plan, plan: Plan) -> None:
        self._assumed = {value_path.casefold() for value_path in assumed_places(plan)}
        self._moves = moved_paths(base, plan)

    def includes(self, conflict: Conflict, new_value: object) -> bool:
        """Return whether one side's change was entered. Removing something counts as entering."""
        if new_value is None:
            return True
        if conflict.field:
            return self._is_entered(conflict.place)
        return any(
            change.new is not None and self._is_entered(change.names)
            for change in changes(conflict.base, new_value, conflict.place)
        )

    def is_replaced(self, conflict: Conflict, new_value: object) -> bool:
        """Return whether one side's change replaces a value that was entered in this plan."""
        if conflict.field:
            return conflict.base is not None and self._is_entered(conflict.place)
        return any(
            change.old is not None and self._is_entered(change.names)
            for change in changes(conflict.base, new_value, conflict.place)
        )

    def _is_entered(self, names: Names) -> bool:
        # A conflict names an interface by its network and adapter, but a path only by the former.
        base_path = path(*(name.partition("\n")[0] for name in names))
        return follow_path(base_path, self._moves).casefold() not in self._assumed


def _merge_assumptions(
    base: Plan, mine: Plan, theirs: Plan, merged: Plan
) -> tuple[Assumption, ...]:
    """Return the assumptions of the merged plan. Their reason wins unless I changed mine."""
    by_field = {assumption.field: assumption for assumption in (*base.assumed, *theirs.assumed)}
    base_reasons = {assumption.field: assumption.reason for assumption in base.assumed}
    for assumption in mine.assumed:
        if assumption.reason != base_reasons.get(assumption.field, ""):
            by_field[assumption.field] = assumption

    edits = [PlanEdit(plan, merged) for plan in (base, mine, theirs)]
    assumptions = []
    for field, assumption in by_field.items():
        assumed_by_path = _assumed_by_path(field, edits)
        if any(assumed_by_path.values()):
            settled = tuple(
                value_path for value_path, assumed in assumed_by_path.items() if not assumed
            )
            assumptions.append(replace(assumption, settled=settled))
    return tuple(assumptions)


def _assumed_by_path(field: str, edits: list[PlanEdit]) -> dict[str, bool]:
    """Return whether each merged value of a field is assumed on the side that it came from.

    ``edits`` lead from the base, my plan and their plan to the merged plan.
    """
    assumed_by_path = {}
    for pairs in zip(*(edit.pairs(field) for edit in edits), strict=True):
        in_base, in_mine, in_theirs = map(_was_assumed, edits, pairs, strict=False)
        assumed_by_path[pairs[0].path] = _is_assumed_after_merge(in_base, in_mine, in_theirs)
    return assumed_by_path


def _is_assumed_after_merge(
    in_base: bool | None, in_mine: bool | None, in_theirs: bool | None
) -> bool:
    """Each argument says whether that plan assumed the value, or is None if it did not have it."""
    if in_mine is None:
        return bool(in_theirs)
    if in_theirs is None or in_mine == in_theirs:
        return in_mine
    if in_base is None:  # Both sides added the value, and one of them entered it.
        return False
    return not in_base  # One side changed its state, and that change wins.


def _was_assumed(edit: PlanEdit, pair: ValuePair) -> bool | None:
    """Return whether a merged value was assumed in an earlier plan, or None if it was not there."""
    if not edit.is_unchanged(pair):
        return None
    return pair.old_path in assumed_places(edit.before)
