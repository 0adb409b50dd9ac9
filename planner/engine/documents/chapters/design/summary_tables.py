"""The summary's lists of changes, purchases and problems."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import LEVEL_WORDS, and_list, pluralize
from planner.engine.documents.chapters.design.resilience import capitalize, in_words
from planner.engine.documents.chapters.design.summary_failures import kinds_causing, name_kinds
from planner.engine.documents.chapters.design.verdict_reason import (
    NOT_CERTIFIED,
    describe_uncertified,
)
from planner.engine.documents.content.blocks import Heading, Strong, Table, TableCell, Text
from planner.engine.documents.content.one_page import height_mm
from planner.engine.offers.purchases import Purchase, purchases, with_cables_combined
from planner.engine.recommendation import Recommendation, RecommendedChange
from planner.engine.recommendation.goals import is_order
from planner.engine.rules import Report
from planner.engine.rules.problems import Problem, as_problems

MAX_PROBLEMS = 4
# Shorter and plainer reasons than the messages and explanations of these rules
CONSEQUENCES = {
    "quorum.two-nodes-alone": "With two nodes and no witness, one failed node can stop both.",
    "directory.no-domain-controller-outside": (
        "If the cluster is down, so is every domain controller, and no one can sign in."
    ),
}
CHANGE_HEADINGS = (
    Heading("No.", 5, "text"),
    Heading("Change", 33, "text"),
    Heading("Reason", 62, "text"),
)


def change_table(advice: Recommendation, *, brief: bool) -> Table:
    """Return the changes with their reasons. ``brief`` omits considerations and alternatives."""
    rows = []
    numbers_by_reason: dict[str, int] = {}
    for number, change in enumerate(advice.changes, start=1):
        reason = _reason(change, brief=brief)
        if (first := numbers_by_reason.setdefault(reason, number)) != number:
            reason = f"The same as for change {first}."
        rows.append(
            (TableCell(str(number), "strong"), TableCell(change.title, "strong"), TableCell(reason))
        )
    points = () if brief else advice.considerations
    sentences = [f"{point.title}. {point.text}" for point in points if point.is_decisive]
    if titles := [point.title for point in points if not point.is_decisive]:
        sentences.append(f"Not addressed: {'. '.join(titles)}.")
    note = " ".join((*sentences, *advice.notes))
    return Table("Recommended changes", CHANGE_HEADINGS, tuple(rows), note=note, dense=True)


def fitted_changes(table: Table, room_mm: float) -> Table:
    """Return the table of changes, naming in its note those whose reasons do not fit."""
    fitted = table
    while height_mm((fitted,)) > room_mm and len(fitted.rows) > 1:
        count = len(fitted.rows) - 1
        titles = " ".join(f"{title.text}." for _, title, _ in table.rows[count:])
        note = f"Also recommended: {titles} {table.note}"
        fitted = replace(table, rows=table.rows[:count], note=note.strip())
    return fitted


def _reason(change: RecommendedChange, *, brief: bool) -> str:
    premises = (premise.text for premise in change.own_assumptions)
    alternative = "" if brief else change.alternative
    return " ".join((_main_reason(change), *premises, alternative)).strip()


def _main_reason(change: RecommendedChange) -> str:
    """Return a reason that neither the change's title nor the table of failures already gives."""
    if change.explanation == f"{change.reason}.":
        return change.evidence
    for finding in change.resolves:
        if finding.message == change.evidence and finding.rule.id in CONSEQUENCES:
            return CONSEQUENCES[finding.rule.id]
    return change.explanation


def purchase_table(plan: Plan, advice: Recommendation | None = None) -> tuple[Table, ...]:
    """Return the order list of the design with the recommended changes, if there are any."""
    changes = advice.changes if advice else ()
    needs_order = (plan.is_change or not plan.is_existing) and plan.environment != "lab"
    if not needs_order and not any(change.purchases for change in changes):
        return ()
    lines = with_cables_combined(purchases(advice.plan if advice else plan))
    # In an order, a change alters the lines instead of adding its own.
    numbers = ["" if is_order(plan) else _change_numbers(line, changes) for line in lines]
    headings = [Heading("Qty", 5, "text"), Heading("Item", 87 if any(numbers) else 95, "text")]
    if any(numbers):
        headings.append(Heading("Change", 8, "number"))
    rows = []
    for line, number in zip(lines, numbers, strict=True):
        cells = (TableCell(str(line.quantity)), TableCell(line.item), TableCell(number, "number"))
        rows.append(cells[: len(headings)])
    design = "with the recommended changes" if advice else "for this design"
    table = Table(f"What to buy {design}", tuple(headings), tuple(rows), dense=True)
    return (table,) if rows else ()


def _change_numbers(line: Purchase, changes: Sequence[RecommendedChange]) -> str:
    """Return the numbers of the changes that call for a line, if they account for all of it."""
    quantity_by_number = {
        str(number): purchase.quantity
        for number, change in enumerate(changes, start=1)
        for purchase in change.purchases
        if purchase.item == line.item
    }
    is_whole_line = sum(quantity_by_number.values()) == line.quantity
    return ", ".join(quantity_by_number) if is_whole_line else ""


def purchase_paragraph(table: Table) -> Text:
    """Return the table of purchases as running text, which takes about half the height."""
    items = (f"{quantity.text}\u00a0\u00d7\u00a0{item.text}" for quantity, item, *_ in table.rows)
    return Text((Strong(f"{table.caption}: "), f"{'; '.join(items)}."))


def describe_owned(plan: Plan) -> str:
    """Name the hardware that a new cluster reuses, which is therefore not among the purchases."""
    if plan.is_existing or plan.is_change:
        return ""
    owned = []
    if count := sum(bool(node.owned) for node in plan.nodes):
        owned.append(in_words(count, "server"))
    if count := sum(bool(switch.owned) for switch in plan.switches):
        owned.append(in_words(count, "switch", "switches"))
    owned += [array.name for array in plan.storage.arrays if array.owned]
    return f"You already own {and_list(owned)}." if owned else ""


def unresolved_problems(report: Report, *, brief: bool) -> tuple[Table | Text, ...]:
    """Return the risks and worse findings with their remediations, or ``brief`` without them."""
    problems = _faults(report)
    if not problems:
        return ()
    if brief:
        return (Text((Strong("Unresolved problems. "), " ".join(_worst_titles(report)))),)
    titles_by_remedy = by_key((problem.remedy, _title(report, problem)) for problem in problems)
    rows = tuple(
        (TableCell("\n".join(titles)), TableCell(remedy))
        for remedy, titles in titles_by_remedy.items()
    )
    headings = (Heading("Problem", 42, "text"), Heading("Remediation", 58, "text"))
    return (Table("Unresolved problems", headings, rows, dense=True),)


def what_remains(report: Report) -> tuple[Text, ...]:
    """Return the outages and problems that the changed cluster in ``report`` still has."""
    sentences = []
    if kinds := kinds_causing(report.plan, OUTAGE):
        sentences.append(f"One failed {name_kinds(report.plan, kinds)} can still cause an outage.")
    sentences += _worst_titles(report)
    return (Text((Strong("After the changes: "), " ".join(sentences))),) if sentences else ()


def _faults(report: Report) -> list[Problem]:
    """Return the design's problems. Broken parts have a table of their own."""
    problems = as_problems(report.plan, report.findings)
    return [problem for problem in problems if problem.is_fault and not problem.is_observed]


def _worst_titles(report: Report) -> Iterator[str]:
    problems = _faults(report)
    yield from (_title(report, problem) for problem in problems[:MAX_PROBLEMS])
    if others := problems[MAX_PROBLEMS:]:
        yield f"We found {pluralize(len(others), 'more problem')}."


def _title(report: Report, problem: Problem) -> str:
    uncertified = {
        finding.subject for finding in problem.findings if finding.rule.id == NOT_CERTIFIED
    }
    title = capitalize(describe_uncertified(report, uncertified)) if uncertified else problem.title
    level = LEVEL_WORDS[problem.level]
    if all(finding.accepted for finding in problem.findings):
        level += " (accepted)"
    return f"{level}: {title}."
