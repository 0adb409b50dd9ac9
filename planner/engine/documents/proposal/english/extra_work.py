"""Says who provides and sets up a backup, a recovery site and new VMs, as the prices decide."""

from collections.abc import Collection, Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.deal.covers import kinds_of
from planner.engine.documents.deal.kinds import GOODS, PURCHASES
from planner.engine.documents.deal.needs import needed_purchases
from planner.engine.documents.deal.sold_goods import sold_kinds
from planner.engine.offers.schema import Offer, SidePurchase

# Each is ours if it has a price, and otherwise the client's.
DUTIES: dict[SidePurchase, str] = {
    "new_vms": "Creates the new VMs",
    "recovery_setup": "Sets up the replication to the recovery site and tests a failover",
}


def our_extra_work(offer: Offer, key: str, plan: Plan) -> Iterator[str]:
    needs, sold = needed_purchases(plan), sold_kinds(offer, key)
    if "backup_server" in needs:
        yield "Sets up the backups and tests a restore"
    yield from (duty for kind, duty in DUTIES.items() if kind in needs and kind in sold)


def client_extra_work(offer: Offer, key: str, plan: Plan) -> Iterator[str]:
    if goods := client_goods(offer, key, plan):
        yield f"Provides {goods}"
    for kind in unsold_kinds(offer, key, plan, DUTIES):
        yield DUTIES[kind] + unless_ordered(offer, key, [kind])


def client_goods(
    offer: Offer, key: str, plan: Plan, kinds: Collection[SidePurchase] = GOODS
) -> str:
    """Name the servers and licenses that the plan needs and the price leaves out, or return ""."""
    unsold = unsold_kinds(offer, key, plan, kinds)
    return and_list(PURCHASES[kind].phrase for kind in unsold) + unless_ordered(offer, key, unsold)


def unless_ordered(offer: Offer, key: str, kinds: Collection[SidePurchase]) -> str:
    """Return a proviso if any of these purchases is an optional item."""
    optional = (line for line in offer.prices or () if line.optional and line.quantity.get(key))
    is_offered = any(kind in kinds for line in optional for kind in kinds_of(line))
    return " (unless ordered as an optional item)" if is_offered else ""


def unsold_kinds(
    offer: Offer, key: str, plan: Plan, kinds: Collection[SidePurchase] = PURCHASES
) -> list[SidePurchase]:
    """Return the purchases that a plan needs and the price leaves to the client."""
    needs, sold = needed_purchases(plan), sold_kinds(offer, key)
    return [kind for kind in kinds if kind in needs and kind not in sold]
