"""Shows an offer's standard texts in the editor as the proposal prints them."""

from collections.abc import Mapping
from dataclasses import fields, replace

from planner.core.plan import Plan
from planner.offers.phases import with_vm_phase
from planner.offers.placeholders import map_standard_texts, standard_fields
from planner.offers.schema import Duties, Migration, Offer
from planner.offers.stored_texts import with_current_wording
from planner.offers.tailoring import tailoring_for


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
        tailoring = tailoring_for(replace(current, phases=phases), plans)
        printed = {text: tailoring.printed(text) for _, text in standard_fields(stored)}
        self.omitted = {text for text, new in printed.items() if new is None}
        self.general = {new: text for text, new in printed.items() if new}
        self.shown = replace(tailoring.apply(stored), phases=phases)

    def to_store(self, edited: Offer) -> Offer:
        """Return an edit of ``shown`` with the general wording for the texts that are unchanged.

        Edited phases keep the wording shown, because days of work in a phase called Migration would
        turn a deployment into a migration.
        """
        offer = map_standard_texts(edited, lambda _, text: self.general.get(text, text))
        unchanged = {
            field.name: getattr(self.stored, field.name)
            for field in fields(Offer)
            if getattr(edited, field.name) == getattr(self.shown, field.name)
        }
        return replace(replace(self._with_omitted(offer), phases=edited.phases), **unchanged)

    def _with_omitted(self, offer: Offer) -> Offer:
        def merged(texts: tuple[str, ...], stored: tuple[str, ...] | None) -> tuple[str, ...]:
            return (
                *texts,
                *(text for text in stored or () if text in self.omitted and text not in texts),
            )

        stored, duties, before = self.stored, offer.duties, self.stored.duties or Duties()
        goals = tuple(goal for goal in stored.goals or () if goal.goal in self.omitted)
        return replace(
            offer,
            goals=offer.goals
            and (*offer.goals, *(goal for goal in goals if goal not in offer.goals)),
            duties=duties
            and Duties(
                provider=merged(duties.provider, before.provider),
                client=merged(duties.client, before.client),
            ),
            assumptions=offer.assumptions and merged(offer.assumptions, stored.assumptions),
            exclusions=offer.exclusions and merged(offer.exclusions, stored.exclusions),
        )
