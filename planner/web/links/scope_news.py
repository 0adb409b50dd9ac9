"""Describes how the scope and the terms differ between two published versions of a proposal."""

from collections.abc import Iterator

from planner.engine.core.text.formatting import and_list
from planner.engine.offers.schema import Duties, Offer
from planner.engine.offers.stored_texts import with_current_wording

TERMS = {
    "payments": "payment",
    "payment_days": "payment",
    "vat_percent": "tax",
    "taxes_only_goods": "tax",
    "second_tax_percent": "tax",
    "second_tax_on": "tax",
    "hardware_support_years": "hardware support",
    "hardware_support_level": "hardware support",
    "support": "support",
    "liability": "liability",
    "governing_law": "governing law",
}


def scope_news(old: Offer, new: Offer) -> Iterator[str]:
    old, new = with_current_wording(old), with_current_wording(new)
    old_lists = _texts_by_list(old)
    for title, texts in _texts_by_list(new).items():
        for text in texts:
            if text not in old_lists[title]:
                yield f"We have added “{text.rstrip('.')}” to {title}."
        for text in old_lists[title]:
            if text not in texts:
                yield f"We have removed “{text.rstrip('.')}” from {title}."
    subjects = [label for name, label in TERMS.items() if getattr(old, name) != getattr(new, name)]
    if subjects:
        yield f"The terms for {and_list(dict.fromkeys(subjects))} have changed."


def _texts_by_list(offer: Offer) -> dict[str, tuple[str, ...]]:
    duties = offer.duties or Duties()
    return {
        "the exclusions": offer.exclusions or (),
        "the assumptions": (*(offer.conditions or ()), *(offer.assumptions or ())),
        "our responsibilities": duties.provider,
        "your responsibilities": duties.client,
        "the phases": tuple(_join(phase.name, phase.result) for phase in offer.phases or ()),
        "the objectives": tuple(_join(goal.goal, goal.proof) for goal in offer.goals or ()),
        "the open questions": tuple(question.question for question in offer.questions or ()),
        "the terms": tuple(_join(term.title, term.text) for term in offer.terms or ()),
    }


def _join(title: str, text: str | None) -> str:
    return f"{title.rstrip('.')}: {text}" if text else title
