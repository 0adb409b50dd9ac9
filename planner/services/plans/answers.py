"""Saves the answers to a plan's open questions. In an option, some of them correct Today."""

from functools import partial
from typing import NamedTuple

from django.db import transaction

from planner.engine.change_plan.operations.differences import differences
from planner.engine.core.plan import Plan
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.designer.changes.answered_facts import split_answers, with_answers
from planner.engine.designer.changes.corrected_changes import with_corrected_hardware
from planner.models import Action, Plan as PlanRow, User
from planner.services.plans.merging import ConflictChoices, plan_to_store
from planner.services.plans.saving import Saved, save_with_others
from planner.services.plans.shared_changes import SharedChangeError, lock_project
from planner.services.plans.today import OUTDATED, is_outdated, today_of, update_option

BELONGS_IN_TODAY = "This answer describes what the client already has, so it belongs in Today."
MAY_NOT_EDIT = "You do not have permission to edit Today. Ask an editor on the team to enter it."


class SavedAnswers(NamedTuple):
    """``answered`` has all the answers, even if the option has yet to be updated from Today."""

    own: Saved
    answered: Plan
    today: Saved | None = None


@transaction.atomic
def save_answered_plan(
    *,
    row: PlanRow,
    plan: Plan,
    version: int,
    by: User,
    summary: str = "",
    choices: ConflictChoices | None = None,
) -> SavedAnswers:
    """Save what was entered in ``plan`` since ``version``, as ``save_with_others`` does.

    If Today cannot be corrected, its answers stay in the option. Raise ``SharedChangeError`` if
    they would plan work there.
    """
    save = partial(save_with_others, by=by, summary=summary, designs=True)
    baseline = plan.baseline
    if baseline and row.is_planned_change and not (row.completed_in or row.is_closed):
        lock_project(row)
        row = _reload(row)
        current = row.document
        answered = plan_to_store(row, current, plan, version, choices)
        facts, planned = split_answers(current, answered)
        today = today_of(row, by, Action.EDIT)
        if facts and today and not is_outdated(row, today):
            corrected = with_answers(today.document, facts)
            saved_today = save(row=today, plan=corrected, version=today.version)
            row = follow_today(row, saved_today.row, by)
            updated = row.document
            own = Saved(row, updated, made_revision=False)
            if planned:
                own = save(row=row, plan=with_answers(updated, planned), version=row.version)
            return SavedAnswers(own, answered, saved_today)
        if any(differences(baseline, with_answers(baseline, facts))):
            raise SharedChangeError(f"{BELONGS_IN_TODAY} {OUTDATED if today else MAY_NOT_EDIT}")
    own = save(row=row, plan=plan, version=version, choices=choices)
    return SavedAnswers(own, own.plan)


def _reload(row: PlanRow) -> PlanRow:
    return PlanRow.objects.select_related("team", "project").get(pk=row.pk)


@transaction.atomic
def follow_today(row: PlanRow, today: PlanRow, by: User) -> PlanRow:
    """Give even an accepted option its own answer, unless the consequences need a review."""
    lock_project(row)
    row, today = _reload(row), _reload(today)
    if not is_outdated(row, today):
        return row
    plan = row.document
    correction = apply_corrections(plan, today.document)
    if correction.needs_review or with_corrected_hardware(plan, correction.plan) != correction.plan:
        return row
    choices = ConflictChoices(seen=today.version)
    return update_option(row=row, version=row.version, today=today, by=by, choices=choices)
