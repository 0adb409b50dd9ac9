"""Calculates whether the VMs fit in memory with the tolerated number of nodes down.

The memory of all VMs that must restart may not exceed the usable memory that remains after the
largest nodes fail (facts MEM-01, LIM-40). The host memory reserve is subtracted first (MEM-05).
Microsoft publishes no formula for the reserve, so it is an assumption that the plan can override
(MEM-03, MEM-04).
"""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.capacity.storage_pool import drive_roles
from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, gib_to_tb, pluralize
from planner.engine.core.workload.vms import clustered_load, clustered_vms
from planner.engine.schema import Node

MIN_RESERVE_GIB = 4.0  # MEM-04: the product's own rule is the larger of 4 GiB and 10%
RESERVE_SHARE = 0.1
CSV_CACHE_DEFAULT_MIB = 1024  # CSV-16: Windows Server 2019 or later; earlier default is 0
GUEST_MIB = (32, 8)  # a rule of thumb: for the first GiB of a VM, and for each further GiB
# S2D-07: 4 GB of memory for each TB of cache drives. Microsoft's example counts memory in GiB and
# drives as they are sold: 2 x 1.6 TB of cache take 12.8 GiB.
S2D_GIB_PER_TB = 4.0


@dataclass(frozen=True, slots=True)
class NodeMemory:
    """The installed, reserved and usable memory of one node in GiB, or None where unknown.

    ``reserve_gib`` is ``host_gib`` + ``csv_cache_gib`` + ``s2d_gib``. ``usable_gib`` is the rest of
    ``memory_gib``, which is available to VMs and is never negative.
    """

    name: str
    memory_gib: float | None
    host_gib: float | None
    csv_cache_gib: float
    s2d_gib: float | None
    reserve_gib: float | None
    usable_gib: float | None

    @property
    def workings(self) -> str:
        if self.memory_gib is None or self.host_gib is None:
            return "memory not set"
        return f"{format_rounded(self.memory_gib)}, minus {self.kept}"

    @property
    def kept(self) -> str:
        """Return a breakdown of the node's memory reserve in GiB, as text.

        An example is ``8 for the host, 1 for the CSV cache``.
        """
        parts = [f"{format_rounded(self.host_gib or 0)} for the host"]
        if self.csv_cache_gib:
            parts.append(f"{format_rounded(self.csv_cache_gib)} for the CSV cache")
        if self.s2d_gib is None:
            parts.append("an unknown amount for the cache drives")
        elif self.s2d_gib:
            parts.append(f"{format_rounded(self.s2d_gib)} for the cache drives")
        return ", ".join(parts)


@dataclass(frozen=True, slots=True)
class SumLine:
    """One row of the memory calculation table.

    ``value_gib`` is None if an input is not set. ``total`` marks a row that shows a sum.
    """

    label: str
    value_gib: float | None
    total: bool = False


@dataclass(frozen=True, slots=True)
class MemorySum:
    """The cluster's memory demand and supply in GiB. A figure is None if an input is missing.

    ``vms_gib`` is the startup memory of the ``vm_count`` highly available VMs, and ``demand_gib``
    adds the planned growth. ``lost_nodes`` are the ``failures_to_tolerate`` nodes with the most
    usable memory. ``spare_gib`` is ``supply_left_gib`` - ``demand_gib`` and may be negative.
    ``undecided`` lists the missing values as (subject, field) pairs.
    """

    nodes: tuple[NodeMemory, ...]
    vm_count: int
    vms_gib: float | None
    growth_percent: float
    demand_gib: float | None
    supply_all_gib: float | None
    failures_to_tolerate: int
    lost_nodes: tuple[str, ...]
    supply_left_gib: float | None
    spare_gib: float | None
    undecided: tuple[PlanField, ...]

    @property
    def lines(self) -> tuple[SumLine, ...]:
        """Return the steps of the memory calculation as table rows."""
        return tuple(self._lines())

    def _lines(self) -> Iterator[SumLine]:
        for node in self.nodes:
            yield SumLine(f"{node.name}: {node.workings}", node.usable_gib)
        yield SumLine("Total usable memory", self.supply_all_gib, total=True)
        usable = {node.name: node.usable_gib for node in self.nodes}
        for name in self.lost_nodes:
            value = usable[name]
            yield SumLine(f"Minus failed node {name}", None if value is None else -value)
        yield SumLine(
            f"Remaining with {pluralize(self.failures_to_tolerate, 'node')} down",
            self.supply_left_gib,
            total=True,
        )
        yield SumLine(f"Highly available VMs ({self.vm_count})", self.vms_gib)
        if self.growth_percent:
            growth = None
            if self.demand_gib is not None and self.vms_gib is not None:
                growth = _round(self.demand_gib - self.vms_gib)
            yield SumLine(f"Growth reserve ({format_rounded(self.growth_percent)}%)", growth)
        yield SumLine("Required", self.demand_gib, total=True)
        is_short = self.spare_gib is not None and self.spare_gib < 0
        yield SumLine("Shortfall" if is_short else "Free", self.spare_gib, total=True)


@once_per_plan
def memory_after_failures(plan: Plan) -> MemorySum:
    """Compare the VMs' memory with what remains after the tolerated node failures."""
    return memory_with_nodes_down(plan, plan.capacity.node_failures_to_tolerate)


def memory_with_nodes_down(plan: Plan, failures: int) -> MemorySum:
    """Compare the VMs' memory with what remains when the ``failures`` largest nodes are down."""
    undecided: list[PlanField] = []
    if not plan.nodes:
        undecided.append(("", "nodes"))
    if plan.storage.type is None and any(node.drives for node in plan.nodes):
        undecided.append(("storage", "type"))
    for node in plan.nodes:
        undecided += missing_for_memory(plan, node)
    missing_for_vms = _missing_for_vms(plan)
    undecided += missing_for_vms

    nodes = tuple(node_memory(plan, node) for node in plan.nodes)
    load = clustered_load(plan)
    vms_gib = None if missing_for_vms else _round(load.memory_gib)
    growth = plan.capacity.growth.memory
    demand = None if vms_gib is None else _round(vms_gib * (1 + growth / 100))
    sized_nodes = [node for node in nodes if node.usable_gib is not None]
    supply_all = supply_left = None
    lost_nodes: tuple[str, ...] = ()
    if nodes and len(sized_nodes) == len(nodes):
        # Of nodes with equal memory, the last ones fail, as in the capacity diagram.
        by_size = sorted(sized_nodes, key=lambda node: node.usable_gib or 0)[::-1]
        lost_nodes = tuple(node.name for node in reversed(by_size[:failures]))
        supply_all = _round(sum(node.usable_gib or 0 for node in by_size))
        supply_left = _round(sum(node.usable_gib or 0 for node in by_size[failures:]))
    spare = None
    if supply_left is not None and demand is not None:
        spare = _round(supply_left - demand)
    return MemorySum(
        nodes=nodes,
        vm_count=load.vms,
        vms_gib=vms_gib,
        growth_percent=growth,
        demand_gib=demand,
        supply_all_gib=supply_all,
        failures_to_tolerate=failures,
        lost_nodes=lost_nodes,
        supply_left_gib=supply_left,
        spare_gib=spare,
        undecided=tuple(undecided),
    )


@once_per_plan
def guest_overhead_gib(plan: Plan) -> float:
    """Return the host memory overhead of running the highly available VMs, in GiB.

    This overhead is part of the host memory reserve and is not added to it.
    """
    first, further = GUEST_MIB
    overheads_mib = (
        vm.count * (first + further * max(0.0, (vm.memory_gib or 0) - 1))
        for vm in clustered_vms(plan)
    )
    return _round(sum(overheads_mib) / 1024)


def node_memory(plan: Plan, node: Node) -> NodeMemory:
    """Return a node's reserved and usable memory."""
    host = plan.capacity.host_reserve_gib
    if host is None and node.memory_gib is not None:
        host = _round(max(MIN_RESERVE_GIB, RESERVE_SHARE * node.memory_gib))
    cache = csv_cache_gib(plan, node)
    s2d = _s2d_gib(node) if plan.storage.type == "storage_spaces_direct" else 0.0
    reserve = None if host is None or s2d is None else _round(host + cache + s2d)
    usable = None
    if node.memory_gib is not None and reserve is not None:
        usable = _round(max(0.0, node.memory_gib - reserve))
    return NodeMemory(node.name, node.memory_gib, host, cache, s2d, reserve, usable)


def missing_for_memory(plan: Plan, node: Node) -> Iterator[PlanField]:
    """Yield the unset values without which a node's usable memory is unknown."""
    if node.memory_gib is None:
        yield path("nodes", node.name), "memory_gib"
    if plan.storage.type == "storage_spaces_direct":
        roles = drive_roles(node)
        yield from roles.undecided
        for drive in roles.cache:
            for field in ("count", "size_gib"):
                if getattr(drive, field) is None:
                    yield path("nodes", node.name, "drives", drive.name), field


def csv_cache_gib(plan: Plan, node: Node) -> float:
    """Return a node's CSV read cache size in GiB, from the plan or the version's default."""
    version = plan.version_of(node)
    cache_mib = plan.cluster.properties.csv_cache_mib
    if not at_least(version, "2012") or plan.storage_types == ("smb",):  # shares are not CSVs
        return 0.0
    if cache_mib is None:
        cache_mib = CSV_CACHE_DEFAULT_MIB if at_least(version, "2019") else 0
    return cache_mib / 1024


def _s2d_gib(node: Node) -> float | None:
    """Return the memory that a node's cache drives need, or None if they are not fully known."""
    roles = drive_roles(node)
    if roles.undecided:
        return None
    cache_gib = 0.0
    for drive in roles.cache:
        if drive.count is None or drive.size_gib is None:
            return None
        cache_gib += drive.count * drive.size_gib
    return _round(gib_to_tb(cache_gib) * S2D_GIB_PER_TB)


def _missing_for_vms(plan: Plan) -> list[PlanField]:
    if not plan.vms:
        return [("", "vms")]
    unsized_vms = [vm for vm in clustered_vms(plan) if vm.memory_gib is None]
    return [(path("vms", vm.name), "memory_gib") for vm in unsized_vms]


def _round(value: float) -> float:
    """Round to six decimal places to remove floating-point error."""
    return round(value, 6)
