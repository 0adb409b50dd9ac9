"""Finds the public link that a visitor opened, and keeps track of its views."""

import datetime

from django.db import transaction
from django.db.models import F
from django.utils import timezone

from planner.models import Event, PublicLink, QuestionLink, Release, Role, ShareLink, User
from planner.models.releases import LARGE_OF_RELEASE
from planner.services.links.proposal_links import proposal_for_link, proposals_of
from planner.services.links.sharing import link_queryset, record_link_event
from planner.services.tokens import token_digest


def contact_for(token: str) -> User | None:
    """Return the user to contact about a link that no longer works, or None for unknown tokens.

    This is the link's creator, or a team owner if the creator has left the team.
    """
    for model in (ShareLink, QuestionLink):
        link = model.objects.filter(token_sha256=token_digest(token)).select_related("plan").first()
        if link is not None:
            team_id = link.plan.team_id
            users = User.objects.filter(is_active=True)
            members = users.filter(memberships__team=team_id)
            owners = users.filter(memberships__team=team_id, memberships__role=Role.OWNER)
            return members.filter(pk=link.made_by_id or 0).first() or owners.order_by("pk").first()
    return None


def link_by_token(token: str) -> ShareLink | None:
    """Return the active share link for a token, or None.

    This always runs exactly one query, regardless of why a token is invalid.
    """
    links = ShareLink.objects.open().filter(token_sha256=token_digest(token))
    links = links.select_related("plan__team", "release__revision", "made_by")
    return links.defer(*LARGE_OF_RELEASE).first()


def previously_viewed_proposal(
    link: ShareLink, release: Release
) -> tuple[Release, datetime.datetime] | None:
    """Return which proposal the client last saw through a share link before ``release`` existed.

    The result is a pair of that earlier release and the time of the visit, or None if there is no
    such release.
    """
    visits = Event.objects.filter(
        team=link.plan.team_id,
        plan_code=link.plan.code,
        kind=f"{link.subject}.viewed",
        detail__link=link.pk,
        at__lt=release.released_at,
    )
    viewed_at = visits.order_by("-at").values_list("at", flat=True).first()
    if viewed_at is None:
        return None
    viewed_release = proposal_for_link(link, viewed_at)
    if viewed_release is None or viewed_release == release:
        return None
    return viewed_release, viewed_at


@transaction.atomic
def count_view(link: PublicLink) -> None:
    """Increment a link's view count, and record some views in the audit log.

    The first view of each day is recorded, and so is the first view after a new proposal was
    released.
    """
    locked_link = link_queryset(link).select_for_update()
    last_viewed_at = locked_link.values_list("viewed_at", flat=True).get()
    now = timezone.now()
    link_queryset(link).update(views=F("views") + 1, viewed_at=now)
    event_text = f"opened the link “{link}” for the first time"
    if last_viewed_at is None or timezone.localdate(last_viewed_at) < timezone.localdate(now):
        record_link_event(link, "viewed", f"{event_text} that day")
    elif isinstance(link, ShareLink) and link.shows == ShareLink.Shows.PROPOSAL:
        newest = proposals_of(link.plan).filter(released_at__gt=last_viewed_at).first()
        if newest:
            event_text += f" since {str(newest).lower()} of the proposal was published"
            record_link_event(link, "viewed", event_text)
