"""Template tags for the wizard, and for showing its answers outside its steps."""

from django import template
from django.urls import reverse

from planner.engine.change_plan import Task
from planner.engine.change_plan.kept_hosts.work import EnableCompatibility
from planner.engine.core.dates.public_holidays import region_name
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, hours, join_names
from planner.engine.rules import Finding
from planner.engine.schema import OwnWork
from planner.models import Action, Plan as PlanRow
from planner.services.permissions import allowed_actions
from planner.web.design.tasks.task_editing import tasks_url
from planner.web.design.tasks.work_calendar import describe_period
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.wizard_steps.steps import Step, steps_for

register = template.Library()
register.filter(and_list)
register.simple_tag(tasks_url)


@register.inclusion_tag("design/wizard/_summary.html")
def design_summary(row: PlanRow, plan: Plan, editable: bool) -> dict[str, object]:
    """Show one line for each step, with a link to the step if the user may edit the plan."""
    lines = [(step, step.summary(plan).line) for step in steps_for(plan) if step.summary]
    return {"row": row, "lines": lines, "editable": editable}


@register.inclusion_tag("design/wizard/_step_comments.html", takes_context=True)
def step_comments(context: template.Context, row: PlanRow) -> dict[str, object]:
    """Show the link to the plan's comments. This needs no query."""
    step: Step | None = context.get("step")
    query = {"on": step.comment_section if step else "", "scope": "plan"}
    return {
        "may_comment": Action.COMMENT in allowed_actions(row),
        "comment_count": sum(row.open_comments.values()),
        "comments_url": reverse("plan-comments", args=[row.code], query=query),
    }


@register.filter
def timed_downtime(task: Task) -> str:
    """Return a task's downtime, with its length for a wave: "4 VMs stop for 2 h"."""
    if (
        isinstance(task.work, EnableCompatibility)
        and task.downtime_minutes
        and not task.is_estimate
    ):
        return f"Each VM stops for {hours(task.downtime_minutes / 60)}"
    is_timed = task.kind == "move_vms" and task.stops_vms and not task.is_estimate
    if is_timed and task.downtime_minutes:
        return f"{task.downtime_label} for {hours(task.downtime_minutes / 60)}"
    return task.downtime_label


@register.simple_tag
def edit_url(row: PlanRow, finding: Finding) -> str:
    """Return the URL of the value that a finding is about."""
    return PlanLinks(row.document, row.code).url(finding)


@register.filter
def closed_days(work: OwnWork) -> str:
    """Name the holidays' region and the closed periods, or return "" if there are none."""
    holidays = [f"public holidays ({region_name(work.holidays)})"] if work.holidays else []
    return join_names([*holidays, *map(describe_period, work.closed)])
