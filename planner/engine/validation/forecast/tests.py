"""Data classes and constants for describing the tests of Microsoft's cluster validation."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Literal

from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.rules import Unknown
from planner.engine.schema.fields import Version

CLUSTER = "Cluster Configuration"
HYPER_V = "Hyper-V Configuration"
INVENTORY = "Inventory"
NETWORK = "Network"
STORAGE = "Storage"
SPACES_DIRECT = "Storage Spaces Direct"
SYSTEM = "System Configuration"

ELLIPSIS = "…"  # marks a test name that is truncated in the only source


class ExpectedOutcome(StrEnum):
    """The forecast result of a validation test, ordered from worst to best."""

    FAIL = "fail"
    WARN = "warn"
    UNDECIDED = "undecided"
    LIVE = "live"
    PASS = "pass"  # noqa: S105 - no password
    LISTS = "lists"
    NOT_RUN = "not_run"

    @property
    def rank(self) -> int:
        return _RANKS[self]


OUTCOME_WORDS = {
    ExpectedOutcome.FAIL: "will fail",
    ExpectedOutcome.WARN: "will warn",
    ExpectedOutcome.UNDECIDED: "information missing",
    ExpectedOutcome.LIVE: "determined at run time",
    ExpectedOutcome.PASS: "will pass",
    ExpectedOutcome.LISTS: "informational",
    ExpectedOutcome.NOT_RUN: "will not run",
}
_RANKS = {outcome: rank for rank, outcome in enumerate(ExpectedOutcome)}


@dataclass(frozen=True, slots=True)
class DesignRemark:
    """A remark about how a validation test treats this design.

    Without an ``outcome``, it is informational and does not affect the forecast result.
    """

    text: str
    outcome: ExpectedOutcome | None = None


Special = Callable[[Plan], Iterable[DesignRemark | Unknown]]


def nothing_special(plan: Plan) -> Iterable[DesignRemark | Unknown]:
    return ()


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterTest:
    """The definition of one Test-Cluster test.

    ``about`` says what the test checks or, if it only lists information, what to compare with the
    plan. ``live`` describes what only a real run can show, and ``decides`` says how much of the
    result can be predicted from the plan.

    ``severity`` says whether a problem makes the test fail or warn, ``severities`` overrides that
    by rule ID, and ``sourced`` says whether a source confirms the severity. ``ignored_sections``
    lists plan sections that the test does not examine, even though its rules check them.

    ``earlier`` holds the test's former names by Windows Server version, and ``oldest`` its name in
    Windows Server 2008. ``unconfirmed_in`` lists the versions up to 2016 for which no source
    mentions the test.
    """

    id: str
    category: str
    name: str
    about: str = ""
    decides: Literal["all", "part", "nothing", "list"] = "list"
    live: str = ""
    severity: Literal["fail", "warn"] = "warn"
    severities: Mapping[str, Literal["fail", "warn"]] = field(default_factory=dict)
    sourced: bool = False
    since: Version = "2008r2"
    until: Version = "2025"
    earlier: Mapping[Version, str] = field(default_factory=dict)
    oldest: str | None = None
    unconfirmed_in: tuple[Version, ...] = ()
    ignored_sections: tuple[str, ...] = ()
    special: Special = nothing_special

    def name_in(self, version: Version) -> str | None:
        """Return the test's name in a Windows Server version, or None if it is absent there."""
        index = VERSIONS.index(version)
        if VERSIONS.index(self.since) <= index <= VERSIONS.index(self.until):
            return self.earlier.get(version, self.name)
        return None

    @property
    def names(self) -> tuple[str, ...]:
        """Return every name that the test has had across Windows Server versions, newest first."""
        oldest = (self.oldest,) if self.oldest else ()
        return tuple(dict.fromkeys((self.name, *self.earlier.values(), *oldest)))
