"""Creates, extends and revokes the links that give people without an account access to a plan."""

import datetime

from django.contrib.auth.hashers import make_password
from django.db import transaction
from django.db.models import QuerySet
from django.utils import timezone

from planner.models import Plan as PlanRow, PublicLink, QuestionLink, Release, ShareLink, User
from planner.services.clients.client_change import since_client_change
from planner.services.dates import date_text
from planner.services.encryption import DecryptionError, decrypt, encrypt
from planner.services.teams import audit
from planner.services.teams.link_ownership import suspend_links
from planner.services.tokens import new_token, token_digest

MAX_OPEN = 50  # active links per plan
EXTENSION = datetime.timedelta(days=30)  # time added by each extension
MAX_VALIDITY = datetime.timedelta(days=365)  # maximum validity, counted from now


class TooManyLinksError(Exception):
    """Raised when a plan already has the maximum number of active links."""


class NotOfThisClientError(Exception):
    """Raised when trying to share a revision that was saved for a former client."""


@transaction.atomic
def create_link(
    *,
    row: PlanRow,
    by: User,
    label: str,
    days: int,
    shows: str = ShareLink.Shows.ALL,
    revision: int | None = None,
    release: Release | None = None,
    follows_releases: bool = False,
    password: str = "",
) -> tuple[ShareLink, str]:
    """Create a share link to a plan that is valid for ``days`` days, and return (link, token).

    The link shows a fixed ``revision``, a fixed ``release`` or, with ``follows_releases``, the
    newest release. Otherwise it shows the newest revision. ``shows`` selects the content that
    visitors see.

    Raise ``TooManyLinksError`` if the plan has too many active links, and ``NotOfThisClientError``
    if the revision was saved for a former client.
    """
    if release and release.revision:
        revision = release.revision.number
    shareable = since_client_change(row.revisions.all(), row)
    if revision is not None and not shareable.filter(number=revision).exists():
        raise NotOfThisClientError
    link = ShareLink(
        plan=row,
        label=label,
        shows=shows,
        revision=revision,
        release=release,
        follows_releases=follows_releases,
    )
    token = save_link(link, by=by, days=days, password=password)
    until = date_text(link.expires_at)
    record_link_event(
        link, "made", f"created the link \u201c{label}\u201d, valid until {until}", by=by
    )
    return link, token


def save_link(link: ShareLink | QuestionLink, *, by: User, days: int, password: str) -> str:
    """Save a new share link or client question link, and return the secret token for its URL.

    The link expires after ``days`` days. Raise ``TooManyLinksError`` if the plan has too many
    active links.
    """
    _check_link_limit(link)
    token = new_token()
    link.token_sha256 = token_digest(token)
    link.sealed = encrypt(token)
    link.password = make_password(password) if password else ""
    link.made_by = by
    link.made_at = timezone.now()
    link.expires_at = link.made_at + datetime.timedelta(days=days)
    link.save()
    suspend_links(token_sha256=link.token_sha256)  # if ``by`` has lost their role in the meantime
    return token


def link_token(link: PublicLink) -> str:
    """Return a link's decrypted token for copying its URL again, or "" if it is unavailable."""
    try:
        return decrypt(link.sealed) if link.sealed else ""
    except DecryptionError:
        return ""


def _check_link_limit(link: ShareLink | QuestionLink) -> None:
    if type(link).objects.filter(plan=link.plan).open().count() >= MAX_OPEN:
        raise TooManyLinksError


@transaction.atomic
def extend_link(*, link: ShareLink | QuestionLink, by: User) -> datetime.datetime | None:
    """Extend an active or expired link and return its new expiry time, or None if it is revoked.

    A suspended link stays suspended. Raise ``TooManyLinksError`` if reactivating an expired link
    would exceed the link limit.
    """
    now = timezone.now()
    PlanRow.objects.of_project(link.plan).lock()
    locked_link = type(link).objects.select_for_update().get(pk=link.pk)
    if locked_link.ended_at:
        return None
    if locked_link.expires_at <= now:
        _check_link_limit(locked_link)
    extended_expiry = max(locked_link.expires_at, now) + EXTENSION
    locked_link.expires_at = min(extended_expiry, now + MAX_VALIDITY)
    locked_link.save(update_fields=["expires_at"])
    until = date_text(locked_link.expires_at)
    record_link_event(
        locked_link, "extended", f"extended the link \u201c{locked_link}\u201d until {until}", by=by
    )
    return locked_link.expires_at


@transaction.atomic
def revoke_link(*, link: PublicLink, by: User) -> None:
    PlanRow.objects.of_project(link.plan).lock()
    if link_queryset(link).filter(ended_at=None).update(ended_at=timezone.now(), sealed=""):
        record_link_event(link, "ended", f"revoked the link \u201c{link}\u201d", by=by)


@transaction.atomic
def take_link_ownership(*, link: PublicLink, by: User) -> None:
    """Make the user ``by`` the owner of a suspended public link, so that it works again.

    If the link was created for a former client of the plan, its creation time is reset to now, so
    that it belongs to the current client.
    """
    if link.former_client:
        link_queryset(link).update(made_at=timezone.now(), former_client="")
    link_queryset(link).update(made_by=by, suspended_at=None)
    suspend_links(token_sha256=link.token_sha256)  # if ``by`` has lost their role in the meantime
    record_link_event(link, "kept", f"took ownership of the link \u201c{link}\u201d", by=by)


def record_link_event(link: PublicLink, what: str, text: str, *, by: User | None = None) -> None:
    """Record an audit event about a public link, with ``text`` as its description.

    ``what`` is the last part of the event kind, such as "made". If ``by`` is None, the event is
    attributed to a visitor without an account.
    """
    audit.record(
        team=link.plan.team,
        kind=f"{link.subject}.{what}",
        text=text,
        by=by,
        who="" if by else "Visitor without an account",
        plan=link.plan,
        link=link.pk,
    )


def link_queryset(link: PublicLink) -> QuerySet[PublicLink]:
    """Return a queryset of only this link, for updates that must not overwrite other fields."""
    return type(link)._default_manager.filter(pk=link.pk)
