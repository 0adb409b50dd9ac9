"""The container for one language's default proposal texts, used when an offer has none."""

from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass

from planner.engine.core.plan import Plan
from planner.engine.documents.proposal.facts import Facts
from planner.engine.offers.schema import Duties, Goal, Offer, Payment, Phase, Piece, Price, Term
from planner.engine.schema import Node


@dataclass(frozen=True, slots=True)
class StandardTexts:
    """The default proposal texts for one language, with placeholders that each offer fills in.

    A text is omitted if one of its placeholders has no value. ``terms`` are only examples, and a
    lawyer must review them before anyone signs.

    ``price_names`` and ``price_unit`` label hardware and licenses in the price table, and
    ``is_name_of`` checks whether a line's text is such a label. ``option_names`` derives names for
    unnamed options from the differences between their plans. ``adapters`` describes the NICs and
    HBAs of the servers that share a price line.

    ``payment_days`` belongs to the sample terms. ``unpriced_work`` is the price line shown for work
    that is promised but not priced. ``with_scope`` adds an assumption or exclusion for each cost
    that the plans cause and the offer does not mention. ``with_planned_purchases`` updates
    the suggested quantities of side purchases, such as cables.
    """

    goals: tuple[Goal, ...]
    phases: tuple[Phase, ...]
    payments: tuple[Payment, ...]
    duties: Duties
    assumptions: tuple[str, ...]
    exclusions: tuple[str, ...]
    terms: tuple[Term, ...]
    price_names: Callable[[Collection[Piece]], Mapping[Piece, str]]
    price_unit: Callable[[Piece], str]
    adapters: Callable[[Collection[Node]], str]
    is_name_of: Callable[[str, Piece], bool]
    option_names: Callable[[Mapping[str, Plan]], Mapping[str, str]]
    payment_days: int
    unpriced_work: Price
    with_scope: Callable[[Offer, Mapping[str, Facts]], Offer]
    with_planned_purchases: Callable[[Offer, Mapping[str, Plan]], Offer]
