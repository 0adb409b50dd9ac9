"""Starts a plan from a Test-Cluster report, which does not prove that the cluster runs."""

from dataclasses import replace
from typing import Any, NamedTuple

from django import forms
from django.contrib import messages
from django.core import signing
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import transaction
from django.http import HttpResponse, QueryDict
from django.shortcuts import redirect

from planner.engine.core.plan import Plan
from planner.engine.validation.draft_plan import MISSING, plan_from_validation_report
from planner.engine.validation.report import ValidationReport
from planner.models import Team
from planner.services.build.validation import store_validation_report
from planner.services.plans.today import create_project
from planner.web.http.requests import PageRequest
from planner.web.parts.forms.report_files import read_validation_file

SALT = "validation-report-copy"


class ValidationDraft(NamedTuple):
    file_name: str
    data: bytes
    report: ValidationReport
    plan: Plan


def read_draft(file: Any) -> ValidationDraft:
    """Read an uploaded report, or raise ``NotAReportError``."""
    data, report = read_validation_file(file)
    return ValidationDraft(file.name, data, report, plan_from_validation_report(data))


class RunningForm(forms.Form):
    """Carries a signed ``copy`` of the file, so that nothing is stored before the answer."""

    is_running = forms.ChoiceField(
        label="Do these servers already run as a cluster?",
        choices=[
            ("yes", "Yes, assess the cluster and plan changes to it"),
            ("no", "No, plan a new cluster on these servers"),
        ],
        widget=forms.RadioSelect,
    )
    copy = forms.CharField(widget=forms.HiddenInput)

    def __init__(self, data: QueryDict | None, *, draft: ValidationDraft) -> None:
        super().__init__(data)
        if data is None:
            file = [draft.file_name, draft.data.decode("latin-1")]
            self.initial["copy"] = signing.dumps(file, salt=SALT, compress=True)
            self.initial["is_running"] = "yes" if draft.report.is_of_cluster else "no"


def read_copy(data: QueryDict) -> dict[str, SimpleUploadedFile]:
    """Return the file that ``RunningForm`` carried. Without one, the upload asks for it again."""
    try:
        name, content = signing.loads(data.get("copy", ""), salt=SALT)
    except signing.BadSignature:
        return {}
    return {"file": SimpleUploadedFile(name, content.encode("latin-1"))}


@transaction.atomic
def start_from_draft(
    request: PageRequest, team: Team, draft: ValidationDraft, *, is_running: bool
) -> HttpResponse:
    """Store the plan with its report, and go on to the last step, which names any failures."""
    plan = replace(draft.plan, scenario="existing_cluster") if is_running else draft.plan
    summary = "Drafted from a validation report"
    row = create_project(team=team, plan=plan, by=request.user, summary=summary)
    store_validation_report(
        row=row, data=draft.data, file_name=draft.file_name, report=draft.report, by=request.user
    )
    messages.info(request, MISSING)
    return redirect("plan-wizard-result", row.code)
