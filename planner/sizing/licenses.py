"""Compares Windows Server Standard and Datacenter for a cluster by core licenses and price."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from fractions import Fraction

from planner.analysis.capacity.licenses import (
    RIGHTS_OF_STANDARD,
    NodeLicenses,
    licenses,
    node_licenses,
    with_growth,
)
from planner.core.plan import Plan, at_least
from planner.schema import Node, Vm
from planner.schema.fields import Edition
from planner.sizing.node_count import Workload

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
        sets = exact(self.datacenter) // exact(self.standard)
        return int(sets) * RIGHTS_OF_STANDARD + 1


@dataclass(frozen=True, slots=True)
class ClusterLicenses:
    """The core licenses that all nodes of a cluster need, for each edition.

    ``guests_per_node`` is the most Windows VMs that a node may have to run while other nodes are
    down. ``needs_datacenter`` is true if Storage Spaces Direct requires Datacenter regardless of
    price.
    """

    guests_per_node: int
    standard_cores: int
    datacenter_cores: int
    needs_datacenter: bool = False

    def cheaper(self, prices: LicensePrices) -> Edition:
        """Return the Windows Server edition, Standard or Datacenter, that costs less.

        If only one edition is allowed or has a price, return that one.
        """
        if self.needs_datacenter or prices.standard is None:
            return "datacenter"
        if prices.datacenter is None:
            return "standard"
        standard, datacenter = (
            self.cost(edition, prices) for edition in ("standard", "datacenter")
        )
        return "datacenter" if datacenter <= standard else "standard"

    def cores(self, edition: Edition) -> int:
        return self.datacenter_cores if edition == "datacenter" else self.standard_cores

    def cost(self, edition: Edition, prices: LicensePrices) -> Fraction:
        """Return the total license cost for an edition, or 0 if its price is unknown."""
        return self.cores(edition) * exact(prices.of(edition) or 0) / CORES_PRICED


def minimum_licenses(plan: Plan, node: Node, nodes: int, windows_guests: int) -> ClusterLicenses:
    """Return the fewest core licenses that a cluster of ``nodes`` copies of ``node`` needs.

    ``windows_guests`` is the number of Windows Server VMs. They are assumed to be spread evenly
    over the nodes that remain after the tolerated failures.
    """
    by_core = _by_core(plan, (node,))
    surviving_nodes = max(1, nodes - plan.capacity.node_failures_to_tolerate)
    growth = plan.capacity.growth_percent
    guests = with_growth(math.ceil(windows_guests / surviving_nodes), windows_guests, growth)
    return _together(plan, [node_licenses(by_core, by_core.nodes[0], guests)] * nodes)


def licenses_by_placement(plan: Plan, node: Node, nodes: int, work: Workload) -> ClusterLicenses:
    """Return the core licenses that ``nodes`` copies of ``node`` need for the VMs in ``work``.

    The number of Windows VMs per node is found by simulating where the VMs restart after each
    failure.
    """
    vms = tuple(
        Vm(
            name=f"{index} {guest_os}",
            count=count,
            vcpus=vcpus,
            memory_gib=memory,
            guest_os=guest_os,
        )
        for index, ((memory, vcpus), every) in enumerate(work.sizes.items())
        for guest_os, count in _by_guest_os(every, work.windows.get((memory, vcpus), 0))
        if count
    )
    identical = tuple(replace(node, name=f"HV{index:02}") for index in range(1, nodes + 1))
    return licenses_of_nodes(replace(plan, vms=vms), identical)


def cheaper_edition(plan: Plan, prices: LicensePrices) -> Edition:
    """Return the edition that the server sizing would choose for the plan's identical nodes.

    Windows Server 2008 R2 Standard has no failover clustering, so that version gets Datacenter.
    """
    if plan.windows_server == "2008r2":
        return "datacenter"
    node, nodes, work = plan.nodes[0], len(plan.nodes), Workload.of_vms(plan.vms)
    # Placing the VMs is slow, and matters only between an even spread and all VMs on one node.
    if minimum_licenses(plan, node, nodes, work.windows_guests).cheaper(prices) == "datacenter":
        return "datacenter"
    if minimum_licenses(plan, node, 1, work.windows_guests).cheaper(prices) == "standard":
        return "standard"
    return licenses_by_placement(plan, node, nodes, work).cheaper(prices)


def licenses_of_nodes(plan: Plan, nodes: tuple[Node, ...]) -> ClusterLicenses:
    by_core = _by_core(plan, nodes)
    return _together(plan, licenses(by_core, plan.capacity.node_failures_to_tolerate).nodes)


def _by_guest_os(vms: int, windows: int) -> tuple[tuple[str, int], ...]:
    return ("Windows Server", windows), ("Linux", vms - windows)


def _by_core(plan: Plan, nodes: tuple[Node, ...]) -> Plan:
    """Return the plan with these nodes, on Windows Server 2016 or later.

    An older version is replaced with 2016, because the license prices are per core and older
    versions are not licensed that way.
    """
    nodes = tuple(replace(node, windows_server=None) for node in nodes)
    if at_least(plan.windows_server, "2016"):
        return replace(plan, nodes=nodes)
    return replace(plan, nodes=nodes, windows_server="2016")


def _together(plan: Plan, nodes: Sequence[NodeLicenses]) -> ClusterLicenses:
    return ClusterLicenses(
        max(node.guests for node in nodes),
        sum(node.smaller or 0 for node in nodes),
        sum(node.datacenter or 0 for node in nodes),
        needs_datacenter=plan.storage.type == "storage_spaces_direct",
    )
