"""Suggests the phases of a new offer, and finds an earlier offer to compare its workdays with."""

import math
from collections.abc import Mapping
from dataclasses import replace
from typing import NamedTuple

from django.db.models import QuerySet

from planner.engine.core.plan import Plan
from planner.engine.documents.proposal.change_days import (
    suggested_phases,
)
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.phases import (
    are_changes,
    default_phases,
    job_kind,
    with_vm_phase,
)
from planner.engine.offers.schedule import with_default_weeks
from planner.engine.offers.schema import (
    Migration,
    Offer,
    Phase,
)
from planner.engine.offers.stored_texts import clause_of, phase_clause
from planner.models import (
    Offer as StoredOffer,
    Plan as PlanRow,
    Team,
)
from planner.services.offers.options import offers_plan, plan_for_offer
from planner.services.offers.storing import read_offer

EARLIER_PROPOSAL = "Earlier proposal"  # the source of copied workdays or prices
MAX_OFFERS_FOR_DAYS = 10  # recent offers that are searched for a project of similar size
VMS_PER_NODE_OF_WORK = 10  # this many VMs are taken to need as much work as one node


class _ProjectSize(NamedTuple):
    nodes: int
    vms: int

    @property
    def effort(self) -> float:
        """Return a rough measure of the work, for comparison with another project."""
        return max(1, self.nodes + self.vms / VMS_PER_NODE_OF_WORK)


class EarlierJob(NamedTuple):
    offer: Offer
    size: _ProjectSize

    def days_for(self, phase: Phase) -> float | None:
        earlier_phase = _find_phase(self.offer, phase)
        return earlier_phase.days.get(self.offer.best) if earlier_phase else None


def estimate_phases(
    plans: Mapping[str, Plan], migration: Migration | None, last_offer: Offer
) -> tuple[Phase, ...]:
    """Return the default phases. Only a change starts with days, which come from its tasks."""
    if are_changes(plans):
        return suggested_phases(plans)
    empty = Offer(migration=migration)
    phases = with_vm_phase(default_phases(empty, plans), empty, plans)
    phases = tuple(_with_delivery_time(phase, last_offer) for phase in phases)
    return with_default_weeks(phases, next(iter(plans.values())))


def _with_delivery_time(phase: Phase, last_offer: Offer) -> Phase:
    """Take over the last delivery time, which depends on the suppliers and not on the project."""
    earlier_phase = _find_phase(last_offer, phase) if phase.is_for("delivery") else None
    # Parts for a running cluster arrive sooner than a whole platform.
    if earlier_phase is None or clause_of(earlier_phase.result) is Clause.PARTS_DELIVERED:
        return phase
    return replace(phase, weeks=earlier_phase.weeks)


def _find_phase(offer: Offer, phase: Phase) -> Phase | None:
    clauses = {clause_of(phase.name), clause_of(phase.result)} - {None}
    for candidate in offer.phases or ():
        if phase_clause(candidate) in clauses:
            return candidate
    return None


def comparable_job(row: PlanRow, offer: Offer, plans: Mapping[str, Plan]) -> EarlierJob | None:
    """Return the team's recent offer for this kind of job that is closest in size, if any."""
    if are_changes(plans):  # They differ too much to compare.
        return None
    kind = job_kind(offer, plans)
    others = recent_offers(row.team).exclude(project=row.project_id)
    jobs = []
    for stored in others.select_related("project__first_plan")[:MAX_OFFERS_FOR_DAYS]:
        earlier = read_offer(stored)
        if not any(phase.days.get(earlier.best) for phase in earlier.phases or ()):
            continue
        if stored.plan.is_today and not offers_plan(earlier, stored.plan):
            continue  # It is for changes to that cluster.
        earlier_plan = plan_for_offer(stored.plan)
        if job_kind(earlier, {earlier.best: earlier_plan}) == kind:
            jobs.append(EarlierJob(earlier, _project_size(earlier_plan)))
    effort = _project_size(plans[offer.best]).effort
    # The logarithm makes half the size and twice the size equally close.
    return min(jobs, key=lambda job: abs(math.log(effort / job.size.effort)), default=None)


def _project_size(plan: Plan) -> _ProjectSize:
    clusters = [cluster for _, cluster in clusters_of(plan)]
    return _ProjectSize(
        nodes=sum(len(cluster.nodes) for cluster in clusters),
        vms=sum(vm.count for cluster in clusters for vm in cluster.vms),
    )


def recent_offers(team: Team) -> QuerySet[StoredOffer]:
    stored = StoredOffer.objects.filter(project__first_plan__in=team.plans.filter(deleted_at=None))
    return stored.order_by("-changed_at")
