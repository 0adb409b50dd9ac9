"""Template tags that show the wizard's answers outside its steps."""

from django import template

from planner.core.plan import Plan
from planner.models import Plan as PlanRow
from planner.rules import Finding
from planner.web.findings.fix_links import PlanLinks
from planner.web.wizard.steps import STEPS

register = template.Library()


@register.inclusion_tag("wizard/_summary.html")
def design_summary(row: PlanRow, plan: Plan, editable: bool) -> dict[str, object]:
    """Show one line for each step, with a link to the step if the user may edit the plan."""
    lines = [(step, step.summary(plan).line) for step in STEPS if step.summary]
    return {"row": row, "lines": lines, "editable": editable}


@register.simple_tag
def edit_url(row: PlanRow, finding: Finding) -> str:
    """Return the URL of the value that a finding is about."""
    return PlanLinks(row.document, row.code).url(finding)
