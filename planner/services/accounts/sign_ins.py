"""Logs successful and failed sign-ins to the server log and to the team's owner-only activity.

Anyone can cause failed sign-ins, so the activity only gets one event for a series of them. Email
addresses without an account are not logged, because people type passwords into the wrong field.
"""

import logging

from django.core.cache import cache

from planner.models import PublicLink, User
from planner.services.teams.audit import record_for_owners

FAILURE_THRESHOLD = 5
FAILURE_WINDOW_S = 24 * 3600

log = logging.getLogger(__name__)


def record_sign_in(user: User, *, way: str, address: str) -> None:
    """Log a successful sign-in, including the number of failed attempts before it.

    ``way`` is the sign-in method, such as "passkey", and ``address`` is the client's IP address.
    """
    log.info("Signed in: %s using %s from %s", user.email, way, address)
    failures = cache.get(_failures_key(user), 0)
    cache.delete(_failures_key(user))
    after = f" after {failures} failed attempt{'s' if failures > 1 else ''}" if failures else ""
    record_for_owners(user, kind="session.signed-in", text=f"signed in{after}", by=user)


def record_failed_sign_in(user: User | None, *, way: str, address: str) -> None:
    """Log a failed sign-in with the method ``way`` from the IP address ``address``.

    ``user`` is None if the email address has no account. At ``FAILURE_THRESHOLD``, one event is
    added to the activity log that team owners see.
    """
    name = user.email if user else "unknown account"
    log.warning("Sign-in failed: %s using %s from %s", name, way, address)
    if user is None:
        return
    cache.add(_failures_key(user), 0, FAILURE_WINDOW_S)
    if cache.incr(_failures_key(user)) == FAILURE_THRESHOLD:
        event_text = f"failed to sign in as {user} {FAILURE_THRESHOLD} times"
        record_for_owners(user, kind="session.failed", text=event_text, who="Someone")


def log_unverified_email(*, way: str, address: str) -> None:
    """Log a sign-in for which the identity provider vouched for no email address."""
    log.warning(
        "Sign-in failed: no verified email address (see OIDC_ADDRESSES_ARE_VERIFIED) using %s "
        "from %s",
        way,
        address,
    )


def log_failed_reauthentication(email: str, *, way: str, address: str) -> None:
    """Log that a signed-in user failed to reauthenticate, to the server log only.

    ``way`` is the authentication method, and ``address`` is the client's IP address.
    """
    log.warning("Reauthentication failed: %s using %s from %s", email, way, address)


def log_rate_limited_sign_in(*, address: str) -> None:
    """Log a sign-in attempt that was rejected by the rate limit without being checked."""
    log.warning("Sign-in refused after too many attempts from %s", address)


def token_refused(*, address: str) -> None:
    """Log an API request with an invalid, revoked or expired token."""
    log.warning("API token refused from %s", address)


def link_password_refused(link: PublicLink, *, address: str) -> None:
    """Log a link password that was wrong or was rejected by the rate limit."""
    log.warning("Password for link %s refused from %s", link.pk, address)


def _failures_key(user: User) -> str:
    return f"failed-sign-ins:{user.pk}"
