"""Applies a step's fix. It gets a revision of its own, so that Undo keeps the typed answers."""

from django.contrib import messages

from planner.engine.core.plan import Plan
from planner.engine.plan_json import InvalidPlanError
from planner.engine.rules import check
from planner.models import Plan as PlanRow
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.saving import save_derived_plan, save_plan
from planner.services.plans.shared_changes import SharedChangeError
from planner.services.plans.verdicts import Terms
from planner.web.design.step_checks.checks import checks_for, step_for_checks
from planner.web.design.step_checks.fixes import StepFix, StepFixes
from planner.web.design.wizard.draft import Draft
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import open_plan

OUTDATED_FIX = (
    "The fix was not applied because the answers have changed since you opened it. Review the "
    "checks again."
)
IS_RUNNING = (
    "The fix was not applied because this plan is the record of a running cluster. Plan it as a "
    "change from Findings."
)
NOT_APPLIED = "Your answers were saved, but the fix was not applied."
PLAN_CHANGED = f"{NOT_APPLIED} The plan has changed, so open the fix again."


def read_fix(
    request: PageRequest, draft: Draft, terms: Terms, *, is_running: bool = False
) -> StepFix | None:
    """Return the fix to apply, if any. One that no longer fits adds an error to the draft."""
    if "apply_fix" not in request.POST or not draft.plan:
        return None
    if is_running:
        draft.general_errors.append(IS_RUNNING)
        return None
    fix = _confirmed_fix(request, draft, draft.plan, terms)
    if fix is None:
        draft.general_errors.append(OUTDATED_FIX)
    return fix


def save_fix(request: PageRequest, draft: Draft, row: PlanRow) -> None:
    """Apply the fix to the saved answers. Saving may have added to them, so it is found again."""
    opened = open_plan(request, row.code)
    fix = _confirmed_fix(request, draft, opened.plan, opened.terms)
    if fix is None:
        messages.warning(request, PLAN_CHANGED)
        return
    save = save_plan if fix.is_setting else save_derived_plan
    summary = f"Applied the fix: {fix.summary}"
    try:
        saved = save(
            row=opened.row,
            plan=fix.plan,
            version=opened.row.version,
            by=request.user,
            summary=summary,
        )
    except StaleSaveError:
        messages.warning(request, PLAN_CHANGED)
    except InvalidPlanError as error:
        messages.error(request, f"{NOT_APPLIED} The plan would be invalid: {error}")
    except SharedChangeError as error:
        messages.error(request, f"{NOT_APPLIED} {error}")
    else:
        message_done(request, saved, f"{summary}.")


def _confirmed_fix(request: PageRequest, draft: Draft, plan: Plan, terms: Terms) -> StepFix | None:
    report = check(plan, *terms)
    checks = checks_for(step_for_checks(draft.steps), report)
    fixes = StepFixes(checks, report, terms, draft.before.others)
    return fixes.confirmed(request.POST["apply_fix"])
