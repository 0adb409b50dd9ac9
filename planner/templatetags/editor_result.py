"""The template tag that shows what an editor's values produce: ``{% editor_result %}``."""

from django import template
from django.template import Context
from django.template.loader import render_to_string

from planner.web.design.details.editor_results import excerpt_of

register = template.Library()


@register.simple_tag(takes_context=True)
def editor_result(context: Context) -> dict[str, str]:
    """Render the ``board`` and the ``details`` for the plan that the page's findings are about."""
    plan = context["judged"]
    page = context["section"].page
    row = context["row"]
    tab = context["result_tab"]
    excerpt = excerpt_of(plan, page, tab)
    if excerpt is None:
        return {"board": "", "details": ""}
    summary = excerpt.summarize(plan)
    values = {
        **summary.context,
        "summary": summary,
        "picture": excerpt.picture,
        "plan": plan,
        "page": page,
        "row": row,
        "unreadable": context.get("unreadable", False),
        "panels": [panel for panel in summary.panels if panel and panel.tab == tab],
    }
    return {
        "board": render_to_string("parts/grid/_result.html", values),
        "details": render_to_string("parts/grid/_result_details.html", values),
    }
