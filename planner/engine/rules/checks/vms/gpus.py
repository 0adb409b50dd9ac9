"""Rules about GPUs for VMs, both dedicated GPUs and GPU partitions that several VMs share."""

import re
from collections.abc import Iterator

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.labels import system_name
from planner.engine.core.workload.guest_os import (
    WINDOWS_10,
    WINDOWS_2019,
    Family,
    Numbers,
    parse_guest_os,
)
from planner.engine.core.workload.host_devices import has_gpu, uses_gpu_partition, vms_with_gpu
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.nodes import nodes_left, owner_nodes
from planner.engine.schema import Node, Vm

# The NVIDIA models on Microsoft's list of partitionable GPUs.
PARTITIONABLE = re.compile(r"\b(?:A2|A10|A16|A40|L2|L4|L40|L40S)\b", re.IGNORECASE)

OLDEST_GUESTS: dict[Family, Numbers] = {
    "windows": WINDOWS_10,
    "windows_server": WINDOWS_2019,
    "ubuntu": (18, 4),
}


def _clustered_gpu_vms(plan: Plan) -> list[Vm]:
    return [vm for vm in vms_with_gpu(plan) if vm.highly_available]


@rule(
    Level.UNSUPPORTED,
    title="GPU partitioning not supported",
    why=(
        "GPU partitioning requires Windows Server 2025 or later and a supported guest OS. A VM "
        "that must fail over in a cluster also requires Datacenter edition."
    ),
    remedy=(
        "Use Windows Server 2025 Datacenter on the nodes, and run at least Windows 10 or Windows "
        "Server 2019 in the VM. Alternatively, set “Highly available” to No for the VM."
    ),
    source=source("G-P"),
    facts=("GPU-04", "GPU-09", "LIC-12", "CPU-18"),
    applies=lambda plan: bool(vms_with_gpu(plan)),
)
def partition_not_supported(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that uses GPU partitioning where it is not supported.

    Both the guest OS and every possible owner node must support it. Nodes with Standard edition
    support it only for VMs that are not highly available.
    """
    for vm in vms_with_gpu(plan):
        if not uses_gpu_partition(vm):
            continue
        guest = parse_guest_os(vm.guest_os or "")
        if guest.family in OLDEST_GUESTS and guest.is_before(OLDEST_GUESTS[guest.family]):
            message = f"{vm.name} uses a GPU partition, which {vm.guest_os} does not support."
            yield Problem(vm_subject(vm), message)
            continue
        for node in owner_nodes(plan, vm.owners):
            version = plan.version_of(node)
            edition = plan.edition_of(node)
            too_old = not at_least(version, "2025")
            if too_old or (vm.highly_available and edition == "standard"):
                node_system = f"{node.name} runs {system_name(version, edition)}"
                message = f"{vm.name} uses a GPU partition, but {node_system}."
                yield Problem(vm_subject(vm), message, version)
                break


@rule(
    since("2025", Level.UNSUPPORTED),
    title="GPUs differ between nodes",
    why=(
        "Microsoft requires the same GPU make and model in every node of the cluster. GPU "
        "partitioning is supported only if the partition counts also match."
    ),
    remedy="Install the same GPU model with the same number of partitions in all nodes.",
    source=source("G-P"),
    more_sources=(source("G-DDA"),),
    source_note="This rule compares only the nodes that can run the VM.",
    facts=("GPU-02", "GPU-06"),
    applies=lambda plan: bool(_clustered_gpu_vms(plan)),
)
def unlike_gpus(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each clustered GPU VM whose possible owners differ in GPU model or partition count."""
    for vm in _clustered_gpu_vms(plan):
        owners = [node for node in owner_nodes(plan, vm.owners) if has_gpu(node)]
        models = {node.gpu_model.casefold(): node.gpu_model for node in owners if node.gpu_model}
        partition_counts = {node.gpu_partitions for node in owners if node.gpu_partitions}
        if len(models) > 1:
            message = f"The possible owners of {vm.name} have different GPUs"
            yield Problem(vm_subject(vm), f"{message}: {join_names(models.values())}.")
        elif uses_gpu_partition(vm) and len(partition_counts) > 1:
            counts = join_names(map(str, sorted(partition_counts)))
            message = f"The possible owners of {vm.name} have different GPU partition counts"
            yield Problem(vm_subject(vm), f"{message} ({counts}).")


@rule(
    since("2025", Level.RISK),
    title="Too few GPUs after a node failure",
    why=(
        "The cluster can restart a VM that uses a GPU only on a node that has enough free GPU "
        "resources. If no node does, the VM stays off."
    ),
    remedy=(
        "Add GPUs or GPU partitions, or set “Highly available” to No for VMs that can stay off "
        "after a failure."
    ),
    source=source("G-DDA"),
    more_sources=(source("G-P"),),
    facts=("GPU-02",),
    applies=lambda plan: bool(_clustered_gpu_vms(plan)),
)
def too_few_gpus_after_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report too few GPUs or GPU partitions for the VMs after the planned node failures.

    Nothing is reported if a node's GPU or partition count is not set.
    """
    whole_gpu_vms = [vm for vm in _clustered_gpu_vms(plan) if not uses_gpu_partition(vm)]
    gpu_counts = [node.gpu_count for node in plan.nodes]
    yield from _check_supply(plan, whole_gpu_vms, gpu_counts, "GPU")

    partition_vms = [vm for vm in _clustered_gpu_vms(plan) if uses_gpu_partition(vm)]
    partition_counts = [_count_partitions(node) for node in plan.nodes]
    yield from _check_supply(plan, partition_vms, partition_counts, "GPU partition")


def _check_supply(
    plan: Plan, vms: list[Vm], counts: list[int | None], unit: str
) -> Iterator[Problem]:
    """Report if the VMs need more units than remain when the best-equipped nodes fail.

    ``counts`` holds each node's number of GPUs or partitions.
    """
    if not vms or None in counts or not any(counts):
        return
    smallest_first = sorted(count or 0 for count in counts)
    remaining = sum(smallest_first[: nodes_left(plan)])
    needed = sum(vm.count for vm in vms)
    if needed > remaining:
        down = pluralize(plan.capacity.node_failures_to_tolerate, "node")
        verb = "is" if remaining == 1 else "are"
        message = (
            f"With {down} down, {pluralize(remaining, unit)} {verb} left for "
            f"{pluralize(needed, 'VM')}."
        )
        yield Problem("vms", message)


def _count_partitions(node: Node) -> int | None:
    if node.gpu_count == 0:
        return 0
    if node.gpu_count is None or node.gpu_partitions is None:
        return None
    return node.gpu_count * node.gpu_partitions


@rule(
    since("2025", Level.ADVICE),
    title="GPU model might not support partitioning",
    why=(
        "Microsoft lists the GPUs that support partitioning. With any other model, VMs might not "
        "be able to use a GPU partition."
    ),
    remedy="Ask the GPU vendor whether the model supports GPU partitioning in Windows Server 2025.",
    source=source("G-P"),
    source_note=(
        "Microsoft's list of supported GPUs was checked in December 2026. Newer models might also "
        "support GPU partitioning."
    ),
    facts=("GPU-05",),
    applies=lambda plan: any(map(uses_gpu_partition, vms_with_gpu(plan))),
)
def model_not_listed(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        if node.gpu_model and node.gpu_count != 0 and not PARTITIONABLE.search(node.gpu_model):
            message = (
                f"The GPU in {node.name} ({node.gpu_model}) is not on Microsoft's list of GPUs "
                "that support partitioning."
            )
            yield Problem(path("nodes", node.name), message)
