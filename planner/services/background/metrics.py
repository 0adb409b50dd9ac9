"""Prometheus metrics for background jobs, workers and email, without any plan or team data."""

import datetime
from collections.abc import Iterator

from django.db.models import Count, Min
from django.utils import timezone

from planner.models import (
    BackgroundJob,
    Export,
    OfferDocument,
    OutgoingEmail,
    VmImportJob,
    WebhookDelivery,
)
from planner.services.background.jobs import State, live_workers

JOBS: dict[str, type[BackgroundJob]] = {
    "build_plan": Export,
    "proposal": OfferDocument,
    "vm_import": VmImportJob,
    "webhook": WebhookDelivery,
}
RECENT = datetime.timedelta(hours=1)


def metrics() -> str:
    """Return all metrics in the Prometheus text format."""
    return "\n".join(_lines()) + "\n"


def _lines() -> Iterator[str]:
    now = timezone.now()
    waiting = {}
    oldest = {}
    failed = {}
    for kind, model in JOBS.items():
        rows = model.requested()
        unfinished = rows.filter(state__in=(State.WAITING, State.RUNNING)).aggregate(
            count=Count("pk"), first=Min("asked_at")
        )
        waiting[kind] = unfinished["count"]
        waiting_since = unfinished["first"] or now
        oldest[kind] = round((now - waiting_since).total_seconds())
        failed[kind] = rows.filter(state=State.FAILED, ended_at__gt=now - RECENT).count()
    yield from _gauge_by_kind(
        "jobs_unfinished", "Number of queued or running background jobs.", waiting
    )
    yield from _gauge_by_kind("jobs_oldest_seconds", "Age of the oldest unfinished job.", oldest)
    yield from _gauge_by_kind(
        "jobs_failed_last_hour", "Number of jobs that failed in the last hour.", failed
    )
    yield from _gauge_header("workers", "Number of running workers.")
    yield f"clusterwright_workers {live_workers(now=now).count()}"
    yield from _gauge_header(
        "emails_unsent", "Number of emails that are queued or have failed permanently."
    )
    yield f"clusterwright_emails_unsent {OutgoingEmail.objects.count()}"


def _gauge_by_kind(name: str, help_text: str, values: dict[str, int]) -> Iterator[str]:
    yield from _gauge_header(name, help_text)
    for kind, value in values.items():
        yield f'clusterwright_{name}{{kind="{kind}"}} {value}'


def _gauge_header(name: str, help_text: str) -> Iterator[str]:
    yield f"# HELP clusterwright_{name} {help_text}"
    yield f"# TYPE clusterwright_{name} gauge"
