"""Tables of a plan's findings with their remediations, and of the accepted findings."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from planner.engine.core.grouping import by_key
from planner.engine.core.paths import first_field, is_within, names_in, path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import LEVEL_WORDS
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.core.text.subject_labels import subject_label
from planner.engine.documents.chapters.configuration.settings import notes
from planner.engine.documents.chapters.design.resilience import capitalize
from planner.engine.documents.chapters.design.verdict_reason import (
    NOT_CERTIFIED,
    describe_uncertified,
)
from planner.engine.documents.chapters.reasoning import findings
from planner.engine.documents.chapters.work.as_built import unread_warning
from planner.engine.documents.content.blocks import Block, Column, Table, Text, table
from planner.engine.documents.content.groups import make_grouped_table
from planner.engine.documents.open_questions.missing_text import PART_DEPTH
from planner.engine.documents.prerequisites.model import names_in_sentence
from planner.engine.rules import Finding, Report
from planner.engine.rules.problems import Problem, as_problems

MAX_MESSAGES = 3  # with more, the first is an example and the components are listed


def remediations(plan: Plan, report: Report) -> tuple[Block, ...]:
    """Return the problems by level with their remediations, and then the accepted findings."""

    def describe(problem: Problem) -> str:
        rules = by_key((finding.rule.id, finding) for finding in problem.findings)
        return " ".join(_describe(report, rule_findings) for rule_findings in rules.values())

    columns: tuple[Column[Problem], ...] = (
        Column("Finding", 58, describe),
        Column("Remediation", 42, lambda problem: problem.remedy),
    )
    unaccepted = as_problems(plan, (finding for finding in report.findings if not finding.accepted))
    groups = by_key((LEVEL_WORDS[problem.level], problem) for problem in unaccepted).items()
    tables = []
    if groups:
        tables.append(make_grouped_table("", groups, columns, lead=lambda problem: problem.title))
    tables += _accepted_findings_table(report)
    if not plan.is_existing:
        return tuple(tables)
    blocks = (*unread_warning(plan), *tables, *notes(plan))
    return blocks or (Text("There are no findings."),)


def _describe(report: Report, rule_findings: Sequence[Finding]) -> str:
    """Return a rule's messages, or an example and the components that it applies to."""
    subjects = list(dict.fromkeys(finding.subject for finding in rule_findings))
    messages = list(dict.fromkeys(finding.message for finding in rule_findings))
    has_message_per_subject = len(messages) > 1 and len(messages) == len(subjects)
    if rule_findings[0].rule.id == NOT_CERTIFIED and len(messages) > 1:
        summary = f"{capitalize(describe_uncertified(report, set(subjects)))}."
        return f"{summary} {_describe_scope(subjects)}"
    if has_message_per_subject and all(first_field(subject) == "nodes" for subject in subjects):
        return f"{messages[0]} A similar finding applies to {_list_subjects(subjects[1:])}."
    # A message that several subjects share cannot name them, so they have to be listed.
    subjects_share_messages = len(messages) < len(subjects)
    if len(messages) <= MAX_MESSAGES and not subjects_share_messages:
        return " ".join((*messages, *_vm_group_note(report.plan, subjects)))
    return f"{messages[0]} {_describe_scope(subjects)}"


def _describe_scope(subjects: Sequence[str]) -> str:
    if len(subjects) == 1:
        return "Further cases are listed in the separate technical appendix."
    return f"This finding applies to {_list_subjects(subjects)}."


def _vm_group_note(plan: Plan, subjects: Sequence[str]) -> Iterator[str]:
    """Yield a sentence if all subjects belong to one group of identical VMs."""
    for vm in plan.vms:
        if vm.count > 1 and all(is_within(subject, path("vms", vm.name)) for subject in subjects):
            yield f"This applies to every VM in the {vm.name} group ({vm.count} VMs)."


def _list_subjects(subjects: Sequence[str]) -> str:
    """List plan objects in ranges, such as "SAN01, and to NIC1 to NIC4 on HV01 to HV08"."""
    devices = []
    parts_by_owner: dict[str, list[str]] = {}
    for subject in subjects:
        steps = names_in(subject)
        if len(steps) < PART_DEPTH:
            devices.append(subject_label(subject))
        else:
            owner, _, part = steps[-3:]  # such as "HV01", "nics", "NIC1"
            parts_by_owner.setdefault(owner, []).append(part)

    owners_by_parts = by_key(
        (names_in_sentence(parts), owner) for owner, parts in parts_by_owner.items()
    )
    phrases = [
        f"{parts} on {names_in_sentence(owners)}" for parts, owners in owners_by_parts.items()
    ]
    if devices:
        phrases.insert(0, names_in_sentence(natural_sorted(devices)))
    return ", and to ".join(phrases)


class _AcceptedRow(NamedTuple):
    title: str
    acceptance: findings.Acceptance


def _accepted_findings_table(report: Report) -> Iterator[Table]:
    rows = [
        _AcceptedRow(entry.rule.title, acceptance)
        for entry in findings.accepted_entries(report)
        for acceptance in entry.acceptances
    ]
    if not rows:
        return
    columns: tuple[Column[_AcceptedRow], ...] = (
        Column("Accepted finding", 36, lambda row: f"{row.title} ({row.acceptance.places})"),
        Column("Reason", 36, lambda row: row.acceptance.reason),
        Column("Accepted by", 28, lambda row: f"{row.acceptance.by}, {row.acceptance.on}"),
    )
    yield table("Accepted findings", rows, columns)
