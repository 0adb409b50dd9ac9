"""List a plan's assumed values by who can confirm them, and handle their confirmation."""

from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_POST

from planner.core.assumptions import confirm
from planner.core.formatting import join_names, pluralize
from planner.core.plan import Plan
from planner.designer.reasons import Sort
from planner.designer.topics import assumed_topics
from planner.plan_json import InvalidPlanError
from planner.rules.stages import STAGE_TITLES
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.saving import save_plan
from planner.web.findings.fix_links import PlanLinks
from planner.web.grid.undo import with_changed_options
from planner.web.http import PageRequest
from planner.web.plan_access import open_plan, plan_page, read_version

ALL = "all"


def topic_groups(plan: Plan, links: PlanLinks) -> list[dict[str, Any]]:
    """Return the plan's assumed values for a template, grouped by who has to confirm them.

    Assumed values are those that the wizard filled in. Each group is a dict with a ``title``
    and a list of ``topics``, such as VLANs. Each topic has an edit link and the project stage by
    which it must be confirmed. Empty groups are omitted.
    """
    titles: dict[Sort, str] = {
        "client": f"For {plan.client.name or 'the client'} to confirm",
        "order": "To confirm against the hardware quote",
        "design": "For you to confirm",
    }
    topics: dict[Sort, list[dict[str, Any]]] = {sort: [] for sort in titles}
    for assumed in assumed_topics(plan):
        stage = STAGE_TITLES[assumed.topic.needed_for]
        url = links.url_of(assumed.field, None)
        topics[assumed.topic.sort].append({"assumed": assumed, "needed_for": stage, "url": url})
    return [
        {"sort": sort, "title": title, "topics": topics[sort]}
        for sort, title in titles.items()
        if topics[sort]
    ]


@plan_page
@require_POST
def confirm_assumptions(request: PageRequest, code: UUID) -> HttpResponse:
    """Mark values that the wizard assumed as confirmed, and save the plan.

    The clicked button selects one topic, all topics that the same party has to confirm, or all
    assumptions.
    """
    opened = open_plan(request, code)
    version = read_version(request, opened.row)
    button = request.POST.get("confirm", "")
    selected_topics = [
        assumed
        for assumed in assumed_topics(opened.plan)
        if button in (ALL, assumed.topic.sort, assumed.topic.slug)
    ]
    page_url = reverse("plan-questions", args=[code], fragment="assumptions")
    if not selected_topics:
        messages.success(request, "These values are no longer marked as assumptions.")
        return redirect(page_url)

    places = {place for assumed in selected_topics for place in assumed.places}
    titles = join_names(assumed.topic.title for assumed in selected_topics)
    try:
        row = save_plan(
            row=opened.row,
            plan=confirm(opened.plan, places),
            version=version,
            by=request.user,
            summary=f"Assumptions confirmed: {titles}",
        )
    except StaleSaveError as error:
        colleague = error.by or "a colleague"
        messages.warning(
            request,
            f"The assumptions were not confirmed because {colleague} has changed them since you "
            "opened this page. Review them again.",
        )
    except InvalidPlanError:
        messages.warning(
            request,
            "The assumptions were not confirmed because the plan has changed since you opened "
            "this page. Try again.",
        )
    else:
        message = f"{pluralize(len(selected_topics), 'assumption')} confirmed."
        messages.success(request, with_changed_options(request, row, message))
    return redirect(page_url)
