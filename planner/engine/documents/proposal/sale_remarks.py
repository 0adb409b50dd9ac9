"""Tells the consultant where the prices sell more, less or something else than is promised."""

import re
from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.backup import (
    Protection,
    backup_vm,
    may_sell_backup,
    protection_of,
    sells_backup,
    sold_protection,
)
from planner.engine.documents.deal.covers import listed_kind
from planner.engine.documents.deal.kinds import PURCHASES, SOFTWARE
from planner.engine.documents.deal.needs import needed_lines
from planner.engine.documents.deal.price_lines import is_counted
from planner.engine.documents.deal.products import product_name
from planner.engine.documents.deal.software import software_lines
from planner.engine.documents.proposal.english.words import options_named
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.other_servers import SERVER_ROLES
from planner.engine.offers.schema import Offer, Phase, SidePurchase
from planner.engine.offers.scope_keywords import BUILDING, DEPLOYING, HANDING_OVER, MIGRATING, Work
from planner.engine.offers.stored_texts import clause_of

CLIENTS_BACKUP = (
    "the plan leaves the backup to the client. If you set it up, select “We supply it” on the "
    "Workload step"
)
SINGLE_BACKUP = (
    "the plan has no second copy. If you set it up, fill in “Second copy at” on the Workload step"
)
# The phases for which the standard texts promise something
PROMISED: dict[Clause | None, Work] = {
    Clause.BUILD: BUILDING,
    Clause.IMPLEMENTATION: BUILDING,
    Clause.MIGRATION: MIGRATING,
    Clause.DEPLOYMENT: DEPLOYING,
    Clause.HANDOVER: HANDING_OVER,
}


def unbilled_work_remarks(proposal: Proposal) -> Iterator[str]:
    offer = proposal.offer
    for phase in offer.phases or ():
        if keys := [key for key in offer.keys if _is_unbilled(offer, phase, key)]:
            options = f" in {options_named(keys)}" if len(keys) < len(offer.keys) else ""
            yield f"The phase “{phase.name}” is promised{options}, but not billed"


def _is_unbilled(offer: Offer, phase: Phase, key: str) -> bool:
    """Return whether a phase has 0 days, and no fixed price or service seems to cover it."""
    work = PROMISED.get(clause_of(phase.name))
    if work is None or phase.days.get(key) != 0 or phase.follows_plan:
        return False
    if not any(other.days.get(key) for other in offer.phases or ()):
        return False
    services = (line for line in offer.prices or () if line.group == "services")
    names = (line.name for line in services if line.quantity.get(key) and not line.is_side_work)
    return not any(re.search(work.keywords, name, re.IGNORECASE) for name in names)


def recurring_quantity_remarks(offer: Offer) -> Iterator[str]:
    """Point out a recurring line whose quantity seems to be the term of its contract."""
    for line in offer.prices or ():
        period, cost = ("month", "a monthly") if line.period else ("year", "an annual")
        has_several = any(count > 1 for count in line.quantity.values())
        if line.group == "yearly" and line.unit == period and has_several:
            yield (
                f"The whole amount for “{line.name}” is {cost} cost. If its quantity is a number "
                f"of {period}s, change it to 1"
            )


def unplanned_purchase_remarks(proposal: Proposal) -> Iterator[str]:
    """Point out what is sold or answered, but what the plans do not yet provide for."""
    clusters = [cluster for plan in proposal.plans.values() for _, cluster in clusters_of(plan)]
    if any(map(may_sell_backup, clusters)) and not any(map(sells_backup, clusters)):
        yield from _unplanned(proposal.offer, "backup_server", CLIENTS_BACKUP)
    elif any(map(sells_backup, clusters)):
        if not any(sold_protection(cluster).copy_site for cluster in clusters):
            yield from _unplanned(proposal.offer, "backup_copy", SINGLE_BACKUP)
        if any(sold_protection(plan).needs_vm and not backup_vm(plan) for plan in clusters):
            yield (
                "The immutable backup server cannot run the backup software. Add a VM for it, and "
                "select that under “Backup and operations”"
            )
    if any(map(_extends_running_backup, clusters)):
        yield (
            "The backup already runs, so nothing is counted for its second copy or immutability. "
            "Add line items for the server and the work"
        )
    yield from _mismatched_products(proposal)
    lines = (line for cluster in clusters for line in software_lines(cluster))
    if any(line.quantity is None for line in lines):
        yield "SQL Server is not counted. Enter its VMs on the Nodes step, and their vCPUs"


def _extends_running_backup(plan: Plan) -> bool:
    if plan.baseline is None or may_sell_backup(plan):
        return False
    return protection_of(plan) not in (protection_of(plan.baseline), Protection())


def _mismatched_products(proposal: Proposal) -> Iterator[str]:
    for line in filter(is_counted, proposal.offer.prices or ()):
        kind = line.supplies
        if kind in SERVER_ROLES and line.quantity and line.priced_for is None:
            needed = product_name(kind, [proposal.plans[key] for key in line.quantity])
            yield f"The design now needs “{needed}”. Remove “{line.name}”, and price it again"
    for kind in SOFTWARE:
        products = (needed_lines(plan).get(kind, ()) for plan in proposal.plans.values())
        if any(len({line.item for line in lines}) > 1 for lines in products):
            yield (
                f"The clusters need different kinds of {PURCHASES[kind].name}, which share one "
                "price. Replace that line with your own line items"
            )


def _unplanned(offer: Offer, kind: SidePurchase, remark: str) -> Iterator[str]:
    lines = (line for line in offer.prices or () if line.group == "hardware" and not line.optional)
    own_lines = (line for line in lines if not line.counts and listed_kind(line) == kind)
    if names := and_list(f"“{line.name}”" for line in own_lines):
        yield f"The prices list {names}, but {remark}"
