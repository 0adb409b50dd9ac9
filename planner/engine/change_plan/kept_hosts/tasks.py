"""Turns the course of a migration with kept hosts into the tasks that follow its equipment."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from planner.engine.change_plan.effects.domain_outages import any_wave_stops_domain
from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.kept_hosts.compatibility import restarts
from planner.engine.change_plan.kept_hosts.course import Course, Turn
from planner.engine.change_plan.kept_hosts.effects import emptying_effect
from planner.engine.change_plan.kept_hosts.sides import Side, Sides
from planner.engine.change_plan.kept_hosts.wording import TEST_RISK, failover_risks
from planner.engine.change_plan.kept_hosts.work import (
    EmptyHost,
    EnableCompatibility,
    FailoverTests,
    ReuseHost,
)
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.new_cluster.host_effects import EMPTIED, UNDISTURBED
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.wave_timing import rounded_minutes
from planner.engine.change_plan.operations.validation import full_validation
from planner.engine.change_plan.schedule.durations import MINUTES, host_move_minutes
from planner.engine.change_plan.task_list import TaskList
from planner.engine.change_plan.work import AddTemporaryController, BuildCluster, RetireHosts, Work
from planner.engine.core.text.formatting import join_names
from planner.engine.vm_moves.choices import choices_of, source_platform
from planner.engine.vm_moves.methods import converts_disks

COMPATIBILITY_KEY = f"{EnableCompatibility.kind}.compatibility"
SECOND_RESTART_KEY = f"{EnableCompatibility.kind}.dynamic-mode"


class TurnTasks:
    """Continues a ``schedule``. ``waves`` are the tasks of the waves, as in any migration."""

    def __init__(self, schedule: TaskList, course: Course, waves: Sequence[Task]) -> None:
        self._schedule = schedule
        self._course = course
        self._plan = course.site.plan
        self._waves = {task.key: task for task in waves}
        self._sides = course.today
        self._moves = [task.work for task in waves if isinstance(task.work, MoveVms)]
        self._host_restart, self._cluster_restart = restarts(self._plan, self._moves)

    def add_all(self, retirement: RetireHosts) -> None:
        tasks = self._schedule.tasks
        tasks[:] = [replace(task, sides=self._sides) for task in tasks]
        for turn in self._course.turns:
            self._add_turn(turn)
        self._restart_on_cluster()
        self._add_retirement(retirement)
        if validation := full_validation(self._plan, tasks):
            work, effect = validation
            appliances = self._course.site.appliances
            vms = tuple(vm for vm in effect.stopped_vms if vm not in appliances)
            self._add(work, replace(effect, stopped_vms=vms))

    def _add_turn(self, turn: Turn) -> None:
        # Any earlier, the controller would be on a node whose power the tests cut.
        if turn.key == self._moves[0].key and any_wave_stops_domain(list(self._waves.values())):
            self._add(AddTemporaryController(), UNDISTURBED)
        self._sides = turn.sides
        match turn.work:
            case MoveVms():
                self._schedule.extend([self._waves[turn.key]])
                self._add_sides()
            case BuildCluster():
                self._add_build(turn.work)
                if self._host_restart:
                    reason = (
                        "The VMs need this setting before they move between different processors."
                    )
                    self._add_restart(self._host_restart, COMPATIBILITY_KEY, reason)
            case EmptyHost():
                self._add_host(turn.work, turn.key)
                self._amend(reason="The cluster needs an empty server to start on.")
            case ReuseHost():
                self._add_host(turn.work, turn.key)
                self._sides = turn.work.sides_after
                # A VM that starts any earlier keeps processor features that this node may lack.
                self._restart_on_cluster()
                if turn.work.has_test_task:
                    self._add_tests(turn.work, turn.key)

    def _add_build(self, work: BuildCluster) -> None:
        converts = any(converts_disks(method) for wave in self._moves for method in wave.methods)
        hours = choices_of(self._plan).setup_hours or 0
        self._add(replace(work, converts_test_vm=converts, setup_hours=hours), UNDISTURBED)

    def _restart_on_cluster(self) -> None:
        """Add that task once all of its VMs have arrived."""
        work = self._cluster_restart
        if work and set(work.vms).issubset(self._sides.cluster.vms):
            self._cluster_restart = None
            if not self._sides.existing.servers:
                work = replace(work, rollback_days=0)
            key = SECOND_RESTART_KEY if self._host_restart else COMPATIBILITY_KEY
            reason = "The newest guests may not start in a standalone host's compatibility mode."
            self._add_restart(work, key, reason)
            if self._host_restart:
                self._amend(title="Turn on processor compatibility for the newest guests")

    def _add_restart(self, work: EnableCompatibility, key: str, reason: str) -> None:
        minutes = MINUTES["Shut down and start a VM"]
        outcome = f"The setting needs a shutdown, so each VM is off for about {minutes} minutes."
        self._add(work, Effect("some", outcome, work.vms), key=key)
        self._amend(downtime_minutes=minutes, reason=reason)

    def _add_host(self, work: EmptyHost | ReuseHost, key: str) -> None:
        effect = emptying_effect(self._course.site, work)
        subject = work.node.name if isinstance(work, ReuseHost) else work.host.name
        self._add(work, effect, subject, key)
        stopped = [move for move in work.moves if move.cause]
        self._amend(needs_window=bool(stopped))
        if stopped and all(move.is_size_known for move in stopped):
            self._amend(downtime_minutes=rounded_minutes(host_move_minutes(stopped, self._plan)))

    def _add_tests(self, reuse: ReuseHost, reuse_key: str) -> None:
        cluster = self._sides.cluster
        if not cluster.vms:
            self._amend(reason="A second node lets failover be tested before any VM depends on it.")
        effect = Effect("none", "A node is turned off only while it runs no production VM.")
        work = FailoverTests(cluster=reuse.cluster_after, node=reuse.node)
        suffix = "" if work.is_for_second_node else reuse_key.removeprefix(reuse.kind)
        self._add(work, effect, key=work.kind + suffix)
        if cluster.vms:
            risk = f"{self._schedule.tasks[-1].risk} {TEST_RISK}"
            self._amend(needs_window=True, risk=risk.strip())

    def _add_retirement(self, retirement: RetireHosts) -> None:
        """Retire the hosts that are not kept. ESXi hosts also leave their datastores behind."""
        left = self._course.end.existing
        if not left.servers and source_platform(self._plan) != "vmware":
            return
        work = replace(
            retirement,
            hosts=left.names,
            vms=left.vms,
            rollback_days=retirement.rollback_days if self._course.ends_with_rollback else 0,
        )
        if source_platform(self._plan) != "vmware":
            work = replace(work, name=join_names(left.names))
        self._sides = Sides(Side(), self._sides.cluster)
        self._add(work, EMPTIED, work.name)
        if not left.servers:
            self._amend(
                summary="Free the storage that VMware used, and end its licenses.",
                way_back="This is final, because only backups of the source VMs remain.",
            )

    def _add(self, work: Work, effect: Effect, subject: str = "", key: str = "") -> None:
        self._schedule.add(work, self._plan, effect, subject, key=key or work.kind)
        self._add_sides()

    def _add_sides(self) -> None:
        risks = (
            *failover_risks(self._plan, self._sides, self._course.today),
            self._schedule.tasks[-1].risk,
        )
        self._amend(sides=self._sides, risk=" ".join(risks).strip())

    def _amend(self, **values: Any) -> None:
        self._schedule.tasks[-1] = replace(self._schedule.tasks[-1], **values)
