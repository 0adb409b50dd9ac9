"""Delivers signed webhook events to allowlisted hosts, without following redirects."""

import datetime
import hashlib
import hmac
import json
import logging
from http.client import HTTPException
from ssl import SSLCertVerificationError
from textwrap import shorten
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import HTTPRedirectHandler, ProxyHandler, Request, build_opener

from django.conf import settings
from django.utils import timezone
from django.utils.encoding import iri_to_uri

from planner import __version__
from planner.models import Plan as PlanRow, Team, User, Webhook, WebhookDelivery
from planner.services.background.jobs import Claim, JobError
from planner.services.encryption import DecryptionError, decrypt, encrypt
from planner.services.teams import audit
from planner.services.tokens import new_token

log = logging.getLogger(__name__)

TIMEOUT_S = 10
MAX_CAUSE_LENGTH = 150  # some error messages quote the receiver's response
DELIVERY_RETENTION = datetime.timedelta(days=14)
MAX_WEBHOOKS = 10  # per team; the worker sends every event to each of them
SIGNATURE = "X-Clusterwright-Signature"
SAVED = "plan.saved"
RELEASED = "plan.released"
ANSWERED = "questions.answered"
CLUSTER_READ = "cluster.read"


class HostNotAllowedError(ValueError):
    """Raised when a webhook URL is not HTTPS or its host is not in ``WEBHOOK_HOSTS``."""


class TooManyWebhooksError(ValueError):
    """Raised when a team already has the maximum number of webhooks."""


class _NoRedirects(HTTPRedirectHandler):
    """Blocks redirects, so that an allowed host cannot forward a request to another host."""

    def redirect_request(self, *args: Any, **options: Any) -> None:
        return


def check_address(url: str) -> None:
    """Raise ``HostNotAllowedError`` unless the URL is HTTPS and its host and port are allowed.

    Allowed hosts are listed in ``WEBHOOK_HOSTS``. Only localhost may use plain HTTP.
    """
    parts = urlsplit(url)
    is_local = parts.hostname in ("localhost", "127.0.0.1", "::1")
    if parts.scheme != "https" and not (is_local and parts.scheme == "http"):
        raise HostNotAllowedError("The URL must begin with https://.")
    if parts.netloc.lower() not in settings.WEBHOOK_HOSTS:
        raise HostNotAllowedError(
            f"{parts.netloc} is not an allowed host. Ask your administrator to add it to "
            "WEBHOOK_HOSTS."
        )


def create_webhook(*, team: Team, url: str, by: User) -> tuple[Webhook, str]:
    """Create a webhook and return it with its signing secret, which is only shown once."""
    check_address(url)
    if team.webhooks.count() >= MAX_WEBHOOKS:
        raise TooManyWebhooksError(
            f"A team can have up to {MAX_WEBHOOKS} webhooks. Remove an existing webhook before "
            "you add another."
        )
    secret = new_token()
    row = Webhook.objects.create(team=team, url=url, secret=encrypt(secret), created_by=by)
    audit.record(team=team, kind="webhook.created", text=f"added the webhook {url}", by=by)
    return row, secret


def remove_webhook(*, webhook: Webhook, by: User) -> None:
    event_text = f"removed the webhook {webhook.url}"
    audit.record(team=webhook.team, kind="webhook.removed", text=event_text, by=by)
    webhook.delete()


def suspend_webhooks(**where: Any) -> None:
    Webhook.objects.filter(suspended_at=None, **where).update(suspended_at=timezone.now())


def take_webhook_ownership(*, webhook: Webhook, by: User) -> None:
    Webhook.objects.filter(pk=webhook.pk).update(created_by=by, suspended_at=None)
    event_text = f"took ownership of the webhook {webhook.url}"
    audit.record(team=webhook.team, kind="webhook.kept", text=event_text, by=by)


def announce(event: str, row: PlanRow, **facts: str | int) -> None:
    """Queue a delivery of ``event`` to each webhook of the plan's team.

    The JSON body holds the event name, the time, the plan's code and the extra keys in ``facts``.
    """
    if not settings.WEBHOOK_HOSTS:
        return
    now = timezone.now()
    body = {"event": event, "at": now.isoformat(), "plan": str(row.code), **facts}
    WebhookDelivery.objects.bulk_create(
        WebhookDelivery(webhook=webhook, body=json.dumps(body), asked_at=now)
        for webhook in Webhook.objects.filter(team_id=row.team_id, suspended_at=None)
    )


def deliver(claim: Claim[WebhookDelivery]) -> None:
    """Deliver a webhook event, and retry it for up to a day if the receiver does not accept it."""
    webhook = claim.job.webhook
    if webhook.suspended_at:
        raise JobError("The webhook is suspended.")
    body = claim.job.body.encode()
    try:
        check_address(webhook.url)
        key = decrypt(webhook.secret).encode()
    except (HostNotAllowedError, DecryptionError) as error:
        log.warning("Webhook %d was not called. %s", webhook.pk, error)
        raise JobError(str(error)) from None
    signature = hmac.new(key, body, hashlib.sha256).hexdigest()
    headers = {
        "Content-Type": "application/json",
        "User-Agent": f"Clusterwright/{__version__}",  # Cloudflare blocks urllib's own.
        SIGNATURE: f"sha256={signature}",
    }
    request = Request(iri_to_uri(webhook.url), body, headers)  # noqa: S310 - its scheme was checked
    try:
        build_opener(_NoRedirects, ProxyHandler({})).open(request, timeout=TIMEOUT_S).close()
    except HTTPError as error:
        error.close()
        _retry(claim, f"The endpoint responded with HTTP status {error.code}.")
    except (OSError, HTTPException) as error:
        reason = getattr(error, "reason", error)
        if isinstance(reason, SSLCertVerificationError):
            _retry(claim, f"The endpoint's certificate is not trusted: {reason.verify_message}.")
        else:
            _retry(claim, f"The endpoint did not respond: {reason}.")
    else:
        claim.finish()


def _retry(claim: Claim[WebhookDelivery], cause: str) -> None:
    webhook = claim.job.webhook
    cause = shorten(cause, MAX_CAUSE_LENGTH, placeholder="…")
    # Log only the host, because the rest of a URL is often secret.
    log.warning("Webhook %d to %s: %s", webhook.pk, urlsplit(webhook.url).netloc, cause)
    claim.postpone(cause)


def delete_old_deliveries() -> None:
    """Delete webhook deliveries that finished or failed more than two weeks ago."""
    ended = (WebhookDelivery.State.DONE, WebhookDelivery.State.FAILED)
    before = timezone.now() - DELIVERY_RETENTION
    WebhookDelivery.objects.filter(state__in=ended, ended_at__lte=before).delete()
