"""Finds the inputs of a published proposal, with the dates that the client was sent since."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any

from django.db.models import QuerySet
from django.utils import timezone

from planner.engine.core.plan import Plan
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.offers.schema import Offer
from planner.engine.schema import OwnWork
from planner.models import Plan as PlanRow, Release
from planner.services.offers.released import offer_in
from planner.services.offers.storing import offer_at
from planner.services.plans.stored_plan import load_revision

DATE_FIELDS = ("offered_on", "valid_until", "start_on")
DATES_IN_WORK = ("window", "closed", "holidays", "waves", "brought_forward", "turns")


@dataclass(frozen=True, slots=True)
class PublishedInputs:
    """``entered`` is the offer as it was saved, and ``dates`` are those that publishing set.

    ``plans`` omits those that have not been saved since.
    """

    entered: Offer
    dates: dict[str, Any]
    plans: dict[PlanRow, Plan]
    info: DocumentInfo

    @property
    def offer(self) -> Offer:
        return replace(self.entered, **self.dates)


def published_inputs(version: Release) -> PublishedInputs | None:
    """Return what prints a version again, or None if it cannot be read."""
    stored, revision, new_dates = version.offer, version.offer_revision, version.sent_dates.first()
    told = offer_in(new_dates or version)
    if stored is None or revision is None or told is None:
        return None
    entered = offer_at(stored, revision.number)
    plans = plans_at(version.plan, revision_numbers(version))
    if new_dates:
        entered = with_dates_of(entered, offer_at(stored, new_dates.offer_revision.number))
        later_plans = plans_at(version.plan, new_dates.plans)
        for row, plan in plans.items():
            later = later_plans.get(row) or row.document
            plans[row] = replace(plan, work=_with_days_of(plan.work, later.work))
    issued_on = timezone.localdate(version.released_at).isoformat()  # The oldest versions lack it.
    info = DocumentInfo(**{"made_on": issued_on} | version.frozen)
    dates = {name: getattr(told, name) for name in DATE_FIELDS}
    return PublishedInputs(entered, dates, plans, replace(info, stamp=None, revised=None))


def with_dates_of(offer: Offer, other: Offer) -> Offer:
    """Return an offer with the start, the delivery date and the durations of another."""
    phases = offer.phases
    if phases and other.phases and len(phases) == len(other.phases):
        pairs = zip(phases, other.phases, strict=True)
        phases = tuple(replace(phase, weeks=later.weeks) for phase, later in pairs)
    return replace(offer, start_on=other.start_on, delivery_on=other.delivery_on, phases=phases)


def _with_days_of(work: OwnWork, later: OwnWork) -> OwnWork:
    return replace(work, **{name: getattr(later, name) for name in DATES_IN_WORK})


def revision_numbers(version: Release) -> dict[str, int]:
    """Map the code of each published plan to its revision number."""
    numbers = {}
    for option in version.plans.values():
        for reference in (option, *option.get("clusters", {}).values()):
            numbers[reference["code"]] = reference["revision"]
    return numbers


def project_plans(first: PlanRow) -> QuerySet[PlanRow]:
    return PlanRow.objects.of_project(first).filter(deleted_at=None)


def plans_at(first: PlanRow, numbers: Mapping[str, int]) -> dict[PlanRow, Plan]:
    """Return the project's plans at the revisions that ``numbers`` gives for their codes."""
    plans = {}
    for row in project_plans(first).filter(code__in=numbers):
        number = numbers[str(row.code)]
        if number != row.version and (revision := row.revisions.filter(number=number).first()):
            plans[row] = load_revision(row, revision)
    return plans
