"""The ``Fix`` class, the registry of fixes and the functions that register them."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from planner.engine.core.paths import change_part
from planner.engine.core.plan import Plan
from planner.engine.rules.fixes.edits import adds_finding

# Takes the plan and the finding's subject. Returns the fixed plan, or None if the fix does not
# apply.
FixFunction = Callable[[Plan, str], Plan | None]


@dataclass(frozen=True, slots=True)
class Fix:
    """A named change to a plan, with its button label and the rules whose findings it resolves."""

    name: str
    title: str
    resolves: tuple[str, ...]
    apply: FixFunction


FIXES: dict[str, Fix] = {}


def fix(
    *, title: str, resolves: tuple[str, ...], refused_by: tuple[str, ...] = (), name: str = ""
) -> Callable[[FixFunction], FixFunction]:
    """Return a decorator that registers a fix under ``name`` or the function's own name.

    The fix is not offered if a rule in ``refused_by`` would report a new problem in the fixed plan.
    Raise ``ValueError`` if the name is already registered.
    """

    def register(change: FixFunction) -> FixFunction:
        def unless_refused(plan: Plan, subject: str) -> Plan | None:
            fixed_plan = change(plan, subject)
            if fixed_plan is None or adds_finding(plan, fixed_plan, subject, *refused_by):
                return None
            return fixed_plan

        key = name or getattr(change, "__name__", "").replace("_", "-")
        if key in FIXES:
            raise ValueError(f"fix {key} is already registered")
        FIXES[key] = Fix(key, title, resolves, unless_refused if refused_by else change)
        return change

    return register


def fix_by_value(
    name: str,
    *,
    title: str,
    resolves: tuple[str, ...],
    refused_by: tuple[str, ...] = (),
    **values: Any,
) -> None:
    """Register a fix that assigns constant field ``values`` to the object a finding is about.

    ``title`` is the button label, and ``resolves`` lists the IDs of the rules whose findings offer
    the fix. ``refused_by`` works as in ``fix``.
    """

    @fix(name=name, title=title, resolves=resolves, refused_by=refused_by)
    def set_values(plan: Plan, subject: str) -> Plan | None:
        return change_part(plan, subject, **values)
