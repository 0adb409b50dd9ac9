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
    stages = STAGES[: STAGES.index(step.asks[-1]) + 1]
    questions = questions_of(report.all_findings, links)
    due = [question for question in questions if question.stage in stages]
    topics = open_questions(report.plan, report.all_findings, links)
    if not (due and topics):
        return step
    count = f"Of the {len(questions)} open questions, {len(due)} {'is' if len(due) == 1 else 'are'}"
    if len(questions) == 1:
        count = "The only open question is"
    elif len(due) == len(questions):
        count = "Both open questions are" if len(due) == 2 else f"All {len(due)} open questions are"
    names = join_names(map(_name_value, due), MAX_NAMED)
    text = f"{count} due by the {step.asks[-1]} stage. Still missing: {names}."
    if topics[0].hardware:
        url = reverse("plan-questions-hardware", args=[links.code])
        return replace(step, text=text, button="Enter hardware details", url=url)
    return replace(step, text=text)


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
