"""The form that adds a template from the team's library to a plan."""

from typing import Any, cast

from django import forms
from django.db.models import QuerySet

from planner.models import LibraryEntry

MAX_ADDED = 64


class AddTemplateForm(forms.Form):
    """Selects a template from the library to add to a plan, and the quantity."""

    entry = forms.ModelChoiceField(
        queryset=LibraryEntry.objects.none(), label="Template", empty_label=None
    )
    count = forms.IntegerField(
        label="Quantity",
        min_value=1,
        max_value=MAX_ADDED,
        initial=1,
        help_text="The quantity applies only to node and VM templates.",
    )

    def __init__(self, data: Any = None, *, entries: QuerySet[LibraryEntry]) -> None:
        super().__init__(data)
        field = cast(forms.ModelChoiceField[LibraryEntry], self.fields["entry"])
        field.queryset = entries
        field.label_from_instance = _with_kind  # type: ignore[method-assign, assignment]  # Django's own way


def _with_kind(entry: LibraryEntry) -> str:
    return f"{entry.name} ({entry.kind_name})"
