"""Restores the plan embedded in an uploaded PDF or JSON file as a new revision."""

import json
from uuid import UUID

from django.contrib import messages
from django.core import signing
from django.core.exceptions import SuspiciousOperation
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.engine import plan_json
from planner.engine.comparison.changed_values import changed_values
from planner.engine.core.plan import Plan
from planner.engine.importers.plan_pdf import NotAPlanFile, plan_from_pdf
from planner.models import Action
from planner.services.clients.client_change import without_former_client
from planner.services.clients.client_choice import CHOICES
from planner.services.plans.undo import MovedOnError, restore_plan, revision_like
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.forms.plan_file import PlanFileForm
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import (
    OpenedPlan,
    open_plan,
    plan_page,
    read_version,
    reopen_plan,
)

SIGNING_SALT = "plan of a document"


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Accept an uploaded plan file, preview its changes, and restore it once confirmed."""
    opened = open_plan(request, code, Action.EDIT)
    if "held" in request.POST:
        return _restore_uploaded_plan(request, opened)
    form = PlanFileForm(request.POST, request.FILES) if request.method == "POST" else PlanFileForm()
    if not form.is_valid():
        return _render_upload_form(request, opened, form)
    file = form.cleaned_data["file"]
    data = file.read()
    try:
        text = plan_from_pdf(data) if data.startswith(b"%PDF-") else data
        plan_json.loads(text)
    except NotAPlanFile as error:
        form.add_error("file", str(error))
        return _render_upload_form(request, opened, form)
    except plan_json.InvalidPlanError as error:
        form.log_refused()
        return _render_upload_form(request, opened, form, error.errors)
    document = json.loads(text)
    number = revision_like(opened.row, plan_json.fingerprint(document))
    if number == opened.row.version:
        messages.success(request, "The plan already matches this file.")
        return redirect("plan-history", code)
    if number is not None:
        return redirect("plan-history-restore", code, number)
    return _render_preview(
        request, opened, signing.dumps([file.name, document], salt=SIGNING_SALT, compress=True)
    )


def _render_upload_form(
    request: PageRequest,
    opened: OpenedPlan,
    form: PlanFileForm,
    faults: tuple[plan_json.PlanError, ...] = (),
) -> HttpResponse:
    context = {
        **plan_page_context(opened, opened.report),
        "form": form,
        "faults": faults,
    }
    return render(request, "project/restore_document.html", context)


def _load_signed_plan(signed_plan: str) -> tuple[str, Plan]:
    """Return the file name and plan from the signed value that the preview form posted."""
    try:
        name, document = signing.loads(signed_plan, salt=SIGNING_SALT)
    except signing.BadSignature:
        raise SuspiciousOperation("the submitted plan does not match the previewed plan") from None
    return name, plan_json.loads(json.dumps(document))


def _render_preview(request: PageRequest, opened: OpenedPlan, signed_plan: str) -> HttpResponse:
    """Render a preview of the changes that restoring the uploaded plan would make.

    ``signed_plan`` is the uploaded plan as a signed value, which the confirmation form posts back.
    """
    name, plan = _load_signed_plan(signed_plan)
    plan_to_restore = without_former_client(plan, opened.plan)
    context = {
        **plan_page_context(opened, opened.report),
        "name": name,
        "held": signed_plan,
        "differences": changed_values(opened.plan, plan_to_restore),
        "other_client": plan.client.name if plan_to_restore is not plan else None,
        "client_differences": changed_values(plan_to_restore, plan),
        "may_change_client": opened.edits_for_team,
    }
    return render(request, "project/restore_document.html", context)


def _restore_uploaded_plan(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    signed_plan = request.POST["held"]
    name, plan = _load_signed_plan(signed_plan)
    version = read_version(request, opened.row)
    try:
        row = restore_plan(
            row=opened.row,
            plan=plan,
            version=version,
            by=request.user,
            source=name,
            client_change=CHOICES.get(request.POST.get("client-change", "")),
        )
    except MovedOnError as error:
        messages.error(
            request, f"The plan was not restored. {error} Review the changes and try again."
        )
        return _render_preview(request, reopen_plan(request, opened), signed_plan)
    message_done(request, row, f"The plan was restored from {name} as revision {row.version}.")
    return redirect("plan-history", row.code)
