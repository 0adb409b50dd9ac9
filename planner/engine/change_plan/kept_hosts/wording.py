"""Words the tasks that only kept hosts need, and what is at risk during every task."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.effects.domain_outages import stops_all_controllers
from planner.engine.change_plan.kept_hosts.sides import Side, Sides
from planner.engine.change_plan.kept_hosts.work import (
    EmptyHost,
    EnableCompatibility,
    FailoverTests,
    HostMove,
    ReuseHost,
)
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.wording import Wording, describe
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import keeps_name, kept_hosts
from planner.engine.core.running.ownership import added_memory_gib
from planner.engine.core.text.formatting import and_list, gib, join_names, pluralize

MAX_NAMES = 4
TEST_RISK = "If a test finds a fault, the VMs on the cluster may stop."


@describe.register
def _empty(work: EmptyHost, _after: Plan) -> Wording:
    action = f"Move {_moved(work.moves)}" if work.moves else "Check that no VM is left on it"
    return Wording(
        f"Empty {work.host.name}",
        f"{action}, so that it can be reinstalled as {work.node.name}.",
        f"Return {work.host.name} to service, which is possible until the build erases it.",
    )


@describe.register
def _reuse(work: ReuseHost, after: Plan) -> Wording:
    host, node = work.host.name, work.node.name
    actions = [f"move {_moved(work.moves)}"] if work.moves else []
    if work.retired_vms:
        actions.append(f"retire {describe_vms(after, work.retired_vms, MAX_NAMES)}")
    if added_gib := added_memory_gib(work.node):
        actions.append(f"install another {gib(added_gib)} of memory")
    actions += [f"reinstall {host}", "validate it", "add it to the cluster"]
    if work.sets_witness:
        actions.append("set the witness")
    summary = and_list(actions)
    if work.wait:
        summary = f"after a rollback period of {work.wait}, {summary}"
    return Wording(
        f"Turn {host} into {'a node' if keeps_name(host, node) else node}",
        f"{summary[0].upper()}{summary[1:]}.",
        _rollback(work),
        is_reversible=not (work.ends_rollback_of or work.is_last_host),
    )


def _moved(moves: Sequence[HostMove]) -> str:
    return f"{pluralize(len(moves), 'VM')} to {join_names(sorted({move.target for move in moves}))}"


def _rollback(work: ReuseHost) -> str:
    host = work.host.name
    if work.is_last_host:
        return f"No VM can return once {host} is erased, so the client approves that first."
    if work.ends_rollback_of:
        waves = pluralize(len(work.ends_rollback_of), "wave")
        return f"Erasing {host} ends the rollback of {waves}, so the client approves that first."
    return f"Remove the node from the cluster, and reinstall {host} as it was."


@describe.register
def _enable_compatibility(work: EnableCompatibility, _after: Plan) -> Wording:
    return Wording(
        "Turn on processor compatibility",
        f"Shut down {pluralize(len(work.vms), 'VM')} in turn, change the setting, and start each "
        "again.",
        "The VMs get a newer configuration version, so they can no longer return to their hosts."
        if work.updates_versions
        else "Turn the setting off, which takes another shutdown.",
        is_reversible=not work.updates_versions,
    )


@describe.register
def _test_failover(work: FailoverTests, _after: Plan) -> Wording:
    if not work.is_for_second_node:
        return Wording(
            f"Test the failover with {work.node.name}",
            "With a test VM, run the failure tests that need the added node.",
        )
    return Wording(
        "Test the failover",
        "With a test VM, run the live migration and failure tests that need a second node.",
    )


def worded_build(task: Task, sides: Sides) -> Task:
    nodes = sides.cluster.names
    summary = f"Install {pluralize(len(nodes), 'node')}, and test the cluster before any VM moves."
    if len(nodes) == 1:
        summary = (
            "Install the first node, create the cluster, and run the tests that one node allows."
        )
    for node in task.after.nodes:
        if node.name in nodes and (added_gib := added_memory_gib(node)):
            summary += f" {node.name} first gets another {gib(added_gib)} of memory."
    way_back = f"Keep using {join_names(sides.existing.names)}."
    if erased := [host.name for host, node in kept_hosts(task.after) if node.name in nodes]:
        way_back += f" To use {join_names(erased)} again, reinstall it as it was."
    title = f"Build {task.subject} on {join_names(nodes)}"
    return replace(task, title=title, summary=summary, way_back=way_back)


def failover_risks(plan: Plan, sides: Sides, today: Sides) -> Iterator[str]:
    """Yield a sentence for each side without failover, except hosts that never had any."""
    if sides.existing.is_unprotected and today.existing.has_failover:
        yield f"The existing hosts have no failover. {_after_failure(sides.existing, 'host')}"
    if sides.cluster.is_unprotected:
        yield f"The cluster has no failover. {_after_failure(sides.cluster, 'node')}"
        has_one_node = len(sides.cluster.servers) == 1
        if has_one_node and sides.existing.vms and stops_all_controllers(plan, sides.cluster.vms):
            yield "The VMs on the existing hosts would then lose the domain and DNS too."


def _after_failure(side: Side, noun: str) -> str:
    if len(side.servers) == 1:
        return f"If {side.names[0]} fails, every VM on it stays off until it is repaired."
    return f"If a {noun} fails, some VMs may not restart."
