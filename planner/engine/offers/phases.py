"""The default phases and payments of an offer, and the kind of job that it is for."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Literal

from planner.engine.core.plan import Plan
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.name_keywords import PhaseKind
from planner.engine.offers.pieces import buys_hardware, pieces
from planner.engine.offers.schema import Offer, Payment, Phase
from planner.engine.offers.scope import is_planned_as_migration, vm_work
from planner.engine.offers.scope_keywords import ASSESSING, BUILDING
from planner.engine.offers.stored_texts import clause_of

JobKind = Literal["assessment", "change", "existing_cluster", "migration", "new_cluster"]


def _phase(name: Clause, result: Clause, *kinds: PhaseKind, weeks: int | None = None) -> Phase:
    return Phase(name=name.value, result=result.value, kinds=kinds, weeks=weeks)


MIGRATION = _phase(Clause.MIGRATION, Clause.MIGRATED, "migration")
DEPLOYMENT = _phase(Clause.DEPLOYMENT, Clause.DEPLOYED)
HANDOVER = _phase(Clause.HANDOVER, Clause.HANDED_OVER)
PHASES = (
    _phase(Clause.DESIGN, Clause.ORDERED),
    _phase(Clause.DELIVERY, Clause.DELIVERED, "delivery", weeks=6),
    _phase(Clause.BUILD, Clause.TESTED, "testing"),
    MIGRATION,
    HANDOVER,
)
PARTS_DELIVERY = _phase(Clause.DELIVERY, Clause.PARTS_DELIVERED, "delivery", weeks=4)
CHANGE_PHASES = (
    _phase(Clause.PREPARATION, Clause.PREPARED),
    PARTS_DELIVERY,
    _phase(Clause.IMPLEMENTATION, Clause.CHANGED),
    HANDOVER,
)
ASSESSMENT_PHASES = (
    _phase(Clause.ASSESSMENT, Clause.ASSESSED),
    _phase(Clause.REVIEW, Clause.REVIEWED),
)
ON_DELIVERY = Payment(percent=100, of="hardware and licences", when=Clause.ON_DELIVERY.value)
PAYMENTS = (
    ON_DELIVERY,
    Payment(percent=40, of="services", when=Clause.AFTER_TESTING.value),
    Payment(percent=60, of="services", when=Clause.ON_ACCEPTANCE.value),
)


def are_existing(plans: Mapping[str, Plan]) -> bool:
    """Return whether every cluster in every option is already running."""
    return all(cluster.is_existing for plan in plans.values() for _, cluster in clusters_of(plan))


def are_changes(plans: Mapping[str, Plan]) -> bool:
    """Return whether the options are about a running cluster, and plan changes to it."""
    return are_existing(plans) and any(plan.is_change for plan in plans.values())


def is_assessment(offer: Offer, plans: Mapping[str, Plan]) -> bool:
    """Return whether the offer is only for examining a running cluster."""
    if not are_existing(plans) or are_changes(plans) or any(map(pieces, plans.values())):
        return False
    is_examined = offer.phases is None or ASSESSING.is_in(offer)
    # An assessment's own phases may speak of tests and configurations without selling that work.
    own_names = (Clause.ASSESSMENT, Clause.REVIEW)
    other_phases = (phase for phase in offer.phases or () if clause_of(phase.name) not in own_names)
    builds = BUILDING.is_in(replace(offer, phases=tuple(other_phases)))
    return is_examined and not (builds or sells_hardware(offer, plans))


def sells_hardware(offer: Offer, plans: Mapping[str, Plan]) -> bool:
    """Return whether a plan needs new hardware, or a custom price line lists any."""
    return any(map(buys_hardware, plans.values())) or any(
        price.group == "hardware" and price.piece is None and any(price.quantity.values())
        for price in offer.prices or ()
    )


def is_needed(phase: Phase, offer: Offer, plans: Mapping[str, Plan]) -> bool:
    """Return False for declined work on VMs, and for a change's delivery if nothing is bought."""
    if offer.declines_new_vms and _clauses(phase) == _clauses(DEPLOYMENT):
        return False
    if offer.declines_migration and _clauses(phase) in map(_clauses, (MIGRATION, DEPLOYMENT)):
        return vm_work(offer, plans) == "deployment"
    only_waits = clause_of(phase.result) is Clause.PARTS_DELIVERED and not any(phase.days.values())
    return not only_waits or sells_hardware(offer, plans)


def default_phases(offer: Offer, plans: Mapping[str, Plan]) -> tuple[Phase, ...]:
    if are_changes(plans):
        return CHANGE_PHASES
    if is_assessment(offer, plans):
        return ASSESSMENT_PHASES
    if are_existing(plans):
        return _phase(Clause.IMPLEMENTATION, Clause.IMPLEMENTED), HANDOVER
    has_delivery = any(map(buys_hardware, plans.values()))
    return tuple(phase for phase in PHASES if has_delivery or not phase.is_for("delivery"))


def default_payments(plans: Mapping[str, Plan]) -> tuple[Payment, ...]:
    if are_existing(plans):
        return ON_DELIVERY, Payment(percent=100, of="services", when=Clause.ON_ACCEPTANCE.value)
    return PAYMENTS


def job_kind(offer: Offer, plans: Mapping[str, Plan]) -> JobKind:
    """Return the kind of job that is offered. Only jobs of one kind take comparable work.

    Texts and phases do not make it a migration, because a new offer has none to compare yet.
    """
    if are_changes(plans):
        return "change"
    if are_existing(plans):
        return "assessment" if is_assessment(offer, plans) else "existing_cluster"
    return "migration" if is_planned_as_migration(offer, plans) else "new_cluster"


def lacks_days(phase: Phase, key: str) -> bool:
    """Return whether a phase involves work, but has no days in the option ``key``.

    An entry of 0 days means that the work is free or covered by another price.
    """
    is_waiting = phase.kinds == ("delivery",)
    return not is_waiting and key not in phase.days


def with_vm_phase(
    phases: tuple[Phase, ...], offer: Offer, plans: Mapping[str, Plan]
) -> tuple[Phase, ...]:
    """Return ``phases`` with the default phase for VMs as a migration or as a deployment."""
    creates_vms = vm_work(offer, plans) == "deployment"
    old, new = (MIGRATION, DEPLOYMENT) if creates_vms else (DEPLOYMENT, MIGRATION)
    new_phases = list(phases)
    for index, phase in enumerate(phases):
        if _clauses(phase) == _clauses(old):
            new_phases[index] = replace(phase, name=new.name, result=new.result, kinds=new.kinds)
    return tuple(new_phases)


def _clauses(phase: Phase) -> tuple[Clause | None, Clause | None]:
    return clause_of(phase.name), clause_of(phase.result)
