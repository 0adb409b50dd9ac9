"""Decides what an offer does about the client's VMs."""

from collections.abc import Mapping
from typing import Literal

from planner.engine.core.plan import Plan
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.schema import Offer
from planner.engine.offers.scope_keywords import MIGRATING, names_migration

# "excluded" means that the client has VMs to migrate, but that work is not offered.
VmWork = Literal["migration", "deployment", "excluded"]


def vm_work(offer: Offer, plans: Mapping[str, Plan]) -> VmWork:
    has_vms_to_migrate = is_planned_as_migration(offer, plans)
    if offer.scope is None:
        has_vms_to_migrate = has_vms_to_migrate or names_migration(offer)
        is_offered = bool(offer.migration) or MIGRATING.is_in(offer)
    elif offer.scope.migration is None:
        has_phase = any(phase.is_for("migration") for phase in offer.phases or ())
        is_offered = bool(offer.migration) or has_phase
    else:
        is_offered = offer.scope.migration
        has_vms_to_migrate = has_vms_to_migrate or is_offered
    if not has_vms_to_migrate:
        return "deployment"
    return "migration" if is_offered else "excluded"


def is_planned_as_migration(offer: Offer, plans: Mapping[str, Plan]) -> bool:
    clusters = (cluster for plan in plans.values() for _, cluster in clusters_of(plan))
    return offer.migration is not None or any(
        cluster.is_migration or cluster.moves_from_hosts for cluster in clusters
    )
