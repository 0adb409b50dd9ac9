"""The ``Proposal`` class, which combines a completed offer with facts about its plans."""

import datetime
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property

from planner.engine.analysis.requirements import Answer, AnsweredRequirement
from planner.engine.core.dates.lifecycle import SUPPORT
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.plan import Plan
from planner.engine.core.workload.shared_requirements import with_own_evidence
from planner.engine.documents.proposal.build_days import with_current_estimate
from planner.engine.documents.proposal.change_days import (
    suggested_phases,
    with_after_hours_days,
    with_current_days,
)
from planner.engine.documents.proposal.dated_work import OptionWork, open_days
from planner.engine.documents.proposal.facts import Facts
from planner.engine.documents.proposal.hardware_prices import plan_prices, with_pieces
from planner.engine.documents.proposal.standard_texts import StandardTexts
from planner.engine.documents.proposal.wave_summary import waves_digest
from planner.engine.offers.clauses import Clause
from planner.engine.offers.open_prices import OpenPrice
from planner.engine.offers.phases import (
    are_changes,
    default_payments,
    default_phases,
    is_assessment,
    is_needed,
    with_vm_phase,
)
from planner.engine.offers.prices import has_monthly_lines, total
from planner.engine.offers.published import OfferedWork
from planner.engine.offers.schedule import (
    Calendar,
    PlannedPhase,
    calendar,
    with_dates,
    with_default_weeks,
)
from planner.engine.offers.schema import Offer, Option, Situation
from planner.engine.offers.stored_texts import clause_of
from planner.engine.offers.task_dates import task_dates
from planner.engine.rules import Report
from planner.engine.rules.requirements import answer_requirements
from planner.engine.schema import Requirement


def complete_offer(
    offer: Offer, plans: Mapping[str, Plan], today: datetime.date, texts: StandardTexts
) -> Offer:
    """Fill in an offer's missing options, dates, prices, phases and payments with defaults."""
    if offer.prices is None:
        offer = replace(offer, prices=plan_prices(plans, texts))
    if offer.migration and offer.declines_migration:
        offer = replace(offer, migration=replace(offer.migration, waves=()))
    dates = earliest_dates(offer, plans, today)
    offer = with_schedule(offer, plans, today)
    offer = replace(
        with_pieces(offer, plans, texts),
        reference=offer.reference or plans[offer.best].client.reference,
        edition=2,
        options=offer.options or (Option(key=offer.best),),
        situation=_with_support_end(offer.situation),
        phases=with_current_days(offer.phases or (), plans),
        payments=default_payments(plans) if offer.payments is None else offer.payments,
    )
    return with_after_hours_days(offer, plans, dates)


def with_schedule(offer: Offer, plans: Mapping[str, Plan], today: datetime.date) -> Offer:
    """Return the offer with its start, and with the phases that apply to its plans."""
    has_service_fees = any(
        line.group == "services" and not (line.is_extra or line.is_side_work)
        for line in offer.prices or ()
    )
    if offer.phases is None and are_changes(plans) and not has_service_fees:
        phases = suggested_phases(plans)
    elif offer.phases is None:
        phases = with_vm_phase(default_phases(offer, plans), offer, plans)
        phases = with_default_weeks(phases, plans[offer.best])
    else:
        phases = with_vm_phase(offer.phases, offer, plans)
        phases = tuple(with_current_estimate(phase, plans) for phase in phases)
    needed = tuple(phase for phase in phases if is_needed(phase, offer, plans))
    return replace(with_dates(offer, today), phases=needed)


def earliest_dates(offer: Offer, plans: Mapping[str, Plan], today: datetime.date) -> ProjectDates:
    """Return the days that the tasks follow if an offer is published today."""
    return task_dates(with_schedule(offer, plans, today), open_days(plans))


def _with_support_end(situation: Situation | None) -> Situation | None:
    """Fill in the end-of-support date of the existing servers from their Windows version."""
    if situation is None or situation.support_ends_on or not situation.windows_server:
        return situation
    entered_version = (
        situation.windows_server.casefold().replace(" ", "").removeprefix("windowsserver")
    )
    dates = next((dates for version, dates in SUPPORT.items() if version == entered_version), None)
    return replace(situation, support_ends_on=dates.extended) if dates else situation


@dataclass(frozen=True)
class Proposal:
    """The data for a client proposal: an offer with its defaults filled in, and plan figures.

    ``facts`` maps each option's key to the figures about its plan. ``open`` lists the items that
    have no price in the offer. ``changed`` lists quantities that differ from the plans but do not
    make a total incomplete. A draft has the dated tasks of its options in ``work``.
    """

    offer: Offer
    facts: Mapping[str, Facts]
    open: tuple[OpenPrice, ...] = ()
    changed: tuple[OpenPrice, ...] = ()
    is_published: bool = False
    task_dates: ProjectDates | None = None
    work: Mapping[str, OptionWork] = field(default_factory=dict)

    @property
    def best(self) -> Facts:
        """Return the facts for the recommended option."""
        return self.facts[self.offer.best]

    @property
    def plans(self) -> dict[str, Plan]:
        return {key: facts.plan for key, facts in self.facts.items()}

    @property
    def is_change(self) -> bool:
        """Return whether the recommended option changes a running cluster."""
        return bool(self.facts) and self.best.plan.is_change

    @property
    def lacks_published_texts(self) -> bool:
        """Return whether this is a version that Clusterwright 1.3.0 or earlier published."""
        return self.is_published and self.offer.published is None

    @property
    def has_former_layout(self) -> bool:
        """Return whether this is a version that Clusterwright 1.4.0 or earlier published."""
        return self.is_published and not (self.offer.published and self.offer.published.task_dates)

    @cached_property
    def is_assessment(self) -> bool:
        # A published version that asks for a backup was offered as work, whatever its phases say.
        client_duties = self.offer.duties.client if self.offer.duties else ()
        is_work = Clause.BACKS_UP_BEFORE_WORK in map(clause_of, client_duties)
        return bool(self.facts) and not is_work and is_assessment(self.offer, self.plans)

    @cached_property
    def requirements(self) -> tuple[Requirement, ...]:
        """Return the client requirements from the plans of all options, without duplicates.

        Those in the recommended option's plan come first. The lists can differ between plans that
        were loaded from files.
        """
        keys = sorted(self.facts, key=lambda key: key != self.offer.best)
        by_name: dict[str, Requirement] = {}
        for key in keys:
            for requirement in self.facts[key].plan.requirements:
                by_name.setdefault(requirement.name.casefold(), requirement)
        return tuple(by_name.values())

    def answers(self, key: str) -> tuple[AnsweredRequirement, ...]:
        """Return each client requirement with the result of checking the option ``key`` for it.

        If the option has several clusters, each requirement gets the worst result among them.
        """
        per_cluster = [self._answers(cluster.report) for _, cluster in self.facts[key].clusters]
        per_requirement = zip(*per_cluster, strict=True)
        return tuple(min(answers, key=_unmet_first) for answers in per_requirement)

    def _answers(self, report: Report) -> tuple[AnsweredRequirement, ...]:
        """Return each client requirement with its result for the plan checked in ``report``.

        The requirements come from all options. If a user manually recorded whether a requirement is
        met, that applies only to the plan in which it was recorded.
        """
        answers = answer_requirements(
            report, with_own_evidence(self.requirements, report.plan.requirements)
        )
        return answers if self.best.describes_extras else tuple(map(_without_assumption, answers))

    @property
    def client(self) -> str:
        """Return the client's name, or "" if the plan does not have one."""
        return self.best.plan.client.name or ""

    @cached_property
    def calendar(self) -> Calendar:
        """Return the project schedule, from the client's decision to completion."""
        return calendar(self.offer)

    @cached_property
    def waves_digest(self) -> str:
        """Return the value with which the author confirms a draft's waves, or "" for none."""
        return waves_digest(self.work)

    @property
    def has_confirmed_waves(self) -> bool:
        return self.offer.confirmed_waves == self.waves_digest

    @cached_property
    def worded_work(self) -> dict[str, OfferedWork]:
        """Return the cache for each option's worded tasks, which many chapters need."""
        return {}

    @property
    def phases(self) -> tuple[PlannedPhase, ...]:
        return self.calendar.phases

    @property
    def valid_until(self) -> datetime.date:
        """Return the last day on which the client can place the order."""
        return self.calendar.decide_by

    @cached_property
    def totals(self) -> dict[str, int | None]:
        """Return each option's total in cents, or None for a total that is incomplete."""
        return {key: total(self.offer, key) for key in self.offer.keys}


def _without_assumption(answered: AnsweredRequirement) -> AnsweredRequirement:
    """Leave a requirement open if it relies on power feeds, as up to version 1.8.0."""
    if not answered.answer.assumes_power_feeds:
        return answered
    return replace(answered, answer=Answer(None, answered.answer.reason))


def _unmet_first(answered: AnsweredRequirement) -> int:
    """Return a sort key that orders requirements as unmet, then undecided, then met."""
    return (False, None, True).index(answered.answer.is_met)


def lacks_annual_term(offer: Offer) -> bool:
    """Return whether an offer has annual costs that none of its terms covers."""
    user_terms = (term for term in offer.terms or () if not clause_of(term.text))
    texts = " ".join(f"{term.title} {term.text}" for term in user_terms).casefold()
    keywords = ("monthly", "recurring") if has_monthly_lines(offer) else ("annual", "year")
    is_covered = bool(offer.support) or any(keyword in texts for keyword in keywords)
    return not is_covered and any(
        price.group == "yearly" and any(price.quantity.values()) for price in offer.prices or ()
    )
