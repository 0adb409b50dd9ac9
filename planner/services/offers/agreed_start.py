"""Keeps a project's start from following the calendar once the work is agreed or has begun."""

from dataclasses import replace
from datetime import datetime

from django.db.models import Max, Min, Q
from django.utils import timezone

from planner.models import ClientReply, Plan as PlanRow, Release, StepRecord
from planner.offers import offer_json
from planner.offers.schedule import with_dates
from planner.offers.schema import Offer
from planner.services.clients.client_change import since_client_change
from planner.services.offers.released import offer_in
from planner.services.offers.storing import current_offer
from planner.services.plans.linked_options import codes_by_letter
from planner.services.projects.history import FOR_BUILD
from planner.services.proposal_links import proposals_of


def with_agreed_start(row: PlanRow, offer: Offer) -> Offer:
    """Return a draft with the start that people rely on, unless another was entered since."""
    versions = _versions(row, offer)
    if accepted := _accepted(row, versions):
        start = offer.start_on
        if start is None or start == _entered_start(accepted):
            start = _published_start(accepted) or start
        # The work goes on while the client considers a revision, so its validity is not shortened.
        usual = with_dates(replace(offer, start_on=None), timezone.localdate())
        return replace(offer, start_on=start, valid_until=usual.valid_until)
    if offer.start_on:
        return offer
    begun_at = work_begun_at(row)
    if begun_at is None or (stored := current_offer(row)) is None:
        return offer
    then = with_dates(offer, timezone.localdate(max(begun_at, stored.made_at)))
    return replace(offer, start_on=_published_start(versions[0]) if versions else then.start_on)


def work_begun_at(row: PlanRow) -> datetime | None:
    """Return when progress was first recorded, apart from that of completed changes."""
    records = StepRecord.objects.filter(
        plan__project=row.project_id, plan__completed_in=None, plan__is_today=False
    )
    first: datetime | None = since_client_change(records, row).aggregate(at=Min("added_at"))["at"]
    return first


def revises_accepted_version(row: PlanRow, offer: Offer) -> bool:
    return _accepted(row, _versions(row, offer)) is not None


def _versions(row: PlanRow, offer: Offer) -> list[Release]:
    """Return the published versions, but not those for an assessment or an earlier change."""
    codes = {str(code) for code in codes_by_letter(offer).values() or [row.code]}
    versions = []
    for version in proposals_of(row.proposal_plan).filter(withdrawn_at=None):
        if any(option["code"] in codes for option in version.plans.values()):
            versions.append(version)
    return versions


def _accepted(row: PlanRow, versions: list[Release]) -> Release | None:
    """Return the newest accepted version. The project's status forgets it once it is revised."""
    if not versions:
        return None
    times = Release.objects.filter(plan__project=row.project_id).aggregate(
        online=Max("issued_at", filter=Q(replies__kind=ClientReply.Kind.ACCEPTED)),
        implied=Max("issued_at", filter=Q(status__in=FOR_BUILD, withdrawn_at=None)),
        recorded=Max("plan__project__accepted_at"),
    )
    accepted_at = max(filter(None, times.values()), default=None)
    if accepted_at is None:
        return None
    return next((version for version in versions if version.issued_at <= accepted_at), None)


def _published_start(version: Release) -> str | None:
    offer = offer_in(version)
    return offer.start_on if offer else None


def _entered_start(version: Release) -> str | None:
    """Return the start in the draft that was published, which publishing may have postponed."""
    revision = version.offer_revision
    return offer_json.loads(revision.document).start_on if revision else None
