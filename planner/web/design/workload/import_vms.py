"""The VM importer, in which a file is read, reviewed and added to the plan."""

from dataclasses import replace
from functools import partial
from typing import Any
from urllib.parse import urlencode
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST, require_safe
from django_htmx.http import HttpResponseClientRedirect

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.designer.stages.vms import without_placeholders
from planner.engine.importers.vms.merge import MergeResult, RowOutcome, merge_inventory
from planner.engine.importers.vms.not_checked import not_checked
from planner.engine.sizing.plan_limits import limit_fault
from planner.engine.vmware.existing_vms import with_powered_off, without_other_vms
from planner.models import VmImport
from planner.models.import_vms import ImportOrigin
from planner.services.background.jobs import live_workers
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.wave_records import started_vms
from planner.services.workload import import_vms, vm_uploads
from planner.services.workload.moves import stored_move
from planner.web.design.workload.import_columns import ColumnsForm
from planner.web.design.workload.import_forms import ImportChoicesForm, ImportForm, may_import
from planner.web.design.workload.import_preview import build_preview_context, count_vms
from planner.web.design.workload.import_sheets import SheetsForm
from planner.web.http.requests import PageRequest, wants_fragment
from planner.web.parts.grid.items import try_saving
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import (
    OpenedPlan,
    open_plan,
    plan_page,
    read_version,
    recoverable_text_page,
)

ROUTES: dict[str, tuple[str, ...]] = {
    ImportOrigin.VMS: ("plan-workload",),
    ImportOrigin.EXISTING: ("plan-workload-existing",),
    ImportOrigin.WORKLOAD: ("plan-wizard", "workload"),
    ImportOrigin.WIZARD: ("plan-wizard-all",),
}
IN_WIZARD = (ImportOrigin.WORKLOAD, ImportOrigin.WIZARD)


@recoverable_text_page
@require_http_methods(["GET", "HEAD", "POST"])
def start(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the upload form, and start reading the uploaded files or pasted rows."""
    opened = _open_editable_plan(request, code)
    origin = request.GET["from"] if request.GET.get("from") in ROUTES else ImportOrigin.VMS
    form = ImportForm()
    if request.method == "POST":
        form = ImportForm(request.POST, request.FILES)
        if form.is_valid() and may_import(request, form):
            job = vm_uploads.request_reading(
                row=opened.row,
                by=request.user,
                files=form.contents,
                name=form.name,
                file_names=form.names,
                origin=origin,
            )
            return redirect(job)
    pending_imports = vm_uploads.pending_import(opened.row, request.user).defer("content", "files")
    context = {**_frame_context(opened, origin), "form": form, "held": pending_imports}
    return render(request, "design/workload/import_vms.html", context)


@plan_page
@require_safe
def reading(request: PageRequest, code: UUID, reading: UUID) -> HttpResponse:
    """Show the worker's progress with an upload, and redirect to the result when it is done."""
    opened = _open_editable_plan(request, code)
    job = get_object_or_404(
        opened.row.vm_readings.filter(requested_by=request.user).defer("content"), code=reading
    )
    if job.state == job.State.DONE:
        if job.vm_import is None:  # already imported or discarded
            target = _origin_url(code, job.origin)
        else:
            args = [code, job.vm_import.code]
            target = reverse("plan-workload-import-review", args=args, query=request.GET)
        return HttpResponseClientRedirect(target) if wants_fragment(request) else redirect(target)
    context = {
        **_frame_context(opened, job.origin),
        "job": job,
        "worker": live_workers().exists(),
    }
    if wants_fragment(request):
        return render(request, "design/workload/_import_reading.html", context)
    return render(request, "design/workload/import_reading.html", context)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def choose(request: PageRequest, code: UUID, vm_import: UUID) -> HttpResponse:
    """Preview an import, or perform it. Changed columns or sheets lead to another preview first."""
    opened = _open_editable_plan(request, code)
    upload = _pending_import_or_404(request, opened, vm_import)
    is_confirmed = request.method == "POST" and "preview" not in request.POST
    plan = opened.plan
    if is_confirmed:
        plan = plan_as_of(opened.row, read_version(request, opened.row), plan)
    inventory = vm_uploads.inventory_of_import(upload)
    form, merge = _merge_selected_vms(request.POST or request.GET, opened, upload, plan)
    columns_form = ColumnsForm(request.POST, inventory)
    sheets_form = SheetsForm(request.POST, inventory)
    options_query = urlencode({"chosen": 1, **form.as_query()}, doseq=True)
    exceeded_limit = limit_fault(plan, merge.plan) if merge else None

    detects_columns = "detect" in request.POST
    # A request that is refused here leads to the preview below, which shows the errors.
    if detects_columns or columns_form.needs_reading or sheets_form.has_changed():
        has_usable_columns = detects_columns or columns_form.is_valid()
        if has_usable_columns and sheets_form.is_valid() and may_import(request, columns_form):
            return _read_again(request, opened, upload, columns_form, sheets_form, form)
    elif is_confirmed and merge and not exceeded_limit:
        has_selected_vms = any(line.name for line in merge.lines)
        if has_selected_vms:
            return _import(request, opened, upload, merge, options_query)
        form.add_error(None, "Select at least one VM to import.")

    context = {
        **_frame_context(opened, upload.origin),
        "held": upload,
        "inventory": inventory,
        "found": inventory.vm_count,
        "form": form,
        "columns": columns_form,
        "sheets": sheets_form,
        "fault": exceeded_limit,
        "is_guest": opened.is_guest,
        "not_checked": not_checked(inventory),
        "asked": options_query,
    }
    if merge:
        row_filter = request.GET.get("only", "")
        context["shown"] = build_preview_context(plan, merge, row_filter, request.GET.get("page"))
    if wants_fragment(request):
        return render(request, "design/workload/_import_review.html", context)
    return render(request, "design/workload/import_review.html", context)


def _merge_selected_vms(
    form_data: QueryDict, opened: OpenedPlan, upload: VmImport, plan: Plan
) -> tuple[ImportChoicesForm, MergeResult | None]:
    """Return the form with the import's options, and their result if they are valid."""
    rules = stored_move(opened.row).settings.count
    inventory = replace(rules, other_clusters=()).apply(vm_uploads.inventory_of_import(upload))
    imported_before = import_vms.imported_vms(opened.row, plan)
    plan = without_placeholders(plan)
    form = ImportChoicesForm(
        form_data,
        inventory=inventory,
        plan=plan,
        has_earlier_imports=bool(imported_before),
        rules=rules,
        replaces=upload.origin in IN_WIZARD,  # where the typed sizes are estimates
    )
    if not form.is_valid():
        return form, None
    merge = merge_inventory(plan, inventory, form.choices(), imported_before)
    if form.cleaned_data.get("replaces"):
        if moving := started_vms(opened.row, opened.plan):  # Any VM may be off for its cutover.
            moving |= {vm.name for vm in inventory.machines if vm.power == "off"}
        merge = without_other_vms(merge, moving)
    return form, with_powered_off(merge)


def _read_again(
    request: PageRequest,
    opened: OpenedPlan,
    upload: VmImport,
    columns: ColumnsForm,
    sheets: SheetsForm,
    choices: ImportChoicesForm,
) -> HttpResponse:
    """Read the upload with other columns or sheets, and keep the unaffected options."""
    assigned = columns.assigned()
    query = choices.as_query()
    detects_columns = "detect" in request.POST
    if detects_columns:  # Forget the user's column assignments for each of the uploaded lists.
        assigned = {fingerprint: [] for fingerprint in assigned}
    if detects_columns or sheets.has_changed() or not columns.changes_only_sizes:
        # Clusters, power states and rules are selected by index, and their lists may now change.
        query = {name: texts for name, texts in query.items() if name not in choices.lists}
    if opened.edits_for_team and (detects_columns or columns.needs_reading):
        vm_uploads.remember_columns(opened.row.team, assigned)
    args = [opened.row.code, vm_uploads.read_again(upload, assigned, sheets.assigned()).code]
    return redirect(reverse("plan-workload-reading", args=args, query=query))


def _import(
    request: PageRequest,
    opened: OpenedPlan,
    upload: VmImport,
    merge: MergeResult,
    options_query: str,
) -> HttpResponse:
    """Save the plan with the imported VMs, or return to the same preview after a conflict."""
    vm_count = count_vms(merge, RowOutcome.NEW, RowOutcome.CHANGED)
    if not vm_count:
        vm_count = count_vms(merge, RowOutcome.SAME)
    summary = f"{pluralize(vm_count, 'VM')} imported from {upload}"
    save = partial(
        import_vms.import_selection,
        plan=merge.plan,
        summary=summary,
        upload=upload,
        import_history=merge.import_history,
    )
    saved = try_saving(request, opened, save)
    if saved is None:
        return redirect(f"{request.path}?{options_query}")
    if saved.made_revision:
        message_done(request, saved.row, f"{summary}.", saved.plan)
    else:
        messages.success(
            request,
            f"No changes were made because the plan already contains all VMs from {upload}.",
        )
    return redirect(_origin_url(saved.row.code, upload.origin))


@plan_page
@require_POST
def discard(request: PageRequest, code: UUID, vm_import: UUID) -> HttpResponse:
    upload = _pending_import_or_404(request, _open_editable_plan(request, code), vm_import)
    upload.delete()
    messages.success(request, "Upload discarded.")
    return redirect(_origin_url(code, upload.origin))


def _open_editable_plan(request: PageRequest, code: UUID) -> OpenedPlan:
    opened = open_plan(request, code)
    if not opened.editable:
        raise Http404
    return opened


def _pending_import_or_404(request: PageRequest, opened: OpenedPlan, code: UUID) -> VmImport:
    return get_object_or_404(
        vm_uploads.pending_import(opened.row, request.user).defer("files"), code=code
    )


def _origin_url(code: UUID, origin: str) -> str:
    name, *args = ROUTES[origin]
    return reverse(name, args=[code, *args])


def _frame_context(opened: OpenedPlan, origin: str) -> dict[str, Any]:
    """Return the context that shows the importer as a part of the page that opened it."""
    return {
        "row": opened.row,
        "plan": opened.plan,
        "origin": ImportOrigin(origin),
        "origin_url": _origin_url(opened.row.code, origin),
    }
