"""A change's tasks and purchases, as the command line, REST and Python return them."""

from dataclasses import asdict, dataclass, field
from typing import Any

from planner.change_plan import ChangePlan, ProjectDates, Task, dated_tasks
from planner.change_plan.deadlines import deadline_warnings
from planner.change_plan.guesses import open_guesses
from planner.change_plan.model import Downtime
from planner.change_plan.unused_edits import own_work_warnings, unknown_keys
from planner.core.plan import Plan
from planner.offers.purchases import Purchase, purchases
from planner.plan_json import InvalidPlanError, PlanError

FORMAT = "cluster-plan-tasks/1"


@dataclass(frozen=True)
class ChangeOverview:
    """The result of ``changes``. ``plan`` includes its baseline."""

    plan: Plan = field(repr=False)
    purchases: tuple[Purchase, ...]
    _change: ChangePlan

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

    def as_json(self) -> dict[str, Any]:
        change = self._change
        guesses = [guess.as_json() for guess in open_guesses(self.plan)]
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
            "warnings": [
                *own_work_warnings(change, self.plan.work),
                *deadline_warnings(self.plan, change),
                *unknown_keys(change, self.plan.work),
            ],
            "assumptions": [*guesses, *checks],
            "purchases": [purchase._asdict() for purchase in self.purchases],
        }


def has_starting_point(plan: Plan) -> bool:
    """Return whether a plan says which running cluster or hosts it starts from."""
    return plan.has_tasks or plan.cluster.upgrade_from is not None


def change_overview(plan: Plan, dates: ProjectDates | None = None) -> ChangeOverview:
    """Return a change's tasks and purchases, or raise ``InvalidPlanError`` for any other plan."""
    if not has_starting_point(plan):
        message = "is missing. Add the plan of the running cluster that the change starts from."
        raise InvalidPlanError([PlanError("baseline", message)])
    return ChangeOverview(plan, tuple(purchases(plan)), dated_tasks(plan, dates))
