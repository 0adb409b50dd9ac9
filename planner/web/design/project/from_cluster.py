"""Creates a plan of the client's hardware from a cluster report or a Test-Cluster report."""

from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.as_built.process import RefusedReportError, plan_as_read
from planner.engine.core.plan import Plan
from planner.engine.documents.cluster_report_script import report_script
from planner.engine.importers.cluster_report import NotAClusterReportError, check_size_and_format
from planner.engine.importers.cluster_report.report import MAX_BYTES, TOO_LARGE
from planner.engine.validation.report_files.reader import NotAReportError
from planner.models import Team
from planner.services.build.cluster_reports import store_cluster_report
from planner.services.plans.today import create_project
from planner.web.design.project.validation_draft import (
    RunningForm,
    ValidationDraft,
    read_copy,
    read_draft,
    start_from_draft,
)
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.forms.report_files import REPORT_TYPES, is_json
from planner.web.parts.forms.team_choice import TeamChoice
from planner.web.parts.forms.upload_form import UploadForm
from planner.web.parts.plan_access import plan_page


class ClusterForm(UploadForm):
    """Uploads either kind of report and selects the team for the new plan.

    ``draft`` is set if the file is a Test-Cluster report.
    """

    file = forms.FileField(
        label="Cluster report or Test-Cluster report",
        help_text="Select the script's .json file, or the .htm file that Test-Cluster created.",
        allow_empty_file=True,
        widget=forms.FileInput(attrs={"accept": REPORT_TYPES}),
        error_messages={"required": "Select a report to upload."},
    )

    def __init__(self, *args: Any, teams: QuerySet[Team], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["team"] = TeamChoice(teams)
        self.order_fields(["team", "file"])

    name = ""
    draft: ValidationDraft | None = None

    def clean_file(self) -> bytes:
        """Return the file's contents after checking its size and format."""
        file: Any = self.cleaned_data["file"]
        try:
            if not is_json(file):
                self.draft = read_draft(file)
                return self.draft.data
            if (file.size or 0) > MAX_BYTES:
                raise NotAClusterReportError(TOO_LARGE)
            self.name = file.name
            data = bytes(file.read())
            check_size_and_format(data)
        except (NotAClusterReportError, NotAReportError) as error:
            raise forms.ValidationError(str(error)) from None
        return data

    def read_plan(self) -> Plan | None:
        """Return the reported cluster, or None if the form has errors."""
        if not self.is_valid():
            return None
        if self.draft:
            return self.draft.plan
        try:
            return plan_as_read(self.cleaned_data["file"])
        except RefusedReportError as error:
            self.add_error("file", str(error))
            return None


def start_from_report(request: PageRequest, form: ClusterForm, plan: Plan) -> HttpResponse:
    """Store the plan of a running cluster with its report, and go on to the assessment."""
    data, team = form.cleaned_data["file"], form.cleaned_data["team"]
    if form.draft:
        return start_from_draft(request, team, form.draft._replace(plan=plan), is_running=True)
    summary = "Imported from an existing cluster"
    row = create_project(team=team, plan=plan, by=request.user, summary=summary)
    store_cluster_report(row=row, data=data, file_name=form.name, by=request.user)
    messages.success(request, f"Plan “{row.title}” was created from the cluster report.")
    return redirect("plan-wizard-result", row.code)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def from_cluster(request: PageRequest) -> HttpResponse:
    """Create a plan from an uploaded report, and store that as the plan's first report."""
    teams = Team.objects.editable_by(request.user).order_by("name")
    files = read_copy(request.POST) if "copy" in request.POST else request.FILES
    form_args = (request.POST, files) if request.method == "POST" else ()
    form = ClusterForm(*form_args, teams=teams)
    plan = form.read_plan()
    if form.draft and plan:
        return _ask_if_running(request, form.cleaned_data["team"], form.draft)
    if plan:
        return start_from_report(request, form, plan)
    context = {"form": form, "can_create": teams.exists(), "script": report_script()}
    return render(request, "design/project/from_cluster.html", context)


def _ask_if_running(request: PageRequest, team: Team, draft: ValidationDraft) -> HttpResponse:
    """Create the plan once this is answered. Servers are often validated before clustering."""
    form = RunningForm(request.POST if "copy" in request.POST else None, draft=draft)
    if form.is_valid():
        is_running = form.cleaned_data["is_running"] == "yes"
        return start_from_draft(request, team, draft, is_running=is_running)
    context = {"form": form, "team": team, "draft": draft}
    return render(request, "design/project/from_validation_report.html", context)


@require_safe
def download_script(request: HttpRequest) -> HttpResponse:
    """Download Get-ClusterReport.ps1, which contains no plan data."""
    script = report_script()
    headers = file_headers(script.name)
    return HttpResponse(script.data, content_type="application/octet-stream", headers=headers)
