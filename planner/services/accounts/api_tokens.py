"""Creates, verifies and revokes API tokens. A password change revokes all of a user's tokens."""

import datetime

from django.core.cache import cache
from django.db import transaction
from django.utils import timezone

from planner.engine.core.text.formatting import pluralize
from planner.models import ApiToken, Plan as PlanRow, Team, User
from planner.services.outages import if_possible
from planner.services.teams.audit import DOWNLOADED, digest_of, record, record_for_owners
from planner.services.tokens import new_token, token_digest

PREFIX = "cwt_"  # lets secret scanners recognize a leaked token
LAST_USE_PRECISION = datetime.timedelta(minutes=5)

DOWNLOAD_LOG_INTERVAL_S = 24 * 3600


@transaction.atomic
def create_token(*, user: User, name: str, scope: str, days: int) -> tuple[ApiToken, str]:
    """Create an API token that is valid for ``days``, and return (``ApiToken``, secret).

    Only a digest of the secret is stored.
    """
    text = f"{PREFIX}{new_token()}"
    expires_at = timezone.now() + datetime.timedelta(days=days)
    row = ApiToken.objects.create(
        user=user, name=name, scope=scope, token_sha256=token_digest(text), expires_at=expires_at
    )
    event_text = (
        f"created the API token “{name}” ({row.get_scope_display()}, valid for {days} days)"
    )
    record_for_owners(user, kind="token.created", text=event_text, by=user)
    return row, text


@transaction.atomic
def revoke_token(row: ApiToken) -> None:
    row.delete()
    event_text = f"revoked the API token “{row.name}”"
    record_for_owners(row.user, kind="token.revoked", text=event_text, by=row.user)


@transaction.atomic
def end_tokens(user: User, cause: str) -> None:
    """Revoke all of a user's API tokens when their password is changed or removed, and log it.

    Anybody who knew the old password could have created tokens with it. ``cause`` is the reason
    given in the audit log, such as "set a new password".
    """
    count, _ = ApiToken.objects.filter(user=user).delete()
    consequence = f", which revoked {pluralize(count, 'API token')}" if count else ""
    record_for_owners(user, kind="session.password", text=f"{cause}{consequence}", by=user)


def record_token_download(*, token: ApiToken, team: Team, name: str, plan: PlanRow | None) -> None:
    """Log in the team's audit log that the file ``name`` was downloaded with an API token.

    Each token and file is logged at most once a day, because some programs poll every minute.
    """
    event_text = f"downloaded “{name}” using the API token “{token.name}”"
    with if_possible(f"{token.user} {event_text}"):
        download_digest = digest_of([token.pk, team.pk, plan.pk if plan else None, name])
        if cache.add(f"downloaded-{download_digest}", True, DOWNLOAD_LOG_INTERVAL_S):
            record(team=team, kind=DOWNLOADED, text=event_text, by=token.user, plan=plan)


def find_token(text: str) -> ApiToken | None:
    """Return the unexpired token with this secret and note its use, or return None.

    Tokens of suspended users are not returned.
    """
    now = timezone.now()
    row = (
        ApiToken.objects.select_related("user")
        .filter(token_sha256=token_digest(text), expires_at__gt=now, user__is_active=True)
        .first()
    )
    if row is not None and (row.used_at is None or now - row.used_at > LAST_USE_PRECISION):
        ApiToken.objects.filter(pk=row.pk).update(used_at=now)
    return row
