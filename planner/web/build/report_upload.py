"""The upload form of the Validation pages, which takes a validation report or a cluster report."""

from typing import Any

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect

from planner.engine.importers.cluster_report import NotAClusterReportError, report as cluster_report
from planner.engine.validation.report_files.reader import NotAReportError
from planner.services.build import validation
from planner.services.build.cluster_reports import store_cluster_report
from planner.web.http.requests import PageRequest
from planner.web.parts.forms.report_files import REPORT_TYPES, is_json, read_validation_file
from planner.web.parts.forms.upload_form import UploadForm
from planner.web.parts.plan_access import OpenedPlan

DUPLICATE = "This report has already been uploaded."
REFUSALS = (
    NotAReportError,
    NotAClusterReportError,
    validation.NoRoomError,
    validation.HiddenReportError,
)


class ReportForm(UploadForm):
    file = forms.FileField(
        label="Test-Cluster report or cluster report",
        help_text=(
            r"Select the “Validation Report…” file from C:\Windows\Cluster\Reports on a node, or "
            "the .json file created by Get-ClusterReport.ps1."
        ),
        allow_empty_file=True,
        widget=forms.FileInput(attrs={"accept": REPORT_TYPES}),
        error_messages={"required": "Select a report to upload."},
    )


def take_report(request: PageRequest, opened: OpenedPlan) -> HttpResponse | ReportForm:
    """Store a posted report and redirect to its results, or return the form with any errors."""
    if request.method != "POST":
        return ReportForm()
    form = ReportForm(request.POST, request.FILES)
    if not form.is_valid():
        return form
    file = form.cleaned_data["file"]
    store = _store_cluster_report if is_json(file) else _store_validation_report
    try:
        return store(request, opened, file)
    except REFUSALS as error:
        form.add_error("file", str(error))
        return form


def _store_validation_report(request: PageRequest, opened: OpenedPlan, file: Any) -> HttpResponse:
    data, report = read_validation_file(file)
    stored, is_new = validation.store_validation_report(
        row=opened.row,
        data=data,
        file_name=file.name,
        report=report,
        by=request.user,
    )
    messages.success(request, "Report uploaded." if is_new else DUPLICATE)
    return redirect(stored)


def _store_cluster_report(request: PageRequest, opened: OpenedPlan, file: Any) -> HttpResponse:
    if (file.size or 0) > cluster_report.MAX_BYTES:
        raise NotAClusterReportError(cluster_report.TOO_LARGE)
    stored, is_new = store_cluster_report(
        row=opened.row, data=file.read(), file_name=file.name, by=request.user
    )
    if not is_new:
        messages.info(request, DUPLICATE)
    return redirect(stored)
