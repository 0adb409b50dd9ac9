"""Explains a task's place in the order, and what is at risk while it lasts."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.connections.storage_paths import stack_members
from planner.engine.analysis.failures.cluster_state import ClusterState, cluster_states
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.failed_components import failed_components
from planner.engine.analysis.failures.identical_components import identical_nodes
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.failures.volume_state import volume_state
from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.placement import place_all
from planner.engine.change_plan.effects.array_claims import drains_for_claim
from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.effects.simulation import Simulation
from planner.engine.change_plan.effects.states import Done, Operation
from planner.engine.change_plan.effects.storage_effects import single_path_arrays
from planner.engine.change_plan.model import Task
from planner.engine.change_plan.operations.from_differences import COMPATIBILITY_MODE
from planner.engine.change_plan.operations.routines import Routine
from planner.engine.change_plan.operations.urgent_work import URGENT, is_urgent
from planner.engine.change_plan.order_reasons import ONE_AT_A_TIME
from planner.engine.change_plan.ordering import ready_operations
from planner.engine.change_plan.wording import describe
from planner.engine.change_plan.work import (
    AddNode,
    CableArray,
    ChangeSettings,
    MoveStorage,
    RemoveNode,
    SetWitness,
    Validate,
    VisitNode,
    Work,
)
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list

ANY_NODE = "another node"
DRAINS = ("visit_node", "remove_node", "upgrade_windows")


def reason_for_place(simulation: Simulation, done: Done, operation: Operation) -> str:
    others = set(simulation.states.operations) - {operation}
    if others and not done and is_urgent(simulation.states, operation):
        return URGENT
    usual = ready_operations(simulation, done)[0]
    if usual is not operation:
        return _reason_to_overtake(simulation, done, operation, usual)
    later = [other for other in simulation.states.operations if operation in other.needs]
    work = operation.work
    if any(other.work.kind in DRAINS for other in later):
        if isinstance(work, SetWitness) and not done:
            return "The witness comes first, because it protects quorum while a node is down."
        if isinstance(work, ChangeSettings) and work.differences[0].is_in(COMPATIBILITY_MODE):
            return "The VMs need this setting before they move between different processors."
    if isinstance(work, AddNode) and work.predecessor:
        return ONE_AT_A_TIME
    if work.kind == "add_node" and any(
        other.work.kind == "upgrade_windows" and other.subject == operation.subject
        for other in later
    ):
        return "The node joins with an earlier version, so that it can take VMs in every round."
    if isinstance(work, RemoveNode) and any(other.subject == work.node.name for other in later):
        return f"The old {work.node.name} leaves first, because its successor takes over its name."
    return next(filter(None, operation.needs.values()), "")


def _reason_to_overtake(
    simulation: Simulation, done: Done, operation: Operation, usual: Operation
) -> str:
    work, cluster = operation.work, simulation.states.after(done)
    avoided = simulation.effect(done, usual)
    later = simulation.effect(done | {operation}, usual)
    if (avoided.downtime, avoided.stopped_vms) == (later.downtime, later.stopped_vms):
        return ""
    if isinstance(work, VisitNode) and work.added_memory_gib > 0 and avoided.drain:
        vms = "all VMs" if len(cluster.nodes) == 2 else f"the VMs of {usual.subject}"
        return f"{work.old.name} goes first, because it cannot hold {vms} until it has more memory."
    title = describe(usual.work, cluster).title
    more = "" if later.downtime == "none" else "more "
    return f"This comes before “{title},” which could otherwise stop {more}VMs."


def risk_meanwhile(work: Work, effect: Effect, cluster: Plan) -> str:
    if effect.downtime == "all":
        return ""
    if drains_for_claim(cluster, work):
        first_node = Component("node", (cluster.nodes[0].name,))
        return f"{_risk_without_node(work, cluster, first_node)} Each drain has such a risk."
    if effect.down:
        return _risk_without_node(work, cluster, effect.down[0])
    if isinstance(work, Routine):
        return work.worded(work.risk)
    return _risk_with_all_nodes(work, cluster)


def _risk_with_all_nodes(work: Work, cluster: Plan) -> str:
    if work.kind == "add_node" and cluster.storage.type == "storage_spaces_direct":
        return "Once the node's drives join the pool, a fault in its network affects every volume."
    if isinstance(work, CableArray) and work.ports[0].old:
        return f"While a cable is unplugged, the nodes have fewer paths to {work.array}."
    if isinstance(work, MoveStorage):
        return "Copying slows the storage down, and a VM needs both volumes until it has moved."
    if isinstance(work, Validate) and work.tested_switches:
        return "While a switch is off, a cabling mistake or another failure can stop VMs."
    return ""


def with_path_risk(task: Task, known: set[str]) -> Task:
    """Add the risk of a single path, except to the ``known`` arrays, which have it regardless."""
    arrays = (single_path_arrays(task.before) | single_path_arrays(task.after)) - known
    if not arrays or task.downtime == "all":
        return task
    risk = (
        f"With only one path to {and_list(sorted(arrays))}, a failed cable or a controller "
        "restart can stop VMs."
    )
    return replace(
        task, risk=f"{task.risk} {risk}".strip(), needs_window=True, has_single_path=True
    )


def _risk_without_node(work: Work, cluster: Plan, node: Component) -> str:
    period = f"Until {node.last} is back"
    has_empty_drives = isinstance(work, RemoveNode) and work.has_retired_drives
    if isinstance(work, RemoveNode):
        period = f"Until {node.last} is evicted" if has_empty_drives else f"Without {node.last}"
    fatal = list(_fatal_failures(cluster, node))
    sentences = []
    if fatal:
        names = f"{', '.join(fatal[:-1])} or {fatal[-1]}" if len(fatal) > 1 else fatal[0]
        sentences.append(f"{period}, a failure of {names} stops all VMs.")
    if _second_failure_leaves_vms_off(cluster, node) and ANY_NODE not in fatal:
        lead = "Some" if fatal else f"{period}, some"
        sentences.append(f"{lead} VMs stay off if a second node fails.")
    if not sentences:
        sentences.append(f"{period}, the cluster has less capacity to absorb a node failure.")
    if cluster.storage.type == "storage_spaces_direct" and not has_empty_drives:
        sentences.append("The volumes have less redundancy until the pool has repaired them.")
    return " ".join(sentences)


def _second_failure_leaves_vms_off(cluster: Plan, node: Component) -> bool:
    """Return whether the remaining nodes lack capacity without the largest of them."""
    others = [other for other in cluster.nodes if other.name != node.last]
    others.sort(key=lambda other: other.memory_gib or 0)
    survivors = {other.name.casefold() for other in others[:-1]}
    if not survivors or place_all(cluster).undecided:
        return False
    return bool(place_after_failure(cluster, survivors).not_placed)


def _fatal_failures(cluster: Plan, node: Component) -> Iterator[str]:
    """Yield the devices whose failure stops all VMs only because a node is down."""
    cache = SharedResults(cluster)
    reach = cache.reachability_cache
    drained = cluster_states(cluster, failed_components(cluster, [node]), reach)[0]
    if not drained.running:  # Quorum is in doubt already, so only the other nodes can be named.
        yield ANY_NODE
        return

    def is_outage(parts: tuple[Component, ...], earlier: ClusterState | None) -> bool:
        return any(
            Impact(cluster, parts, state, volume_state(cluster, state), cache).is_outage
            for state in cluster_states(cluster, failed_components(cluster, parts), reach, earlier)
        )

    def is_fatal(kind: str, *names: str) -> bool:
        part = Component(kind, names)
        return is_outage((node, part), drained) and not is_outage((part,), None)

    others = [other.name for other in cluster.nodes if other.name != node.last]
    fatal_nodes = set()
    for group in identical_nodes(cluster).values():
        alike = [name for name in group if name != node.last]
        if alike and is_fatal("node", alike[0]):
            fatal_nodes.update(alike)
    nodes = [name for name in others if name in fatal_nodes]
    yield from [ANY_NODE] if len(nodes) == len(others) > 1 else nodes
    switches = [switch.name for switch in cluster.switches if is_fatal("switch", switch.name)]
    yield from dict.fromkeys(_switch_or_stack(cluster, name) for name in switches)
    yield from (array.name for array in physical_arrays(cluster) if is_fatal("array", array.name))
    if cluster.quorum.witness.type in ("cloud", "file_share", "usb") and is_fatal("witness"):
        yield "the witness"


def _switch_or_stack(cluster: Plan, switch: str) -> str:
    members = sorted(stack_members(cluster, switch))
    return f"the whole {'/'.join(members)} stack" if len(members) > 1 else switch
