"""Lists the suggestions, which are the assumed values that no open question asks for."""

from collections.abc import Sequence
from dataclasses import replace
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_POST

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.designer.topics import SORT_TITLES, AssumedTopic, assumed_topics
from planner.engine.documents.open_questions import OpenQuestion, open_questions
from planner.services.plans.saving import save_plan
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import open_plan, plan_page


def suggestions(plan: Plan, questions: Sequence[OpenQuestion]) -> list[AssumedTopic]:
    """Leave out what is asked, so that keeping a suggestion never passes a guess off as known."""
    asked_fields: set[str] = set()
    for question in questions:
        if question.guess:
            asked_fields.update(question.guess.fact.paths)
    assumptions = assumed_places(plan)
    topics = []
    for assumed in assumed_topics(plan):
        if assumed.field not in asked_fields:
            places = (
                place for place in assumed.places if assumptions[place].field not in asked_fields
            )
            topics.append(replace(assumed, places=tuple(places)))
    return topics


def topic_groups(
    plan: Plan, questions: Sequence[OpenQuestion], links: PlanLinks
) -> dict[str, list[tuple[AssumedTopic, str]]]:
    """Return the suggestions under their headings, each with the URL for changing it."""
    return by_key(
        (SORT_TITLES[assumed.topic.sort], (assumed, links.url_of(assumed.field, None)))
        for assumed in suggestions(plan, questions)
    )


@plan_page
@require_POST
def confirm_assumptions(request: PageRequest, code: UUID) -> HttpResponse:
    """Keep a suggestion, so that it counts as entered."""
    opened = open_plan(request, code)
    suggested = suggestions(opened.plan, open_questions(opened.report))
    slug = request.POST.get("confirm", "")
    kept = next((assumed for assumed in suggested if assumed.topic.slug == slug), None)
    page_url = reverse("plan-questions", args=[code], fragment="assumptions")
    if kept is None:
        messages.success(request, "These values have already been kept or changed.")
        return redirect(page_url)

    title = kept.topic.title
    plan = confirm(opened.plan, set(kept.places))
    if row := save_from_button(request, opened, plan, f"Values kept: {title}", save_plan):
        message_done(request, row, f"Kept these values: {title}.")
    return redirect(page_url)
