"""Data classes for a cluster validation forecast and its per-test lines."""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import names_in
from planner.engine.core.plan import at_least
from planner.engine.core.text.labels import label
from planner.engine.core.text.subject_labels import field_at, subject_label
from planner.engine.rules import Finding, Unknown
from planner.engine.schema.fields import Version
from planner.engine.validation.forecast.catalog import CATEGORIES
from planner.engine.validation.forecast.tests import (
    ELLIPSIS,
    OUTCOME_WORDS,
    ClusterTest,
    ExpectedOutcome,
)

FORMAT = "cluster-plan-forecast/1"


@dataclass(frozen=True, slots=True)
class ForecastLine:
    """The expected result of one validation test, with the reasons.

    ``skipped`` says why the test does not run, and ``later`` is its expected result once the
    cluster exists, if it runs then. ``findings`` are the problems that it will report, and
    ``missing`` lists the plan fields that are not set. ``confirmed`` says whether a source lists
    the test for this Windows Server version.
    """

    test: ClusterTest
    name: str
    outcome: ExpectedOutcome
    reasons: tuple[str, ...] = ()
    skipped: str = ""
    findings: tuple[Finding, ...] = ()
    missing: tuple[Unknown, ...] = ()
    later: ExpectedOutcome | None = None
    confirmed: bool = True

    @property
    def question(self) -> str:
        """Return a sentence that lists the unset plan fields that this test's forecast needs.

        Return "" if there are none.
        """
        subjects_by_label: dict[str, list[str]] = {}
        for unknown in self.missing:
            field_label = label(*field_at(unknown.subject, unknown.field))
            subjects_by_label.setdefault(field_label, []).append(unknown.subject)
        texts = [
            f"{field_label}{_subjects_suffix(subjects)}"
            for field_label, subjects in subjects_by_label.items()
        ]
        return f"Not set: {', '.join(texts)}." if texts else ""

    @property
    def sentences(self) -> tuple[str, ...]:
        faults = (f"{finding.place}: {finding.message}" for finding in self.findings)
        later_result = (
            f"Forecast for a later run: {OUTCOME_WORDS[self.later]}." if self.later else ""
        )
        return tuple(
            filter(None, (self.skipped, later_result, *faults, self.question, *self.reasons))
        )

    def as_json(self) -> dict[str, Any]:
        """Return the line as a JSON object in the ``cluster-plan-forecast/1`` format."""
        return {
            "test": self.test.id,
            "category": self.test.category,
            "name": self.name,
            "outcome": str(self.outcome),
            "later": self.later and str(self.later),
            "reasons": [self.skipped, *self.reasons] if self.skipped else list(self.reasons),
            "findings": [
                {"rule": finding.rule.id, "subject": finding.subject, "message": finding.message}
                for finding in self.findings
            ],
            "missing": [
                {"subject": unknown.subject, "field": unknown.field} for unknown in self.missing
            ],
            "confirmed": self.confirmed,
        }


def _subjects_suffix(subjects: list[str]) -> str:
    """Return a message suffix such as `` (HV01 and 3 more)`` for a list of plan object paths.

    Return "" if the first path is a top-level part of the plan rather than a named object.
    """
    if len(names_in(subjects[0])) == 1:
        return ""
    others = f" and {len(subjects) - 1} more" if len(subjects) > 1 else ""
    return f" ({subject_label(subjects[0])}{others})"


@dataclass(frozen=True, slots=True)
class ForecastCategory:
    """The forecast lines of one test category.

    ``skipped`` says why none of its tests run, and is "" if any do.
    """

    category: str
    lines: tuple[ForecastLine, ...]
    skipped: str


def group_by_category(lines: Iterable[ForecastLine]) -> tuple[ForecastCategory, ...]:
    by_category = by_key((line.test.category, line) for line in lines)
    return tuple(
        ForecastCategory(category, tuple(members), _common_reason(members))
        for category, members in by_category.items()
    )


def _common_reason(lines: list[ForecastLine]) -> str:
    """Return the reason why all these validation tests are skipped, or "" if they share none.

    The result is also "" if any of the tests is only skipped until the cluster exists.
    """
    if any(line.later for line in lines):
        return ""
    reasons = {line.skipped for line in lines}
    return reasons.pop() if len(reasons) == 1 else ""


@dataclass(frozen=True)
class Forecast:
    """The expected results of cluster validation before the cluster exists, in report order."""

    version: Version
    lines: tuple[ForecastLine, ...]

    @property
    def inferred(self) -> bool:
        """Return whether the list of tests is inferred rather than documented.

        This is the case for Windows Server 2019 or later, which no source covers.
        """
        return at_least(self.version, "2019")

    @property
    def unconfirmed(self) -> bool:
        """Return whether any test is documented only for other Windows Server versions."""
        return not all(line.confirmed for line in self.lines)

    @property
    def cut(self) -> bool:
        """Return whether any test's name is incomplete because our only source truncates it."""
        return any(line.name.endswith(ELLIPSIS) for line in self.lines)

    @cached_property
    def counts(self) -> dict[str, int]:
        """Return the number of tests for each outcome, including outcomes with none."""
        counts = {str(outcome): 0 for outcome in ExpectedOutcome}
        for line in self.lines:
            counts[line.outcome] += 1
        return counts

    @property
    def groups(self) -> tuple[ForecastCategory, ...]:
        return group_by_category(self.lines)

    @property
    def absent(self) -> tuple[str, ...]:
        """Return the test categories that this Windows Server version does not have."""
        present = {line.test.category for line in self.lines}
        return tuple(category for category in CATEGORIES if category not in present)

    def as_json(self) -> dict[str, Any]:
        """Return the forecast as a JSON object in the ``cluster-plan-forecast/1`` format."""
        return {
            "format": FORMAT,
            "windows_server": self.version,
            "inferred": self.inferred,
            "counts": self.counts,
            "absent": list(self.absent),
            "tests": [line.as_json() for line in self.lines],
        }
