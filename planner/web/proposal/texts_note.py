"""The note in the proposal editor that says where a proposal's texts come from."""

from dataclasses import replace

from planner.core.formatting import and_list
from planner.core.grouping import by_key
from planner.models import Plan as PlanRow
from planner.offers.schema import Offer
from planner.offers.stored_texts import with_current_wording
from planner.services.offer_defaults import standard_parts
from planner.services.offers.drafts import Draft
from planner.services.offers.storing import PARTS
from planner.services.standard_texts import texts_of

SINGLE_LISTS = ("goals", "assumptions", "exclusions")  # parts that consist of one list
WITH_SAMPLES = (*SINGLE_LISTS, "duties", "terms")  # sample texts are printed while these are unset


def describe_texts_origin(row: PlanRow, offer: Offer, draft: Draft) -> str:
    """Return a note on whether the payment terms and texts are the team's standard ones."""
    standard = standard_parts(row.team, next(iter(draft.plans.values())))
    current_offer, standard_offer = map(with_current_wording, (offer, Offer(**standard)))
    if current_offer.payment_days is None:  # older offers lack this field
        standard_offer = replace(standard_offer, payment_days=None)
    states: dict[str, str] = {}  # by the label of a part, which can span several fields
    for name in standard:
        if (value := getattr(current_offer, name)) == getattr(standard_offer, name):
            continue
        state = "custom"
        if value is None and name in WITH_SAMPLES:
            state = "sample"
        elif value == () and name in SINGLE_LISTS:
            state = "no"
        states[PARTS[name]] = state if states.get(PARTS[name], state) == state else "custom"
    if states:
        parts = by_key((state, part) for part, state in states.items())
        missing = (f"no {part}" for part in parts.pop("no", ()))
        differences = and_list(
            [*(f"{state} {and_list(labels)}" for state, labels in parts.items()), *missing]
        )
        samples = " The samples are printed until you enter your own texts." * ("sample" in parts)
        return (
            f"This proposal has {differences}.{samples} All other content uses your team's "
            "standard texts."
        )
    if texts_of(row.team)[1]:
        return "This proposal uses your team's standard payment schedule and texts."
    return "This proposal uses sample texts. Have a lawyer review the terms before you send it."
