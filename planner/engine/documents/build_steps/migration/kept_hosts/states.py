"""The servers that a task's steps may name, and the keys of steps that are repeated for a host."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.work import BuildCluster
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts
from planner.engine.documents.build_steps.model import Step
from planner.engine.schema import Node
from planner.engine.vm_moves.choices import choices_of


def first_cluster(change: ChangePlan) -> Plan:
    return next(task.work.cluster for task in change.tasks if isinstance(task.work, BuildCluster))


def with_hosts(plan: Plan, cluster: Plan, names: Iterable[str]) -> Plan:
    """Return a migration to the unfinished ``cluster`` from only the named hosts of the plan."""
    wanted = set(names)
    hosts = tuple(host for host in existing_hosts(plan) if host.name in wanted)
    return replace(cluster, migration=replace(choices_of(plan), hosts=hosts))


def remaining_hosts(task: Task) -> tuple[str, ...]:
    return task.sides.existing.names if task.sides else ()


def without_script(step: Step) -> Step:
    """Return a step that has only printed commands, since the build kit knows no later nodes."""
    return replace(step, script="", unscripted=(), before_script="", automatic=False, checks="")


def for_node(steps: Iterable[Step], node: Node, task: Task) -> Iterator[Step]:
    """Yield steps with keys such as ``add-node:HV02``, whose progress follows a renamed node."""
    for step in steps:
        item = step.key.partition(":")[2]
        key = f"{step.action}:{node.name}/{item}" if item else f"{step.action}:{node.name}"
        yield replace(without_script(step), key=key, lasting_key=f"{step.key}:{task.key}")
