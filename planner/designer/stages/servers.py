"""The cores and memory of the nodes, and the Windows Server edition that costs least for them."""

from collections.abc import Callable, Sequence
from dataclasses import replace

from planner.analysis.capacity.memory import memory_after_failures
from planner.analysis.capacity.processors import processors_with_nodes_down
from planner.core.paths import parts_at
from planner.core.plan import Plan
from planner.designer.edit import Edit, stage
from planner.designer.stages.nodes import WORKLOAD
from planner.schema import Node
from planner.sizing.licenses import cheaper_edition
from planner.sizing.node_count import nodes_up
from planner.sizing.node_size import CORES_PER_SOCKET, MEMORY_GIB, sized_node
from planner.sizing.prices import LICENSE_PRICES

CORES, MEMORY = "nodes/*/processor/cores_per_socket", "nodes/*/memory_gib"
SIZES = f"{CORES} {MEMORY} nodes/*/processor/sockets nodes/*/site"


def memory_fits(plan: Plan) -> bool:
    spare = memory_after_failures(plan).spare_gib
    return spare is not None and spare >= 0


def vcpus_fit(plan: Plan) -> bool:
    load = processors_with_nodes_down(plan, plan.capacity.node_failures_to_tolerate)
    return load.needed is not None and load.room is not None and load.needed <= load.room


def may_resize(plan: Plan, edit: Edit) -> bool:
    """Return whether there is a workload to size for, and the hardware is yet to be bought."""
    return bool(plan.nodes) and (edit.is_first or (bool(plan.vms) and not plan.is_existing))


def without_open_sizes(node: Node, edit: Edit) -> Node:
    at = ("nodes", node.name)
    processor = edit.suggested((*at, "processor"), node.processor, {"cores_per_socket": None})
    return replace(edit.suggested(at, node, {"memory_gib": None}), processor=processor)


@stage(WORKLOAD, SIZES, "cluster/properties/csv_cache_mib", writes=f"{CORES} {MEMORY}")
def node_sizes(plan: Plan, edit: Edit) -> Plan:
    if may_resize(plan, edit):
        plan = _sized(plan, edit, CORES, CORES_PER_SOCKET, vcpus_fit)
        plan = _sized(plan, edit, MEMORY, MEMORY_GIB, memory_fits)
    return plan


def _sized(
    plan: Plan, edit: Edit, field: str, sizes: Sequence[int], fits: Callable[[Plan], bool]
) -> Plan:
    """Give the open nodes one size. It makes up for any smaller nodes that the user entered."""
    pattern, _, name = field.rpartition("/")
    values = parts_at(plan, field)
    first = next((n for n, (at, _) in enumerate(values) if edit.is_open(*at)), None)
    if first is None:
        return plan
    node = plan.nodes[first]
    if field == CORES:
        processor = replace(node.processor, cores_per_socket=None)
        node = replace(node, processor=processor, memory_gib=MEMORY_GIB[-1])
    node = sized_node(
        plan, node if field == CORES else replace(node, memory_gib=None), len(plan.nodes)
    )
    size = getattr(node.processor if field == CORES else node, name)
    plan = edit.suggest(plan, pattern, {name: size})
    if all((each or size) >= size for _, each in parts_at(plan, field)):
        return plan
    larger = (edit.suggest(plan, pattern, {name: each}) for each in sizes if each >= size)
    return next(filter(fits, larger), plan)


@stage(WORKLOAD, SIZES, "vms/*/guest_os", writes="edition")
def edition(plan: Plan, edit: Edit) -> Plan:
    if not (edit.is_open("edition") and may_resize(plan, edit)):
        return plan
    best = _best_edition(plan)
    if plan.edition and best != plan.edition and best == _best_edition(edit.before):
        return plan  # The edit makes no difference to a choice that had other reasons.
    return edit.suggest(plan, "", {"edition": best or plan.edition})


def _best_edition(plan: Plan) -> str | None:
    is_sized = all(node.memory_gib and node.processor.cores for node in plan.nodes)
    can_run = is_sized and plan.vms and nodes_up(plan, len(plan.nodes)) > 0
    return cheaper_edition(plan, LICENSE_PRICES) if can_run else None


STAGES = (node_sizes, edition)
