"""Prepares findings for documents: grouped by rule, worst first."""

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import groupby

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import LEVEL_WORDS, date
from planner.engine.rules import Finding, Level, Report, Rule
from planner.engine.schema import AcceptedFinding

ORIGINS = {
    "article": "the reference article for this design",
    "microsoft": "Microsoft documentation",
    "test_cluster": "the cluster validation test",
    "bpa": "the Best Practices Analyzer",
    "third_party": "documentation from a third party",
    "practice": "field experience",
    "derived": "an analysis of the design",
}


@dataclass(frozen=True, slots=True)
class FindingMessage:
    """A finding's message, with the plan objects that it applies to listed on one line."""

    message: str
    places: str


@dataclass(frozen=True, slots=True)
class Acceptance:
    """A user's decision to accept a finding: who made it, when, why and for which plan objects."""

    places: str
    by: str
    on: str
    reason: str


@dataclass(frozen=True, slots=True)
class FindingEntry:
    level: str
    level_label: str
    rule: Rule
    origin: str
    read_on: str
    sayings: tuple[FindingMessage, ...]
    acceptances: tuple[Acceptance, ...]


@dataclass(frozen=True, slots=True)
class LevelGroup:
    level: str
    title: str
    entries: tuple[FindingEntry, ...]


def open_groups(report: Report) -> tuple[LevelGroup, ...]:
    """Return the findings that no user has accepted, grouped by severity level.

    Findings that only report a missing value are excluded. See ``open_questions`` for those.
    """
    groups = []
    for level in Level:
        if level is Level.UNKNOWN:
            continue
        entries = _entries(finding for finding in report.at(level) if finding.accepted is None)
        if entries:
            groups.append(LevelGroup(level, LEVEL_WORDS[level], entries))
    return tuple(groups)


def accepted_entries(report: Report) -> tuple[FindingEntry, ...]:
    """Return the accepted findings, grouped by rule, worst first."""
    return _entries(finding for finding in report.findings if finding.accepted is not None)


def _entries(findings: Iterable[Finding]) -> tuple[FindingEntry, ...]:
    by_rule = groupby(findings, key=lambda finding: (finding.level, finding.rule.id))
    return tuple(_entry(list(group)) for _, group in by_rule)


def _entry(findings: list[Finding]) -> FindingEntry:
    first = findings[0]
    messages = by_key((finding.message, finding.place) for finding in findings)
    return FindingEntry(
        level=str(first.level),
        level_label=LEVEL_WORDS[first.level],
        rule=first.rule,
        origin=ORIGINS[first.rule.origin],
        read_on=date(first.rule.source.read_on or None),
        sayings=tuple(
            FindingMessage(message, "; ".join(locations)) for message, locations in messages.items()
        ),
        acceptances=tuple(_acceptances(findings)),
    )


def _acceptances(findings: list[Finding]) -> Iterable[Acceptance]:
    """Return who accepted the findings, with one entry per combination of user, date and reason."""
    places: dict[tuple[str, str, str], list[str]] = {}
    for finding in findings:
        acceptance = finding.accepted or finding.lapsed
        if acceptance is not None:
            key = _author_date_and_reason(acceptance, lapsed=finding.accepted is None)
            places.setdefault(key, []).append(finding.place)
    for (author, date_text, reason), locations in places.items():
        yield Acceptance("; ".join(locations), author, date_text, reason)


def _author_date_and_reason(
    accepted: AcceptedFinding, *, lapsed: bool = False
) -> tuple[str, str, str]:
    date_text = date(accepted.on) if accepted.on else "date not recorded"
    if accepted.until:
        date_text += f", valid until {date(accepted.until)}"
    if lapsed:
        date_text += ", no longer in effect"
    return accepted.by or "an unknown user", date_text, accepted.reason or "No reason was provided."
