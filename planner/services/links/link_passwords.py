"""Sets and checks the passwords of public links, and limits wrong attempts."""

import datetime

from django.contrib.auth.hashers import check_password, make_password
from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.utils import timezone

from planner.models import PublicLink, User
from planner.services.links.sharing import link_queryset, record_link_event

MAX_WRONG_PASSWORDS = 5  # wrong passwords before the link is locked for a while
LOCKOUT = datetime.timedelta(minutes=15)


class TooManyTriesError(Exception):
    """Raised when a link is temporarily locked after too many wrong passwords."""


@transaction.atomic
def set_link_password(*, link: PublicLink, password: str, by: User) -> None:
    """Set or remove a link's password. Visitors who entered the old one must enter the new one."""
    hashed = make_password(password) if password else ""
    link_queryset(link).update(password=hashed, wrong_tries=0, tried_at=None)
    action = "changed the password for" if password else "removed the password from"
    record_link_event(link, "password", f"{action} the link \u201c{link}\u201d", by=by)


def is_link_password(link: PublicLink, password: str) -> bool:
    """Return whether a link's password is correct, or raise ``TooManyTriesError`` if locked.

    Each attempt is counted before it is checked, so parallel attempts cannot bypass the limit.
    """
    now = timezone.now()
    this_link = link_queryset(link)
    this_link.filter(tried_at__lte=now - LOCKOUT).update(wrong_tries=0, tried_at=None)
    if not _count_attempt(this_link, now):
        raise TooManyTriesError
    if not check_password(password, link.password):
        return False
    this_link.update(wrong_tries=0, tried_at=None)
    return True


def _count_attempt(this_link: QuerySet[PublicLink], now: datetime.datetime) -> bool:
    unlocked_link = this_link.filter(Q(wrong_tries__lt=MAX_WRONG_PASSWORDS))
    return unlocked_link.update(wrong_tries=F("wrong_tries") + 1, tried_at=now) == 1
