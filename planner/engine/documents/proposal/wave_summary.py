"""Summarizes the waves of a migration for the offer's JSON, and for the author's confirmation."""

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import replace

from planner.engine.change_plan import Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import hours
from planner.engine.core.text.name_ranges import abbreviate_names
from planner.engine.documents.proposal.dated_work import ClusterWork, OptionWork
from planner.engine.documents.proposal.migration_issues import migration_issues
from planner.engine.offers.schema import Migration, MoveWave, Offer
from planner.engine.vm_moves.choices import chosen_method, rollback_days
from planner.engine.vm_moves.methods import METHODS
from planner.engine.vm_moves.obstacles import BLOCKED

DIGEST_PREFIX = "tasks-"  # Up to version 1.4.0, a digest confirmed the waves of another planner.
MAX_NAMES = 6  # VM names listed per issue
MAX_REMARK_LENGTH = 500


def waves_of(work: OptionWork) -> Iterator[tuple[ClusterWork, Task, MoveVms]]:
    for cluster in work:
        if cluster.plan.moves_from_hosts:
            for task, wave in zip(cluster.change.waves, cluster.change.vm_moves, strict=True):
                yield cluster, task, wave


def planned_waves_of(work: OptionWork) -> Iterator[tuple[ClusterWork, Task, MoveVms]]:
    """Ignore the recorded work, so that confirmed waves do not turn provisional once they begin."""
    return waves_of(tuple(replace(cluster, change=cluster.planned) for cluster in work))


def waves_digest(work: Mapping[str, OptionWork]) -> str:
    """Return a value that changes with any wave's date, VMs, method or downtime, or "" for none."""
    promised = []
    for key in sorted(work):
        for _, task, wave in planned_waves_of(work[key]):
            dates = (task.starts_on, task.ends_on)
            downtime = (task.downtime, task.downtime_minutes)
            promised.append((key, dates, sorted(wave.vms), wave.methods, downtime))
    if not promised:
        return ""
    return DIGEST_PREFIX + hashlib.sha256(repr(promised).encode()).hexdigest()[:16]


def with_wave_summary(
    offer: Offer, plans: Mapping[str, Plan], work: Mapping[str, OptionWork]
) -> Offer:
    """Return the offer with the waves and the migration issues of its recommended option."""
    if offer.has_own_waves:
        return offer
    issues = migration_issues(plans[offer.best])
    migration = offer.migration
    if migration and issues:
        blocked = (
            f"{abbreviate_names(issue.vms, MAX_NAMES)}: {issue.obstacle.title}"
            for issue in issues
            if issue.obstacle.level is BLOCKED
        )
        migration = replace(migration, blocked=tuple(blocked))
    if migration and any(waves_of(work.get(offer.best, ()))):
        is_confirmed = waves_digest(work) == offer.confirmed_waves
        migration = replace(_with_waves(migration, work[offer.best]), tentative=not is_confirmed)
    vm_count = len({name for issue in issues for name in issue.vms})
    return replace(offer, migration=migration, vms_to_remediate=vm_count or offer.vms_to_remediate)


def _with_waves(migration: Migration, work: OptionWork) -> Migration:
    waves = []
    for cluster, task, wave in waves_of(work):
        minutes = task.downtime_minutes
        waves.append(
            MoveWave(
                name=f"{cluster.name}: {task.title}" if cluster.name else task.title,
                day=str(task.window or task.starts_on),
                systems=len(wave.vms),
                downtime=f"up to {hours(minutes / 60)}" if minutes else None,
                before=" ".join(wave.remarks)[:MAX_REMARK_LENGTH] or None,
            )
        )
    method = chosen_method(work[0].plan)
    return replace(
        migration,
        waves=tuple(sorted(waves, key=lambda wave: wave.day)),
        method=METHODS[method].title,
        method_key=method,
        rollback_days=rollback_days(work[0].plan),
        follows_tasks=True,
    )
