"""The template context that all pages of a plan share."""

from planner.engine.rules import Report
from planner.web.parts.plan_access import OpenedPlan


def plan_page_context(opened: OpenedPlan, report: Report) -> dict[str, object]:
    return {
        "row": opened.row,
        "plan": opened.plan,
        "editable": opened.editable,
        "may_apply_settings": opened.may_apply_settings,
        "report": report,
    }
