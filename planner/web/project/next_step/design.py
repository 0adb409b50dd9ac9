"""The steps that complete a design: missing parts, findings and open questions."""

from django.urls import reverse

from planner.engine.core.text.formatting import pluralize
from planner.engine.rules import Level
from planner.engine.rules.stages import STAGES, Stage
from planner.models import Plan as PlanRow
from planner.services.plans.design_state import design_state
from planner.services.projects.status import ProjectStatus
from planner.web.project.next_step.step import Link, NextStep


def design_step(row: PlanRow, status: ProjectStatus) -> NextStep | None:
    """Return the next action needed to complete the design, or None if it is ready to send."""
    if status.answers:
        return answers_step(row, status)
    return completion_step(row) or questions_step(row, "proposal", "Answer the open questions")


def after_risks(step: NextStep, row: PlanRow) -> NextStep:
    """Suggest the findings first if the design has open risks, with ``step`` beside them."""
    if not (number := design_state(row).problems.get(Level.RISK)):
        return step
    title, url = f"Review {pluralize(number, 'risk')}", reverse("plan-findings", args=[row.code])
    text = "Change the design, or accept each risk."
    return NextStep(title, text, "Show findings", url, Link(step.title, step.url))


def answers_step(row: PlanRow, status: ProjectStatus) -> NextStep:
    title = f"Review {pluralize(status.answers, 'answer')} to your questions"
    text = "Answers are applied to the plan only after you accept them."
    return NextStep(title, text, "Review answers", reverse("plan-questions", args=[row.code]))


def completion_step(row: PlanRow) -> NextStep | None:
    """Return the step for missing VMs, missing nodes or unresolved findings, or None.

    These must be dealt with before a design is sent or ordered.
    """
    if not row.counts["vms"] and not row.counts["nodes"]:
        text = (
            "Describe the workload, and the wizard suggests nodes, storage and networks that "
            "can run it even if a node fails."
        )
        url = reverse("plan-wizard", args=[row.code, "workload"])
        return NextStep("Design the cluster", text, "Open the wizard", url)
    if not row.counts["nodes"]:
        text = "This plan has no nodes yet. The wizard sizes them for your VMs."
        url = reverse("plan-wizard", args=[row.code, "nodes"])
        servers = Link("Compare server prices", reverse("plan-servers-choice", args=[row.code]))
        return NextStep("Size the nodes", text, "Continue in the wizard", url, servers)
    if number := row.counts["to_resolve"]:
        url = f"{reverse('plan-findings', args=[row.code])}#findings"
        title = f"Resolve {pluralize(number, 'finding')}"
        return NextStep(title, "", "Show findings", url, resolves_findings=True)
    return None


def questions_step(row: PlanRow, until: Stage, title: str) -> NextStep | None:
    """Return a next step that asks the user to answer open questions, or None if there are none.

    Only questions that are due by the project stage ``until`` count. The title states no number,
    because the stored counts are those of values, and one question can ask for several values.
    """
    asks = tuple(stage for stage in STAGES[: STAGES.index(until) + 1] if row.counts["due"][stage])
    if not asks:
        return None
    url = reverse("plan-questions", args=[row.code])
    text = f"Some answers are needed before the {until}."
    return NextStep(title, text, "Answer questions", url, asks=asks)
