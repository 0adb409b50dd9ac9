"""The editor's checkboxes for the work on VMs and the standard exclusions."""

from dataclasses import replace

from django import forms

from planner.engine.documents.proposal.english.scope import printed_exclusion
from planner.engine.documents.proposal.english.standard_texts import TEXTS
from planner.engine.offers.clauses import Clause
from planner.engine.offers.phases import are_existing
from planner.engine.offers.schema import Offer, Scope
from planner.engine.offers.scope import vm_work
from planner.engine.offers.tailoring import Tailoring
from planner.services.offers.drafts import Draft
from planner.web.proposal.fields import LINES


class ScopeChoices:
    """Adds the checkboxes to ``form``, selected according to what the proposal prints.

    ``shown`` is the offer in its printed wording. If it has no scope, it gets one only when a
    checkbox changes, so that saving other edits leaves its promises as they are.
    """

    def __init__(self, form: forms.Form, shown: Offer, tailoring: Tailoring, draft: Draft) -> None:
        self.form = form
        self.shown = shown
        self.standard = {
            Clause(text).name: printed
            for text in TEXTS.exclusions
            if (printed := tailoring.printed(text))
        }
        samples = tuple(self.standard.values())
        self.listed = samples if shown.exclusions is None else shown.exclusions
        self.own = tuple(text for text in self.listed if text not in samples)
        self.selected = [
            name
            for name, text in self.standard.items()
            if text in self.listed and printed_exclusion(shown, text)
        ]
        self.migrates: bool | None = None
        self.has_new_vms = False
        if not are_existing(draft.plans):
            work = vm_work(draft.prepared.proposal.offer, draft.plans)
            self.migrates, self.has_new_vms = work == "migration", work == "deployment"
        self._add_fields()

    def _add_fields(self) -> None:
        fields = self.form.fields
        if self.migrates is not None:
            fields["migrates"] = forms.BooleanField(
                label="Include the migration of existing VMs", initial=self.migrates, required=False
            )
            # The plan's scenario may change while the form is open.
            fields["migrates"].show_hidden_initial = True
        if self.has_new_vms:
            fields["creates_vms"] = forms.BooleanField(
                label="We create the new VMs",
                initial=not self.shown.declines_new_vms,
                required=False,
                show_hidden_initial=True,
            )
        fields["standard_exclusions"] = forms.MultipleChoiceField(
            label="Standard exclusions",
            choices=list(self.standard.items()),
            initial=self.selected,
            required=False,
            widget=forms.CheckboxSelectMultiple,
        )
        fields["exclusions"] = LINES.field(
            "Other exclusions (one per line)",
            self.own,
            help_text=(
                "The proposal adds exclusions for costs such as cables, client access licenses and "
                "hardware support, unless a line item or one of your texts mentions them."
            ),
        )

    def apply(self, offer: Offer) -> Offer:
        """Return the edited ``offer`` with the scope and the exclusions from the cleaned form."""
        values = self.form.cleaned_data
        own = values["exclusions"]
        selected = values["standard_exclusions"]
        toggles_migration = "migrates" in self.form.changed_data
        toggles_new_vms = "creates_vms" in self.form.changed_data
        if toggles_migration or toggles_new_vms or selected != self.selected:
            scope = self.shown.scope or Scope()
            if toggles_migration or self.shown.scope is None:
                scope = replace(scope, migration=values.get("migrates"))
            if toggles_new_vms:
                scope = replace(scope, creates_vms=None if values["creates_vms"] else False)
            return replace(offer, scope=scope, exclusions=(*map(self._wording, selected), *own))
        if own == self.own:
            return offer
        standard = (text for text in self.listed if text not in self.own)
        return replace(offer, exclusions=(*standard, *own))

    def _wording(self, name: str) -> str:
        """Return an exclusion to store. One that was limited to some options keeps that limit."""
        text = self.standard[name]
        printed = printed_exclusion(self.shown, text)
        is_limited = name in self.selected and printed != text
        return printed if is_limited else Clause[name].value
