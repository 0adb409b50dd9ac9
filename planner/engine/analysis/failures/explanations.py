"""Explains the effect of a failure in one or two sentences that name the affected path."""

from collections.abc import Iterator, Sequence
from enum import Enum, auto
from itertools import islice
from typing import NamedTuple

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.failures.components import nodes_named
from planner.engine.analysis.failures.effects import LABELS, NO_LIVE_MIGRATION
from planner.engine.analysis.failures.impact import Impact, no_vm_can_run
from planner.engine.analysis.failures.phrases import (
    by_number,
    describe_failed_path,
    names_in_plan,
    names_text,
)
from planner.engine.analysis.failures.storage_explanations import (
    explain_array_volumes,
    explain_pool_volumes,
    explain_storage_detours,
)
from planner.engine.analysis.failures.vm_outcomes import vms_without_storage
from planner.engine.analysis.failures.vm_requirements import distinct_requirements, intact_cluster
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.model import instance_names, vm_instances
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.workload.vms import manually_started_vms

PATH_WORDS = {"array": "paths to", "uplink": "ports for", "network": "ports on"}

LIMITS = {
    "memory": "memory",
    "vcpus": "processor cores",
    "owners": "possible owners",
    "anti_affinity": "nodes for the anti-affinity group",
    "dedicated_nic": "dedicated NICs",
    "local_device": "hosts with the required device or file",
    "vms_per_host": "VM capacity per host",
}
GUESSES = {
    "power_feeds": ("power feed", "to fail when any feed fails"),
    "rack": ("rack", "to be in the failed rack"),
    "site": ("site", "to be at the failed site"),
    "ports": ("node", "to run on the failed node"),
    "controllers": ("second controller", "to fail with the first"),
}


class Topic(Enum):
    """What a sentence is about, for callers that print only some of the reasons."""

    RESTARTS = auto()
    MISSING_VALUES = auto()
    OTHER = auto()


class Reason(NamedTuple):
    text: str
    topic: Topic = Topic.OTHER
    is_specific: bool = False  # it would have other names for an identical component


def main_reasons(impact: Impact) -> tuple[Reason, ...]:
    """Return the one or two most relevant sentences that explain a failure's effect."""
    return tuple(islice(_reasons(impact), 2))


def main_reason(impact: Impact) -> str:
    return next(_reasons(impact)).text


def explain_guesses(impact: Impact) -> Iterator[str]:
    """Yield a sentence for each kind of device that counts as failed for lack of a value."""
    broken = impact.state.broken
    name_by_device = names_in_plan(impact.plan)
    for field, (label, guess) in GUESSES.items():
        names = [
            name_by_device[device] for device, open_field in broken.guessed if open_field == field
        ]
        if names:
            yield f"Devices with no {label} specified ({names_text(names)}) are assumed {guess}."
    if broken.loose:
        nodes = names_text(name_by_device["nodes", node] for node, _ in broken.loose)
        yield (
            f"The switch connections for {nodes} are not set, so the analysis assumes that they "
            "use the failed switch."
        )


def _reasons(impact: Impact) -> Iterator[Reason]:
    """Yield the reasons for a failure's effect, most relevant first."""
    yield from map(_specific, explain_guesses(impact))
    if not impact.state.running:
        yield _explain_quorum_loss(impact)
        return
    if no_vm_can_run(impact.plan) and not impact.is_outage:
        yield Reason(_explain_no_vm(impact.plan))
        return
    if impact.node_matcher.isolates_all_vms and not impact.node_matcher.stops_all_vms:
        path = describe_failed_path(impact, sorted(impact.state.running), "uplink", with_node=True)
        yield from map(_specific, _explain_evictions(impact))
        yield _specific(f"The VMs keep running, but users cannot reach them without {path}.")
        return

    symptoms = _explain_symptoms(impact)
    if first_symptom := next(symptoms, None):
        yield first_symptom
        yield from symptoms
    elif impact.stops_live_migration:
        yield Reason(LABELS[NO_LIVE_MIGRATION].meaning)
    else:
        yield _explain_redundancy(impact)


def _explain_symptoms(impact: Impact) -> Iterator[Reason]:
    yield from map(Reason, explain_pool_volumes(impact))
    yield from map(_specific, explain_array_volumes(impact))
    yield from map(_specific, _explain_evictions(impact))
    for sentence in _explain_restarts(impact):
        yield Reason(sentence, Topic.RESTARTS, is_specific=True)
    for sentence in _explain_missing_sizes(impact):
        yield Reason(sentence, Topic.MISSING_VALUES)
    for explain in (
        _explain_vms,
        _explain_vm_networks,
        explain_storage_detours,
        _explain_management,
    ):
        yield from map(_specific, explain(impact))


def _specific(text: str) -> Reason:
    return Reason(text, is_specific=True)


def _explain_no_vm(plan: Plan) -> str:
    limit = LIMITS.get(place_all(plan).limiting or "", "capacity")
    cause = (
        "no node can access their volumes"
        if vms_without_storage(plan)
        else f"of insufficient {limit}"
    )
    return f"Even when nothing has failed, no VMs can run because {cause}."


def _explain_quorum_loss(impact: Impact) -> Reason:
    state = impact.state
    votes = state.votes
    if not state.powered:
        return Reason("All nodes are down.")
    if len(state.sides) > 1:
        return _explain_split(impact)
    if votes.counting.disk_only:
        return Reason("Only the witness disk has a vote, and no node can access it.")
    if state.by_chance and votes.total == 1:
        return Reason(
            "Only one of the two nodes has a vote, and the cluster stops if that node fails."
        )

    present = 0
    if state.sides:
        side = state.sides[0]
        present = len(votes.voters & side.nodes) + int(votes.witness and side.witness)
    caveat = ""
    if state.by_chance:  # dynamic quorum may have removed the vote of a remaining node
        present -= 1
        caveat = " in the worst case"
    verb = "remains" if present == 1 else "remain"
    return Reason(
        f"Only {present} of {votes.total} votes {verb}{caveat}, but quorum requires {votes.needed}."
    )


def _explain_split(impact: Impact) -> Reason:
    sides = impact.state.sides
    lists_nodes = any(len(side.nodes) > 1 for side in sides)
    partitions = ""
    if lists_nodes:
        names = [names_text(nodes_named(impact.plan, side.nodes)) for side in sides]
        partitions = f" ({'; '.join(names)})"
    return Reason(
        f"The nodes cannot communicate with each other{partitions}, and no partition is "
        "guaranteed to keep quorum.",
        is_specific=lists_nodes,
    )


def _explain_evictions(impact: Impact) -> Iterator[str]:
    """Yield a sentence about the nodes that still run but left the cluster."""
    plan = impact.plan
    if evicted_nodes := nodes_named(plan, impact.evicted_nodes):
        leaves = by_number(evicted_nodes, "it leaves", "they leave")
        path = describe_failed_path(impact, evicted_nodes, "network")
        if impact.state.by_chance:
            winners = names_text(nodes_named(plan, impact.state.running))
            yield (
                f"Without {path}, the cluster splits, and only one side keeps running ({winners} "
                "in this simulation)."
            )
        else:
            others = "the other node" if len(impact.state.running) == 1 else "the other nodes"
            cause = f"{names_text(evicted_nodes)} can reach {others} only through {path}"
            yield f"{cause}, so {leaves} the cluster."


def _explain_restarts(impact: Impact) -> Iterator[str]:
    """Yield a sentence about the VMs of the nodes that are no longer in the cluster.

    Failed nodes are down, whereas evicted nodes still run but have lost contact with the cluster.
    The sentence names the evicted nodes only if no node has failed.
    """
    plan = impact.plan
    outcomes = impact.vms
    evicted_nodes = nodes_named(plan, impact.evicted_nodes)
    failed_nodes = nodes_named(
        plan, set(intact_cluster(plan).running) - impact.state.running - set(impact.evicted_nodes)
    )
    named_nodes = failed_nodes or evicted_nodes
    initial_hosts = place_all(plan).hosts
    displaced_vms = [
        name
        for name in outcomes.restarted
        if initial_hosts.get(name) in (*failed_nodes, *evicted_nodes)
    ]
    may_lose_vms = (
        outcomes.not_placed or outcomes.gone or outcomes.undecided or impact.lost_data_volumes
    )
    if named_nodes and displaced_vms:
        vms = pluralize(len(displaced_vms), "VM")
        restart = by_number(displaced_vms, "restarts", "restart")
        targets = _other_nodes(plan, displaced_vms)
        yield f"{vms} from {names_text(named_nodes)} {restart} on {targets}."
    elif failed_nodes and not may_lose_vms:
        nodes = names_text(failed_nodes)
        yield f"Any VMs that run on {nodes} restart on {_other_nodes(plan, ())}."


def _other_nodes(plan: Plan, vms: Sequence[str]) -> str:
    return (
        "the other node" if len(plan.nodes) == 2 else by_number(vms, "another node", "other nodes")
    )


def _explain_missing_sizes(impact: Impact) -> Iterator[str]:
    """Yield a sentence about the first missing value that prevents the VMs from being placed."""
    outcomes = impact.vms
    if not outcomes.undecided or not outcomes.disturbed:
        return
    if (
        impact.is_outage and impact.lost_data_volumes
    ):  # without their volumes, the VMs' sizes do not matter
        return
    subject, field = outcomes.undecided[0]
    owner = names_in(subject)[-1]
    if field == "count":
        yield (
            f"The quantity entered for {owner} exceeds the number of VMs that any cluster can run."
        )
        return

    label = field.removesuffix("_gib").replace("_", " ").replace("vcpus", "vCPUs")
    if not subject:
        value = label
    elif field == "memory_gib" and impact.plan.is_existing:
        value = f"the amount of memory in {owner}"
    else:
        value = f"the {label} value for {owner}"
    state = "unknown" if impact.plan.is_existing else "not set"
    yield f"The analysis cannot determine whether all VMs fit because {value} is {state}."


def _explain_vms(impact: Impact) -> Iterator[str]:
    """Yield sentences about the VMs that stay down, restart or migrate to another node."""
    outcomes = impact.vms
    if outcomes.undecided:
        _, field = outcomes.undecided[0]
        if field == "count":
            return
    if outcomes.not_placed and not impact.lost_data_volumes:
        limiting = outcomes.placement.limiting if outcomes.placement else None
        vms = names_text(outcomes.not_placed)
        if limiting == "memory" and _depends_on_start_order(impact):
            vms = f"Some VMs, for example {vms},"
        yield (
            f"{vms} cannot run on the remaining nodes because of "
            f"insufficient {LIMITS.get(limiting or '', 'capacity')}."
        )
    if outcomes.gone:
        verb = by_number(outcomes.gone, "is", "are")
        yield (
            f"{names_text(outcomes.gone)} {verb} not highly available, so "
            f"{by_number(outcomes.gone, 'it goes', 'they go')} offline with the node."
        )
    if outcomes.restarted:
        yield from _explain_storage_restarts(impact)
        yield from _explain_manual_starts(impact)
    elif outcomes.moved:
        yield _explain_live_migrations(impact)


def _depends_on_start_order(impact: Impact) -> bool:
    """Return whether a VM that stays down could have started instead of others of its priority.

    The placement leaves out as few VMs as it can, but a cluster orders them only by priority.
    """
    vms = vm_instances(impact.plan)
    restarted_priorities = {vms[name].priority for name in impact.vms.restarted}
    nodes = (impact.plan.node_by_name[name] for name in impact.state.running)
    largest_gib = max(node_memory(impact.plan, node).usable_gib or 0 for node in nodes)
    return any(
        vms[name].priority in restarted_priorities and (vms[name].vm.memory_gib or 0) <= largest_gib
        for name in impact.vms.not_placed
    )


def _explain_storage_restarts(impact: Impact) -> Iterator[str]:
    plan = impact.plan
    old_hosts = place_all(plan).hosts
    vms = [vm for vm in impact.vms.restarted if _has_lost_storage(impact, old_hosts.get(vm, ""))]
    if vms:
        nodes = nodes_named(plan, {old_hosts[vm].casefold() for vm in vms})
        path = describe_failed_path(impact, nodes, "array")
        restart = by_number(vms, "restarts", "restart")
        yield (
            f"{names_text(nodes)} can reach the storage only through {path}, so "
            f"{pluralize(len(vms), 'VM')} {restart} on {_other_nodes(plan, vms)}."
        )


def _explain_manual_starts(impact: Impact) -> Iterator[str]:
    manual_vms = {name for vm in manually_started_vms(impact.plan) for name in instance_names(vm)}
    if vms := [name for name in impact.vms.restarted if name in manual_vms]:
        yield f"{names_text(vms)} must be started manually because of the priority No Auto Start."


def _explain_live_migrations(impact: Impact) -> str:
    moved_vms = impact.vms.moved
    nodes = _migration_sources(impact)
    path = describe_failed_path(impact, nodes, "uplink")
    vms = pluralize(len(moved_vms), "VM")
    move = by_number(moved_vms, "moves", "move")
    others = _other_nodes(impact.plan, moved_vms)
    return f"The VMs on {names_text(nodes)} depend on {path}, so {vms} {move} to {others}."


def _migration_sources(impact: Impact) -> list[str]:
    """Return the nodes that the VMs leave: those that lost a path and receive no VM."""
    state = impact.state
    placement = impact.vms.placement
    intact_views = intact_cluster(impact.plan).views
    affected_nodes = {name for name in state.running if state.views[name] != intact_views[name]}
    sources = set(affected_nodes)
    if placement:
        sources -= {placement.hosts[vm].casefold() for vm in impact.vms.moved}
    return nodes_named(impact.plan, sources or affected_nodes or state.running)


def _has_lost_storage(impact: Impact, node: str) -> bool:
    """Return whether a node is still in the cluster, but cannot run some VMs for lack of a path."""
    name = node.casefold()
    needs = distinct_requirements(impact.plan)
    return name in impact.state.running and not all(
        impact.node_matcher.has_storage(vm_requirement, name) for vm_requirement in needs
    )


def _explain_vm_networks(impact: Impact) -> Iterator[str]:
    """Yield a sentence about the VMs that lost their network."""
    outcomes = impact.vms
    if outcomes.cut_off:
        path = describe_failed_path(
            impact,
            sorted({impact.hosts[name] for name in outcomes.cut_off}),
            "uplink",
            with_node=True,
        )
        vms = pluralize(len(outcomes.cut_off), "VM")
        if impact.needs_manual_move:
            are = by_number(outcomes.cut_off, "is", "are")
            them = by_number(outcomes.cut_off, "it", "them")
            move = f"someone moves {them} to {_other_nodes(impact.plan, outcomes.cut_off)}"
            yield f"Without {path}, {vms} {are} unreachable until {move}."
        else:
            their = by_number(outcomes.cut_off, "its", "their")
            yield f"{vms} can reach {their} network only through {path}."


def _explain_management(impact: Impact) -> Iterator[str]:
    if impact.unmanaged:
        nodes = nodes_named(impact.plan, impact.unmanaged)
        path = describe_failed_path(impact, nodes, "network")
        yield (
            f"{names_text(nodes)} cannot be managed because the management network is reachable "
            f"only through {path}."
        )


def _explain_redundancy(impact: Impact) -> Reason:
    """Explain which redundancy keeps a failure from having any impact."""
    plan = impact.plan
    state = impact.state
    if state.broken.drives:
        return Reason("Storage Spaces Direct keeps the volumes online from the other drives.")
    if state.sides and not state.sides[0].witness and intact_cluster(plan).sides[0].witness:
        return Reason("The witness is offline, but the nodes have enough votes to maintain quorum.")
    if impact.without_standby:
        array = impact.without_standby[0]
        return Reason(
            f"{array.name} keeps running on its active controller, but has no standby left."
        )
    if remaining_paths := _explain_remaining_paths(impact):
        return _specific(remaining_paths)
    networks = [
        network.name for network in plan.networks if network.name.casefold() in impact.networks
    ]
    if networks:
        are = by_number(networks, "is", "are")
        return Reason(
            f"{names_text(networks)} {are} down, but traffic fails over to other networks."
        )
    components = by_number(impact.parts, "component", "components")
    return Reason(f"No VM depends solely on the failed {components}.")


def _explain_remaining_paths(impact: Impact) -> str:
    """Describe the first target to which a node lost some paths but not all, or return ""."""
    intact_views = intact_cluster(impact.plan).views
    for node, view in impact.state.views.items():
        for target, remaining in view.path_counts.items():
            total = intact_views[node].path_counts[target]
            if 0 < remaining < total:
                return _describe_path_count(impact, target, remaining, total)
    return ""


def _describe_path_count(
    impact: Impact, target: tuple[str, str], remaining: int, total: int
) -> str:
    """Name all nodes that have ``remaining`` of their ``total`` paths to a target."""
    plan = impact.plan
    intact_views = intact_cluster(plan).views
    nodes = [
        plan.node_by_name[node].name
        for node, view in impact.state.views.items()
        if view.path_counts.get(target) == remaining
        and intact_views[node].path_counts[target] == total
    ]
    kind, name = target
    still_have = by_number(nodes, "still has", "each still have")
    return (
        f"{names_text(nodes)} {still_have} {remaining} of {total} {PATH_WORDS[kind]} "
        f"{_original_name(plan, kind, name)}."
    )


def _original_name(plan: Plan, kind: str, name: str) -> str:
    """Return the name of an array, virtual switch or network as it is spelled in the plan."""
    names = {
        "array": [array.name for array in plan.storage.arrays],
        "uplink": [switch.name for switch in plan.virtual_switches],
        "network": [network.name for network in plan.networks],
    }
    return next(spelling for spelling in names[kind] if spelling.casefold() == name)
