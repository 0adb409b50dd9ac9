"""Compares Windows Server Standard and Datacenter for a cluster by core licenses and price."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction

from planner.engine.analysis.capacity.license_needs import LicenseNeed, with_windows
from planner.engine.analysis.capacity.license_versions import license_version
from planner.engine.analysis.capacity.licenses import (
    RIGHTS_OF_STANDARD,
    NodeLicenses,
    licenses,
    node_licenses,
    with_growth,
)
from planner.engine.analysis.capacity.owned_licenses import shortfalls
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.ownership import with_ownership
from planner.engine.schema import Node, Vm
from planner.engine.schema.fields import Edition
from planner.engine.sizing.node_count import Workload, in_sites, nodes_up

CORES_PRICED = 16  # license prices are for this many cores


def exact(price: float) -> Fraction:
    """Convert a price to an exact fraction, so that sums have no floating-point error."""
    return Fraction(str(price))


def round_half_up(amount: Fraction) -> int:
    """Round an amount to whole currency units, with halves rounded up."""
    return math.floor(amount + Fraction(1, 2))


@dataclass(frozen=True, slots=True)
class LicensePrices:
    """License prices for 16 cores of Windows Server 2016 or later, or None if unknown."""

    standard: float | None
    datacenter: float | None

    def of(self, edition: Edition) -> float | None:
        return self.datacenter if edition == "datacenter" else self.standard

    @property
    def datacenter_from(self) -> int | None:
        """Return the number of Windows VMs per node at which Datacenter becomes cheaper.

        Return None if it never does. Each set of Standard licenses covers two VMs on the same
        cores, so the core count cancels out.
        """
        if self.standard is None and self.datacenter is not None:
            return 1
        if not self.standard or self.datacenter is None:
            return None
        # If Datacenter costs as much as 5.8 sets, 5 sets cover 10 VMs, and it wins from 11 VMs.
        sets = exact(self.datacenter) // exact(self.standard)
        return int(sets) * RIGHTS_OF_STANDARD + 1


@dataclass(frozen=True, slots=True)
class ClusterLicenses:
    """The core licenses that all nodes of a cluster need, for each edition.

    ``guests_per_node`` is the most Windows VMs that a node may have to run while other nodes are
    down. ``needs_datacenter`` is true if Storage Spaces Direct requires Datacenter regardless of
    price. The ``covered`` cores are those that the client's own licenses make unnecessary to buy.
    """

    guests_per_node: int
    standard_cores: int
    datacenter_cores: int
    needs_datacenter: bool = False
    standard_covered: int = 0
    datacenter_covered: int = 0

    def cheaper(self, prices: LicensePrices) -> Edition:
        """Return the Windows Server edition, Standard or Datacenter, that costs less.

        If only one edition is allowed or has a price, return that one.
        """
        if self.needs_datacenter or prices.standard is None:
            return "datacenter"
        if prices.datacenter is None:
            return "standard"
        is_standard_cheaper = self.cost("standard", prices) < self.cost("datacenter", prices)
        return "standard" if is_standard_cheaper else "datacenter"

    def cores(self, edition: Edition) -> int:
        return self.datacenter_cores if edition == "datacenter" else self.standard_cores

    def cost(self, edition: Edition, prices: LicensePrices) -> Fraction:
        """Return the cost of the licenses to buy in an edition, or 0 if its price is unknown."""
        covered = self.datacenter_covered if edition == "datacenter" else self.standard_covered
        return (self.cores(edition) - covered) * exact(prices.of(edition) or 0) / CORES_PRICED


def minimum_licenses(plan: Plan, node: Node, nodes: int, windows_guests: int) -> ClusterLicenses:
    """Return the fewest core licenses that a cluster of ``nodes`` copies of ``node`` needs.

    ``windows_guests`` is the number of Windows Server VMs. They are assumed to be spread evenly
    over the nodes that remain after the tolerated failures or the loss of a site.
    """
    per_core_plan = _per_core_plan(plan, (node,))
    surviving_nodes = max(1, nodes_up(plan, nodes))
    growth = plan.capacity.growth_percent
    guests = with_growth(math.ceil(windows_guests / surviving_nodes), windows_guests, growth)
    return _sum_licenses(
        plan,
        per_core_plan.nodes * nodes,
        [node_licenses(per_core_plan, per_core_plan.nodes[0], guests)] * nodes,
    )


def licenses_by_placement(plan: Plan, node: Node, nodes: int, work: Workload) -> ClusterLicenses:
    """Return the core licenses that ``nodes`` copies of ``node`` need for the VMs in ``work``.

    The number of Windows VMs per node is found by simulating where the VMs restart after each
    failure.
    """
    copies = tuple(replace(node, name=f"HV{number:02}") for number in range(1, nodes + 1))
    if nodes == len(plan.nodes):
        pairs = zip(copies, plan.nodes, strict=True)
        copies = tuple(replace(copy, site=planned.site) for copy, planned in pairs)
    else:
        copies = in_sites(plan, copies)
    # The rows name no guest version, so the plan's own VMs decide which owned licenses count.
    return _place_and_sum(plan, _per_core_plan(replace(plan, vms=tuple(_vm_rows(work))), copies))


def _vm_rows(work: Workload) -> Iterator[Vm]:
    """Yield a row of VMs for each size and guest OS in a workload."""
    for index, size in enumerate(work.sizes):
        memory_gib, vcpus = size
        windows_count = work.windows.get(size, 0)
        counts = {"Windows Server": windows_count, "Linux": work.sizes[size] - windows_count}
        for guest_os, count in counts.items():
            if count:
                yield Vm(
                    name=f"{index} {guest_os}",
                    count=count,
                    vcpus=vcpus,
                    memory_gib=memory_gib,
                    guest_os=guest_os,
                )


def cheaper_edition(plan: Plan, prices: LicensePrices) -> Edition:
    """Return the edition that the server sizing would choose for the plan's identical nodes.

    Windows Server 2008 R2 Standard has no failover clustering, so that version gets Datacenter.
    """
    if plan.windows_server == "2008r2":
        return "datacenter"
    marked_nodes = with_ownership(plan).nodes
    if (plan.licenses or plan.is_change) and any(node.owned for node in marked_nodes):
        # Each of the client's servers may have other licenses, so none can stand for the rest.
        return licenses_of_nodes(with_windows(plan), marked_nodes).cheaper(prices)
    node = marked_nodes[0]
    nodes = len(plan.nodes)
    work = Workload.of_vms(plan.vms)
    # Placing the VMs is slow, so first try the best case for Standard, and then its worst case.
    evenly_spread = minimum_licenses(plan, node, nodes, work.windows_guests)
    if evenly_spread.cheaper(prices) == "datacenter":
        return "datacenter"
    all_on_one_node = minimum_licenses(plan, node, 1, work.windows_guests)
    if plan.licenses is None and all_on_one_node.cheaper(prices) == "standard":
        return "standard"
    return licenses_by_placement(plan, node, nodes, work).cheaper(prices)


def licenses_of_nodes(plan: Plan, nodes: tuple[Node, ...]) -> ClusterLicenses:
    return _place_and_sum(plan, _per_core_plan(plan, nodes))


def _place_and_sum(plan: Plan, per_core_plan: Plan) -> ClusterLicenses:
    return _sum_licenses(
        plan,
        per_core_plan.nodes,
        licenses(per_core_plan, plan.capacity.node_failures_to_tolerate).nodes,
    )


def _per_core_plan(plan: Plan, nodes: tuple[Node, ...]) -> Plan:
    """Return the plan with these nodes, on Windows Server 2016 or later.

    An older version is replaced with 2016, because the license prices are per core and older
    versions are not licensed that way.
    """
    nodes = tuple(replace(node, windows_server=None) for node in nodes)
    if at_least(plan.windows_server, "2016"):
        return replace(plan, nodes=nodes)
    return replace(plan, nodes=nodes, windows_server="2016")


def _sum_licenses(
    plan: Plan, nodes: Sequence[Node], counts: Sequence[NodeLicenses]
) -> ClusterLicenses:
    standard_cores = [count.smaller or 0 for count in counts]
    datacenter_cores = [count.datacenter or 0 for count in counts]
    return ClusterLicenses(
        guests_per_node=max(count.guests for count in counts),
        standard_cores=sum(standard_cores),
        datacenter_cores=sum(datacenter_cores),
        needs_datacenter=plan.storage.type == "storage_spaces_direct",
        standard_covered=_covered_cores(plan, nodes, "standard", standard_cores),
        datacenter_covered=_covered_cores(plan, nodes, "datacenter", datacenter_cores),
    )


def _covered_cores(
    plan: Plan, nodes: Sequence[Node], edition: Edition, cores: Sequence[int]
) -> int:
    if not (plan.licenses or plan.is_change):
        return 0
    needs = [
        LicenseNeed(node, license_version(plan, node), edition, node_cores)
        for node, node_cores in zip(nodes, cores, strict=True)
    ]
    return sum(shortfall.covered for shortfall in shortfalls(plan, needs))
