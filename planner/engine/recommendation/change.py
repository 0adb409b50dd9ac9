"""A change to a plan, and the remedies that propose changes.

A *remedy* responds to the findings of certain rules with alternative *options*. An option is a list
of *steps*, and a step is a function that makes one change to a plan.
"""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from planner.engine.analysis.failures.phrases import names_text
from planner.engine.core.paths import Names
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.change_request import ChangeRequest
from planner.engine.offers.purchases import Purchase
from planner.engine.rules import Finding


class Premise(NamedTuple):
    """An assumption behind a change, with the place in the plan where the user can correct it."""

    text: str
    label: str  # of the link to that place
    subject: str
    field: str


@dataclass(frozen=True, slots=True)
class RecommendedChange:
    """Something to do or to buy."""

    key: str
    title: str
    actions: tuple[str, ...] = ()
    purchases: tuple[Purchase, ...] = ()  # calculated from the changed plan, not by the remedy
    parts: tuple[Names, ...] = ()  # the paths of the hardware that it affects

    # These five are filled in after the search.
    resolves: tuple[Finding, ...] = ()  # the findings that return without this change
    reason: str = ""  # the title of their problem
    evidence: str = ""  # the message of that problem's first finding
    explanation: str = ""  # the reason in sentences, with its figures
    assumptions: tuple[Premise, ...] = ()

    alternative: str = ""  # what the client could choose instead
    objection: str = ""  # the words with which the user declines it, if it may not suit
    purchase_notes: tuple[str, ...] = ()  # why they are needed, also filled in after the search
    request: ChangeRequest = field(default_factory=ChangeRequest)  # the wishes that it stands for

    @property
    def own_assumptions(self) -> tuple[Premise, ...]:
        """Return the assumptions that say more than the plan's list of open guesses does."""
        return tuple(
            premise for premise in self.assumptions if premise.field not in ("ports", "interfaces")
        )


Outcome = tuple[Plan, RecommendedChange]  # the changed plan, and a description of the change
Step = Callable[[Plan], Outcome | None]  # returns None if its change is needless or impossible
Option = Sequence[Step]


class Remedy(NamedTuple):
    """Proposes options for the findings of some rules, the cheapest first."""

    rules: tuple[str, ...]  # rule IDs, or prefixes of them
    options: Callable[[Plan, Sequence[Finding]], Iterable[Option]]
    has_competing_options: bool = False  # whether a later option can make the whole cheaper


def apply_steps(plan: Plan, steps: Iterable[Step]) -> Plan:
    """Return the plan after the steps that apply to it, without completing or checking it."""
    for step in steps:
        if outcome := step(plan):
            plan, _ = outcome
    return plan


def nodes_text(plan: Plan, names: Sequence[str]) -> str:
    """Return a phrase such as "HV01", "each node" or "each of HV01 and HV02"."""
    if len(names) == 1:
        return names[0]
    return "each node" if len(names) == len(plan.nodes) else f"each of {names_text(names)}"
