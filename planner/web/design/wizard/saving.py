"""Saves what was entered in the wizard: as a new plan, as a revision or as another option."""

from django.contrib import messages
from django.db import transaction

from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.like_parts import like_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.purchase_marking import with_upgrades_marked
from planner.engine.core.text.formatting import join_names
from planner.engine.plan_json import InvalidPlanError
from planner.models import Plan as PlanRow, Team
from planner.services.clients.client_choice import CHOICES, ClientChange
from planner.services.offers.options import CannotPlanError, save_as_option
from planner.services.plans.built_clusters import plan_next_change
from planner.services.plans.designing import note_held_back
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.revisions import WIZARD
from planner.services.plans.saving import save_with_others
from planner.services.plans.shared_changes import SharedChangeError
from planner.services.plans.today import (
    UnconfirmedWorkError,
    create_project,
    require_confirmed_work,
)
from planner.services.teams.holidays import with_default_holidays
from planner.services.teams.library import with_known_certifications
from planner.web.design.review.review import Review
from planner.web.design.wizard.draft import Draft
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.undo import message_saved, with_changed_options
from planner.web.parts.plan_access import open_plan
from planner.web.parts.wizard_steps import first_run

CONCURRENT_SAVE = (
    "Nothing was saved because someone saved the plan at the same moment. Your answers are still "
    "here, so try again."
)
NO_CHANGE = (
    "Nothing was saved because these answers can no longer be planned as a change. Submit them "
    "again to review their effects."
)
OTHER_CLIENT = (
    "Nothing was saved because all options have the same client. Keep the client's name, or save "
    "the change to this plan."
)


class NotSavedError(Exception):
    """Raised when valid input could not be saved. The message is for the user."""


@transaction.atomic
def create(request: PageRequest, draft: Draft, plan: Plan, team: Team) -> PlanRow:
    plan = with_known_certifications(plan, team)
    plan = with_default_holidays(plan, team)
    row = create_project(team=team, plan=plan, by=request.user, summary=f"{WIZARD}Plan created")
    _tell_followed_defaults(request, draft, plan)
    return row


@transaction.atomic
def save(request: PageRequest, review: Review) -> PlanRow:
    """Save a change, and return the plan or the new option that it was saved to.

    Raise ``NotSavedError``, or ``ClientQuestionError`` if the user must first say what a new client
    name means.
    """
    opened = review.opened
    change = review.later_change if review.is_for_later_change else None
    plan = change.new if change else review.plan
    new_models = _model_names(plan) - _model_names(opened.plan)
    if new_models and not opened.is_guest:
        plan = with_known_certifications(plan, opened.row.team)
    summary = WIZARD + join_names(review.phrases)
    try:
        if review.is_for_option:
            row = _save_as_option(request, review, plan, summary)
        elif review.is_for_later_change:
            row = _save_as_change(request, review, plan, summary)
        else:
            row = _save_revision(request, review, plan, summary)
    except StaleSaveError:
        raise NotSavedError(CONCURRENT_SAVE) from None
    except InvalidPlanError as error:
        raise NotSavedError(
            f"Nothing was saved because the plan would be invalid: {error}"
        ) from None
    except (CannotPlanError, UnconfirmedWorkError, SharedChangeError) as error:
        raise NotSavedError(str(error)) from None
    _tell_followed_defaults(request, review.draft, plan)
    return row


def _model_names(plan: Plan) -> set[str]:
    return {model_name(group.first) for group in like_parts(plan) if group.first.model}


def _save_revision(request: PageRequest, review: Review, plan: Plan, summary: str) -> PlanRow:
    opened = review.opened
    # On the first run, a message at every step would only push the form down.
    is_quiet = first_run.is_on(request, opened.row) and review.has_nothing_to_lose
    is_quiet |= "apply_fix" in request.POST  # The fix has the message, with its own Undo.
    # The user is asked what a new client name means. The reply counts only for that very name.
    client_change = CHOICES.get(request.POST.get("client-change", ""))
    is_answered = client_change and request.POST.get("client-asked") == plan.client.name
    saved = save_with_others(
        row=opened.row,
        plan=plan,
        version=opened.row.version,
        by=request.user,
        summary=summary,
        is_derived=True,
        client_change=client_change if is_answered else ClientChange.ASK,
    )
    if saved.made_revision and review.draft.resized_plan:
        note_held_back(saved.row)
    if not is_quiet or saved.client_change:
        message_saved(request, saved)
    return saved.row


def _save_as_change(request: PageRequest, review: Review, plan: Plan, summary: str) -> PlanRow:
    if review.later_change is None:
        raise NotSavedError(NO_CHANGE)
    option = plan_next_change(row=review.opened.row, by=request.user, change=plan, summary=summary)
    messages.success(
        request, "The change is planned in a later project. The built plan is unchanged."
    )
    return option


def _save_as_option(request: PageRequest, review: Review, plan: Plan, summary: str) -> PlanRow:
    row = review.opened.row
    open_plan(request, row.code, for_team=True)  # Guests may not add options.
    if review.has_other_client:
        raise NotSavedError(OTHER_CLIENT)
    require_confirmed_work(row, request.user)
    plan = with_upgrades_marked(review.opened.plan, plan)
    option = save_as_option(
        row=row, plan=plan, version=row.version, by=request.user, summary=summary
    )
    messages.success(request, with_changed_options(request, option, f"Saved as {option.part}."))
    return option


def _tell_followed_defaults(request: PageRequest, draft: Draft, plan: Plan) -> None:
    """Name the choices that were saved differently from how the page showed them."""
    if phrases := draft.followed_defaults(plan):
        text = "Some defaults were adjusted to match your other answers."
        messages.info(request, f"{text} {'. '.join(phrases)}.")
