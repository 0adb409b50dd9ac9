"""Saves a yes or a no to an open question about a guess."""

from django.contrib import messages

from planner.engine.core.editing.assumptions import confirm
from planner.engine.core.paths import path
from planner.engine.designer.assumptions import with_entered
from planner.engine.documents.open_questions.placeholders import ALL_FACTS
from planner.services.plans.answers import follow_today
from planner.services.plans.today import is_outdated
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.answer_places import row_for_answers
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, read_version

OUTDATED = "Your answer was not saved because the plan has changed. Review the questions again."


def save_answer(request: PageRequest, opened: OpenedPlan) -> None:
    """Save the answer that was posted as ``yes=KEY`` or ``no=KEY``."""
    answer = "yes" if "yes" in request.POST else "no"
    fact = ALL_FACTS.get(request.POST[answer])
    row = row_for_answers(opened, request.user)
    today = open_plan(request, row.code) if row else None
    if fact is None or today is None or read_version(request, today.row) != today.row.version:
        messages.warning(request, OUTDATED)
        return
    places = fact.open_places(today.plan)
    was_outdated = is_outdated(opened.row, today.row)
    if was_outdated and not places:
        messages.warning(request, "Today already has this answer. Update this option from Today.")
        return
    if places and fact.answer == "flag":
        plan = with_entered(today.plan, dict.fromkeys(places, answer == "yes"))
    elif places and fact.answer != "value" and answer == "yes":
        plan = confirm(today.plan, {path(*names) for names in places})
    else:
        messages.warning(request, OUTDATED)
        return
    summary = f"Answered “{fact.question}”"
    if saved := save_from_button(request, today, plan, summary):
        if opened.plan.is_change and not was_outdated:
            follow_today(opened.row, saved, request.user)
        message_done(request, saved, "Saved your answer.")
