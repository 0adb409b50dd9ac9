"""Sizes the nodes' cores and memory, and chooses the Windows Server edition that costs least."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.capacity.owned_licenses import in_edition
from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.analysis.new_cluster import replaces_all_servers
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.change_plan.kept_hosts.interim_licenses import interim_cores
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.known_hardware.nodes import known_cores
from planner.engine.core.hardware.known_hardware.processors import is_processor_model
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.paths import Names, map_parts, parts_at, values_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.designer.changes.running_cluster import is_recorded, least_size
from planner.engine.designer.edit import Edit
from planner.engine.designer.license_costs import list_cost
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.nodes import MODELS, WORKLOAD, suggested_sockets
from planner.engine.designer.stages.vms import placeholders
from planner.engine.schema import Node, Processor
from planner.engine.schema.fields import Edition
from planner.engine.sizing.licenses import cheaper_edition
from planner.engine.sizing.node_count import nodes_up
from planner.engine.sizing.node_size import (
    CORES_PER_SOCKET,
    MEMORY_GIB,
    VCPUS_PER_CORE,
    available_cores,
    available_gib,
    is_one_processor_enough,
    sized_node,
)
from planner.engine.sizing.prices import LICENSE_PRICES
from planner.engine.sizing.vms import is_sized

CORES = "nodes/*/processor/cores_per_socket"
MEMORY = "nodes/*/memory_gib"
SIZES = (CORES, MEMORY, "nodes/*/processor/sockets", "nodes/*/site")


def memory_fits(plan: Plan) -> bool:
    spare_gib = memory_after_failures(plan).spare_gib
    if spare_gib is None or spare_gib < 0:
        return False
    return not rooms_of(plan) or all(loss.spare_gib(loss.grown) >= 0 for loss in site_losses(plan))


def vcpus_fit(plan: Plan) -> bool:
    nodes_down = plan.capacity.node_failures_to_tolerate
    if rooms_of(plan):
        nodes_down = len(plan.nodes) - nodes_up(plan, len(plan.nodes))
    load = processors_with_nodes_down(plan, nodes_down)
    return load.needed is not None and load.room is not None and load.needed <= load.room


def is_workload_known(plan: Plan) -> bool:
    return bool(plan.vms) and all(map(is_sized, plan.vms)) and not placeholders(plan)


def may_resize(plan: Plan, edit: Edit) -> bool:
    """Return whether there is a workload to size for. ``edit`` protects the client's hardware."""
    if not plan.nodes:
        return False
    return edit.is_first_design or (bool(plan.vms) and not is_recorded(plan, edit))


def without_assumed_sizes(node: Node, edit: Edit) -> Node:
    names = ("nodes", node.name)
    processor = node.processor
    if not is_processor_model(processor.model):
        processor = edit.suggest_for((*names, "processor"), processor, {"cores_per_socket": None})
    return replace(edit.suggest_for(names, node, {"memory_gib": None}), processor=processor)


@stage(reads=[*WORKLOAD, *SIZES, *MODELS])
def count_processors(plan: Plan, edit: Edit) -> Plan:
    """Order a named processor only once per server, for as long as that is enough."""
    has_new_servers = edit.changed(plan, *MODELS, "nodes/*/processor/sockets")
    if edit.keeps_hardware and not has_new_servers:
        return plan
    return with_processors_for(plan, edit, len(plan.nodes))


def with_processors_for(plan: Plan, edit: Edit, count: int) -> Plan:
    """Give the nodes the sockets that ``count`` of them need, if the edit changes that need."""
    before = edit.before
    is_enough = _is_single_socket(plan, edit, count)
    if is_enough == _is_single_socket(before, Edit(before, before), len(before.nodes)):
        return plan

    def with_sockets(names: Names, node: Node) -> Node:
        values = {"sockets": 1 if is_enough else suggested_sockets(node)}
        processor = edit.suggest_for((*names, "processor"), node.processor, values)
        node = replace(node, processor=processor)
        return edit.suggest_for(names, node, {"numa_nodes": processor.sockets})

    return map_parts(plan, "nodes/*", with_sockets)


def _is_single_socket(plan: Plan, edit: Edit, count: int) -> bool:
    if not (plan.nodes and plan.vms) or (plan.is_existing and not replaces_all_servers(plan)):
        return False
    first = plan.nodes[0]
    if not (known_cores(first) and first.processor.sockets):
        return False
    for node in plan.nodes:
        is_open = edit.may_write("nodes", node.name, "processor", "sockets")
        if node.owned or not is_open or node.processor.model != first.processor.model:
            return False
    return is_one_processor_enough(
        _with_vcpu_limit(plan), without_assumed_sizes(first, edit), count
    )


@stage(
    reads=[*WORKLOAD, *SIZES, *MODELS, "cluster/properties/csv_cache_mib"], fills=[CORES, MEMORY]
)
def size_nodes(plan: Plan, edit: Edit) -> Plan:
    """Keep stored sizes that still fit, unless the edit itself changes the suggested ones."""
    if not may_resize(plan, edit):
        return plan
    resized = _with_suggested_sizes(plan, edit)
    if _sizes(resized) == _sizes(plan) or edit.changed(plan, *SIZES, "scenario"):
        return resized
    before = edit.before
    if not (before.vms and memory_fits(plan) and vcpus_fit(plan)):
        return resized
    formerly_suggested = _with_suggested_sizes(before, Edit(before, before))
    return plan if _sizes(formerly_suggested) == _sizes(resized) else resized


def _sizes(plan: Plan) -> list[tuple[int | None, float | None]]:
    return [(node.processor.cores, node.memory_gib) for node in plan.nodes]


def _with_suggested_sizes(plan: Plan, edit: Edit) -> Plan:
    if node := _first_resizable_node(plan, edit, CORES):
        # With the most memory, only the vCPUs decide the number of cores.
        processor = replace(node.processor, cores_per_socket=None)
        node = replace(node, processor=processor, memory_gib=MEMORY_GIB[-1])
        cores = sized_node(_with_vcpu_limit(plan), node, len(plan.nodes)).processor.cores_per_socket
        plan = _suggest_size(plan, edit, CORES, cores, CORES_PER_SOCKET, vcpus_fit)
    if node := _first_resizable_node(plan, edit, MEMORY):
        count = len(plan.nodes)
        if kept_hosts(plan) and not plan.capacity.node_failures_to_tolerate:
            count -= 1  # The other servers run all VMs while a host is reinstalled.
        memory_gib = sized_node(plan, replace(node, memory_gib=None), count).memory_gib
        if memory_gib and kept_hosts(plan):
            # A smaller server would leave some of the hosts' memory without failover.
            smallest_gib = min(kept.node.memory_gib or 0 for kept in kept_hosts(plan))
            memory_gib = max(memory_gib, smallest_gib)
        plan = _suggest_size(plan, edit, MEMORY, memory_gib, MEMORY_GIB, memory_fits)
    return plan


def _with_vcpu_limit(plan: Plan) -> Plan:
    """Size a running cluster's new servers at the usual ratio, if it has no limit of its own."""
    if plan.is_change and plan.capacity.vcpus_per_core_limit is None:
        return with_value(plan, "capacity/vcpus_per_core_limit", VCPUS_PER_CORE)
    return plan


def _first_resizable_node(plan: Plan, edit: Edit, size_pattern: str) -> Node | None:
    for node, (names, _) in zip(plan.nodes, parts_at(plan, size_pattern), strict=True):
        if edit.may_write(*names) and not _is_set_by_model(node, size_pattern):
            return node
    return None


def _is_set_by_model(node: Node, size_pattern: str) -> bool:
    return size_pattern == CORES and is_processor_model(node.processor.model)


def _with_size(plan: Plan, edit: Edit, size_pattern: str, size: float) -> Plan:
    """Give each resizable node the size, or the nearest one that its models allow."""

    def resize(names: Names, old_size: float | None) -> float | None:
        node = plan.node_by_name[names[1].casefold()]
        if _is_set_by_model(node, size_pattern) or not edit.may_write(*names):
            return old_size
        return available_cores(node, size) if size_pattern == CORES else available_gib(node, size)

    return map_parts(plan, size_pattern, resize)


def _suggest_size(
    plan: Plan,
    edit: Edit,
    size_pattern: str,
    size: float | None,
    available_sizes: Sequence[int],
    fits: Callable[[Plan], bool],
) -> Plan:
    """Give the resizable nodes ``size``, or more if they must make up for smaller entered nodes."""
    if size is None:
        return plan
    if not (replaces_all_servers(plan) and is_workload_known(plan)):
        size = max(size, least_size(plan, edit, size_pattern))
    plan = _with_size(plan, edit, size_pattern, size)
    # ``size`` was calculated for identical nodes, so it is enough if no node is smaller.
    if all(node_size >= size for node_size in values_at(plan, size_pattern).values()):
        return plan
    for larger_size in available_sizes:
        if larger_size >= size:
            candidate = _with_size(plan, edit, size_pattern, larger_size)
            if fits(candidate):
                return candidate
    return plan


@stage(reads=[*WORKLOAD, *SIZES, "vms/*/guest_os", "licenses"], fills=["edition"])
def choose_edition(plan: Plan, edit: Edit) -> Plan:
    if not (_may_choose_edition(plan, edit) and may_resize(plan, edit)):
        return plan
    best_edition = _best_edition(plan)
    if best_edition in (None, plan.edition):
        return plan
    if plan.edition and _keeps_edition(plan):
        return plan  # The client already has licenses, whatever would cost less.
    if plan.edition and not edit.before.is_existing and best_edition == _best_edition(edit.before):
        return plan  # The edit makes no difference to a choice that had other reasons.
    return replace(plan, edition=best_edition)


@stage(reads=[*WORKLOAD, *SIZES, "vms/*/guest_os", "licenses", "migration"], fills=["edition"])
def choose_edition_for_kept_hosts(plan: Plan, edit: Edit) -> Plan:
    """Count the licenses for the migration too. Its tasks need the otherwise finished design."""
    keeps_hosts = kept_hosts(plan) or kept_hosts(edit.before)
    if not (keeps_hosts and edit.may_write("edition") and may_resize(plan, edit)):
        return plan
    edition = _best_edition(plan) or plan.edition
    if edition == "standard" and interim_cores(in_edition(plan, "standard")):
        is_cheaper = list_cost(plan, "standard") < list_cost(plan, "datacenter")
        edition = "standard" if is_cheaper else "datacenter"
    return plan if edition == plan.edition else replace(plan, edition=edition)


def _may_choose_edition(plan: Plan, edit: Edit) -> bool:
    """Also let a change revise an assumed edition, where that is no guess about kept servers."""
    if plan.baseline and is_assumed(plan, "edition") and not edit.keeps_hardware:
        return replaces_all_servers(plan) or plan.edition != plan.baseline.edition
    return edit.may_write("edition")


def _keeps_edition(plan: Plan) -> bool:
    """Return whether a running cluster's edition is settled. Datacenter is never given up."""
    if not plan.is_existing or plan.has_storage("storage_spaces_direct"):
        return False
    if plan.baseline is None or plan.baseline.edition != "standard":
        return True
    return plan.edition == "standard" and not replaces_all_servers(plan)


def with_edition_for_new_servers(plan: Plan) -> Plan:
    """Replace the old servers' Standard edition if none of them stays and Datacenter costs less."""
    if plan.edition != "standard" or _keeps_edition(plan) or not is_workload_known(plan):
        return plan
    return replace(plan, edition="datacenter") if _best_edition(plan) == "datacenter" else plan


def _best_edition(plan: Plan) -> Edition | None:
    # Both editions are priced per core, so the choice does not have to wait for unknown cores.
    plan = map_parts(plan, "nodes/*/processor", lambda _, processor: _with_any_cores(processor))
    is_sized = all(node.memory_gib and node.processor.cores for node in plan.nodes)
    can_run = is_sized and plan.vms and nodes_up(plan, len(plan.nodes)) > 0
    return cheaper_edition(plan, LICENSE_PRICES) if can_run else None


def _with_any_cores(processor: Processor) -> Processor:
    if not is_processor_model(processor.model):
        return processor
    cores = processor.cores_per_socket or CORES_PER_SOCKET[-1]
    return replace(processor, sockets=processor.sockets or 1, cores_per_socket=cores)


STAGES = (count_processors, size_nodes, choose_edition)
