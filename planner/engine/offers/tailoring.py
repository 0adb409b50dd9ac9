"""Fits an offer's standard texts to its project, so that they promise only what is sold."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace

from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import retired_devices
from planner.engine.core.running.health import serious_faults
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.workload.backup import sells_backup
from planner.engine.offers.clauses import Clause
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.phases import (
    are_changes,
    are_existing,
    is_assessment,
    sells_hardware,
)
from planner.engine.offers.pieces import owned_pieces, pieces
from planner.engine.offers.placeholders import map_standard_texts
from planner.engine.offers.schema import Duties, Offer
from planner.engine.offers.scope import vm_work
from planner.engine.offers.scope_keywords import (
    BUILDING,
    DEPLOYING,
    HANDING_OVER,
    own_texts_settle_migration,
)
from planner.engine.offers.stored_texts import clause_of, phase_clause

Changes = Mapping[Clause, Clause | None]  # None omits the clause

NO_BUILD: Changes = {
    Clause.BUILDS: None,
    Clause.FAILOVER: None,
    Clause.MAINTENANCE: None,
    Clause.PATCHING: None,
    Clause.ACCEPTANCE: Clause.ACCEPTANCE_WITHOUT_TESTS,
}
NO_HANDOVER: Changes = {Clause.HANDS_OVER: None}
NO_MIGRATION: Changes = {
    Clause.MIGRATES: None,
    Clause.TESTS_MIGRATED_VMS: None,
    Clause.BACKS_UP: None,
    Clause.MIGRATION_HOURS: Clause.WORKING_HOURS,
    Clause.GROWTH_PROOF: Clause.FINAL_GROWTH_PROOF,
}
NEW_VMS: Changes = {
    **NO_MIGRATION,
    Clause.MIGRATES: Clause.DEPLOYS,
    Clause.TESTS_MIGRATED_VMS: Clause.TESTS_NEW_VMS,
    Clause.BACKS_UP: Clause.CONFIRMS_VMS,
    Clause.NO_UPGRADES: Clause.NO_APPLICATIONS,
}
NO_VMS: Changes = dict.fromkeys((Clause.DEPLOYS, Clause.TESTS_NEW_VMS, Clause.CONFIRMS_VMS))
EXISTING_CLUSTER: Changes = {
    **NO_BUILD,
    **NO_MIGRATION,
    Clause.GROWTH: None,
    Clause.PREPARES_ROOM: None,
    Clause.VENDORS: None,
    Clause.SERVER_ROOM: None,
    Clause.NO_DISPOSAL: None,
    Clause.BACKS_UP: Clause.BACKS_UP_BEFORE_WORK,
}
CHANGE: Changes = {
    **NO_BUILD,
    **NO_MIGRATION,
    Clause.GROWTH: None,
    Clause.BUILDS: Clause.CHANGES,
    Clause.HANDS_OVER: Clause.UPDATES_DOCUMENTATION,
    Clause.PREPARES_ROOM: Clause.GRANTS_ACCESS,
    Clause.TESTS_MIGRATED_VMS: Clause.TESTS_APPLICATIONS,
    Clause.BACKS_UP: Clause.BACKS_UP_BEFORE_WORK,
    Clause.VENDORS: Clause.CLUSTER_AS_RECORDED,
    Clause.MIGRATION_HOURS: Clause.CHANGE_HOURS,
    Clause.ACCEPTANCE: Clause.ACCEPTANCE_OF_CHANGES,
    Clause.WARRANTY: Clause.WARRANTY_IF_SUPPLIED,
}
NO_DELIVERY: Changes = {
    Clause.SCHEDULE: Clause.SCHEDULE_WITHOUT_DELIVERY,
    Clause.WARRANTY: Clause.WARRANTY_FOR_WORK,
}
AM_PM: Changes = {
    Clause.WORKING_HOURS: Clause.WORKING_HOURS_AM_PM,
    Clause.MIGRATION_HOURS: Clause.MIGRATION_HOURS_AM_PM,
    Clause.CHANGE_HOURS: Clause.CHANGE_HOURS_AM_PM,
}
ASSESSMENT: Changes = {
    **EXISTING_CLUSTER,
    Clause.SUPPLIES: None,
    Clause.BUILDS: Clause.ASSESSES,
    Clause.HANDS_OVER: Clause.REPORTS,
    Clause.PREPARES_ROOM: Clause.GRANTS_ACCESS,
    Clause.BACKS_UP: None,
    Clause.SIZED: None,
    Clause.NO_UPGRADES: Clause.NO_REMEDIATION,
    Clause.NO_BACKUP: None,
}
SOME_HARDWARE_OWNED: Changes = {
    Clause.WARRANTY: Clause.WARRANTY_IF_SUPPLIED,
    Clause.MIGRATES: Clause.MIGRATES_TO_CLUSTER,
    Clause.MIGRATED: Clause.MIGRATED_TO_CLUSTER,
    Clause.DEPLOYS: Clause.DEPLOYS_ON_CLUSTER,
    Clause.DEPLOYED: Clause.DEPLOYED_ON_CLUSTER,
    Clause.VENDORS: Clause.VENDORS_ON_CLUSTER,
}
KEPT_HOSTS: Changes = {  # Nodes join and are tested between the waves.
    Clause.TESTED: Clause.READY_FOR_VMS,
    Clause.MIGRATED_TO_CLUSTER: Clause.MIGRATED_AND_TESTED,
}
ALL_HARDWARE_OWNED: Changes = {
    Clause.SERVER_ROOM: None,
    Clause.NO_DISPOSAL: None,
    Clause.SUPPLIES: Clause.SUPPLIES_LICENSES,
    Clause.PREPARES_ROOM: Clause.PREPARES_HARDWARE,
}


@dataclass(frozen=True, slots=True)
class Tailoring:
    """The changes that a project makes to the standard texts, in the order in which they apply."""

    changes: tuple[Changes, ...]

    def printed(self, text: str) -> str | None:
        """Return a text as the proposal prints it, or None if the proposal omits it."""
        clause = clause_of(text)
        if clause is None:
            return text
        for change in self.changes:
            replacement = change.get(clause, clause)
            if replacement is None:
                return None
            clause = replacement
        return clause.value

    def apply(self, offer: Offer) -> Offer:
        def without_omitted(texts: tuple[str, ...]) -> tuple[str, ...]:
            return tuple(filter(self.printed, texts))

        duties = offer.duties
        if duties:
            duties = Duties(
                provider=without_omitted(duties.provider), client=without_omitted(duties.client)
            )
        # A list that is None has to stay None, because it then gets the default entries.
        offer = replace(
            offer,
            goals=offer.goals and tuple(goal for goal in offer.goals if self.printed(goal.goal)),
            duties=duties,
            terms=offer.terms and tuple(term for term in offer.terms if self.printed(term.text)),
            assumptions=offer.assumptions and without_omitted(offer.assumptions),
            exclusions=offer.exclusions and without_omitted(offer.exclusions),
        )
        return map_standard_texts(offer, lambda _, text: self.printed(text) or text)


def tailoring_for(offer: Offer, plans: Mapping[str, Plan]) -> Tailoring:
    if are_changes(plans):
        changes = [*_changes_for_purchases(offer, plans), CHANGE, *_changes_for_faults(plans)]
    elif is_assessment(offer, plans):
        changes = [NO_DELIVERY, ASSESSMENT]
    else:
        changes = [*_changes_for_work(offer, plans), *_changes_for_hardware(offer, plans)]
    changes += _changes_for_extras(offer, plans)
    if offer.revises_started_work:  # Its schedule no longer depends on the day of the order.
        changes.append({Clause.SCHEDULE: None, Clause.SCHEDULE_WITHOUT_DELIVERY: None})
    if offer.after_hours_rate_cents:
        changes.append({Clause.ADDITIONAL_WORK: Clause.ADDITIONAL_WORK_AT_TWO_RATES})
    else:
        changes.append({Clause.ADDITIONAL_WORK_AT_TWO_RATES: Clause.ADDITIONAL_WORK})
    if offer.labor_unit == "hour":
        changes.append({Clause.ADDITIONAL_WORK: Clause.ADDITIONAL_HOURS})
        changes.append({Clause.ADDITIONAL_WORK_AT_TWO_RATES: Clause.ADDITIONAL_HOURS_AT_TWO_RATES})
    if offer.has_month_first:
        changes.append(AM_PM)
    if offer.is_tax_exempt:
        with_tax = (Clause.FIXED_PRICES, Clause.FIXED_PRICES_WITH_NAMED_TAX)
        changes.append(dict.fromkeys(with_tax, Clause.FIXED_PRICES_WITHOUT_TAX))
    elif offer.tax_name or offer.second_tax_name:
        changes.append({Clause.FIXED_PRICES: Clause.FIXED_PRICES_WITH_NAMED_TAX})
    return Tailoring(tuple(changes))


def tailor(offer: Offer, plans: Mapping[str, Plan]) -> Offer:
    """Return the offer with the standard texts that apply to its plans and its work."""
    tailoring = tailoring_for(offer, plans)
    offer = tailoring.apply(offer)
    if ALL_HARDWARE_OWNED in tailoring.changes or NO_DELIVERY in tailoring.changes:
        offer = replace(offer, hardware_support_years=None, hardware_support_level=None)
    for changes, exclusion in ((NO_MIGRATION, Clause.NO_MIGRATION), (NO_VMS, Clause.NO_VMS)):
        if changes in tailoring.changes and not own_texts_settle_migration(offer):
            exclusions = (exclusion.value, *(offer.exclusions or ()))
            offer = replace(offer, exclusions=tuple(dict.fromkeys(exclusions)))
    return offer


def _changes_for_work(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[Changes]:
    if is_existing := are_existing(plans):
        yield EXISTING_CLUSTER
    elif offer.phases:
        if not BUILDING.is_in(offer):
            yield NO_BUILD
        if not HANDING_OVER.is_in(offer):
            yield NO_HANDOVER
    work = vm_work(offer, plans)
    if work == "deployment":
        yield NEW_VMS
        # A phase in the user's own words may be the one that creates the VMs.
        has_standard_phases = offer.phases and all(map(phase_clause, offer.phases))
        lacks_phase = has_standard_phases and not (is_existing or DEPLOYING.is_in(offer))
        if lacks_phase or offer.declines_new_vms:
            yield NO_VMS
    elif work == "excluded" and not is_existing:
        yield NO_MIGRATION
    elif any(plan.moves_from_hosts for plan in plans.values()):  # Live waves need no window.
        yield {Clause.MIGRATION_HOURS: Clause.CHANGE_HOURS}


def _changes_for_hardware(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[Changes]:
    if not any(owned_pieces(plan) for plan in plans.values()):
        return
    yield SOME_HARDWARE_OWNED
    if any(kept_hosts(cluster) for plan in plans.values() for _, cluster in clusters_of(plan)):
        yield KEPT_HOSTS
    if not sells_hardware(offer, plans):
        yield ALL_HARDWARE_OWNED


def _changes_for_extras(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[Changes]:
    clusters = [cluster for plan in plans.values() for _, cluster in clusters_of(plan)]
    if clusters and all(map(sells_backup, clusters)):
        yield {Clause.NO_BACKUP: None}
    if any(line.group == "yearly" and any(line.quantity.values()) for line in offer.prices or ()):
        yield {Clause.NO_OPERATIONS: Clause.NO_OTHER_OPERATIONS}


def _changes_for_faults(plans: Mapping[str, Plan]) -> Iterator[Changes]:
    if any(plan.baseline and serious_faults(plan.baseline) for plan in plans.values()):
        yield {Clause.CLUSTER_AS_RECORDED: Clause.NO_OTHER_FAULTS}


def _changes_for_purchases(offer: Offer, plans: Mapping[str, Plan]) -> Iterator[Changes]:
    """Yield what follows from the items that a running cluster gains and loses."""
    kinds = {piece.kind for plan in plans.values() for piece in pieces(plan)}
    if not sells_hardware(offer, plans):
        yield NO_DELIVERY
        yield {Clause.SUPPLIES: Clause.SUPPLIES_LICENSES if kinds else None}
    if kinds.isdisjoint(("server", "storage", "switch")):
        yield {Clause.SERVER_ROOM: None}
    if not any(map(retired_devices, plans.values())):
        yield {Clause.NO_DISPOSAL: None}
