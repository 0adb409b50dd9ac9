"""Caches each project's status for list pages. ``models.status_sources`` expires it."""

from collections.abc import Iterable, Sequence
from typing import cast

from django.db import transaction
from django.db.models import F, Max, Q
from django.utils import timezone

from planner.engine.plan_json import adapter
from planner.models import Project
from planner.models.plans import PlanQuerySet
from planner.services.outages import if_possible
from planner.services.projects.history import compute_statuses
from planner.services.projects.status import ProjectStatus, WaitingOn

CACHED_FIELDS = ("status", "status_valid_until", "waiting_on")
MAX_PER_REQUEST = 200


def status_of(project: Project) -> ProjectStatus:
    """Return a project's status, recomputing it if it had expired when the project was loaded."""
    refresh_statuses([project])
    stored, status = vars(project).get("parsed_status", (None, None))
    if status is None or stored is not project.status:  # A list asks several times for each row.
        status = adapter(ProjectStatus).validate_python(project.status)
        vars(project)["parsed_status"] = (project.status, status)
    return cast(ProjectStatus, status)


def is_project_closed(project: Project) -> bool:
    return project.closed_at is not None and status_of(project).closed_at is not None


def is_over(project: Project) -> bool:
    """Return whether a project is closed or in operation, so that its dates concern nobody."""
    status = status_of(project)
    return status.closed_at is not None or status.stage == "operation"


def refresh_statuses(projects: Iterable[Project]) -> None:
    """Recompute and store the status of those projects whose cached status has expired."""
    expired = {project.pk: project for project in projects if _has_expired(project)}
    if not expired:
        return
    locked_projects: list[Project] = []
    with if_possible(), transaction.atomic():
        # A concurrent change is either visible here, or waits for the lock and expires the result.
        rows = Project.objects.select_for_update(no_key=True).filter(pk__in=expired)
        locked_projects = list(rows.order_by("pk"))
        _set_statuses(locked_projects)
        Project.objects.bulk_update(locked_projects, CACHED_FIELDS)
    for locked_project in locked_projects:
        callers_project = expired[locked_project.pk]
        for name in CACHED_FIELDS:
            setattr(callers_project, name, getattr(locked_project, name))
    # If the database is not writable, the status is computed without being stored.
    _set_statuses([project for project in expired.values() if _has_expired(project)])


def _has_expired(project: Project) -> bool:
    if project.waiting_on is None:  # never computed, or cleared by a change to the project
        return True
    valid_until = project.status_valid_until
    return valid_until is not None and valid_until < timezone.localdate()


def keep_last_status(project: Project) -> bool:
    """Let ``status_of`` return an outdated status for this object, and return whether it will."""
    if project.waiting_on is None or not _has_expired(project):
        return False
    project.status_valid_until = None
    return True


def refresh_newest_statuses(
    rows: PlanQuerySet, limit: int = MAX_PER_REQUEST, *, may_lag: bool = False
) -> int:
    """Refresh up to ``limit`` expired projects of these plans, and return their number.

    The most recently changed ones go first. Call this before sorting a list by who has to act next.
    The worker refreshes the rest, for example after a software update. If the list ``may_lag``, a
    project that still has its last status is left to the worker too.
    """
    is_expired = Q(waiting_on=None)
    if not may_lag:
        is_expired |= Q(status_valid_until__lt=timezone.localdate())
    expired = Project.objects.filter(is_expired, pk__in=rows.order_by().values("project"))
    newest = list(expired.alias(saved=Max("plans__changed_at")).order_by(F("saved").desc())[:limit])
    refresh_statuses(newest)
    return len(newest)


def _set_statuses(projects: Sequence[Project]) -> None:
    for project, status in compute_statuses(projects):
        project.status = adapter(ProjectStatus).dump_python(
            status, mode="json", exclude_defaults=True
        )
        project.waiting_on = status.waiting_on
        # While the client decides, the status changes without any save when the offer expires.
        awaits_client = status.waiting_on == WaitingOn.OTHERS and status.stage == "sent"
        project.status_valid_until = status.until if awaits_client else None
        if status.awaits_approval:  # checked daily, because a reviewer's account can be closed
            project.status_valid_until = timezone.localdate()
