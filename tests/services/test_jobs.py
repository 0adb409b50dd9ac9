"""Tests of the job queue: one worker claims each job, and expired leases are reclaimed."""

import threading
from datetime import UTC, datetime, timedelta

import pytest
from django.db import OperationalError
from django.utils import timezone

from planner.models import DocumentWorker, Export
from planner.services.background import jobs
from planner.services.background.jobs import JobError, LostClaimError
from planner.services.documents import exports
from planner.services.plans.saving import create_plan, delete_plans
from tests.support.builders import a_plan

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

NOW = datetime(2026, 3, 1, 12, tzinfo=UTC)
LEASE = timedelta(minutes=10)  # as configured in conftest.py
MOMENT = timedelta(microseconds=1)


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


@pytest.fixture
def job(row, alice):
    return exports.request_document(row=row, by=alice, now=NOW)


@pytest.fixture
def claim(job):
    return jobs.claim_job(job, now=NOW)


def stored(job):
    return Export.objects.get(pk=job.pk)


def finished(claim):
    """Finish the claimed job with a dummy result."""
    claim.finish(file="there", sha256="1")


def test_only_one_of_two_workers_can_claim_job(job):
    first, second = jobs.claim_job(job), jobs.claim_job(stored(job))

    assert first is not None
    assert second is None
    assert stored(job).claim == first.token


def test_oldest_waiting_job_is_claimed_first(row, alice, job):
    later = create_plan(team=row.team, plan=a_plan(), by=alice)
    newer = exports.request_document(row=later, by=alice, now=NOW + MOMENT)

    assert [jobs.claim_next(Export).job for _ in range(2)] == [job, newer]
    assert jobs.claim_next(Export) is None


def test_claiming_job_marks_it_running_and_starts_lease(claim):
    export = stored(claim.job)
    assert (export.state, export.attempts) == ("running", 1)
    assert (export.started_at, export.lease_until) == (NOW, NOW + LEASE)


def test_job_is_not_reclaimed_until_extended_lease_expires(claim):
    later = NOW + timedelta(seconds=5)
    assert claim.extend(now=later)

    assert jobs.reclaim_expired(Export, now=later + LEASE - MOMENT) == 0
    assert stored(claim.job).state == "running"
    assert jobs.reclaim_expired(Export, now=later + LEASE) == 1
    assert stored(claim.job).state == "waiting"


def test_worker_that_lost_claim_cannot_change_job(claim):
    jobs.reclaim_expired(Export, now=NOW + LEASE)
    jobs.claim_job(stored(claim.job), now=NOW + LEASE)
    before = Export.objects.values().get()

    assert not claim.extend()
    assert not claim.fail("No memory.")
    claim.release()
    with pytest.raises(LostClaimError):
        claim.store_progress(1, 2, "Inventory")
    with pytest.raises(LostClaimError):
        finished(claim)
    assert Export.objects.values().get() == before


@pytest.mark.parametrize(("limit", "state"), [(2, "waiting"), (1, "failed")])
def test_expired_job_is_requeued_until_attempt_limit_then_fails(claim, settings, limit, state):
    settings.DOCUMENT_ATTEMPTS = limit

    jobs.reclaim_expired(Export, now=NOW + LEASE)

    job = stored(claim.job)
    assert (job.state, job.claim) == (state, "")
    assert job.reason == (jobs.GAVE_UP.format(count=1) if state == "failed" else "")


def test_job_reclaimed_while_running_keeps_only_new_workers_result(claim):
    def stalled(claim):
        jobs.reclaim_expired(Export, now=timezone.now() + LEASE)
        assert jobs.run_job(jobs.claim_job(stored(claim.job)), finished) == "done"
        claim.finish(file="second", sha256="2")

    assert jobs.run_job(claim, stalled) == "lost"
    assert (stored(claim.job).file.name, stored(claim.job).attempts) == ("there", 2)


def test_job_error_message_is_stored_as_failure_reason(claim):
    def refuse(claim):
        raise JobError("It was stopped after 120 seconds.")

    assert jobs.run_job(claim, refuse) == "failed"
    assert stored(claim.job).reason == "It was stopped after 120 seconds."


def test_unexpected_exception_fails_job_and_is_logged(claim, caplog):
    assert jobs.run_job(claim, lambda claim: 1 / 0) == "failed"

    assert stored(claim.job).reason == jobs.UNFORESEEN
    assert "ZeroDivisionError" in caplog.text


def test_plan_deleted_during_job_logs_no_error(claim, row, caplog):
    def deleted(claim):
        delete_plans(rows=[row])
        Export.objects.get(pk=claim.job.pk)

    assert jobs.run_job(claim, deleted) == "lost"
    assert caplog.text == ""


def test_database_outage_propagates_and_leaves_job_running(claim):
    def away(claim):
        raise OperationalError("the database system is shutting down")

    with pytest.raises(OperationalError):
        jobs.run_job(claim, away)

    assert stored(claim.job).state == "running"


@pytest.mark.parametrize("end", [SystemExit, KeyboardInterrupt])
def test_interrupted_worker_returns_job_to_queue(claim, end):
    def told(claim):
        raise end

    with pytest.raises(end):
        jobs.run_job(claim, told)

    assert (stored(claim.job).state, stored(claim.job).attempts) == ("waiting", 0)


def test_progress_writes_are_throttled_but_final_step_is_stored(claim, monkeypatch):
    tell = jobs.Progress(claim)
    shown = []

    for done, now in [(0, 0.0), (1, jobs.PROGRESS_S - 0.01), (2, jobs.PROGRESS_S)]:
        monkeypatch.setattr(jobs, "monotonic", lambda now=now: now)
        tell(done, 3, "Inventory")
        shown.append(stored(claim.job).progress_done)
    tell(3, 3, "x" * 300)

    assert shown == [0, 0, 2]
    assert (stored(claim.job).progress_done, stored(claim.job).progress_words) == (3, "x" * 200)


def test_worker_counts_as_alive_for_one_lease_after_last_heartbeat():
    jobs.register_worker("here", now=NOW)

    assert jobs.live_workers(now=NOW + LEASE - MOMENT).count() == 1
    assert jobs.live_workers(now=NOW + LEASE).count() == 0
    jobs.delete_dead_workers(now=NOW + LEASE - MOMENT)
    assert DocumentWorker.objects.count() == 1
    jobs.delete_dead_workers(now=NOW + LEASE)
    assert DocumentWorker.objects.count() == 0


def test_failed_heartbeat_is_logged_and_retried(settings, caplog):
    settings.DOCUMENT_LEASE_SECONDS = 0.04
    said = threading.Semaphore(0)

    def locked():
        said.release()
        raise OperationalError("database is locked")

    with jobs.run_heartbeat(locked):
        assert said.acquire(timeout=5)
        assert said.acquire(timeout=5)

    assert "Could not record a heartbeat" in caplog.text
