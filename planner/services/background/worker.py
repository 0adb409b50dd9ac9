"""The main loop of ``manage.py worker``, which runs jobs one at a time and periodic maintenance."""

import logging
import os
import secrets
import signal
import socket
from collections.abc import Callable
from functools import partial
from time import monotonic, sleep
from types import FrameType
from typing import Any

from django.conf import settings
from django.db import DatabaseError, close_old_connections, connection
from django.db.migrations.executor import MigrationExecutor

from planner.models import (
    BackgroundJob,
    ClusterReport,
    Export,
    OfferDocument,
    Plan as PlanRow,
    VmImportJob,
    WebhookDelivery,
)
from planner.services.background import comment_notifications, jobs, mail, webhooks
from planner.services.background.jobs import Claim
from planner.services.build import cluster_reports
from planner.services.clients import retention
from planner.services.documents import exports, kinds, printing_ahead, production
from planner.services.documents.client_answers import print_next_answer
from planner.services.offers.value import update_next_value
from planner.services.outages import if_possible, outage_cause
from planner.services.plans import recycle_bin, searchable, verdicts
from planner.services.projects.status_cache import refresh_newest_statuses
from planner.services.workload import vm_uploads

log = logging.getLogger(__name__)

# The handler for each job model, in order of priority.
JOBS: dict[type[BackgroundJob], Callable[[Claim[Any]], None]] = {
    VmImportJob: vm_uploads.read_vms,
    ClusterReport: cluster_reports.compare_report,
    OfferDocument: kinds.make_document,
    Export: kinds.make_export,
    WebhookDelivery: webhooks.deliver,
}

READY_PROCESSES = 2  # one stays free for requests while the other pre-renders
POLL_S = 0.1
IDLE_TASKS_S = 0.3  # interval between checks for low-priority work
OUTAGE_S = 3.0  # retry interval while the database is down
PRUNE_S = 3600.0
COMMENT_EMAILS_S = 5.0
CHECKED_AT_ONCE = 5  # plans rechecked between two polls of the queue


class Worker:
    def __init__(self) -> None:
        self.name = f"{socket.gethostname()[:30]}-{os.getpid()}-{secrets.token_hex(4)}"
        self.stopping = False
        self._next_requeue_at = 0.0
        self._next_prune_at = 0.0
        self._next_emails_at = 0.0
        self._next_idle_task_at = 0.0

    def run(self) -> None:
        """Process jobs until SIGTERM or SIGINT, then stop after the current job.

        A second signal releases the current job, so that another worker restarts it.
        """
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, self._stop)
        while not self.stopping and not self.register():
            sleep(OUTAGE_S)
        try:
            production.printer.keep_ready(READY_PROCESSES)
            with jobs.run_heartbeat(partial(jobs.register_worker, self.name)):
                while not self.stopping:
                    sleep(self._step())
        finally:
            production.printer.close()
            with if_possible():
                jobs.unregister_worker(self.name)

    def register(self) -> bool:
        """Register this worker, and return False if the database is not ready or writable."""
        close_old_connections()
        try:
            if not database_is_up_to_date():
                return False
            jobs.register_worker(self.name)
            kinds.delete_drafts_with_missing_characters()
        except DatabaseError as error:
            cause = outage_cause(error)
            if not cause:
                raise
            log.warning("%s The worker is waiting to start: %s", cause, error)
            return False
        return True

    def _stop(self, signum: int, frame: FrameType | None) -> None:
        if self.stopping:
            raise SystemExit
        self.stopping = True

    def _step(self) -> float:
        """Run one job or other pending task, and return the seconds to sleep afterward."""
        close_old_connections()
        try:
            self.run_maintenance()
            busy = work_once() or self.run_idle_task() or printing_ahead.print_next(JOBS, is_needed)
        except DatabaseError as error:
            cause = outage_cause(error)
            if not cause:
                raise
            log.warning("%s The worker will try again: %s", cause, error)
            return OUTAGE_S
        return 0.0 if busy else POLL_S

    def run_idle_task(self) -> bool:
        """Run a task that no user is waiting for, and return whether there was one to run.

        Such a task renders a client decision page, or updates verdicts, project statuses, listed
        prices or search terms.
        """
        if monotonic() < self._next_idle_task_at:
            return False
        busy = (
            print_next_answer()
            or verdicts.check_waiting_plans(CHECKED_AT_ONCE)
            or refresh_newest_statuses(PlanRow.objects.all(), CHECKED_AT_ONCE)
            or _update_next_value()
            or searchable.write_missing_terms(CHECKED_AT_ONCE)
        )
        self._next_idle_task_at = 0.0 if busy else monotonic() + IDLE_TASKS_S
        return bool(busy)

    def run_maintenance(self) -> None:
        """Run due periodic tasks: requeue dead workers' jobs, send emails and delete old data."""
        now = monotonic()
        if now >= self._next_requeue_at:
            release_expired()
            mail.deliver_soon()
            self._next_requeue_at = now + settings.DOCUMENT_LEASE_SECONDS / 4
        if now >= self._next_emails_at:
            comment_notifications.send_due()
            self._next_emails_at = now + COMMENT_EMAILS_S
        if now >= self._next_prune_at:
            delete_old_data()
            self._next_prune_at = now + PRUNE_S


def _update_next_value() -> bool:
    """Keep one team's unreadable proposal from stopping the worker for everybody."""
    try:
        return update_next_value()
    except DatabaseError:
        raise
    except Exception:
        log.exception("The price of a project could not be updated.")
        return True


def database_is_up_to_date() -> bool:
    """Return whether all database migrations have been applied.

    The web server applies them when it starts.
    """
    executor = MigrationExecutor(connection)
    return not executor.migration_plan(executor.loader.graph.leaf_nodes())


def work_once() -> bool:
    """Run one waiting job, and return False if there is none."""
    for model, work in JOBS.items():
        claim = jobs.claim_next(model)
        if claim is not None:
            jobs.run_job(claim, work)
            return True
    return False


def is_needed() -> bool:
    """Return whether a user is waiting for a queued job. Webhook deliveries do not count."""
    return any(
        model.requested().filter(state=BackgroundJob.State.WAITING).exists()
        for model in JOBS
        if model is not WebhookDelivery
    )


def run_batch() -> None:
    """Run all jobs that are currently waiting, then return."""
    release_expired()
    try:
        while work_once() or print_next_answer():
            pass
    finally:
        production.printer.close()


def release_expired() -> None:
    """Unregister dead workers, and requeue the jobs whose lease has expired."""
    jobs.delete_dead_workers()
    for model in JOBS:
        jobs.reclaim_expired(model)


def delete_old_data() -> None:
    """Delete expired recycled plans, expired client data and other stale rows and files."""
    recycle_bin.delete_expired()
    retention.apply_retention()
    printing_ahead.delete_unused()
    exports.drop_folders_of_deleted_plans()
    vm_uploads.delete_old_imports()
    mail.forget_given_up()
    webhooks.delete_old_deliveries()
