"""Lists the suggestions, which are the assumed values that no open question asks for."""

from collections.abc import Sequence
from dataclasses import replace
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.views.decorators.http import require_POST

from planner.core.assumptions import assumed_places, confirm
from planner.core.formatting import join_names
from planner.core.grouping import by_key
from planner.core.plan import Plan
from planner.designer.topics import SORT_TITLES, AssumedTopic, assumed_topics
from planner.documents.open_questions import OpenQuestion, open_questions
from planner.services.plans.saving import save_plan
from planner.web.findings.fix_links import PlanLinks
from planner.web.grid.items import save_from_button
from planner.web.grid.undo import message_done
from planner.web.http import PageRequest
from planner.web.plan_access import open_plan, plan_page

ALL = "all"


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
    """Keep a suggestion, so that it counts as entered.

    A form from version 1.5.0 can also name a group, all topics, or one that is now a question.
    """
    opened = open_plan(request, code)
    button = request.POST.get("confirm", "")
    selected_topics = [
        assumed
        for assumed in suggestions(opened.plan, open_questions(opened.report))
        if button in (ALL, assumed.topic.sort, assumed.topic.slug)
    ]
    if not selected_topics:
        topics = assumed_topics(opened.plan)
        selected_topics = [assumed for assumed in topics if assumed.topic.slug == button]
    page_url = reverse("plan-questions", args=[code], fragment="assumptions")
    if not selected_topics:
        messages.success(request, "These values have already been kept or changed.")
        return redirect(page_url)

    places = {place for assumed in selected_topics for place in assumed.places}
    titles = join_names(assumed.topic.title for assumed in selected_topics)
    plan = confirm(opened.plan, places)
    if row := save_from_button(request, opened, plan, f"Values kept: {titles}", save_plan):
        message_done(request, row, f"Kept these values: {titles}.")
    return redirect(page_url)
