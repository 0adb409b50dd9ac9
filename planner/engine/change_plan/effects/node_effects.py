"""Determines what happens to the VMs while a node is out of service."""

import math
from dataclasses import replace

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.capacity.storage_pool import pool_space, pool_volumes
from planner.engine.analysis.connections.multipath import has_paths_without_mpio
from planner.engine.analysis.failures.assessment import possible_impacts
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.failed_components import failed_components
from planner.engine.analysis.failures.simulation import simulate_failure
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement.drain import Drain, drain_node
from planner.engine.analysis.placement.live_migration import can_live_migrate
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.placement.processors import processor_mismatches
from planner.engine.analysis.quorum.dynamic_quorum import dynamic_quorum
from planner.engine.analysis.resiliency import MIN_SERVERS, resiliency_to_build
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.effects.effect import Effect, stopping, undecided
from planner.engine.change_plan.effects.states import Edits, edited
from planner.engine.change_plan.operations.node_operations import local_vms
from planner.engine.change_plan.operations.storage_operations import has_witness
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, join_names, pluralize
from planner.engine.core.workload.vms import total_load

UNKNOWN_PROCESSORS = "It is not known whether the other nodes' processors can take running VMs."


def node_outage(start: Plan, cluster: Plan, name: str) -> Effect:
    part = Component("node", (name,))
    effect = _cluster_outage(cluster, part)
    if effect is None or effect.downtime == "unknown":
        newer = _presumably_newer(start, cluster, name)
        drain = _drain(cluster, name, newer)
        drained = _effect_of_new_processors(start, cluster, name, newer)
        drained = drained or _drain_effect(start, cluster, drain)
        effect = replace(effect or drained, stopped_vms=drained.stopped_vms, drain=drain)
    return replace(effect, down=(part,))


def _cluster_outage(cluster: Plan, node: Component) -> Effect | None:
    """Return the effect if the cluster may lose quorum or volumes without a node."""
    if len(cluster.nodes) == 1:
        return stopping(cluster, vm_instances(cluster), f"{node.last} is the only node.")
    if _lacks_witness_disk(cluster) and len(cluster.nodes) == 2:
        return Effect(
            "unknown",
            f"Without {node.last}, quorum depends on a disk witness, but the cluster has no shared "
            "disk. Plan a cloud or file share witness.",
        )
    cache = SharedResults(cluster)
    impacts = possible_impacts(cluster, [node], failed_components(cluster, [node]), cache)
    if all(impact.state.running and not impact.lost_data_volumes for impact in impacts):
        return None
    result = simulate_failure(cluster, [node], cache=cache)
    if result.is_undecided:
        return Effect("unknown", result.why, missing_values=result.rests_on)
    if result.keeps_quorum:
        return stopping(cluster, result.stopped or vm_instances(cluster), result.why)
    if dynamic_quorum(cluster) and not has_witness(cluster) and not _has_pool(cluster):
        remedy = "Add a witness to the plan."
        if has_paths_without_mpio(cluster):
            remedy = "Plan a file share witness, because a witness disk must wait for MPIO."
        return Effect(
            "unknown",
            f"Without a witness, the cluster keeps quorum only if {node.last} hands over its vote "
            f"in a clean shutdown. {remedy}",
        )
    return stopping(cluster, vm_instances(cluster), result.why)


def _lacks_witness_disk(plan: Plan) -> bool:
    has_no_luns = plan.storage_types and set(plan.storage_types) <= {"smb", "storage_spaces_direct"}
    return plan.quorum.witness.type in ("disk", "disk_only") and bool(has_no_luns)


def _presumably_newer(start: Plan, cluster: Plan, name: str) -> set[str]:
    """Return the nodes with new processors that cannot be compared with those of an old node.

    Nobody buys older processors, and a running VM can move to newer ones. The change plan lists
    this among the assumptions to confirm.
    """
    old = {(node.name, node.processor) for node in start.nodes}
    source = cluster.node_by_name[name.casefold()]
    newer = set()
    for node in cluster.nodes if (source.name, source.processor) in old else ():
        if (name, node.name) in processor_mismatches(start):
            continue  # New processors in an old socket are of that socket's generation.
        mismatch = processor_mismatches(cluster).get((name, node.name))
        is_new = (node.name, node.processor) not in old
        lacks_model = not (source.processor.model and node.processor.model)
        if is_new and lacks_model and mismatch and mismatch.kind == "generation":
            newer.add(node.name)
    return newer


def _drain(cluster: Plan, name: str, newer: set[str]) -> Drain:
    """Drain a node as if the ``newer`` nodes, and all that can take its VMs, had its model."""
    if newer:
        model = cluster.node_by_name[name.casefold()].processor.model or f"Processor of {name}"
        models: Edits = {
            ("nodes", node.name, "processor", "model"): model
            for node in cluster.nodes
            if node.name in newer or (name, node.name) not in processor_mismatches(cluster)
        }
        cluster = edited(cluster, models)
    return drain_node(cluster, cluster.node_by_name[name.casefold()])


def _effect_of_new_processors(
    start: Plan, cluster: Plan, name: str, newer: set[str]
) -> Effect | None:
    """Check a drain without the nodes that no running VM may have been able to move to.

    The placement of a state spreads the VMs over all nodes, as if they had been started there.
    """
    old_processors = {node.processor for node in start.nodes}
    sources = [node.name for node in cluster.nodes if node.processor in old_processors]
    mismatches = processor_mismatches(cluster)
    barred = [
        node.name
        for node in cluster.nodes
        if node.name not in newer and all((source, node.name) in mismatches for source in sources)
    ]
    if name not in sources or not barred:
        return None
    rest = replace(cluster, nodes=tuple(node for node in cluster.nodes if node.name not in barred))
    rest = without_broken_references(rest)
    effect = _drain_effect(start, rest, _drain(rest, name, newer))
    if stranded := _owned_only_by(cluster, barred):
        vms = describe_vms(cluster, stranded, max_items=4)
        outcome = f"The possible owners of {vms} have other processors."
        effect = stopping(cluster, {*effect.stopped_vms, *stranded}, outcome)
    if effect.downtime == "none":
        hosts = join_names(node.name for node in rest.nodes if node.name != name)
        return replace(effect, outcome=f"All VMs fit on {hosts}, and the cluster keeps quorum.")
    if all(vm_instances(rest)[vm].tied for vm in effect.stopped_vms):
        return effect
    if missing := [value for target in barred for value in mismatches[name, target].missing]:
        return undecided(UNKNOWN_PROCESSORS, missing)
    outcome = f"The processors of {join_names(barred)} take a VM only after a shutdown."
    return replace(effect, outcome=outcome, memory_to_free_gib=0)


def _owned_only_by(cluster: Plan, nodes: list[str]) -> list[str]:
    """Return the VMs whose possible owners are all among these nodes."""
    folded_names = {node.casefold() for node in nodes}
    return [
        name
        for name, instance in vm_instances(cluster).items()
        if instance.vm.owners and folded_names.issuperset(map(str.casefold, instance.vm.owners))
    ]


def _drain_effect(start: Plan, cluster: Plan, drain: Drain) -> Effect:
    vms = vm_instances(cluster)
    if not vms:
        return undecided("The drain cannot be checked.", [("", "vms")])
    if drain.possible is None:
        return undecided(_why_undecided(drain), drain.undecided)
    # Each state is placed afresh, but a VM that cannot move is still where it is today.
    tied = [name for name in local_vms(start, drain.node) if name in vms and vms[name].tied]
    homeless = [name for name in (*drain.staying, *drain.displaced) if not vms[name].tied]
    paused = drain.with_gpu if can_live_migrate(cluster) else tuple(drain.hosts)
    sentences = []
    if homeless:
        sentences.append(_why_homeless(cluster, drain, homeless))
    if tied:
        sentences.append(f"{pluralize(len(tied), 'VM is', 'VMs are')} tied to {drain.node}.")
    if paused:
        sentences.append(f"{pluralize(len(paused), 'VM')} can move only with an interruption.")
    if not sentences:
        return Effect("none", _all_running(cluster, drain.node))
    effect = stopping(cluster, (*homeless, *tied, *paused), " ".join(sentences))
    return effect if tied or paused else _with_choice_of_vms(effect, cluster, drain)


def _with_choice_of_vms(effect: Effect, cluster: Plan, drain: Drain) -> Effect:
    """State the shortfall if only memory is lacking, so that any VMs can stop to free it."""
    others = [node for node in cluster.nodes if node.name != drain.node]
    usable = [node_memory(cluster, node).usable_gib or 0 for node in others]
    shortfall = math.ceil(total_load(cluster).memory_gib - sum(usable))
    if effect.downtime != "some" or drain.mismatches or shortfall <= 0:
        return effect
    for name in effect.stopped_vms:
        vm = vm_instances(cluster)[name].vm
        if vm.owners or (vm.memory_gib or 0) > max(usable):
            return effect
    outcome = f"Without {drain.node}, the cluster is {gib(shortfall)} short of memory."
    return replace(effect, outcome=outcome, memory_to_free_gib=shortfall)


def _why_undecided(drain: Drain) -> str:
    _, field = drain.undecided[0]
    return UNKNOWN_PROCESSORS if field.startswith("processor") else "The drain cannot be checked."


def _why_homeless(cluster: Plan, drain: Drain, names: list[str]) -> str:
    vms = pluralize(len(names), "VM")
    if all(vm_instances(cluster)[name].vm.owners for name in names):
        return f"No other possible owner can take {vms} from {drain.node}."
    if drain.mismatches:
        return f"No node with compatible processors can take {vms} from {drain.node}."
    return f"Without {drain.node}, the cluster has no capacity for {vms}."


def _all_running(cluster: Plan, drained: str) -> str:
    others = [node.name for node in cluster.nodes if node.name != drained]
    count = len(vm_instances(cluster))
    vms = {1: "the VM", 2: "both VMs"}.get(count, f"all {count:,} VMs")
    if len(others) > 1:
        return f"The other {len(others)} nodes run {vms} and keep quorum."
    witness = " with the witness" if has_witness(cluster) else ""
    return f"{others[0]} runs {vms}, and keeps quorum{witness}."


def _has_pool(plan: Plan) -> bool:
    return plan.has_storage("storage_spaces_direct")


def overfills_pool(plan: Plan) -> bool:
    space = pool_space(plan) if _has_pool(plan) else None
    return space is not None and space.is_beyond_drives


def removal_obstacle(start: Plan, before: Plan, after: Plan, name: str) -> str:
    """Return why a node cannot leave the cluster for good, or ""."""
    remedy = "Plan a new server with a name of its own, so that it can join first."
    if not after.nodes:
        return f"{name} cannot be removed while it is the only node. {remedy}"
    for volume in pool_volumes(before) if _has_pool(before) else ():
        needed = MIN_SERVERS.get(resiliency_to_build(before, volume), 2)
        if len(after.nodes) < needed:
            return f"{name} cannot be removed, because {volume.name} needs {needed} nodes. {remedy}"
    if overfills_pool(after) and not overfills_pool(start):
        return f"Without the drives of {name}, the storage pool cannot hold its volumes. {remedy}"
    return ""
