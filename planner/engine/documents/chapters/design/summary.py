"""A short summary of the design and its key figures, for readers who are new to the plan."""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.quorum.votes import vote_table
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, choice, number, pluralize, short_gib
from planner.engine.core.text.labels import system_name
from planner.engine.documents.chapters.design.resilience import node_failure_sentence, proven_spares


@dataclass(frozen=True, slots=True)
class KeyFigure:
    value: str
    label: str


def describe_design(plan: Plan) -> Iterator[str]:
    """Yield one sentence each about the cluster, its storage and its VMs."""
    yield _cluster(plan)
    yield _storage(plan)
    count = sum(vm.count for vm in plan.vms)
    if count:
        runs = f"The cluster runs {pluralize(count, 'VM')}"
        if spares := proven_spares(plan):
            yield f"{runs} and tolerates the failure of {pluralize(spares, 'node')}."
        else:
            yield f"{runs}. {node_failure_sentence(plan)}".rstrip()
    else:
        yield "No VMs yet."


def _cluster(plan: Plan) -> str:
    subject = "This lab cluster" if plan.environment == "lab" else "This production cluster"
    system = system_name(plan.windows_server, plan.edition)
    if not plan.nodes:
        return f"{subject} runs {system} and does not have any nodes yet."
    names = names_text(node.name for node in plan.nodes)
    nodes = f"{pluralize(len(plan.nodes), 'node')} ({names})"
    return f"{subject} has {nodes} and runs {system}."


def _storage(plan: Plan) -> str:
    kind = plan.storage.type
    if kind is None:
        return "The storage type is not set."
    type_names = and_list(
        [choice(storage_type, "Storage.type") for storage_type in plan.storage_types]
    )
    volumes = pluralize(len(plan.storage.volumes), "volume")
    if plan.storage_types == ("storage_spaces_direct",):
        return f"The cluster uses {type_names} on the nodes' local drives, with {volumes}."
    if hosted_arrays(plan) and not physical_arrays(plan):
        return f"The cluster uses {type_names} storage that runs on the nodes, with {volumes}."
    arrays = pluralize(len(plan.storage.arrays), "storage array")
    return f"The cluster uses {type_names} for shared storage, with {volumes} on {arrays}."


def key_figures(plan: Plan) -> Iterator[KeyFigure]:
    """Yield the key figures for nodes, cores, memory, VMs and quorum votes."""
    memory = memory_after_failures(plan)
    table = vote_table(plan)
    yield KeyFigure(number(len(plan.nodes)), "nodes")
    cores = [node.processor.cores for node in plan.nodes]
    total_cores = sum(count or 0 for count in cores)
    yield KeyFigure(
        "unknown" if None in cores or not cores else number(total_cores), "processor cores"
    )
    yield KeyFigure(
        _gib_or_unknown(memory.supply_left_gib),
        f"available for VMs with {_tolerated_nodes(plan)} down",
    )
    yield KeyFigure(_gib_or_unknown(memory.demand_gib), "required by the VMs")
    yield KeyFigure(number(sum(vm.count for vm in plan.vms)), "VMs")
    yield KeyFigure("unknown" if table.total is None else number(table.total), "quorum votes")


def _tolerated_nodes(plan: Plan) -> str:
    return pluralize(plan.capacity.node_failures_to_tolerate, "node").replace(" ", "\u00a0")


def _gib_or_unknown(value: float | None) -> str:
    return "unknown" if value is None else short_gib(value)
