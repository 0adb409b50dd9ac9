"""Shows an offer's standard texts in the editor as the proposal prints them."""

from collections.abc import Mapping
from dataclasses import fields, replace

from planner.engine.core.plan import Plan
from planner.engine.documents.proposal.build_days import with_current_estimate
from planner.engine.documents.proposal.change_days import (
    with_current_days,
)
from planner.engine.offers.phases import with_vm_phase
from planner.engine.offers.placeholders import map_standard_texts, standard_fields
from planner.engine.offers.schema import Duties, Migration, Offer
from planner.engine.offers.stored_texts import with_current_wording
from planner.engine.offers.tailoring import tailoring_for


class PrintedWording:
    """Converts between a stored offer and the wording that its proposal prints.

    The standard texts depend on the project. For example, they describe a deployment if no VMs are
    migrated. ``shown`` has that wording, without the texts about work that is not included. The
    stored offer keeps the general wording, so that it still follows the project when that changes.
    """

    def __init__(
        self, stored: Offer, plans: Mapping[str, Plan], migration: Migration | None
    ) -> None:
        self.stored = stored
        current = replace(with_current_wording(stored), migration=migration)
        phases = current.phases and with_vm_phase(current.phases, current, plans)
        phases = phases and with_current_days(phases, plans)
        phases = phases and tuple(with_current_estimate(phase, plans) for phase in phases)
        tailoring = tailoring_for(replace(current, phases=phases), plans)
        self.tailoring = tailoring
        printed = {text: tailoring.printed(text) for _, text in standard_fields(stored)}
        self.omitted = {text for text, new in printed.items() if new is None}
        self.stored_by_printed = {new: text for text, new in printed.items() if new}
        self.shown = replace(tailoring.apply(stored), phases=phases)

    def to_store(self, edited: Offer) -> Offer:
        """Return an edit of ``shown`` with the general wording for the texts that are unchanged.

        Edited phases keep the wording shown, because days of work in a phase called Migration would
        turn a deployment into a migration.
        """
        offer = map_standard_texts(edited, lambda _, text: self.stored_by_printed.get(text, text))
        offer = replace(self._with_omitted(offer), phases=edited.phases)
        # A field that the user did not edit goes back exactly as it was stored.
        unchanged = {
            field.name: getattr(self.stored, field.name)
            for field in fields(Offer)
            if getattr(edited, field.name) == getattr(self.shown, field.name)
        }
        return replace(offer, **unchanged)

    def _with_omitted(self, offer: Offer) -> Offer:
        """Add the stored texts that the editor did not show, except to lists that were cleared."""
        if offer.goals:
            omitted_goals = [
                goal
                for goal in self.stored.goals or ()
                if goal.goal in self.omitted and goal not in offer.goals
            ]
            offer = replace(offer, goals=(*offer.goals, *omitted_goals))
        if offer.duties:
            stored_duties = self.stored.duties or Duties()
            duties = Duties(
                provider=self._add_omitted(offer.duties.provider, stored_duties.provider),
                client=self._add_omitted(offer.duties.client, stored_duties.client),
            )
            offer = replace(offer, duties=duties)
        if offer.assumptions:
            assumptions = self._add_omitted(offer.assumptions, self.stored.assumptions or ())
            offer = replace(offer, assumptions=assumptions)
        if offer.exclusions:
            exclusions = self._add_omitted(offer.exclusions, self.stored.exclusions or ())
            offer = replace(offer, exclusions=exclusions)
        return offer

    def _add_omitted(self, texts: tuple[str, ...], stored: tuple[str, ...]) -> tuple[str, ...]:
        return texts + tuple(text for text in stored if text in self.omitted and text not in texts)
