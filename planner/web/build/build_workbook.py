"""Views to download the build workbook and import the values that were filled in on site."""

from typing import Any
from uuid import UUID

from django import forms
from django.core import signing
from django.core.exceptions import SuspiciousOperation
from django.core.files.uploadedfile import UploadedFile
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.views.decorators.http import require_http_methods, require_safe

from planner.engine.comparison.changed_values import changed_values
from planner.engine.core.plan import Plan
from planner.engine.documents.build_workbook.workbook import register_workbook
from planner.engine.importers.build_workbook.plan_fields import Values, put_values
from planner.engine.importers.build_workbook.upload import NotABuildWorkbookError
from planner.engine.importers.table_export import CONTENT_TYPES
from planner.models import Action, Plan as PlanRow
from planner.services.build.build_workbook import read_registers
from planner.services.offers.sold_list import sold_for_reader
from planner.services.plans.revisions import plan_as_of
from planner.services.projects.project_schedule import project_schedule
from planner.services.teams.teams import cable_pattern
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.document_response import file_name
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.forms.upload_form import UploadForm
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_version

SIGNING_SALT = "values of registers"
MAX_BYTES = 20 * 1024 * 1024
TOO_LARGE = (
    f"The file is larger than {MAX_BYTES // 1024 // 1024} MiB, which is too large for a build "
    "workbook."
)


class RegistersForm(UploadForm):
    """Form for uploading a filled-in build workbook."""

    file = forms.FileField(
        label="Build workbook",
        help_text=(
            "Select the registers.xlsx file that was filled in on site. The import still works if "
            "you have renamed sheets or reordered columns."
        ),
        widget=forms.FileInput(attrs={"accept": ".xlsx"}),
    )

    def clean_file(self) -> UploadedFile[Any]:
        """Reject a file that is too large."""
        file: UploadedFile[Any] = self.cleaned_data["file"]
        if (file.size or 0) > MAX_BYTES:
            raise forms.ValidationError(TOO_LARGE)
        return file


@plan_page
@require_safe
def download(request: PageRequest, code: UUID) -> HttpResponse:
    """Download the build workbook for the current revision."""
    opened = open_plan(request, code)
    return register_response(opened.row, opened.plan)


def register_response(row: PlanRow, plan: Plan) -> HttpResponse:
    """Return a download response with the build workbook for the current revision."""
    name = file_name(row, row.version, "xlsx")
    day = timezone.localdate().isoformat()
    dates = project_schedule(row).dates
    labels = cable_pattern(row.team)
    data = register_workbook(
        plan,
        day,
        row.version,
        labels=labels,
        dates=dates,
        sold=sold_for_reader(row),
        code=str(row.code),
    )
    return HttpResponse(data, content_type=CONTENT_TYPES["xlsx"], headers=file_headers(name))


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def import_page(request: PageRequest, code: UUID) -> HttpResponse:
    """Upload a build workbook and preview its changes, then save them on confirmation."""
    opened = open_plan(request, code, Action.EDIT)
    if "held" in request.POST:  # the signed values that the preview posts back
        return _save_previewed_values(request, opened)
    form = RegistersForm(request.POST or None, request.FILES or None)
    context = {**plan_page_context(opened, opened.report), "form": form}
    if form.is_valid():
        file = form.cleaned_data["file"]
        try:
            workbook, warning = read_registers(opened.row, opened.plan, file.read())
        except NotABuildWorkbookError as error:
            form.add_error("file", str(error))
        else:
            context |= {
                "name": file.name,
                "warning": warning,
                "notes": workbook.notes,
                "import_report": workbook.report,
                "differences": changed_values(
                    opened.plan, put_values(opened.plan, workbook.values)
                ),
                "held": signing.dumps(
                    [file.name, workbook.values], salt=f"{SIGNING_SALT} {code}", compress=True
                ),
            }
    return render(request, "build/import_workbook.html", context)


def _save_previewed_values(request: PageRequest, opened: OpenedPlan) -> HttpResponse:
    """Save the workbook values that the user confirmed in the import preview, and redirect.

    The values are applied to the plan revision that the preview was based on.
    """
    try:
        name, signed_values = signing.loads(
            request.POST["held"], salt=f"{SIGNING_SALT} {opened.row.code}"
        )
    except signing.BadSignature:
        raise SuspiciousOperation(
            "the submitted values do not match the previewed values"
        ) from None
    values: Values = tuple((tuple(place), value) for place, value in signed_values)
    previewed_plan = plan_as_of(opened.row, read_version(request, opened.row), opened.plan)
    row = save_from_button(
        request,
        opened,
        put_values(previewed_plan, values),
        summary=f"Build workbook imported from {name}",
    )
    if row is None:
        return redirect("plan-build-workbook-import", opened.row.code)
    plural = "" if len(values) == 1 else "s"
    message_done(request, row, f"{len(values)} value{plural} imported from {name}.")
    return redirect("plan-documents", row.code)
