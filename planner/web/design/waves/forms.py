"""Forms of the migration page: a single application and an application list."""

from collections.abc import Sequence
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.importers.application_list import ApplicationList, read_applications
from planner.engine.importers.hardware_list import FaultyListError
from planner.engine.schema import Application
from planner.web.design.nodes.sizing_forms import MAX_FAULTS, split_at_commas
from planner.web.design.waves.application_import import unmatched_names
from planner.web.parts.forms.upload_form import UploadForm
from planner.web.parts.own_work import line_field

MAX_MIB = 5  # maximum size of an application list
MAX_APPLICATIONS = 5000


class ApplicationForm(forms.Form):
    """Form for defining an application whose VMs migrate together."""

    name = line_field("Application", 100)
    vms = line_field("VMs", 2000, help_text="Separate VM names with commas. Use * as a wildcard.")
    criticality = forms.ChoiceField(
        choices=[
            ("low", "Low (migrated first)"),
            ("medium", "Medium"),
            ("high", "High (migrated last)"),
        ],
        initial="medium",
    )
    is_pilot = forms.BooleanField(label="Include in the pilot", required=False)

    def __init__(self, data: QueryDict | None, *, plan: Plan) -> None:
        super().__init__(data)
        self.plan = plan

    def clean_vms(self) -> tuple[str, ...]:
        names = split_at_commas(self.cleaned_data["vms"])
        if not names:
            raise forms.ValidationError("Enter the name of at least one VM.")
        if unknown_names := unmatched_names(self.plan, names):
            raise forms.ValidationError(
                f"No VM matches {join_names(unknown_names)}. Use the names on the workbook's VMs "
                "sheet."
            )
        return names

    def added_to(self, applications: Sequence[Application]) -> tuple[Application, ...]:
        """Add the entered application, in place of any with the same name."""
        values = self.cleaned_data
        added = Application(
            name=values["name"],
            vms=values["vms"],
            criticality=values["criticality"],
            pilot=values["is_pilot"] or None,
        )
        return (*without_application(applications, added.name), added)


class ListForm(UploadForm):
    """Form for uploading or pasting a list of VMs with their applications.

    After ``is_valid()``, the parsed rows are in ``listed``.
    """

    file = forms.FileField(
        label="Application list",
        required=False,
        allow_empty_file=True,
        help_text=(
            "Select an Excel or .csv file with VM and Application columns, such as an edited copy "
            "of the migration workbook."
        ),
        widget=forms.FileInput(attrs={"accept": ".csv,.txt,.tsv,.xlsx,.xls"}),
    )
    rows = forms.CharField(
        label="Or paste rows from a spreadsheet",
        required=False,
        widget=forms.Textarea(attrs={"rows": 4, "spellcheck": "false"}),
    )

    listed: ApplicationList

    def clean(self) -> dict[str, Any]:
        """Parse the list, and attach any errors to the field that it came from."""
        file: UploadedFile[Any] | None = self.cleaned_data.get("file")
        rows = self.cleaned_data.get("rows", "").strip()
        if file and (file.size or 0) > MAX_MIB * 2**20:
            self.add_error(
                "file", f"The file is larger than the {MAX_MIB} MiB limit. Select a smaller file."
            )
        elif file or rows:
            try:
                self.listed = read_applications(file.read() if file else rows.encode())
            except FaultyListError as error:
                for fault in error.faults[:MAX_FAULTS]:
                    self.add_error("file" if file else "rows", str(fault))
        elif not self.errors:
            self.add_error("file", "Select a file, or paste rows below.")
        return self.cleaned_data


def without_application(applications: Sequence[Application], name: str) -> tuple[Application, ...]:
    return tuple(
        application
        for application in applications
        if application.name.casefold() != name.casefold()
    )
