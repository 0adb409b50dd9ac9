"""Names the findings or open questions of a next step, for which the plan list has no room."""

from dataclasses import replace

from django.urls import reverse

from planner.core.formatting import join_names, pluralize
from planner.core.labels import lower_first
from planner.core.subject_labels import question_key
from planner.rules import Report
from planner.rules.stages import STAGES
from planner.web.findings.fix_links import PlanLinks
from planner.web.findings.open_questions import Question, questions_of
from planner.web.findings.question_list import open_questions
from planner.web.plan.next_step.step import NextStep

MAX_NAMED = 6  # missing values that are listed by name
DEVICES = {"Node": "server", "Nic": "NIC", "Hba": "HBA", "StorageArray": "array"}
OF_ANY_DEVICE = frozenset({"vendor", "model", "driver", "firmware", "certification"})


def with_details(step: NextStep, report: Report, links: PlanLinks) -> NextStep:
    """Return the suggested ``step`` with a text that names its findings or open questions.

    Questions are counted as on the Findings page, with one for each missing value.
    """
    if step.resolves_findings and report.to_resolve:
        return replace(step, text=_describe_findings(report))
    if not step.asks:
        return step
    due_stage = step.asks[-1]  # the latest stage whose questions the step asks for
    stages = STAGES[: STAGES.index(due_stage) + 1]
    questions = questions_of(report.all_findings, links)
    due = [question for question in questions if question.stage in stages]
    # The Questions page groups related values into topics, and starts with the first topic.
    topics = open_questions(report.plan, report.all_findings, links)
    if not (due and topics):
        return step
    questions_are = _count_due_questions(len(due), len(questions))
    names = join_names(map(_name_value, due), MAX_NAMED)
    text = f"{questions_are} due by the {due_stage} stage. Still missing: {names}."
    if topics[0].hardware:
        url = reverse("plan-questions-hardware", args=[links.code])
        return replace(step, text=text, button="Enter hardware details", url=url)
    return replace(step, text=text)


def _count_due_questions(due_count: int, total: int) -> str:
    if due_count < total:
        return f"Of the {total} open questions, {due_count} {'is' if due_count == 1 else 'are'}"
    if total == 1:
        return "The only open question is"
    return "Both open questions are" if total == 2 else f"All {total} open questions are"


def _name_value(question: Question) -> str:
    """Name a missing value, with its device if the label alone is ambiguous: "NIC model"."""
    finding = question.findings[0]
    _, part, field = question_key(finding.subject, finding.missing or "")
    name = lower_first(question.label)
    return f"{DEVICES[part]} {name}" if part in DEVICES and field in OF_ANY_DEVICE else name


def _describe_findings(report: Report) -> str:
    """State the most serious finding to resolve in full, and list the others by title."""
    title, *others = report.to_resolve
    first, *similar_findings = (
        finding
        for finding in report.findings
        if finding.rule.title == title and finding.missing is None
    )
    sentences = [first.message]
    if similar_findings:
        sentences.append(f"The same applies in {pluralize(len(similar_findings), 'other place')}.")
    if others:
        sentences.append(f"Also to resolve: {join_names(others, 2)}.")
    return " ".join(sentences)
