"""Forms of the migration page: wave settings, a single application and an application list."""

from dataclasses import replace
from functools import partial
from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from django.http import QueryDict

from planner.analysis.waves import MoveRules
from planner.importers.application_list import ApplicationList, read_applications
from planner.importers.hardware_list import FaultyListError
from planner.vm_moves.groups import Application
from planner.vm_moves.methods import methods_for
from planner.vmware.move_settings import WaveSettings
from planner.vmware.schedule import USUAL_INTERVAL
from planner.web.forms.fields import DayField, ParsedField, integer_field, show_number
from planner.web.forms.upload_form import UploadForm
from planner.web.move.forms import MAX_FAULTS, parse_positive_number, split_at_commas

MAX_MIB = 5  # maximum size of an application list
MAX_APPLICATIONS = 5000


class WaveForm(forms.Form):
    """Form for the dates, limits and method of the migration waves."""

    first_day = DayField(
        label="First cutover date",
        required=False,
        help_text=(
            "Leave this empty to follow the proposal's schedule or, without a proposal, to start "
            "in four weeks."
        ),
    )
    vmware_ends = DayField(
        label="VMware subscription end date",
        required=False,
        help_text="Waves scheduled after this date are flagged.",
    )

    def __init__(
        self,
        form_data: QueryDict | None,
        *,
        settings: WaveSettings,
        rules: MoveRules,
        from_vmware: bool,
    ) -> None:
        """Build the form from the posted data and the stored wave ``settings``.

        ``rules`` holds the limits in effect, such as the maximum number of VMs per wave, including
        defaults derived from the VM count.
        """
        initial = {name: getattr(settings, name) for name in self.base_fields}
        super().__init__(form_data, initial=initial)
        methods = methods_for(settings.method, from_vmware=from_vmware)
        if not (from_vmware or settings.vmware_ends):
            del self.fields["vmware_ends"]
        self.default_max_vms = None if settings.rules.most_vms else rules.most_vms
        self.fields |= {
            "method": forms.ChoiceField(
                choices=[(key, move_method.title) for key, move_method in methods.items()],
                initial=settings.method,
            ),
            "start_hour": integer_field(
                "Window start (hour of the day)",
                settings.start_hour,
                maximum=23,
                help_text="Enter 0 to 23. Example: 20 for 20:00.",
            ),
            "window_hours": ParsedField(
                label="Window length (hours)",
                read=parse_positive_number,
                show=show_number,
                original=rules.window_hours,
            ),
            "days_between": integer_field(
                "Days between waves",
                settings.days_between,
                1,
                10_000,
                help_text=(
                    f"The default of {USUAL_INTERVAL} is shortened if the proposal's schedule is "
                    "tight. Any other number is kept."
                ),
            ),
            "most_vms": integer_field("Maximum VMs per wave", rules.most_vms, 1, 10_000),
            "mib_per_second": ParsedField(
                label="Transfer rate (MiB/s)",
                read=partial(parse_positive_number, maximum=100_000),
                show="{:.4g}".format,
                original=rules.mib_per_second,
                help_text="This rate is an estimate until you measure it during the pilot.",
            ),
        }

    def settings(self, current: WaveSettings) -> WaveSettings:
        """Return the ``current`` wave settings updated with the entered values.

        Call ``is_valid()`` first.
        """
        values = dict(self.cleaned_data)
        rules = {key: values.pop(key) for key in ("window_hours", "most_vms", "mib_per_second")}
        if rules["most_vms"] == self.default_max_vms:
            rules["most_vms"] = None  # so that the limit keeps following the number of VMs
        return replace(current, **values, rules=replace(current.rules, **rules))


class ApplicationForm(forms.Form):
    """Form for defining an application whose VMs migrate together."""

    name = forms.CharField(label="Application", max_length=100)
    vms = forms.CharField(
        label="VMs",
        max_length=2000,
        help_text="Separate VM names with commas. Use * as a wildcard.",
    )
    criticality = forms.ChoiceField(
        choices=[
            ("low", "Low (migrated first)"),
            ("medium", "Medium"),
            ("high", "High (migrated last)"),
        ],
        initial="medium",
    )
    is_pilot = forms.BooleanField(label="Include in the pilot", required=False)

    def settings(self, current: WaveSettings) -> WaveSettings:
        """Return the ``current`` wave settings with the entered application added.

        An existing application with the same name is replaced.
        """
        values = self.cleaned_data
        vms = split_at_commas(values["vms"])
        applications = (
            *without_application(current, values["name"]),
            Application(**{**values, "vms": vms}),
        )
        return replace(current, applications=applications[-MAX_APPLICATIONS:])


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


def without_application(settings: WaveSettings, name: str) -> tuple[Application, ...]:
    return tuple(
        application
        for application in settings.applications
        if application.name.casefold() != name.casefold()
    )
