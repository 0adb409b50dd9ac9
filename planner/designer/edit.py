"""What a stage of the designer knows about an edit, including which values it may write."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, TypeVar

from planner.core.assumptions import assumed_fields, is_assumed
from planner.core.paths import Names, PartIndex, map_parts, pattern_of
from planner.core.plan import Plan
from planner.core.plan_edit import PlanEdit
from planner.core.structure import UNSET
from planner.core.value_changes import changes, differs

Values = Mapping[str, Any]
Part = TypeVar("Part", bound=Any)
OWNED_SIZES = {  # with the length of the path to the hardware that can be owned
    "nodes/*/memory_gib": 2,
    "nodes/*/processor/cores_per_socket": 2,
    "storage/arrays/*/usable_gib": 3,
}


@dataclass(frozen=True)
class Edit:
    """A plan ``before`` and ``after`` an edit, and the plans of the project's ``others`` clusters.

    The remaining fields hold what an answer in the wizard can ask for beyond its own values.
    """

    before: Plan
    after: Plan
    others: tuple[Plan, ...] = ()
    is_first: bool = False  # design everything that is not set
    asked: frozenset[str] = frozenset()  # design these fields even where they are not set
    replaces: bool = False  # the answer replaces the stage's subject, whoever entered it
    answers: Values = field(default_factory=dict)  # those that changed, by name

    @cached_property
    def _now(self) -> PartIndex:
        return PartIndex(self.after)

    @cached_property
    def _then(self) -> tuple[PartIndex, PlanEdit]:
        return PartIndex(self.before), PlanEdit(self.before, self.after)

    def former(self, *names: str) -> Any:
        """Return what was at a path before the edit, following renames, or None."""
        index, renames = self._then
        if (found := index[names]) is not None:
            return found
        old = [
            renames.former_name(
                *(("networks", name) if "interfaces" in names[:n] else names[: n + 1])
            )
            for n, name in enumerate(names)
        ]
        return index[tuple(old)]

    @cached_property
    def _designed(self) -> frozenset[str]:
        """Return the fields with assumed values, and every pattern that leads to one."""
        fields = (e.split("/") for e in {*assumed_fields(self.before), *assumed_fields(self.after)})
        return frozenset("/".join(keys[:n]) for keys in fields for n in range(len(keys) + 1))

    def is_answered(self, *names: str) -> bool:
        """Return whether any of the wizard's answers with these names is part of the edit."""
        return any(name in self.answers for name in names)

    def designs(self, pattern: str) -> bool:
        """Return whether the designer has a say in this part of the plan, or with "" in any."""
        is_asked = (
            pattern in self.asked if pattern else bool(self.asked) or self.is_answered("networks")
        )
        return self.is_first or self.replaces or is_asked or pattern in self._designed

    @cached_property
    def handed_back(self) -> frozenset[Names]:
        """Return the entered values that were cleared, in the wizard or beside assumed values."""
        is_answer = self.is_answered("servers", "networks") and not self.is_first
        return frozenset(
            each.names
            for each in (
                changes(self.before, self.after) if self.before.assumed or is_answer else ()
            )
            if each.new is None
            and self._now[each.names[:-1]] is not None
            and not is_assumed(self.before, *each.names)
            and (is_answer or self.designs(each.names[0] if each.names[1:] else ""))
        )

    def is_entered(self, *names: str) -> bool:
        """Return whether a person entered or confirmed the value at a path."""
        is_kept = not self.replaces and not is_assumed(self.after, *names)
        return is_kept and self._now[names] not in UNSET

    def owns(self, *names: str, ignoring: tuple[str, ...] = ()) -> bool:
        """Return whether an item has no entered value, so that the designer may remove it."""
        part = self._now[names]
        return part is None or not any(
            self.is_entered(*e.names)
            for e in changes(None, part, names)
            if e.names[-1] not in ignoring
        )

    def is_open(self, *names: str) -> bool:
        """Return whether the designer may write the value at a path.

        An empty field stays empty, unless its value was handed back or asked for, or its item is
        new and other items have an assumed value there. Owned hardware is never resized.
        """
        if (part := self._now[names[:-1]]) is None:
            return True
        if getattr(part, names[-1]) not in UNSET:
            return self.replaces or (
                is_assumed(self.after, *names) and not self._is_owned_size(names)
            )
        pattern = pattern_of(Plan, names)
        if self.is_first or pattern in self.asked or names in self.handed_back:
            return True
        return pattern in self._designed and self.former(*names[:-1]) is None

    def _is_owned_size(self, names: Names) -> bool:
        """Return whether a value is a size of hardware that the client already owned."""
        depth = OWNED_SIZES.get(pattern_of(Plan, names))
        owned = (*names[:depth], "owned")
        return bool(depth and self._now[owned] and self.former(*owned))

    def may_fill(self, *names: str) -> bool:
        """Return whether an empty field is open, or lost its value with a replaced layout."""
        return self.is_open(*names) or self.is_entered(*names)

    def suggested(self, at: Names, part: Part, values: Values, *, fill: bool = False) -> Part:
        """Return a part with those ``values`` that are open. ``fill`` opens all empty fields."""
        allowed = {
            name: value
            for name, value in values.items()
            if (old := getattr(part, name)) != value
            and ((fill and old in UNSET) or self.is_open(*at, name))
        }
        return replace(part, **allowed) if allowed else part

    def suggest(
        self,
        plan: Plan,
        pattern: str,
        values: Values | Callable[[Any], Values],
        *,
        fill: bool = False,
    ) -> Plan:
        """Apply ``suggested`` to every part at a pattern. ``values`` may depend on the part."""

        def change(at: Names, part: Any) -> Any:
            return self.suggested(at, part, values(part) if callable(values) else values, fill=fill)

        return map_parts(plan, pattern, change)

    def changed(self, plan: Plan, patterns: str) -> bool:
        """Return whether ``plan`` differs from the one before the edit at any of the patterns."""
        return self.is_first or any(differs(self.before, plan, each) for each in patterns.split())


@dataclass(frozen=True)
class DesignStage:
    """A step of the design, with the patterns that it reads and writes."""

    run: Callable[[Plan, Edit], Plan]
    reads: str
    writes: tuple[str, ...]
    parts: frozenset[str]  # the top-level fields that it reads, for a quick first comparison


def stage(*reads: str, writes: str = "") -> Callable[[Callable[[Plan, Edit], Plan]], DesignStage]:
    """Declare a stage. It runs if what it reads changed, or what it ``writes`` was handed back."""
    patterns = " ".join(reads)
    parts = frozenset(each.partition("/")[0] for each in patterns.split())
    return lambda run: DesignStage(run, patterns, tuple(writes.split()), parts)


def run_stages(stages: Iterable[DesignStage], plan: Plan, edit: Edit) -> Plan:
    wanted = edit.asked.union(pattern_of(Plan, names) for names in edit.handed_back)
    for each in stages:
        is_touched = any(getattr(plan, e) is not getattr(edit.before, e) for e in each.parts)
        is_wanted = edit.is_first or any(field.startswith(each.writes) for field in wanted)
        if is_wanted or (is_touched and edit.changed(plan, each.reads)):
            plan = each.run(plan, edit)
    return plan
