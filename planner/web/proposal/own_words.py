"""The editor's fields for the opening, and for the paragraph that each chapter takes."""

from dataclasses import replace

from django import forms

from planner.engine.documents.proposal.english.chapters import TITLES, chapter_titles
from planner.engine.documents.proposal.english.opening import suggested_opening
from planner.engine.offers.schema import Offer
from planner.engine.schema.work import MAX_TEXT_LENGTH
from planner.services.offers.drafts import Draft
from planner.web.parts.own_work import text_field

PARAGRAPH = "paragraph_"  # field name prefix, followed by the chapter


class OwnWords:
    """Adds the fields to ``form``.

    The form posts the suggested opening that it showed, because the design may change while it is
    open. Otherwise, an untouched suggestion would be stored as the user's own.
    """

    max_length = MAX_TEXT_LENGTH

    def __init__(self, form: forms.Form, draft: Draft) -> None:
        self.form = form
        self.opening = draft.offer.opening
        proposal = draft.prepared.proposal
        self.suggestion = suggested_opening(proposal) if draft.has_nodes else ""
        form.fields["opening"] = text_field(
            "Opening paragraph",
            original=self.opening or self.suggestion or None,
            required=False,
            help_text=(
                f"Use up to {self.max_length:,} characters. Prices, downtime and remaining risks "
                "are printed whatever you write."
            ),
        )
        form.fields["seen_opening"] = forms.CharField(
            initial=self.suggestion, required=False, widget=forms.HiddenInput
        )
        self.titles = chapter_titles(proposal, draft.info.left_out)
        paragraphs = draft.offer.paragraphs or {}
        for chapter, title in TITLES.items():
            form.fields[PARAGRAPH + chapter] = text_field(
                self.titles.get(chapter, title),
                rows=2,
                original=paragraphs.get(chapter),
                required=False,
                help_text="" if chapter in self.titles else "The proposal omits this chapter.",
            )

    @property
    def paragraphs(self) -> list[forms.BoundField]:
        """Return the fields of the printed chapters, and of any other that has a text."""
        fields = {chapter: self.form[PARAGRAPH + chapter] for chapter in TITLES}
        return [
            field for chapter, field in fields.items() if chapter in self.titles or field.value()
        ]

    @property
    def has_paragraphs(self) -> bool:
        return any(field.value() for field in self.paragraphs)

    def apply(self, offer: Offer) -> Offer:
        """Return the edited ``offer`` with the texts from the cleaned form."""
        values = self.form.cleaned_data
        paragraphs = {chapter: text for chapter in TITLES if (text := values[PARAGRAPH + chapter])}
        offer = replace(offer, paragraphs=paragraphs or None)
        opening, seen = values["opening"], values["seen_opening"]
        if not opening or opening.split() == seen.split() or "reset-opening" in self.form.data:
            return replace(offer, opening=None, replaced_opening=None)
        if opening != self.opening:
            return replace(offer, opening=opening, replaced_opening=seen or None)
        return offer
