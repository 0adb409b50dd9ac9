"""Uploads and removes the logs in which Build-node.ps1 records the result of each step."""

from collections.abc import Sequence
from typing import Any

from django import forms
from django.contrib import messages
from django.core.files.uploadedfile import UploadedFile

from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.importers.build_record import (
    MAX_BYTES,
    TOO_LARGE,
    BuildRecord,
    NoRecordError,
    OtherFileError,
    read_record,
)
from planner.engine.importers.import_report import join_reports
from planner.services.build import build_records
from planner.services.build.build_records import KeptRecord, NoRoomError
from planner.web.http.requests import PageRequest
from planner.web.parts.forms.upload_form import FilesField, FilesInput, UploadForm
from planner.web.parts.list_preview import ListPreview
from planner.web.parts.plan_access import OpenedPlan

Logs = Sequence[tuple[str, BuildRecord | NoRecordError]]  # with their file names


class RecordsForm(UploadForm):
    """Form for uploading files from the scripts folder, at least one of them a build record."""

    file = FilesField(
        label="Build logs",
        allow_empty_file=True,
        help_text=(
            "Build-node.ps1 saves a record-NODE.csv file in the same folder as the scripts. "
            "Select the files for all nodes at once, and upload them again whenever they have new "
            "entries."
        ),
        widget=FilesInput(attrs={"accept": ".csv"}),
        error_messages={"required": "Select at least one build log to upload."},
    )

    def clean_file(self) -> list[UploadedFile[Any]]:
        """Require at least one file."""
        files: list[UploadedFile[Any]] = self.cleaned_data["file"]
        if not files:
            raise forms.ValidationError("Select at least one build log to upload.")
        return files


def read_log(file: UploadedFile[Any]) -> BuildRecord | NoRecordError:
    """Parse a build log. An error is returned, not raised, so that other files are still read."""
    if (file.size or 0) > MAX_BYTES:
        return NoRecordError(TOO_LARGE)
    try:
        return read_record(file.read())
    except NoRecordError as error:
        return error


def preview_logs(logs: Logs, back: str) -> ListPreview | None:
    """Return a preview if someone has added data to the logs that would not be imported."""
    records = [
        (name, build_record) for name, build_record in logs if isinstance(build_record, BuildRecord)
    ]
    report = join_reports(build_record.report for _, build_record in records)
    if not (report.ignored or report.remarks):
        return None
    return ListPreview(
        title="Import build logs",
        summary="Some of the data in these logs cannot be imported.",
        button="Import build logs",
        back=("Build progress", back),
        report=report,
        headers=("File", "Lines"),
        figures=("Lines",),
        rows=[(name, f"{len(build_record.lines):,}") for name, build_record in records],
    )


def store_logs(request: PageRequest, opened: OpenedPlan, logs: Logs) -> list[str]:
    """Store the new lines of uploaded Build-node.ps1 record files, and return error messages.

    An invalid file or line does not prevent the others from being stored.
    """
    errors: list[str] = []
    other_files: list[str] = []
    for name, record in logs:
        try:
            if isinstance(record, NoRecordError):
                raise record
            imported = build_records.import_build_record(
                row=opened.row, plan=opened.plan, record=record, file_name=name, by=request.user
            )
        except OtherFileError:
            other_files.append(name)
        except (NoRecordError, NoRoomError) as error:
            errors.append(f"{name}: {error}")
        else:
            _report_upload_result(request, opened, name, imported)
            errors += [f"{name}, {fault}" for fault in imported.faults]
    if other_files and len(other_files) == len(logs):
        errors.append(_no_logs_message(other_files))
    elif other_files:
        messages.info(request, _skipped_files_message(other_files))
    return errors


def _no_logs_message(file_names: list[str]) -> str:
    names = join_names(file_names)
    problem = "is not a build log" if len(set(file_names)) == 1 else "are not build logs"
    return f"{names} {problem}. Select the record-NODE.csv files created by Build-node.ps1."


def _skipped_files_message(file_names: list[str]) -> str:
    names = join_names(file_names)
    if len(set(file_names)) == 1:
        return f"{names} was skipped because it is not a build log from Build-node.ps1."
    return f"{names} were skipped because they are not build logs from Build-node.ps1."


def _report_upload_result(
    request: PageRequest, opened: OpenedPlan, name: str, imported: KeptRecord
) -> None:
    if imported.new:
        messages.success(request, f"Imported {pluralize(imported.new, 'new line')} from {name}.")
    elif imported.known or not imported.faults:
        messages.info(request, f"{name} contains no new lines.")
    if imported.new and imported.revision < opened.row.version:
        message = (
            f"{name} is based on revision {imported.revision}, and the plan has changed since then."
        )
        messages.warning(request, message)


def remove_log(request: PageRequest, opened: OpenedPlan, file_name: str) -> None:
    """Remove the results that were imported from a file, and tell the user."""
    if count := build_records.remove_record(row=opened.row, file_name=file_name, by=request.user):
        summary = f"Removed {pluralize(count, 'line')} imported from {file_name}."
        messages.success(request, f"{summary} To undo this, upload the file again.")
    else:
        messages.info(
            request,
            "Nothing was removed because that file is not in the list of uploaded build logs.",
        )
