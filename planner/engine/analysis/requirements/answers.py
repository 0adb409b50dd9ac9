"""The results of checking a plan against the client's requirements."""

from dataclasses import dataclass

from planner.engine.analysis.failures import FailureResult
from planner.engine.core.text.formatting import date
from planner.engine.schema import Requirement


@dataclass(frozen=True, slots=True)
class Answer:
    """The result of checking one client requirement, with the reason as text.

    ``is_met`` is None if the result cannot be determined yet. If the check simulated failures,
    ``failure`` is the worst of them, which the reason refers to. ``needs_site_failover`` marks a
    result that relies on one site taking over from another by itself.
    """

    is_met: bool | None
    reason: str
    failure: FailureResult | None = None
    needs_site_failover: bool = False
    assumes_power_feeds: bool = False

    @property
    def title(self) -> str:
        if self.is_met is None:
            return "Open"
        if self.assumes_power_feeds:
            return "Met, assuming two power feeds"
        return "Met" if self.is_met else "Not met"


@dataclass(frozen=True, slots=True)
class AnsweredRequirement:
    """A numbered client requirement and the result of checking a plan against it."""

    number: int
    requirement: Requirement
    answer: Answer

    @property
    def title(self) -> str:
        """Return the numbered title, such as ``R3 All VMs run with one server down``."""
        return f"R{self.number} {self.requirement.name}"

    @property
    def attribution(self) -> str:
        """Return who stated the requirement and when: ``Petra Lang, IT manager, 12 Nov 2026``."""
        day = self.requirement.said_on
        return ", ".join(filter(None, (self.requirement.said_by, day and date(day))))
