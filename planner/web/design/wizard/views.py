"""The wizard's pages for a saved plan: one step, or all steps on one page."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any
from uuid import UUID

from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import Plan
from planner.engine.designer.answering import is_bare, with_design
from planner.engine.designer.changes.running_cluster import is_description
from planner.services.clients.client_choice import ClientQuestionError
from planner.services.offers.options import letter_to_add
from planner.services.offers.storing import current_offer
from planner.services.plans.conflict_sources import conflict_sources
from planner.services.plans.designing import is_committed, other_clusters
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import ClosedOptionError
from planner.services.projects.plan_stage import may_be_agreed, notes_for
from planner.web.design.review.review import Review
from planner.web.design.step_checks.fix_saving import read_fix, save_fix
from planner.web.design.step_checks.fixes import StepFix, StepFixes
from planner.web.design.wizard import saving
from planner.web.design.wizard.draft import Draft
from planner.web.design.wizard.outdated_form import (
    OutdatedForm,
    read_outdated_form,
    refuse_live_checks,
)
from planner.web.design.wizard.page import live_parts, render_live
from planner.web.design.wizard.rebasing import rebase
from planner.web.design.wizard.submission import CARRIED, destination, read_input, wants_to_save
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.navigation import path_for_readers
from planner.web.parts.plan_access import OpenedPlan, open_plan, recoverable_form_page, version_seen
from planner.web.parts.wizard_steps import first_run
from planner.web.parts.wizard_steps.step_marks import navigation
from planner.web.parts.wizard_steps.steps import BY_SLUG, WITH_QUESTIONS, Step


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def step(request: PageRequest, code: UUID, slug: str) -> HttpResponse:
    """Show a step, update its drawing and checks for htmx, or save it and go on."""
    if slug not in BY_SLUG:
        raise Http404
    return _handle_steps(request, open_plan(request, code), [BY_SLUG[slug]])


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def all_steps(request: PageRequest, code: UUID) -> HttpResponse:
    return _handle_steps(request, open_plan(request, code), WITH_QUESTIONS)


def _handle_steps(request: PageRequest, opened: OpenedPlan, steps: Sequence[Step]) -> HttpResponse:
    if not opened.editable:
        if request.method == "POST":  # ``open_plan`` has already refused those who may not edit
            raise ClosedOptionError
        return redirect(opened.row.get_absolute_url() + path_for_readers(steps[0]))
    first_run.visit(opened.row, steps)
    draft, conflict, outdated = _read_draft(request, opened, steps)
    if outdated and request.htmx:
        return refuse_live_checks()
    context: dict[str, Any] = {"outdated": outdated}
    if draft.steps != steps:  # An outdated form had answers that now belong to other steps.
        context["action"] = reverse("plan-wizard-all", args=[opened.row.code])
    if conflict:
        draft.general_errors.append(conflict)
    elif draft.plan and draft.answers and wants_to_save(request) and not outdated:
        fix = read_fix(request, draft, opened.terms, is_running=opened.stage.is_running)
        if draft.general_errors:
            return _render(request, opened, draft, context)
        is_unchanged = draft.plan == opened.plan and not draft.resized_plan
        if is_unchanged and "as_option" not in request.POST and not _alters_order(opened, fix):
            if fix:
                save_fix(request, draft, opened.row)
            return redirect(destination(request, opened.row, steps))
        review = Review(request, opened, draft, draft.answers, draft.plan)
        return _save_or_ask(request, review, fix)
    return _render(request, opened, draft, context)


def _alters_order(opened: OpenedPlan, fix: StepFix | None) -> bool:
    """Return whether a fix may change an agreed design, and so needs the review of an edit."""
    return fix is not None and may_be_agreed(opened.row)


def _read_draft(
    request: PageRequest, opened: OpenedPlan, steps: Sequence[Step]
) -> tuple[Draft, str, OutdatedForm | None]:
    """Return the input as a draft on the newest revision, and a message about any conflicts.

    The last value is None unless the input comes from another version's form.
    """
    row = opened.row
    sent = read_input(request)
    keeps_hardware = _keeps_hardware(opened, sent)
    conflict = ""
    others = other_clusters(row, request.user)

    def base_for(plan: Plan) -> Plan:
        # Renaming an empty plan must not fill it with the default design.
        return plan if list(steps) == [BY_SLUG["project"]] else with_design(plan, others)

    base = base_for(opened.plan)
    version = version_seen(request, row, sent.get("version", ""))
    # If a colleague has saved since the page was rendered, the input refers to an older revision.
    shown_plan = base if version == row.version else base_for(plan_as_of(row, version, opened.plan))
    if outdated := read_outdated_form(request, steps, shown_plan, sent):
        steps = outdated.steps
        sent = outdated.sent
    if version != row.version:
        rebased = rebase(steps, sent, shown_plan, base)
        if rebased.phrases and not request.htmx:
            sources = conflict_sources(
                row,
                version,
                rebased.phrases,
                lambda theirs: rebase(steps, sent, shown_plan, base_for(theirs)).phrases,
            )
            conflict = rebased.message(
                str(source.author or "a former member") for source in sources
            )
        sent = rebased.sent
    return Draft(steps, base, sent, others, keeps_hardware=keeps_hardware), conflict, outdated


def _keeps_hardware(opened: OpenedPlan, sent: Mapping[str, Any]) -> bool:
    """Return whether people rely on the hardware, and the user has not asked to resize it."""
    is_new_option = "as_option" in sent or ("new_option" in sent and opened.row.version == 1)
    if "resize" in sent or is_new_option or is_description(opened.plan) or is_bare(opened.plan):
        return False
    return is_committed(opened.row)


def _save_or_ask(request: PageRequest, review: Review, fix: StepFix | None) -> HttpResponse:
    """Save the change and redirect, or show what the user must review or decide first."""
    opened = review.opened
    draft = review.draft
    carried_fields = [(name, request.POST[name]) for name in CARRIED if name in request.POST]
    context: dict[str, Any]
    if (review.is_needed or _alters_order(opened, fix)) and "reviewed" not in request.POST:
        answer_fields = [field for form in draft.forms for field in form.data.items()]
        carried_fields = [*answer_fields, *carried_fields, ("reviewed", "yes")]
        if fix:
            review = replace(review, plan=fix.plan, is_only_a_fix=review.plan == opened.plan)
        context = {"review": review.context(), "carried": carried_fields, "reviewed_fix": fix}
        return _render(request, opened, draft, context)
    try:
        row = saving.save(request, review)
    except ClientQuestionError as question:
        is_unanswered = "client-asked" in request.POST
        context = {"question": question, "unanswered": is_unanswered, "carried": carried_fields}
        return _render(request, opened, draft, context)
    except saving.NotSavedError as error:
        draft.general_errors.append(str(error))
        return _render(request, opened, draft, {})
    if fix:
        save_fix(request, draft, row)
    return redirect(destination(request, row, draft.steps))


def _render(
    request: PageRequest, opened: OpenedPlan, draft: Draft, extra_context: dict[str, Any]
) -> HttpResponse:
    plan = draft.plan or draft.base
    if fix := extra_context.get("reviewed_fix"):
        plan = fix.plan
    report = opened.report if plan is opened.plan else opened.check(plan)
    is_first_run = first_run.is_on(request, opened.row)
    context = {**live_parts(draft, report, is_first_run=is_first_run), "row": opened.row}
    stage = opened.stage
    context |= {"action": request.path, "stage": stage}
    if stage.is_running:  # A fix is then a change, which starts from Findings.
        context["links_to_changes"] = stage.is_in_operation and opened.may_fix
        context["may_apply_settings"] = opened.may_apply_settings
    elif draft.plan and "review" not in extra_context:
        fixes = StepFixes(context["checks"], report, opened.terms, draft.before.others)
        context |= fixes.context(request)
        if open_fix := context["open_fix"]:
            context["open_fix"] = replace(open_fix, notes=notes_for(opened.row, open_fix.notes))
    if len(draft.steps) == 1:
        context |= navigation(draft.steps[0], report, first_run.unvisited(opened.row))
    if wants_fragment(request):
        return render_live(request, context)
    may_add_option = opened.edits_for_team and not opened.row.is_today
    context |= {
        "sections": list(zip(draft.steps, draft.forms, strict=True)),
        "version": opened.row.version,
        "letter": letter_to_add(opened.row) if may_add_option else "",
        "restored": "restore" in request.GET,
        **extra_context,
    }
    if opened.edits_for_team and "new_option" in (request.POST or request.GET):
        has_proposal = current_offer(opened.row) is not None
        context["new_option"] = {"goto": "proposal/" if has_proposal else ""}
    return render(request, "design/wizard/step.html", context)
