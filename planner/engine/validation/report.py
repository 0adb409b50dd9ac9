"""Data classes for the content of a Test-Cluster report, independent of its file format."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from enum import StrEnum


class ReportedOutcome(StrEnum):
    """The result of a test in a validation report. ``OTHER`` stands for unrecognized text."""

    FAILED = "failed"
    CANCELLED = "cancelled"
    WARNING = "warning"
    OTHER = "other"
    NOT_RUN = "not_run"
    NOT_APPLICABLE = "not_applicable"
    SUCCESS = "success"


COUNTED = {
    ReportedOutcome.FAILED: "failed",
    ReportedOutcome.CANCELLED: "canceled",
    ReportedOutcome.WARNING: "with warnings",
    ReportedOutcome.OTHER: "with other results",
    ReportedOutcome.NOT_RUN: "not run",
    ReportedOutcome.NOT_APPLICABLE: "not applicable",
    ReportedOutcome.SUCCESS: "passed",
}

WORST_RESULTS = {
    ReportedOutcome.FAILED: ("failed", "failed"),
    ReportedOutcome.CANCELLED: ("was canceled", "were canceled"),
    ReportedOutcome.WARNING: ("reported warnings", "reported warnings"),
    ReportedOutcome.OTHER: ("has an unknown result", "have unknown results"),
}


class MessageLevel(StrEnum):
    ERROR = "error"
    CANCELLED = "cancelled"
    WARNING = "warning"
    NOT_APPLICABLE = "not_applicable"
    INFO = "info"


@dataclass(frozen=True, slots=True)
class ReportMessage:
    """One line of a validation test's output, with its severity."""

    weight: MessageLevel
    text: str


@dataclass(frozen=True, slots=True)
class ReportedTest:
    """One test in a validation report.

    ``words`` is the result as the report spells it, and ``left_out`` counts omitted messages.
    """

    category: str
    name: str
    outcome: ReportedOutcome
    words: str
    messages: tuple[ReportMessage, ...] = ()
    left_out: int = 0


@dataclass(frozen=True, slots=True)
class ReportedNode:
    """A tested node, with its full name and, if the report has it, its operating system."""

    name: str
    state: str = ""
    system: str = ""
    build: str = ""


@dataclass(frozen=True, slots=True)
class ValidationReport:
    """A parsed Test-Cluster report.

    Times are kept as written, in the node's local time zone and format.
    """

    machines: tuple[ReportedNode, ...]
    started: str
    completed: str
    results: tuple[ReportedTest, ...]

    @property
    def is_of_cluster(self) -> bool:
        """Return whether it has the tests that run only once the servers form a cluster."""
        return any(test.category == "Cluster Configuration" for test in self.results)

    @property
    def counts(self) -> dict[str, int]:
        """Return the number of tests for each result that occurs, worst result first."""
        counts = Counter(reported_test.outcome for reported_test in self.results)
        return {str(outcome): counts[outcome] for outcome in ReportedOutcome if counts[outcome]}


def report_headline(counts: Mapping[str, int]) -> str:
    """State a report's worst result, such as ``1 test failed``."""
    for outcome, (for_one, for_several) in WORST_RESULTS.items():
        if count := counts.get(outcome):
            return f"1 test {for_one}" if count == 1 else f"{count} tests {for_several}"
    return "No test failed or reported a warning"


def report_summary(counts: Mapping[str, int]) -> str:
    """Summarize the test results, such as ``54 tests: 1 failed, 53 passed``."""
    texts = [
        f"{counts[reported_outcome]} {label}"
        for reported_outcome, label in COUNTED.items()
        if counts.get(reported_outcome)
    ]
    tests = sum(counts.values())
    return f"{tests} {'test' if tests == 1 else 'tests'}: {', '.join(texts)}"
