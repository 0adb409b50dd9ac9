"""Compares the VMs' vCPUs with the cores of the nodes that remain after failures.

Microsoft specifies no vCPU-to-core ratio for Windows Server 2012 or later (MEM-12), so the
limit comes from the plan.
"""

from dataclasses import dataclass

from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import clustered_load, clustered_vms

PRIORITIES = ("high", "medium", "low", "no_auto_start", None)


@dataclass(frozen=True, slots=True)
class ProcessorSum:
    """The vCPU demand and supply with ``failures`` nodes down. Unknown figures are None.

    ``lost_nodes`` are the nodes with the most cores, and ``cores_left`` counts the cores that
    remain when they are down. ``vcpus`` counts the vCPUs of the highly available VMs, and
    ``needed`` adds the planned growth. ``limit`` is the plan's maximum number of vCPUs per core,
    and ``room`` is ``cores_left`` times ``limit``.
    """

    failures: int
    lost_nodes: tuple[str, ...]
    cores_left: int | None
    vcpus: int | None
    needed: float | None
    limit: float | None
    room: float | None
    undecided: tuple[PlanField, ...]

    @property
    def per_core(self) -> float | None:
        return (
            self.needed / self.cores_left if self.needed is not None and self.cores_left else None
        )


def processors_with_nodes_down(plan: Plan, failures: int) -> ProcessorSum:
    """Compare the highly available VMs' vCPUs with the cores left when ``failures`` nodes fail."""
    undecided = _missing_core_counts(plan)
    lost_nodes: tuple[str, ...] = ()
    cores_left = None
    if not undecided:
        largest_first = sorted(plan.nodes, key=lambda node: -(node.processor.cores or 0))
        lost_nodes = tuple(node.name for node in largest_first[:failures])
        cores_left = sum(node.processor.cores or 0 for node in largest_first[failures:])

    vcpus, missing_vcpus = _total_vcpus(plan)
    undecided += missing_vcpus
    limit = plan.capacity.vcpus_per_core_limit
    if limit is None:
        undecided.append(("capacity", "vcpus_per_core_limit"))
    return ProcessorSum(
        failures=failures,
        lost_nodes=lost_nodes,
        cores_left=cores_left,
        vcpus=vcpus,
        needed=None if vcpus is None else vcpus * (1 + plan.capacity.growth.vcpus / 100),
        limit=limit,
        room=None if cores_left is None or limit is None else cores_left * limit,
        undecided=tuple(undecided),
    )


def _missing_core_counts(plan: Plan) -> list[PlanField]:
    if not plan.nodes:
        return [("", "nodes")]
    return [
        (path("nodes", node.name), f"processor/{field}")
        for node in plan.nodes
        for field in ("sockets", "cores_per_socket")
        if getattr(node.processor, field) is None
    ]


def _total_vcpus(plan: Plan) -> tuple[int | None, list[PlanField]]:
    """Return the highly available VMs' total vCPUs and the plan values missing for that sum.

    The total is None if it is unknown.
    """
    if not plan.vms:
        return None, [("", "vms")]
    missing = [(path("vms", vm.name), "vcpus") for vm in clustered_vms(plan) if vm.vcpus is None]
    return (None if missing else clustered_load(plan).vcpus), missing


@dataclass(frozen=True, slots=True)
class PriorityLoad:
    """The vCPUs of the VMs with one startup priority.

    ``together`` is the running total, which includes all higher priorities.
    """

    priority: str | None
    vcpus: int
    together: int


def vcpus_by_priority(plan: Plan) -> tuple[PriorityLoad, ...]:
    """Return the highly available VMs' vCPUs by startup priority, highest first, unset last."""
    loads: dict[str | None, int] = {}
    for vm in clustered_vms(plan):
        loads[vm.priority] = loads.get(vm.priority, 0) + vm.count * (vm.vcpus or 0)
    sums: list[PriorityLoad] = []
    running_total = 0
    for priority in PRIORITIES:
        if priority in loads:
            running_total += loads[priority]
            sums.append(PriorityLoad(priority, loads[priority], running_total))
    return tuple(sums)
