"""The change annex, which compares the findings and values of two revisions of a plan."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from planner.engine.comparison import (
    ChangeLine,
    FindingLine,
    FindingsComparison,
    change_lines,
    changes,
    compare_findings,
    lines_by_section,
    new_names,
)
from planner.engine.comparison.changed_values import WHOLE_PLAN
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import LEVEL_WORDS, date, pluralize
from planner.engine.documents.chapters.design.verdict_reason import verdict_label
from planner.engine.documents.content.blocks import Block, Column, Table, Text, table
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.rules import Report
from planner.engine.rules.report import PROBLEM_LEVELS

MAX_ROWS = 1_000  # changes per section; the rest are counted
MAX_NAMES = 16


Chapter = tuple[str, tuple[Block, ...]]  # title and blocks of a section


@dataclass(frozen=True, slots=True)
class PlanState:
    """One side of a comparison: a plan revision with its document metadata and findings report."""

    plan: Plan
    info: DocumentInfo
    report: Report

    @property
    def name(self) -> str:
        """Return "version N" if the revision has been published, otherwise "revision N"."""
        return f"version {self.release}" if self.release else f"revision {self.info.revision}"

    @property
    def release(self) -> int | None:
        """Return the number of the latest release made from this revision, or None."""
        numbers = (
            release.number for release in self.info.issues if release.revision == self.info.revision
        )
        return next(numbers, None)


def compared_revisions(before: PlanState, after: PlanState) -> str:
    """Return a short label for the comparison, such as "version 1 to revision 30"."""
    return f"{before.name} to {after.name}"


def changes_sections(before: PlanState, after: PlanState) -> Iterator[Chapter]:
    """Yield the title and content blocks of each section of the change annex.

    The sections cover the two revisions, new and resolved findings, and all changed values.
    """
    all_changes = tuple(changes(before.plan, after.plan))
    finding_changes = compare_findings(before.report, after.report, new_names(all_changes))
    lines = [line for line in change_lines(all_changes) if not line.is_bookkeeping]
    nothing = () if lines else (Text("There are no differences between the two revisions."),)
    yield "Compared revisions", (_states(before, after), *nothing)
    yield "Findings", tuple(_findings(finding_changes))
    for name, changed in lines_by_section(lines).items():
        yield name, (_values(changed),)


def _states(before: PlanState, after: PlanState) -> Table:
    old_facts = _revision_facts(before)
    new_facts = _revision_facts(after)
    columns: tuple[Column[str], ...] = (
        Column("Item", 16, lambda label: label),
        Column("Before", 42, lambda label: old_facts[label]),
        Column("After", 42, lambda label: new_facts[label]),
    )
    note = "Both revisions were checked with the same rule pack."
    return table("", old_facts.keys(), columns, note=note)


def _revision_facts(state: PlanState) -> dict[str, str]:
    return {
        "Plan": state.plan.title,
        "Client": state.plan.client.name or "not set",
        "Revision": str(state.info.revision),
        "Version": str(state.release or "unpublished"),
        "Saved": f"{date(state.info.made_on)} by {state.info.author or 'an unknown author'}",
        "Verdict": verdict_label(state.report),
        "Findings": _counts(state),
    }


def _counts(state: PlanState) -> str:
    counts = state.report.points
    texts = [
        f"{LEVEL_WORDS[level]}: {counts[level]:,}" for level in PROBLEM_LEVELS if counts[level]
    ]
    return ", ".join(texts) or "none"


def _findings(finding_changes: FindingsComparison) -> Iterator[Table | Text]:
    if not finding_changes.new and not finding_changes.resolved:
        yield Text("No new or resolved findings.")
    if finding_changes.new:
        yield _findings_table("New findings", finding_changes.new)
    if finding_changes.resolved:
        yield _findings_table("Resolved findings", finding_changes.resolved)


def _findings_table(caption: str, lines: Sequence[FindingLine]) -> Table:
    columns: tuple[Column[FindingLine], ...] = (
        Column("Level", 16, lambda line: LEVEL_WORDS[line.level]),
        Column("Finding", 44, lambda line: line.title),
        Column("Location", 40, lambda line: line.where or WHOLE_PLAN),
    )
    return table(caption, lines, columns)


def _values(lines: Sequence[ChangeLine]) -> Table:
    columns: tuple[Column[ChangeLine], ...] = (
        Column("Item", 20, _item_text),
        Column("Location", 26, lambda line: line.names(MAX_NAMES) or WHOLE_PLAN),
        Column("Before", 27, lambda line: line.before or "", "was"),
        Column("After", 27, lambda line: line.after or "", "is"),
    )
    omitted_count = len(lines) - MAX_ROWS
    note = (
        f"See the plan's history for {pluralize(omitted_count, 'more change')}."
        if omitted_count > 0
        else ""
    )
    return table("Changes", lines[:MAX_ROWS], columns, note=note)


def _item_text(line: ChangeLine) -> str:
    if not line.is_item:
        return line.what
    return f"{line.what} {'removed' if line.after is None else 'added'}"
