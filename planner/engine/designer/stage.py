"""Declares the stages of the designer, and runs those that an edit affects."""

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from functools import cached_property

from planner.engine.core.paths import check_pattern, first_field, is_within, pattern_of
from planner.engine.core.plan import Plan
from planner.engine.designer.edit import Edit

StageFunction = Callable[[Plan, Edit], Plan]


@dataclass(frozen=True)
class DesignStage:
    """A step of the design. It gets the result of the earlier stages, and returns the next plan.

    It runs when something that it ``reads`` has changed, or when the user requests or clears a
    value within what it ``fills``. Both hold patterns. Reading ``nodes/*`` means the number of
    nodes, whereas reading ``capacity`` means everything in that part.
    """

    run: StageFunction
    reads: tuple[str, ...]
    fills: tuple[str, ...]

    def __post_init__(self) -> None:
        for pattern in (*self.reads, *self.fills):
            check_pattern(Plan, pattern)

    def fills_any(self, fields: Collection[str]) -> bool:
        return any(is_within(field, pattern) for field in fields for pattern in self.fills)

    def has_new_input(self, plan: Plan, edit: Edit) -> bool:
        # An edit reuses the objects that it does not touch, which rules out most stages quickly.
        for field in self._top_level_fields:
            if getattr(plan, field) is not getattr(edit.before, field):
                return edit.changed(plan, *self.reads)
        return False

    @cached_property
    def _top_level_fields(self) -> set[str]:
        return {first_field(pattern) for pattern in self.reads}


def stage(*, reads: list[str], fills: Iterable[str] = ()) -> Callable[[StageFunction], DesignStage]:
    """Turn the decorated function into a ``DesignStage``."""
    return lambda function: DesignStage(function, tuple(reads), tuple(fills))


def run_stages(stages: Iterable[DesignStage], plan: Plan, edit: Edit) -> Plan:
    cleared_fields = {pattern_of(Plan, names) for names in edit.cleared_values}
    fields_to_fill = edit.requested_fields | cleared_fields
    for design_stage in stages:
        if (
            edit.is_first_design
            or design_stage.fills_any(fields_to_fill)
            or design_stage.has_new_input(plan, edit)
        ):
            plan = design_stage.run(plan, edit)
    return plan
