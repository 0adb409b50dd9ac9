"""Looks up what a project sells beside a plan's own purchases, for the team's documents."""

from planner.engine.documents.content.sold import Sold
from planner.engine.documents.deal.sold_goods import for_cluster, sold_goods
from planner.engine.documents.proposal.hardware_prices import with_pieces
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.offers.options import without_options
from planner.models import Plan as PlanRow
from planner.services.offers.accepted import order_for, ordered_goods
from planner.services.offers.options import plan_for_offer
from planner.services.offers.schedule import saved_offer
from planner.services.permissions import is_known_member


def sold_for_reader(row: PlanRow) -> Sold | None:
    """Return ``sold_with`` for a plan that a team member has opened, and otherwise None."""
    return sold_with(row) if is_known_member(row) else None


def sold_with(row: PlanRow) -> Sold | None:
    """Return what the accepted order sells, or else the draft. Guests must not get this."""
    if row.is_today:
        return None
    if order := order_for(row):
        return ordered_goods(order, row)
    option, offer, sold = plan_for_offer(row), saved_offer(row), None
    key = row.proposal_plan.letter if row.cluster else row.letter
    if offer and (key := key or "A") in offer.keys:
        offer = without_options(offer, set(offer.keys) - {key})
        sold = sold_goods(with_pieces(offer, {key: option}, LANGUAGES["en"].texts), key, option)
    return for_cluster(sold, option, is_first=row.is_first)
