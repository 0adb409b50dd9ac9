"""Collects the texts of a proposal that users have typed into a field."""

from collections.abc import Iterable, Iterator

from planner.engine.core.plan import Plan
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.placeholders import standard_fields
from planner.engine.offers.schema import OWN_TERMS, Offer


def typed_texts(offer: Offer, plans: Iterable[Plan]) -> list[str]:
    """Return none for a version without an ``edition``, whose PDF has reordered their dates."""
    if not offer.edition:
        return []
    texts = list(_in_offer(offer))
    for plan in plans:
        for _, cluster in clusters_of(plan):
            texts += _in_plan(cluster)
    return list(filter(None, texts))


def _in_offer(offer: Offer) -> Iterator[str | None]:
    yield from (offer.title, offer.subtitle, offer.reference, offer.opening)
    yield from (offer.client.address, offer.provider.address, offer.provider.registration)
    yield from (getattr(offer, name) for name in OWN_TERMS)
    yield from (text for _, text in standard_fields(offer))
    yield from (offer.paragraphs or {}).values()
    yield from (edit.text for edit in offer.edits or ())
    yield from offer.situation.text if offer.situation else ()
    yield from (line.name for line in offer.prices or ())
    yield from (phase.name for phase in offer.phases or ())
    for option in offer.options:
        yield from (option.name, option.suits)
    for question in offer.questions or ():
        yield from (question.question, question.effect)


def _in_plan(plan: Plan) -> Iterator[str | None]:
    yield plan.client.name
    yield from (requirement.name for requirement in plan.requirements)
    yield from (closed.name for closed in plan.work.closed)
    yield from (edit.note for edit in plan.work.edits)
    yield from (task.title or task.name for task in plan.work.additions)
