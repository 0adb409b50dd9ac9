"""A change to a plan, and the remedies that propose changes."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple, Self

from planner.analysis.failures.phrases import names_text
from planner.core.paths import Names
from planner.core.plan import Plan
from planner.rules import Finding


class Purchase(NamedTuple):
    quantity: int
    item: str


@dataclass(frozen=True, slots=True)
class RecommendedChange:
    """Something to do or to buy. ``parts`` are the paths of the hardware that it affects.

    ``purchases_for`` works out the purchases that later changes can affect, such as a switch.

    The search fills in the rest. ``resolves`` holds the findings that return without this change.
    ``reason`` is the title of their problem, and ``evidence`` is what the rules found.
    """

    key: str
    title: str
    actions: tuple[str, ...] = ()
    purchases: tuple[Purchase, ...] = ()
    parts: tuple[Names, ...] = ()
    resolves: tuple[Finding, ...] = ()
    reason: str = ""
    evidence: str = ""
    purchases_for: Callable[[Plan], tuple[Purchase, ...]] | None = field(
        default=None, compare=False, repr=False
    )

    def sized_for(self, plan: Plan) -> Self:
        return replace(self, purchases=self.purchases_for(plan)) if self.purchases_for else self


Change = RecommendedChange  # its name in version 1.2.0

# None if the plan needs no such change, or cannot take it.
Changed = tuple[Plan, RecommendedChange] | None
Step = Callable[[Plan], Changed]
Option = Sequence[Step]  # steps that are tried together


class Remedy(NamedTuple):
    """Proposes options for the findings of some rules, the cheapest first.

    ``rules`` holds rule IDs, or their beginnings.
    """

    rules: tuple[str, ...]
    options: Callable[[Plan, Sequence[Finding]], Iterable[Option]]


def nodes_text(plan: Plan, names: Sequence[str]) -> str:
    if len(names) == 1:
        return names[0]
    return "each node" if len(names) == len(plan.nodes) else f"each of {names_text(names)}"
