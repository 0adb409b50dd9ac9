"""Selects, downloads or removes an uploaded validation report or cluster report."""

from collections.abc import Sequence
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_safe

from planner.models import ClusterReport, ValidationFile
from planner.services.build import validation
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page


def select_report[Report: (ValidationFile, ClusterReport)](
    newest_first: Sequence[Report], code: UUID | None
) -> Report | None:
    """Return the report with this code, or raise 404. Without a code, return the newest, if any."""
    if code is None:
        return newest_first[0] if newest_first else None
    for report in newest_first:
        if report.code == code:
            return report
    raise Http404("The report was not found.")


def _report_or_404(
    opened: OpenedPlan, report: UUID | None = None, cluster_report: UUID | None = None
) -> ValidationFile | ClusterReport:
    """Load the report that the URL names: ``report`` for validation, or ``cluster_report``."""
    if report:
        return get_object_or_404(
            opened.filter_visible(opened.row.validation_files.all()), code=report
        )
    return get_object_or_404(
        opened.filter_visible(opened.row.cluster_reports.all()), code=cluster_report
    )


@plan_page
@require_safe
def download(request: PageRequest, /, code: UUID, **report: UUID) -> HttpResponse:
    """Download a report as it was uploaded, as an attachment that browsers will not render."""
    file = _report_or_404(open_plan(request, code), **report)
    return HttpResponse(
        validation.read_original_file(file),
        content_type="application/octet-stream",
        headers=file_headers(file.file_name),
    )


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def remove(request: PageRequest, /, code: UUID, **report: UUID) -> HttpResponse:
    """Ask for confirmation, and remove the report on POST."""
    opened = open_plan(request, code)
    if not opened.editable:
        raise Http404
    file = _report_or_404(opened, **report)
    page = "plan-validation" if isinstance(file, ValidationFile) else "plan-validation-as-built"
    if request.method == "POST":
        validation.remove_report(file=file, by=request.user)
        messages.success(request, f"{file.file_name} removed.")
        return redirect(page, code)
    context = {"row": opened.row, "file": file, "page": page}
    return render(request, "build/remove_report.html", context)
