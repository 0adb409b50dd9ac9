"""The form that rewrites, leaves out or restores one passage of a proposal."""

from dataclasses import replace

from django import forms
from django.http import QueryDict

from planner.engine.documents.proposal.edits.passages import CHAPTERS
from planner.engine.offers.schema import MAX_EDITS, Edit, Offer
from planner.engine.schema.work import MAX_TEXT_LENGTH
from planner.web.parts.own_work import text_field
from planner.web.proposal.edit_list import passage_key


class PassageForm(forms.Form):
    """Posts the suggested text that it showed, because the design may change while it is open.

    ``earlier`` is the key of the edit that this one takes the place of, and ``seen`` is the
    offer's revision.
    """

    seen = forms.IntegerField(min_value=1, widget=forms.HiddenInput)
    chapter = forms.ChoiceField(
        choices=[(key, key) for key in CHAPTERS], required=False, widget=forms.HiddenInput
    )
    replaces = forms.CharField(widget=forms.HiddenInput)
    earlier = forms.CharField(required=False, widget=forms.HiddenInput)
    text = text_field(
        "Your text",
        rows=6,
        required=False,
        help_text=(
            f"Use up to {MAX_TEXT_LENGTH:,} characters of plain text. A proposal can have "
            f"{MAX_EDITS} edits."
        ),
    )

    def __init__(self, data: QueryDict | None = None, **initial: object) -> None:
        if data and ("leave-out" in data or "use-suggestion" in data):
            data = data.copy()
            data["text"] = ""
        super().__init__(data, initial=initial)
        self.fields["text"].widget.attrs["autofocus"] = not self.is_bound

    @property
    def edit(self) -> Edit:
        values = self.cleaned_data
        return Edit(
            chapter=values["chapter"] or None,
            replaces=values["replaces"],
            text=values.get("text") or "",
        )

    def apply(self, offer: Offer) -> Offer:
        """Return ``offer`` with the edit, or without it if it only repeats the suggested text."""
        edit = self.edit
        opening = offer.opening_edit
        if opening and self.cleaned_data["earlier"] == passage_key(*opening.target):
            if edit.text.split() in ([], edit.replaces.split()):
                return replace(offer, opening=None, replaced_opening=None)
            return replace(offer, opening=edit.text, replaced_opening=edit.replaces)
        edits = {passage_key(*other.target): other for other in offer.edits or ()}
        key = passage_key(*edit.target)
        edits[key] = edit
        if self.cleaned_data["earlier"] != key:
            edits.pop(self.cleaned_data["earlier"], None)
        if "use-suggestion" in self.data or edit.text.split() == edit.replaces.split():
            del edits[key]
        return replace(offer, edits=tuple(edits.values()) or None)
