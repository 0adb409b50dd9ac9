"""Collects operations in the usual order, and tracks which differences they leave."""

from collections.abc import Iterable
from dataclasses import replace

from planner.engine.change_plan.effects.states import Edits, Operation, States, edited, edits_of
from planner.engine.change_plan.operations.differences import Difference, differences
from planner.engine.change_plan.operations.replication import SetUpReplica
from planner.engine.change_plan.operations.routines import ROUTINES, Routine
from planner.engine.change_plan.starting_point import StartingPoint
from planner.engine.change_plan.work import Manual, Work
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import DEVICE_LISTS
from planner.engine.core.workload.backup import backup_vm


def cluster_name(plan: Plan) -> str:
    return plan.cluster.name or "Cluster"


class Backlog:
    """``current`` is the cluster after all operations so far, but with the old node setup."""

    def __init__(self, start: StartingPoint, target: Plan) -> None:
        self.operations: list[Operation] = []
        self.states = States(start.cluster, target, self.operations)
        self.current = start.cluster
        self.target = target
        self.servers_to_add = set(start.new_servers)
        self.nodes_to_reinstall = set(start.nodes_to_reinstall)
        self.nodes_with_new_setup: set[str] = set()

    def add(
        self, work: Work, edits: Edits, subject: str = "", *, ends_old_setup: bool = False
    ) -> None:
        subject = subject or cluster_name(self.states.start)
        self.operations.append(Operation(work, subject, edits, ends_old_setup))
        self.current = edited(self.current, edits)
        if ends_old_setup:
            self.nodes_with_new_setup.add(subject)

    def left(self, *patterns: str) -> list[Difference]:
        """Return the differences within some patterns that no operation covers yet."""
        sections = {pattern.partition("/")[0] for pattern in patterns}
        goal = replace(self.current, **{name: getattr(self.target, name) for name in sections})
        return [change for change in differences(self.current, goal) if change.is_in(*patterns)]

    def add_manual(self, changes: Iterable[Difference]) -> None:
        """Add the manual operations for each device, and for each other section of the plan."""
        groups = by_key(
            ((self._section(change), device_name(change)), change) for change in changes
        )
        for (_, device), group in groups.items():
            rest = group
            for routine in (*ROUTINES, SetUpReplica):
                rest = self.add_routine(routine, rest, device)
            if rest:
                self.add(Manual(tuple(rest)), edits_of(rest), device)

    def is_backup_vm(self, change: Difference) -> bool:
        """Say whether a difference adds the VM that the backup's setup creates."""
        is_new_vm = change.field == "vms/*" and change.old is None
        return is_new_vm and change.new == backup_vm(self.target)

    def _section(self, change: Difference) -> str:
        return "operations" if self.is_backup_vm(change) else change.names[0]

    def add_routine(
        self, routine: type[Routine], changes: list[Difference], device: str = ""
    ) -> list[Difference]:
        """Add an operation for the differences that a routine covers, and return the others."""
        claimed = tuple(routine.claim(self.current, changes))
        if claimed:
            self.add(routine(claimed, device, self.current), edits_of(claimed), device)
        return [change for change in changes if change not in claimed]


def device_name(change: Difference) -> str:
    """Return the node, switch or array that a difference belongs to, or ""."""
    for device_list in DEVICE_LISTS.values():
        depth = len(device_list.names)
        if change.names[:depth] == device_list.names:
            return change.names[depth]
    return ""
