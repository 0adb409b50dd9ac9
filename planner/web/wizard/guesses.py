"""Asks the open guesses on the wizard's last step, and saves a yes or a no."""

from typing import Any, NamedTuple

from django.contrib import messages
from django.urls import reverse

from planner.change_plan.guesses import FACT_BY_KEY, Fact, open_guesses
from planner.core.assumptions import confirm
from planner.core.paths import path
from planner.designer.assumptions import with_entered
from planner.documents.chapters.resilience import in_words
from planner.models import Action, Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import today_of
from planner.web.findings.fix_links import PlanLinks
from planner.web.grid.items import save_from_button
from planner.web.grid.undo import message_done
from planner.web.http import PageRequest
from planner.web.plan_access import OpenedPlan, open_plan, read_version
from planner.web.wizard.recommended import recommendation_for

MAX_SHOWN = 6  # rows, including the one that reveals the others
OUTDATED = "Your answer was not saved because the plan has changed. Review the questions again."


class AskedGuess(NamedTuple):
    fact: Fact
    statement: str
    url: str  # of the place for the answer, or empty if the user may not edit it


def guesses_context(
    request: PageRequest, opened: OpenedPlan, *, with_advice: bool
) -> dict[str, Any]:
    """List the guesses behind the plan, or behind the plan with all recommended changes."""
    guesses = (
        recommendation_for(request, opened).guesses if with_advice else open_guesses(opened.plan)
    )
    if not guesses:
        return {}
    row = _row_for_answers(request, opened)
    asked = [
        AskedGuess(fact, statement, _answer_url(opened, row, fact) if row else "")
        for fact, statement in guesses
    ]
    shown = MAX_SHOWN if len(asked) <= MAX_SHOWN else MAX_SHOWN - 1
    context = {
        "guess_count": in_words(len(asked), "answer"),
        "guesses": asked[:shown],
        "more_guesses": asked[shown:],
        "answered_row": row,
    }
    if row and Action.SHARE in opened.may:
        query = {"guess": [guess.fact.key for guess in guesses]}
        context["ask_url"] = reverse("plan-questions-send", args=[row.code], query=query)
    return context


def _row_for_answers(request: PageRequest, opened: OpenedPlan) -> PlanRow | None:
    """Return the plan that describes what the client has. In an option, an edit would plan work."""
    if not opened.editable:
        return None
    return today_of(opened.row, request.user, Action.EDIT) if opened.plan.is_change else opened.row


def _answer_url(opened: OpenedPlan, row: PlanRow, fact: Fact) -> str:
    if fact.step:
        return reverse("plan-wizard", args=[row.code, fact.step])
    today = snapshot(row)
    places = fact.open_places(today)
    if not places:  # Today has the answer, but this option has not been updated.
        return ""
    if fact.key == "vm-volumes":
        return reverse("plan-vm-volumes", args=[opened.row.code])
    *subject, field = places[0]
    return PlanLinks(today, row.code).url_of(path(*subject), field)


def save_answer(request: PageRequest, opened: OpenedPlan) -> None:
    """Save the answer that was posted as ``yes=KEY`` or ``no=KEY``."""
    answer = "yes" if "yes" in request.POST else "no"
    fact = FACT_BY_KEY.get(request.POST[answer])
    row = _row_for_answers(request, opened)
    today = open_plan(request, row.code) if row else None
    if fact is None or today is None or read_version(request, today.row) != today.row.version:
        messages.warning(request, OUTDATED)
        return
    places = fact.open_places(today.plan)
    if places and fact.answer == "flag":
        plan = with_entered(today.plan, dict.fromkeys(places, answer == "yes"))
    elif places and fact.answer != "value" and answer == "yes":
        plan = confirm(today.plan, {path(*names) for names in places})
    else:
        messages.warning(request, OUTDATED)
        return
    summary = f"Answered “{fact.question}”"
    if saved := save_from_button(request, today, plan, summary):
        message_done(request, saved, "Saved your answer.")
