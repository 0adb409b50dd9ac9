"""Reads the order that a client accepted from the published version of the proposal."""

from dataclasses import dataclass, replace

from planner.core.plan import Plan
from planner.models import ClientReply, Plan as PlanRow
from planner.offers.schema import Offer
from planner.offers.sold_materials import Sale
from planner.services.offers.released import released_offer
from planner.services.projects.status import ProjectStatus
from planner.services.projects.status_cache import status_of


@dataclass(frozen=True, slots=True)
class AcceptedOrder:
    """The published ``offer`` and the ``key`` of the option that the client accepted in it.

    ``reply`` is None if the acceptance was recorded by the team.
    """

    status: ProjectStatus
    offer: Offer
    key: str
    reply: ClientReply | None


def is_accepted(row: PlanRow) -> bool:
    """Return whether the client accepted an option of the newest published proposal."""
    status = status_of(row.project)
    return "accepted" in status.dates and bool(status.proposal_id) and not status.lacks_option


def accepted_order(row: PlanRow) -> AcceptedOrder | None:
    """Return the accepted order of the project that a plan belongs to, or None."""
    offer = released_offer(row) if is_accepted(row) else None
    if offer is None:
        return None
    status = status_of(row.project)
    key = status.option
    if key not in offer.keys:
        key = row.proposal_plan.chosen_option.letter or offer.best
    if key not in offer.keys:
        return None
    replies = ClientReply.objects.filter(release=status.proposal_id, kind=ClientReply.Kind.ACCEPTED)
    return AcceptedOrder(status, offer, key, replies.defer("page").first())


def accepted_sale(row: PlanRow, plan: Plan) -> Sale | None:
    """Return the hardware and licenses that the client accepted for a plan, or None.

    Items that belong to no cluster are listed with the project's first one.
    """
    order = None if row.is_closed else accepted_order(row)
    if order is None:
        return None
    is_first = row.is_first or not row.cluster
    included = []
    selected = []
    unconfirmed = []
    for index, price in enumerate(order.offer.prices or ()):
        is_for_cluster = price.piece.cluster in ("", row.cluster) if price.piece else is_first
        is_goods = price.group in ("hardware", "licences")
        if not (is_goods and is_for_cluster and price.quantity.get(order.key)):
            continue
        if not price.optional:
            piece = replace(price.piece, cluster="") if price.piece else None
            included.append(replace(price, piece=piece))
        elif order.reply is None:
            unconfirmed.append(price)
        elif index in order.reply.optional_items:
            selected.append(price)
    return Sale(plan, tuple(included), order.key, tuple(selected), tuple(unconfirmed))
