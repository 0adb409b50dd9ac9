"""Finds the passages of a proposal that have a field of their own in the editor."""

from collections.abc import Iterable

from planner.engine.documents.content.blocks import Line
from planner.engine.documents.proposal.english.order import terms
from planner.engine.offers.schema import OWN_TERMS, Duties, Offer, Situation
from planner.engine.schema.fields import printable_text


def plain_text(line: Line) -> str:
    """Return a line without emphasis, and with single ordinary spaces."""
    return " ".join((line if isinstance(line, str) else "".join(line)).split())


def own_fields(offer: Offer) -> dict[str, str]:
    """Map each plain text of a completed offer to the name of its field or grid."""
    duties = offer.duties or Duties()
    texts: dict[str, Iterable[str | None]] = {
        "situation": (offer.situation or Situation()).text,
        "provider_duties": duties.provider,
        "client_duties": duties.client,
        "assumptions": offer.assumptions or (),
        "exclusions": offer.exclusions or (),
        "goals": [text for goal in offer.goals or () for text in (goal.goal, goal.proof)],
        "phases": [phase.result for phase in offer.phases or ()],
        "questions": [question.question for question in offer.questions or ()],
        "terms": [term.text for term in offer.terms or ()],
    }
    for name in ("payment_days", *OWN_TERMS):
        with_only_this_term = Offer(**{name: getattr(offer, name)})
        texts[name] = [text for _, text in terms(with_only_this_term)]
    years, level = offer.hardware_support_years, offer.hardware_support_level
    support = Offer(hardware_support_years=years, hardware_support_level=level)
    texts["hardware_support_years"] = [text for _, text in terms(support)]
    for chapter, paragraph in (offer.paragraphs or {}).items():
        texts[f"paragraph_{chapter}"] = [paragraph]

    fields = {}
    for name, values in texts.items():
        for text in filter(None, values):
            fields[plain_text(printable_text(text))] = name
    return fields
