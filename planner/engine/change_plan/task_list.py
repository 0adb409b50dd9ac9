"""Turns pieces of work into numbered tasks."""

from collections.abc import Iterable
from dataclasses import replace

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.edits.keys import RENAME
from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.explanations import (
    risk_meanwhile,
)
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.operations.backlog import cluster_name
from planner.engine.change_plan.schedule.durations import (
    attended_minutes,
    estimate_minutes,
    is_duration_known,
)
from planner.engine.change_plan.wording import describe
from planner.engine.change_plan.work import Kind, VisitNode, Work
from planner.engine.core.plan import Plan, at_least

HARMLESS = Effect()
# This work uses nothing that is bought, and the cluster can safely wait for a delivery after it.
# Removing a node or moving a cable may cost nothing either, but leaves the change half done.
NEEDS_NO_PURCHASE: frozenset[Kind] = frozenset({
    "prepare", "set_witness", "extend_volumes", "add_volumes", "change_settings", "adjust_settings",
    "validate", "full_validation",
})  # fmt: skip


class TaskList:
    """Numbers tasks, and lets each of them start where the previous one ended."""

    def __init__(self, today: Plan) -> None:
        self.tasks: list[Task] = []
        self.cluster = today

    def add(
        self,
        work: Work,
        after: Plan,
        effect: Effect = HARMLESS,
        subject: str = "",
        reason: str = "",
        key: str = "",
    ) -> None:
        wording = describe(work, after)
        risk = risk_meanwhile(work, effect, self.cluster)
        minutes = estimate_minutes(work, effect, after)
        is_known = is_duration_known(work, after)
        task = Task(
            number=len(self.tasks) + 1,
            key=key,
            work=work,
            subject=subject or cluster_name(after),
            title=wording.title,
            summary=wording.summary,
            before=self.cluster,
            after=after,
            minutes=minutes,
            attended_minutes=attended_minutes(work, effect, after),
            downtime_minutes=_downtime_minutes(effect, minutes if is_known else None),
            needs_delivery=self._needs_delivery(work, key),
            is_duration_known=is_known,
            downtime=effect.downtime,
            stopped_vms=effect.stopped_vms,
            memory_to_free_gib=effect.memory_to_free_gib,
            missing_values=effect.missing_values,
            down=effect.down,
            drain=effect.drain,
            outcome=effect.outcome,
            reason=reason,
            risk=risk,
            way_back=wording.way_back,
            is_reversible=wording.is_reversible,
            needs_window=effect.downtime != "none" or (bool(risk) and work.kind != "move_storage"),
        )
        self.tasks.append(task)
        self.cluster = after

    def extend(self, tasks: Iterable[Task]) -> None:
        for task in tasks:
            self.tasks.append(replace(task, number=len(self.tasks) + 1))
            self.cluster = task.after

    def _needs_delivery(self, work: Work, key: str) -> bool:
        if self.tasks and self.tasks[-1].needs_delivery:
            return True
        if isinstance(work, VisitNode):
            return work.powers_off or bool(work.recabled_ports)
        return work.kind not in NEEDS_NO_PURCHASE and key != RENAME


def _downtime_minutes(effect: Effect, minutes: int | None) -> int | None:
    if effect.downtime == "none":
        return 0
    return None if effect.downtime == "unknown" else minutes


def tpm_vms(today: Plan) -> tuple[str, ...]:
    if not at_least(today.node_versions[-1], "2016"):
        return ()
    return tuple(
        name
        for name, instance in vm_instances(today).items()
        if instance.vm.virtual_tpm is not False
    )
