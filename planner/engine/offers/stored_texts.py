"""Identifies what offer files, forms and earlier versions supply only as text."""

from collections.abc import Iterable
from dataclasses import replace

from planner.engine.former_wording.price_names import FORMER_COSTS, FORMER_SERVER_COSTS
from planner.engine.former_wording.proposal_texts import CLAUSE_KEYS, METHOD_KEYS
from planner.engine.offers.clauses import Clause
from planner.engine.offers.placeholders import map_standard_texts
from planner.engine.offers.schema import Migration, Offer, Phase

CLAUSES = {text: Clause[key] for text, key in CLAUSE_KEYS.items()} | {
    clause.value: clause for clause in Clause
}


def clause_of(text: str | None) -> Clause | None:
    """Return the clause of which ``text`` is an unchanged copy, or None for a user's own text."""
    return CLAUSES.get(text or "")


def phase_clause(phase: Phase) -> Clause | None:
    """Recognize a phase by its standard name or, if it was renamed, by its standard result."""
    return clause_of(phase.name) or clause_of(phase.result)


def own_texts(texts: Iterable[str | None]) -> list[str]:
    """Return the texts that a user wrote. Only these may be searched for keywords."""
    return [text for text in texts if text and text not in CLAUSES]


def with_current_wording(offer: Offer) -> Offer:
    def current(text: str) -> str:
        return CLAUSES[text].value if text in CLAUSES else text

    offer = map_standard_texts(offer, lambda _, text: current(text))
    phases = offer.phases and tuple(
        replace(phase, name=current(phase.name)) for phase in offer.phases
    )
    return replace(offer, phases=phases)


def method_of(migration: Migration) -> str:
    """Return the key of the migration method, or "" if it is none of the built-in ones."""
    return METHOD_KEYS.get(migration.method or "") or migration.method_key or ""


def without_former_costs(migration: Migration) -> Migration:
    """Remove the cost lines in which earlier versions stored the offer's own prices."""
    renews = any(
        cost.item == FORMER_SERVER_COSTS and cost.amounts_cents[0] for cost in migration.costs
    )
    return replace(
        migration,
        costs=tuple(cost for cost in migration.costs if cost.item not in FORMER_COSTS),
        replaces_hosts=migration.replaces_hosts or renews,
    )
