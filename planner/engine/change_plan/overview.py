"""A change's tasks and purchases, as the command line, REST and Python return them."""

import datetime
from collections.abc import Iterator, Mapping
from dataclasses import asdict, dataclass, field, replace
from typing import Any

from planner.engine.analysis.capacity.guessed_demands import eased
from planner.engine.change_plan import ChangePlan, ProjectDates, Task, dated_clusters
from planner.engine.change_plan.edits.unused_edits import own_work_warnings, unknown_keys
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.change_plan.guesses.headroom import with_headroom
from planner.engine.change_plan.model import Downtime
from planner.engine.change_plan.schedule.dating import short_notice_dates
from planner.engine.change_plan.schedule.deadlines import deadline_warnings
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.purchases import Purchase, purchases
from planner.engine.plan_json import InvalidPlanError, PlanError
from planner.engine.vm_moves.appliances import conversion_warning, converted_appliances

FORMAT = "cluster-plan-tasks/1"


@dataclass(frozen=True)
class ChangeOverview:
    """The result of ``changes``. ``plan`` includes its baseline."""

    plan: Plan = field(repr=False)
    purchases: tuple[Purchase, ...]
    _change: ChangePlan
    _warnings: tuple[str, ...]

    @property
    def tasks(self) -> tuple[Task, ...]:
        return self._change.tasks

    @property
    def downtime(self) -> Downtime:
        return self._change.downtime

    @property
    def blocked_by(self) -> tuple[str, ...]:
        """Return why the change cannot be carried out. If there is a reason, it has no tasks."""
        return self._change.blocking_reasons

    def with_warnings(self, warnings: tuple[str, ...]) -> ChangeOverview:
        return replace(self, _warnings=(*warnings, *self._warnings))

    def as_json(self) -> dict[str, Any]:
        change = self._change
        stated = with_headroom(open_guesses(self.plan), self.plan, eased(self.plan))
        guesses = [guess.as_json() for guess in stated]
        checks = [
            {"statement": check.statement, "check": check.how} for check in change.confirmations
        ]
        return {
            "format": FORMAT,
            "summary": change.downtime_statement,
            "downtime": change.downtime,
            "stopped_vms": list(change.stopped_vms),
            "minutes": change.minutes,
            "blocked_by": list(self.blocked_by),
            "new_cluster": asdict(change.new_cluster) if change.new_cluster else None,
            "tasks": [task.as_json() for task in self.tasks],
            "kept_hosts": _kept_hosts_json(change) if change.keeps_hosts else None,
            "temporary_vlans": [
                {
                    "network": vlan.network.name,
                    "vlan": vlan.network.vlan,
                    "switches": list(vlan.switches),
                    "first_task": vlan.first_task,
                    "needs_cable": vlan.needs_cable,
                }
                for vlan in change.temporary_vlans
            ],
            "omitted_tests": [asdict(test) for test in change.omissions],
            "warnings": list(self._warnings),
            "assumptions": [*guesses, *checks],
            "purchases": [purchase._asdict() for purchase in self.purchases],
        }


def _kept_hosts_json(change: ChangePlan) -> dict[str, Any]:
    rollbacks = []
    for wave in change.waves:
        end, day = change.rollback_end(wave), change.rollback_deadline(wave)
        rollbacks.append(
            {
                "wave_task": wave.number,
                "until_task": end.number if end else None,
                "until": day.isoformat() if day else None,
            }
        )
    no_return = change.point_of_no_return
    return {
        "without_failover": [period.as_json() for period in change.periods_without_failover],
        "no_return_task": no_return.number if no_return else None,
        "no_return": change.no_return_statement,
        "rollbacks": rollbacks,
    }


def has_starting_point(plan: Plan) -> bool:
    """Return whether a plan says which running cluster or hosts it starts from."""
    return plan.has_tasks or plan.cluster.upgrade_from is not None


def change_overview(
    plan: Plan, dates: ProjectDates | None = None, planned_on: datetime.date | None = None
) -> ChangeOverview:
    """Return the tasks and purchases of a change or a migration, or raise ``InvalidPlanError``.

    A plan that is not stored has no ``dates``. Its work is planned on the day ``planned_on``.
    """
    if not has_starting_point(plan):
        message = "is missing. Add the plan of the running cluster that the change starts from."
        raise InvalidPlanError([PlanError("baseline", message)])
    clusters = dict(clusters_of(plan))
    first_cluster = next(iter(clusters.values()))
    warnings = []
    if planned_on and (later_dates := short_notice_dates(first_cluster, planned_on)):
        dates = later_dates
        warnings.append(
            "The earliest date leaves too little time to prepare, so the tasks are scheduled from "
            f"{date(planned_on)}."
        )
    changes = dict(zip(clusters, dated_clusters(list(clusters.values()), dates), strict=True))
    for name, cluster in clusters.items():
        for warning in _warnings(cluster, changes[name]):
            warnings.append(f"{name}: {warning}" if name else warning)
    return ChangeOverview(plan, tuple(purchases(plan)), _joined(changes), tuple(warnings))


def _warnings(plan: Plan, change: ChangePlan) -> Iterator[str]:
    yield from own_work_warnings(change, plan.work)
    yield from deadline_warnings(plan, change)
    yield from unknown_keys(change, plan.work)
    for vm in converted_appliances(plan):
        if warning := conversion_warning(plan, vm):
            yield f"{warning} Retire it on the Migration step, or remove it from the plan's VMs."


def _joined(changes: Mapping[str, ChangePlan]) -> ChangePlan:
    """List several clusters' tasks. They may share the old hosts, so the retirements come last."""
    first, *others = changes.values()
    if not others:
        return first
    if reasons := [reason for change in changes.values() for reason in change.blocking_reasons]:
        return ChangePlan(obstacles=tuple(reasons))
    tasks: list[Task] = []
    last_tasks: list[Task] = []
    for name, change in changes.items():
        named = [
            replace(task, key=f"{name}/{task.key}", title=f"{task.title} ({name})")
            for task in change.tasks
        ]
        end = change.retirement.number - 1 if change.retirement else len(named)
        tasks += named[:end]
        last_tasks += named[end:]
    checks = [check for change in changes.values() for check in change.confirmations]
    return ChangePlan(
        tasks=tuple(
            replace(task, number=number) for number, task in enumerate(tasks + last_tasks, 1)
        ),
        confirmations=tuple(dict.fromkeys(checks)),
        new_cluster=first.new_cluster,
    )
