"""The background job queue, stored as rows of the models that inherit from ``BackgroundJob``.

A job waits, runs under a claim with a lease, and ends as done or failed. Every transition is a
single conditional UPDATE, so only the worker that holds the claim can write a result. If a worker
is killed, its lease expires and another worker restarts the job.
"""

import datetime
import logging
import secrets
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from threading import Event, Thread
from time import monotonic
from typing import Any

from django.conf import settings
from django.db import OperationalError, connections
from django.db.models import F, QuerySet
from django.utils import timezone

from planner.models import BackgroundJob, DocumentWorker
from planner.services.outages import outage_cause

log = logging.getLogger(__name__)

State = BackgroundJob.State

GIVE_UP_AFTER = datetime.timedelta(days=1)
SHORTEST_PAUSE = datetime.timedelta(seconds=10)
LONGEST_PAUSE = datetime.timedelta(minutes=15)
FAST_POLLING_PERIOD = datetime.timedelta(seconds=15)
PROGRESS_S = 0.3  # minimum interval between stored progress updates

UNFORESEEN = (
    "An unexpected error occurred. Your administrator can find the details in the server log."
)
GAVE_UP = (
    "The job was interrupted {count} times. The server may not have enough memory to complete it."
)


class JobError(Exception):
    """Raised when a job fails. The message is one sentence for the user."""


class LostClaimError(Exception):
    """Raised when another worker has taken over a job or its row was deleted. Nothing is saved."""


@dataclass(frozen=True, slots=True)
class Claim[J: BackgroundJob]:
    """A worker's claim on a job: the job row as it was claimed, and the claim token."""

    job: J
    token: str

    @property
    def held(self) -> QuerySet[J]:
        """Return a queryset that matches the job's row only while this claim is valid."""
        rows = type(self.job).objects
        return rows.filter(pk=self.job.pk, state=State.RUNNING, claim=self.token)

    def extend(self, *, now: datetime.datetime | None = None) -> bool:
        """Extend the lease, and return False if the claim has been lost."""
        return self.held.update(lease_until=(now or timezone.now()) + lease()) == 1

    def store_progress(self, done: int, total: int, message: str = "") -> None:
        """Store the job's progress, or raise ``LostClaimError`` if the claim has been lost."""
        values = {"progress_done": done, "progress_total": total, "progress_words": message[:200]}
        if not self.held.update(**values):
            raise LostClaimError

    def finish(self, *, now: datetime.datetime | None = None, **result: Any) -> None:
        """Mark the job as done and store the ``result`` columns, or raise ``LostClaimError``."""
        if not self._end(State.DONE, now, result):
            raise LostClaimError

    def fail(self, reason: str, *, now: datetime.datetime | None = None) -> bool:
        """Mark the job as failed with a reason, and return False if the claim has been lost."""
        return self._end(State.FAILED, now, {"reason": reason})

    def release(self) -> None:
        """Put the job back in the queue, without counting this attempt."""
        self.held.update(
            state=State.WAITING, claim="", lease_until=None, attempts=F("attempts") - 1
        )

    def postpone(self, cause: str, *, now: datetime.datetime | None = None) -> None:
        """Retry the job later, because something that it needs is temporarily unavailable.

        The job stays claimed with a long lease until ``reclaim_expired`` requeues it. The delay
        grows with the job's age, and the job fails once it is a day old.
        """
        now = now or timezone.now()
        age = now - self.job.asked_at
        if age > GIVE_UP_AFTER:
            self.fail(f"{cause} The job was retried for a day without success.", now=now)
            return
        self.held.update(
            lease_until=now + min(max(age, SHORTEST_PAUSE), LONGEST_PAUSE),
            attempts=F("attempts") - 1,
            progress_done=0,
            progress_total=0,
            progress_words=f"{cause} The job will be retried automatically",
        )

    def _end(self, state: State, now: datetime.datetime | None, values: dict[str, Any]) -> bool:
        ended = {
            "state": state,
            "claim": "",
            "lease_until": None,
            "ended_at": now or timezone.now(),
        }
        return self.held.update(**ended, **values) == 1


@dataclass(slots=True)
class Progress:
    """A throttled progress callback for a job, which always stores the first and last update.

    It raises ``LostClaimError`` if another worker has taken over the job.
    """

    claim: Claim[Any]
    next_at: float = field(default=0.0)

    def __call__(self, done: int, total: int, message: str = "") -> None:
        """Report that ``done`` of ``total`` steps are finished.

        ``message`` describes the next step.
        """
        if done < total and monotonic() < self.next_at:
            return
        self.claim.store_progress(done, total, message)
        self.next_at = monotonic() + PROGRESS_S


def refresh_interval(waiting: Iterable[BackgroundJob | None]) -> str:
    """Return how often a page should poll for the jobs in ``waiting``, as an htmx interval.

    This is "150ms" while an unfinished job was requested only recently, and "2s" otherwise.
    """
    now = timezone.now()
    is_new = any(
        job and job.is_open and now - job.asked_at < FAST_POLLING_PERIOD for job in waiting
    )
    return "150ms" if is_new else "2s"


def lease() -> datetime.timedelta:
    """Return how long a job claim stays valid without a heartbeat from its worker."""
    return datetime.timedelta(seconds=settings.DOCUMENT_LEASE_SECONDS)


def claim_next[J: BackgroundJob](model: type[J]) -> Claim[J] | None:
    """Claim the oldest requested job that is waiting, or return None if there is none."""
    waiting = model.requested().filter(state=State.WAITING).order_by("asked_at", "pk")
    while waiting.exists():  # An idle worker asks ten times a second, and this query is cheap.
        job = waiting.first()
        if job and (claim := claim_job(job)):
            return claim
    return None


def claim_job[J: BackgroundJob](job: J, *, now: datetime.datetime | None = None) -> Claim[J] | None:
    """Claim a waiting job, or return None if another worker claimed it first."""
    now = now or timezone.now()
    token = secrets.token_hex(16)
    waiting_job = type(job)._default_manager.filter(pk=job.pk, state=State.WAITING)
    is_claimed = waiting_job.update(
        state=State.RUNNING,
        attempts=F("attempts") + 1,
        claim=token,
        lease_until=now + lease(),
        started_at=now,
        progress_done=0,
        progress_total=0,
        progress_words="",
    )
    if not is_claimed:
        return None
    job.refresh_from_db()
    return Claim(job, token)


def reclaim_expired(model: type[BackgroundJob], *, now: datetime.datetime | None = None) -> int:
    """Requeue jobs whose lease has expired, and return their count.

    A job that has used up its attempts fails permanently instead.
    """
    now = now or timezone.now()
    count = 0
    for job in model._default_manager.filter(state=State.RUNNING, lease_until__lte=now):
        values: dict[str, Any] = {"state": State.WAITING}
        if job.attempts >= settings.DOCUMENT_ATTEMPTS:
            reason = GAVE_UP.format(count=job.attempts)
            values = {"state": State.FAILED, "ended_at": now, "reason": reason}
        expired = Claim(job, job.claim).held.filter(lease_until__lte=now)
        if expired.update(claim="", lease_until=None, **values):
            count += 1
            job.delete_leftovers()
    return count


def run_job[J: BackgroundJob](claim: Claim[J], work: Callable[[Claim[J]], None]) -> str:
    """Run a claimed job while a thread extends its lease, and return the outcome.

    The outcome is "done", "failed", "lost" or "postponed". ``work`` must end with ``claim.finish``
    or raise ``JobError`` with a message for the user.
    """
    try:
        with run_heartbeat(claim.extend):
            work(claim)
    except JobError as error:
        claim.fail(str(error))
        return "failed"
    except LostClaimError:
        return "lost"
    except OperationalError:
        raise  # the database is down; the job restarts when its lease expires
    except KeyboardInterrupt, SystemExit:  # the worker is shutting down
        claim.release()
        raise
    except Exception as error:  # noqa: BLE001 - it goes to the log, and the worker goes on
        return _handle_unexpected_error(claim, error)
    return "done"


def _handle_unexpected_error(claim: Claim[Any], error: Exception) -> str:
    cause = outage_cause(error)
    if cause:  # the disk is full, or the document store is down
        log.warning(
            "%s %s will be retried. %s",
            claim.job._meta.label,
            claim.job.code,
            cause,
            exc_info=error,
        )
        claim.postpone(cause)
        return "postponed"
    if not claim.fail(UNFORESEEN):  # the row was deleted meanwhile, along with its parent
        return "lost"
    log.error("%s %s failed.", claim.job._meta.label, claim.job.code, exc_info=error)
    return "failed"


@contextmanager
def run_heartbeat(beat: Callable[[], object]) -> Iterator[None]:
    """Call ``beat`` four times per lease period in a background thread while the block runs."""
    stop_event = Event()
    thread = Thread(target=_beat_until, args=(stop_event, beat), daemon=True)
    thread.start()
    try:
        yield
    finally:
        stop_event.set()
        thread.join()


def _beat_until(stop_event: Event, beat: Callable[[], object]) -> None:
    try:
        while not stop_event.wait(settings.DOCUMENT_LEASE_SECONDS / 4):
            try:
                beat()
            except OperationalError as error:  # busy or down; the next heartbeat may succeed
                log.warning("Could not record a heartbeat: %s", error)
                connections.close_all()
    finally:
        connections.close_all()


def register_worker(name: str, *, now: datetime.datetime | None = None) -> None:
    """Record a worker's heartbeat, which has to be repeated within each lease period."""
    now = now or timezone.now()
    DocumentWorker.objects.update_or_create(
        name=name, defaults={"seen_at": now}, create_defaults={"seen_at": now, "started_at": now}
    )


def unregister_worker(name: str) -> None:
    DocumentWorker.objects.filter(name=name).delete()


def live_workers(*, now: datetime.datetime | None = None) -> QuerySet[DocumentWorker]:
    """Return the workers that have sent a heartbeat within the last lease period."""
    return DocumentWorker.objects.filter(seen_at__gt=(now or timezone.now()) - lease())


def delete_dead_workers(*, now: datetime.datetime | None = None) -> None:
    """Delete the rows of workers that have sent no heartbeat within the last lease period."""
    DocumentWorker.objects.filter(seen_at__lte=(now or timezone.now()) - lease()).delete()
