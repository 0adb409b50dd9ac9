"""The forms that duplicate a plan and move it to another team."""

from typing import Any, cast

from django import forms
from django.db.models import QuerySet

from planner.engine.schema import Client
from planner.engine.schema.fields import normalize_line, normalize_text
from planner.models import Team
from planner.web.parts.forms.fields import ParsedField


class MoveForm(forms.Form):
    """Selects the team to move a plan to, and whether its guests and share links are kept."""

    to = forms.ModelChoiceField(queryset=Team.objects.none(), label="Team", empty_label=None)
    keep_guests = forms.BooleanField(
        label="Keep guests and pending invitations", required=False, initial=True
    )
    keep_links = forms.BooleanField(
        label="Keep links",
        required=False,
        initial=True,
        help_text="A link is suspended if its owner may not share the plan in the new team.",
    )

    def __init__(self, *args: Any, teams: QuerySet[Team], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        cast(forms.ModelChoiceField[Team], self.fields["to"]).queryset = teams


class DuplicateForm(forms.Form):
    """Collects the details for a copy of a plan that omits the original client's data."""

    name = ParsedField(read=normalize_line, label="Client", max_length=500, required=False)
    title = ParsedField(
        read=normalize_line,
        label="Title",
        max_length=200,
        required=False,
        empty="",
        help_text="If you leave it empty, the title follows the client's name.",
    )
    contact = ParsedField(read=normalize_line, label="Contact", max_length=500, required=False)
    reference = ParsedField(read=normalize_line, label="Reference", max_length=500, required=False)
    notes = ParsedField(
        read=normalize_text,
        label="Notes",
        required=False,
        max_length=20_000,
        widget=forms.Textarea(attrs={"rows": 3}),
    )
    with_vms = forms.BooleanField(
        label="Include VMs",
        required=False,
        help_text=(
            "VM names are copied too. Make sure that they reveal nothing about the original client."
        ),
    )

    @property
    def chosen(self) -> dict[str, Any]:
        """Return the keyword arguments for ``duplicate_plan``. Call ``is_valid()`` first."""
        values = self.cleaned_data
        return {
            "client": Client(
                name=values["name"], contact=values["contact"], reference=values["reference"]
            ),
            "notes": values["notes"],
            "title": values["title"],
            "with_vms": values["with_vms"],
        }
