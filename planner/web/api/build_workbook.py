"""API endpoints to download the build workbook and import the values filled in on site."""

from typing import Annotated, Any
from uuid import UUID

from django.http import HttpRequest, HttpResponse
from ninja import File, Query, Router, Schema, UploadedFile
from ninja.errors import HttpError
from pydantic import Field

from planner.engine.comparison.changed_values import changed_values
from planner.engine.importers.build_workbook.plan_fields import put_values
from planner.engine.importers.build_workbook.upload import NotABuildWorkbookError
from planner.engine.importers.import_report import ImportReport
from planner.engine.importers.table_export import CONTENT_TYPES
from planner.models import Action
from planner.services.build.build_workbook import read_registers
from planner.services.plans.merging import StaleSaveError
from planner.services.plans.saving import save_plan
from planner.web.api.access import (
    AllOptions,
    check_limit,
    log_api_download,
    open_plan,
    refuse,
    user_of,
)
from planner.web.api.comparison import ValueChange
from planner.web.api.schemas import gives_file
from planner.web.build.build_workbook import MAX_BYTES, TOO_LARGE, register_response

router = Router(tags=["Registers"])
GIVES_EXCEL = gives_file(CONTENT_TYPES["xlsx"])
CONFLICT: dict[str, Any] = {
    "responses": {409: {"description": "Someone else saved the plan during the import."}}
}


class CellNote(Schema):
    """A workbook cell that was not imported, and the reason."""

    sheet: str
    cell: str
    message: str


class ImportedRegisters(Schema):
    """The changes made by importing a build workbook. ``saved`` is false for a preview."""

    saved: bool
    version: int = Field(description="The number of the plan's latest revision.")
    changes: list[ValueChange]
    notes: list[CellNote] = Field(description="The cells that were not imported.")
    report: ImportReport = Field(
        description="The columns that were used, and the columns and sheets that were ignored."
    )
    warning: str = Field(
        description=(
            "A warning that the workbook was created for a different plan or client. Empty if "
            "there is no mismatch."
        )
    )


@router.get("plans/{uuid:code}/registers.xlsx", openapi_extra=GIVES_EXCEL)
def download_registers(request: HttpRequest, code: UUID) -> HttpResponse:
    """Download the build workbook for recording serial numbers, ports and addresses on site."""
    opened = open_plan(request, code)
    log_api_download(request, "registers.xlsx", opened.row.team, opened.row)
    return register_response(opened.row, opened.plan)


@router.post("plans/{uuid:code}/registers/", response=ImportedRegisters, openapi_extra=CONFLICT)
def import_registers(
    request: HttpRequest,
    code: UUID,
    file: File[UploadedFile],
    preview: Annotated[
        bool,
        Query(description="Return the changes that the import would make without saving them."),
    ] = False,
    confirmed: Annotated[
        bool,
        Query(
            description="Import the workbook even if it is for another project, cluster or client."
        ),
    ] = False,
    all_options: AllOptions = None,
) -> ImportedRegisters:
    """Import a completed build workbook, or preview the changes that the import would make."""
    opened = open_plan(request, code, Action.EDIT)
    check_limit(request, "import")
    if (file.size or 0) > MAX_BYTES:
        raise refuse("file", TOO_LARGE)
    try:
        workbook, warning = read_registers(opened.row, opened.plan, file.read())
    except NotABuildWorkbookError as error:
        raise refuse("file", str(error)) from None
    if warning and not (preview or confirmed):
        raise refuse("confirmed", f"{warning} To import it anyway, add ?confirmed=true.")
    row = opened.row
    plan = put_values(opened.plan, workbook.values)
    if not preview and workbook.values:
        summary = f"Build workbook imported from {file.name}"
        try:
            row = save_plan(
                row=row,
                plan=plan,
                version=row.version,
                by=user_of(request),
                summary=summary,
                all_options=all_options is not False,
            )
        except StaleSaveError as error:
            raise HttpError(409, str(error)) from None
    return ImportedRegisters(
        saved=not preview,
        version=row.version,
        warning=warning,
        report=workbook.report,
        changes=[ValueChange.of(value) for value in changed_values(opened.plan, plan)],
        notes=[
            CellNote(sheet=note.sheet, cell=note.cell, message=note.message)
            for note in workbook.notes
        ],
    )
