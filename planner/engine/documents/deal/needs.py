"""Counts a plan's purchases by kind, and compares them with an offer's lines."""

from collections import Counter
from collections.abc import Iterator, Mapping

from planner.engine.change_plan import change_plan
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.workload.backup import without_backup_vm
from planner.engine.core.workload.vm_origins import new_vm_count
from planner.engine.documents.deal import deal, exclusions
from planner.engine.documents.deal.covers import kinds_of, listed_kind
from planner.engine.documents.deal.kinds import PARTS, PURCHASES
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.materials import OWNED, Material
from planner.engine.offers.schema import Offer, SidePurchase


@once_per_plan
def needed_lines(plan: Plan) -> Mapping[SidePurchase, list[Material]]:
    """Return the lines to order that have no piece, by their kind."""
    lines = (line for line in deal(plan) if line.group != OWNED)
    return by_key((line.supplies, line) for line in lines if line.supplies)


@once_per_plan
def needed_purchases(plan: Plan) -> Mapping[SidePurchase, int]:
    """Return the quantity of each kind that an option needs, including the work that it sells."""
    counts: Counter[SidePurchase] = Counter()
    for kind, lines in needed_lines(plan).items():
        # A part whose quantity is open still needs a price.
        counts[kind] = sum(line.quantity or (kind in PARTS) for line in lines)
    if plan.is_existing and not plan.is_change:
        del counts["cables"], counts["replication_license"]
    counts["migration_storage"] = 1 if exclusions.migration_storage(plan) else 0
    if counts["recovery_host"] and not plan.is_change:  # A change has a task for it.
        counts["recovery_setup"] = 1
    counts["new_vms"] = sum(_new_vms_without_task(cluster) for _, cluster in clusters_of(plan))
    return {kind: counts[kind] for kind in PURCHASES if counts[kind]}


def _new_vms_without_task(plan: Plan) -> int:
    """Count the new VMs, unless a change in place already bills them as a manual task."""
    count = new_vm_count(without_backup_vm(plan))
    is_in_place = count and plan.is_change and not change_plan(plan).new_cluster
    return 0 if is_in_place else count


def unpriced_purchases(offer: Offer, key: str, plan: Plan) -> dict[SidePurchase, int]:
    """Return the quantities on the order list that the price of option ``key`` leaves out."""
    lines = (line for line in offer.prices or () if line.quantity.get(key) and not line.optional)
    priced = {kind for line in lines for kind in kinds_of(line)}
    return {kind: count for kind, count in needed_purchases(plan).items() if kind not in priced}


def miscounted_purchases(offer: Offer, key: str, plan: Plan) -> Iterator[tuple[str, int]]:
    """Yield the line's name and the planned quantity wherever the quoted quantity differs.

    Lines in a different unit, such as a set of cables, cannot be compared with the plan.
    """
    needed = needed_purchases(plan)
    offered = [line for line in offer.prices or () if line.quantity.get(key)]
    for kind, purchase in PURCHASES.items():
        if kind == "domain_controller" and not plan.is_change:
            continue  # A new cluster's plan does not say whether the client already has one.
        if purchase.is_entered and kind not in needed:
            continue
        if purchase.unit == "CAL":
            lines = [line for line in offered if listed_kind(line) == kind]
            lines = [line for line in lines if line.unit in (None, "CAL", "user", "device")]
        else:
            lines = [
                line for line in offered if (line.supplies, line.unit) == (kind, purchase.unit)
            ]
        if lines and sum(line.quantity[key] for line in lines) != needed.get(kind, 0):
            yield lines[0].name, needed.get(kind, 0)
    # A line that merely mentions cables ends their exclusion too. A single one may be a whole set.
    cables = [line for line in offered if "cables" in kinds_of(line)]
    is_short = 1 < sum(line.quantity[key] for line in cables) < needed.get("cables", 0)
    if is_short and not any(line.supplies or line.piece for line in cables):
        yield cables[0].name, needed["cables"]
