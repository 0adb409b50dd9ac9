"""Provides the client's link to a proposal, and selects the version that a link shows."""

import datetime

from django.db import transaction
from django.db.models import Q, QuerySet
from django.utils import timezone

from planner.engine.offers import offer_json
from planner.engine.offers.schedule import calendar
from planner.models import Plan as PlanRow, Release, ShareLink, User
from planner.services.clients.client_change import since_client_change
from planner.services.dates import date_text
from planner.services.links.sharing import EXTENSION, MAX_VALIDITY, create_link, record_link_event
from planner.services.projects.orders import Versions, current_versions


def client_links(row: PlanRow) -> QuerySet[ShareLink]:
    """Return the working links that show a project's newest proposal, the longest-lived first."""
    links = ShareLink.objects.open().filter(plan=row, shows=ShareLink.Shows.PROPOSAL, release=None)
    return links.select_related("plan__team").order_by("-expires_at", "pk")


@transaction.atomic
def ensure_client_link(*, release: Release, by: User) -> ShareLink:
    """Return the link at which the client reads a proposal, creating it if there is none.

    The link is extended if it would expire before the proposal, or the order's new dates, do.
    Raise ``TooManyLinksError`` as ``create_link`` does.
    """
    rows = PlanRow.objects.select_related("team").select_for_update(of=("self",))
    row = rows.get(pk=release.plan_id)
    today = timezone.localdate()
    until = max(release.valid_until or today, today)
    ordered = versions_of(row).ordered
    if ordered and (sent := ordered.sent_dates.first()):
        until = max(until, calendar(offer_json.loads(sent.document)).end)
    link_lifetime = min(until - today + EXTENSION, MAX_VALIDITY)
    link = client_links(row).first()
    if link is None:
        link, _ = create_link(
            row=row,
            by=by,
            label=(row.client_name or "Client")[:100],
            days=link_lifetime.days,
            shows=ShareLink.Shows.PROPOSAL,
            follows_releases=True,
        )
    elif timezone.localdate(link.expires_at) <= until:
        link.expires_at = max(link.expires_at, timezone.now() + link_lifetime)
        link.save(update_fields=["expires_at"])
        text = f"extended the link \u201c{link}\u201d until {date_text(link.expires_at)}"
        record_link_event(link, "extended", text, by=by)
    return link


def proposals_of(row: PlanRow) -> QuerySet[Release]:
    """Return a plan's released proposals for its current client, newest first."""
    return since_client_change(row.releases.with_prices().order_by("-released_at"), row)


def versions_of(row: PlanRow) -> Versions:
    """Return the ordered and the open version of a project's proposal."""
    return current_versions(list(proposals_of(row.proposal_plan).select_related("order")))


def proposal_for_link(link: ShareLink, as_of: datetime.datetime | None = None) -> Release | None:
    """Return the proposal release that a link shows: a fixed one, or the newest not withdrawn.

    If the last order has ended, its version says so. With ``as_of``, return the release that the
    link showed at that time.
    """
    if link.release:
        return link.release
    proposals = proposals_of(link.plan)
    if as_of is None:
        relevant = proposals.filter(Q(withdrawn_at=None) | Q(order__isnull=False))
        return versions_of(link.plan).latest or relevant.first() or proposals.first()
    proposals = proposals.filter(released_at__lte=as_of)
    return (
        proposals.filter(Q(withdrawn_at=None) | Q(withdrawn_at__gt=as_of)).first()
        or proposals.first()
    )
