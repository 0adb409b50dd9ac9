"""A project's home page, with its next step, the state of each stage and the drawing."""

from dataclasses import replace
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_POST, require_safe

from planner.engine.documents.build_progress import step_progress
from planner.engine.documents.proposal.english.measures import change_name
from planner.engine.documents.step_route import Route
from planner.models import ClientReply, Plan as PlanRow, User
from planner.models.releases import LARGE_OF_RELEASE
from planner.services.build.build_records import attempts
from planner.services.comments import threads_on
from planner.services.links.proposal_links import versions_of
from planner.services.offers.accepted import has_empty_order
from planner.services.offers.date_warnings import date_warnings
from planner.services.offers.value import offer_value
from planner.services.plans.built_clusters import can_plan_next_change
from planner.services.plans.designing import held_back
from planner.services.plans.later_projects import earlier_plan
from planner.services.projects.orders import OrderError
from planner.services.projects.project_schedule import project_schedule
from planner.services.projects.stages import (
    can_record_order,
    enter_stage,
    next_stage,
    options_to_accept,
)
from planner.services.projects.status import MANUAL, ProjectStatus, WaitingOn
from planner.services.projects.status_cache import status_of
from planner.services.releases import approval_state
from planner.services.teams.project_owners import mark_handover_seen
from planner.web.http.requests import PageRequest, read_integer
from planner.web.parts.failure_selection import PartLinks, Selection
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page
from planner.web.parts.stages.page_marks import in_operation_text
from planner.web.project.closing import open_links
from planner.web.project.diagrams import diagram_titles
from planner.web.project.next_step import next_step
from planner.web.project.next_step.delivery import MARKS, with_deadline
from planner.web.project.next_step.design import design_step
from planner.web.project.next_step.details import with_details
from planner.web.project.next_step.running_cluster import assessment_step, leading_option
from planner.web.project.next_step.sale import with_approval
from planner.web.project.next_step.step import NextStep, build_plan, other_option
from planner.web.project.options import options_context, readable_options
from planner.web.project.project_owner import turn_for
from planner.web.project.status import detailed_marks
from planner.web.project.wizard_links import with_wizard

STAGE_PAGES = {"order": "plan-order", "handover": "plan-handover"}  # to return to


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code)
    row, plan, job = opened.row, opened.plan, opened.job
    approval = approval_state(row, request.user)
    status = status_of(row.project)
    options = readable_options(request, opened)
    step = _choose_step(request, opened, status, options, is_reviewer=approval.asks_user)
    threads = threads_on(options, for_guest=opened.is_guest)
    context = {
        "row": row,
        "plan": plan,
        "change": change_name(plan, []) if plan.is_change else "",
        "editable": opened.editable,
        "stage": job.stage,
        "has_suggestions": opened.editable and held_back(row, request.user) is not None,
        "date_warnings": [] if opened.is_guest else date_warnings(row),
        "next": _describe_step(step, opened, status),
        "marks": detailed_marks(job, approval, request.user),
        "open_comments": threads.filter(resolved_at=None).count(),
        "diagrams": diagram_titles(plan),
        "part_links": PartLinks(Selection(()), reverse("plan-failures", args=[code])),
        "earlier_plan": earlier_plan(row, request.user),
        "may_plan_change": opened.edits_for_team and can_plan_next_change(row, request.user),
        **options_context(request, opened, options),
    }
    if not opened.is_guest:
        context |= _stage_context(opened, status, request.user, is_reviewer=approval.asks_user)
    if status.waiting_on == WaitingOn.OTHERS and not step.is_waiting:
        context["whose"] = ""
    mark_handover_seen(row.project, request.user)
    return render(request, "project/overview.html", context)


def _choose_step(
    request: PageRequest,
    opened: OpenedPlan,
    status: ProjectStatus,
    options: list[PlanRow],
    *,
    is_reviewer: bool,
) -> NextStep:
    """Return what this user should do next. ``is_reviewer`` means that their approval is due."""
    row = opened.row
    if opened.stage.is_not_chosen:
        chosen = row.proposal_plan if status.completed_id else row.chosen_option
        return other_option(chosen if chosen in options else None)
    if status.closed_at and not opened.is_guest:
        return next_step(row, status)
    if is_reviewer:
        url = reverse("plan-proposal-send", args=[row.code])
        text = "You have been asked to approve this revision."
        return NextStep(f"Approve revision {row.version}", text, "Review and approve", url)
    if opened.edits_for_team:
        step = next_step(row, status, offer_value(row, status, request.user), request.user)
        if row.is_today and (option := leading_option(row)) != row and step.resolves_findings:
            step = replace(step, title=f"{step.title} in {option.display_name}")
        return with_approval(step, row, request.user)
    return _step_for_reader(opened, status)


def _step_for_reader(opened: OpenedPlan, status: ProjectStatus) -> NextStep:
    """Return the step for a viewer or a guest, which says nothing about the proposal."""
    row = opened.row
    if row.is_today:
        return assessment_step(row)
    if opened.stage.is_in_operation:
        url = reverse("plan-documents", args=[row.code])
        return NextStep("The cluster is in operation", "", "Open the documents", url)
    if opened.job.is_being_built:
        url = reverse("plan-steps", args=[row.code])
        return NextStep("Follow the steps", "", "Open the steps", url, builds_cluster=True)
    if opened.may_fix and (guest_step := design_step(row, status)):
        return guest_step
    return build_plan(row)


def _describe_step(step: NextStep, opened: OpenedPlan, status: ProjectStatus) -> NextStep:
    """Return ``step`` with the details that the list of plans has no room for."""
    row, plan, report = opened.row, opened.plan, opened.report
    # Today's step may be about an option, whose findings are not Today's.
    if row.is_today or status.closed_at:
        return step
    if opened.job.stage.is_in_operation and not (step.button or status.questions):
        return NextStep(in_operation_text(opened.job), f"{step.title}.")
    step = with_details(step, report)
    asks_only_design_questions = step.asks == ("proposal",)
    if asks_only_design_questions:
        step = with_wizard(step, plan, row.code)
    is_due = status.stage == "accepted" and status.option and not has_empty_order(row)
    if is_due and opened.edits_for_team and opened.stage.is_agreed:
        step = with_deadline(step, project_schedule(row).phases)
    if step.builds_cluster and opened.job.has_begun:
        groups = step_progress(plan, attempts(row))
        if task := Route([task for group in groups for task in group.tasks]).next_open():
            step = replace(step, text=f"The next step is {task.number}: {task.title}.")
    return step


def _stage_context(
    opened: OpenedPlan, status: ProjectStatus, user: User, *, is_reviewer: bool
) -> dict[str, object]:
    """Return who acts next, the client's reply, and the buttons that record their decision.

    These are only for those who may edit for the team and are not asked to approve. Order and
    Sign-off mark the later stages.
    """
    is_chosen = not opened.stage.is_not_chosen
    context: dict[str, object] = {"status": status}
    if status.closed_at:
        context["open_links"] = open_links(opened, user) if opened.edits_for_team else ()
    elif opened.edits_for_team and is_chosen and not is_reviewer:
        proposal_plan = opened.row.proposal_plan
        stage = next_stage(status)
        records_order = can_record_order(status) and stage != "sent"
        if records_order and stage == "accepted" and not status.lacks_option:  # It has a form.
            stage = None
        whose = turn_for(user, opened.row, status) if status.has_begun else ""
        context |= {
            "whose": "" if whose in WaitingOn.labels else whose,  # The heading says so already.
            "reply": _reply_to_show(proposal_plan, status),
            "mark": (stage, MARKS[stage]) if stage else None,
            "to_accept": options_to_accept(proposal_plan, versions_of(proposal_plan).ordered)
            if stage == "accepted"
            else (),
            "records_order": records_order,
            "undo": next((stage for stage in status.undoable if stage in MARKS), ""),
            "suggests_closing": status.stage == "sent"
            and (status.is_declined or status.has_expired),
        }
    return context


def _reply_to_show(proposal_plan: PlanRow, status: ProjectStatus) -> ClientReply | None:
    is_declined = status.is_declined and status.stage != "operation"
    is_relevant = status.stage in ("asked", "accepted") or status.questions or is_declined
    if not status.reply or not is_relevant:
        return None
    replies = ClientReply.objects.filter(link__plan=proposal_plan, pk=status.reply)
    return replies.defer("page", *LARGE_OF_RELEASE).select_related("link__plan", "release").first()


@plan_page
@require_POST
def mark_stage(request: PageRequest, code: UUID) -> HttpResponse:
    """Mark a manually tracked project stage, such as "ordered", as reached, or undo that."""
    opened = open_plan(request, code, for_team=True)
    # Each of the two buttons posts the stage as its value.
    is_undo = bool(request.POST.get("undo"))
    stage = request.POST.get("undo" if is_undo else "stage", "")
    if stage not in MANUAL or (stage == "operation" and not is_undo):  # Sign-off asks for the day.
        raise Http404
    row, option = opened.row, request.POST.get("option", "")
    seen = read_integer(request.POST["release"]) if "release" in request.POST else None
    try:
        row = enter_stage(
            row=row, stage=stage, by=request.user, undo=is_undo, option=option, seen=seen
        )
    except OrderError as error:
        messages.warning(request, str(error))
    if route := STAGE_PAGES.get(request.POST.get("back", "")):
        return redirect(route, row.code)
    return redirect(row)
