"""Suggests a free address for each host, BMC, HBA, array port and cluster name without one.

An address's *offset* is its distance from the start of its subnet, such as 11 for 10.0.1.11/24.
Suggestions continue the plan's numbering: a node has the same offset on every network, and the next
node has the next offset.

The nodes' addresses on one network form a *series*, and their series on all networks form a
*family*. The array ports and the cluster name each have a family too.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from ipaddress import ip_address, ip_network
from itertools import pairwise

from planner.engine.analysis.connections.subnets import (
    Address,
    AddressRange,
    Subnet,
    addresses_in_use,
    free_ranges,
)
from planner.engine.analysis.network_layout.free_ranges import (
    CLUSTER_AT,
    NODES_AT,
    SMALL_SUBNET,
    STORAGE_AT,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import common
from planner.engine.core.hardware.standby import dormant_ports, with_expected_standby
from planner.engine.core.paths import Names, Position, map_parts, part_at, replace_at
from planner.engine.core.plan import Plan
from planner.engine.schema import Hba, Interface

# The patterns of the endpoints, which each have a ``network`` and an ``address``
ENDPOINT_PATTERNS = ("nodes/*/interfaces/*", "storage/arrays/*/ports/*", "cluster/addresses/*")
ROUTER_AT = 1
ROUND_STEP = 10
# The prefix length assumed for a BMC network that is not in the plan, by IP version.
BMC_PREFIX = {4: 24, 6: 64}
Offsets = dict[int, int]  # by index in the series


@dataclass(slots=True)
class _Series:
    """A sequence of addresses in one subnet, such as all nodes' addresses on one network.

    ``known`` maps an index in the series to its offset, and ``missing`` maps an index
    without an address to its position in the plan. ``start`` is the default first offset.
    """

    subnet: Subnet
    start: int
    is_template: bool = True  # whether a series without any address may copy its offsets
    known: Offsets = field(default_factory=dict)
    missing: dict[int, Position] = field(default_factory=dict)

    def add(self, index: int, position: Position, address: str | None) -> None:
        if address is None:
            self.missing[index] = position
        elif (parsed := ip_address(address)) in self.subnet:
            self.known[index] = int(parsed) - int(self.subnet.network_address)


def proposed_addresses(plan: Plan, others: Sequence[Plan] = ()) -> Mapping[Position, str]:
    """Suggest a unique, unused IP address for each empty address field in the plan.

    The result is keyed by location in the plan. The addresses of ``others`` count as used.
    """
    return _propose(plan, lambda _: True, others)


def with_addresses(
    plan: Plan, is_wanted: Callable[[Position], bool], others: Sequence[Plan] = ()
) -> Plan:
    """Fill in the wanted empty address fields, avoiding the addresses of ``others`` too."""

    def is_wanted_for_cluster(position: Position) -> bool:
        return position[0] == "cluster" and is_wanted(position)

    if others:  # The cluster comes first, or the nodes would leave no address free below them.
        plan = _with_values(plan, _propose(plan, is_wanted_for_cluster, others))
    return _with_values(plan, _propose(plan, is_wanted, others))


def without_new_conflicts(before: Plan, after: Plan, others: Sequence[Plan]) -> Plan:
    """Replace each address that is new in ``after`` and in use in ``others``, if one is free."""
    added = addresses_in_use(after) - addresses_in_use(before)
    conflicts = {str(address) for other in others for address in added & addresses_in_use(other)}
    if not conflicts:
        return after

    def clear_conflict(_: Names, address: str | None) -> str | None:
        return None if address in conflicts else address

    cleared = after
    for pattern in ENDPOINT_PATTERNS:
        cleared = map_parts(cleared, f"{pattern}/address", clear_conflict)
    replacements = _propose(cleared, lambda position: part_at(after, position) in conflicts, others)
    return _with_values(after, replacements)


def _with_values(plan: Plan, addresses: Mapping[Position, str]) -> Plan:
    for position, address in addresses.items():
        plan = replace_at(plan, position, address)
    return plan


def _propose(
    plan: Plan, is_wanted: Callable[[Position], bool], others: Sequence[Plan]
) -> dict[Position, str]:
    """Predict each wanted address from its series, and take the first free one from there on."""
    proposals: dict[Position, str] = {}
    free_by_subnet: dict[Subnet, tuple[AddressRange, ...]] = {}
    if plan.baseline is not None:  # Retired devices keep their addresses during the change.
        others = (*others, plan.baseline)
    used_addresses = {int(address) for other in others for address in addresses_in_use(other)}
    for family in _series_families(plan):
        for series in family:
            subnet = series.subnet
            related_offsets = _related_offsets(series, family)
            for index, position in series.missing.items():
                if not is_wanted(position):
                    continue
                if subnet not in free_by_subnet:
                    free_by_subnet[subnet] = free_ranges(plan, subnet)
                offset = _predict_offset(index, series, related_offsets)
                address = _next_free(subnet, offset, free_by_subnet[subnet], used_addresses)
                if address is not None:
                    proposals[position] = str(address)
                    series.known[index] = int(address) - int(subnet.network_address)
    return proposals


def _related_offsets(series: _Series, family: list[_Series]) -> list[Offsets]:
    """Return the offsets of the other series whose numbering this one may follow."""
    relatives = [other for other in family if other is not series]
    if not series.known:
        relatives = [other for other in relatives if other.is_template]
    return [other.known for other in relatives]


@once_per_plan
def free_address_by_part(plan: Plan) -> Mapping[int, str]:
    """Return the suggested addresses, keyed by the ``id`` of the object that lacks one."""
    return {
        id(part_at(plan, position[:-1])): text
        for position, text in proposed_addresses(plan).items()
    }


def _series_families(plan: Plan) -> Iterator[list[_Series]]:
    """Yield the families of the nodes, the array ports and the cluster name.

    This must stay a generator. The cluster's address goes below those of the nodes, so its family
    can be built only after ``_propose`` has added its suggestions to the nodes' series.
    """
    hosts = [*_host_series(plan), *_bmc_series(plan)]
    yield hosts
    yield list(_array_port_series(plan))
    yield list(_cluster_series(plan, hosts))


def _subnets(plan: Plan) -> dict[str, Subnet]:
    """Return the subnets with static addressing, keyed by casefolded network name."""
    return {
        network.name.casefold(): ip_network(network.subnet)
        for network in plan.networks
        if network.subnet and not network.dhcp
    }


def _host_series(plan: Plan) -> Iterator[_Series]:
    """Yield a series of host addresses per network, plus one for each additional adapter."""
    subnets = _subnets(plan)
    series_by_adapter: dict[tuple[str, int], _Series] = {}
    for index, node in enumerate(plan.nodes):
        adapter_counts = Counter[str]()
        lists: tuple[tuple[str, Iterable[Interface | Hba]], ...] = (
            ("interfaces", node.interfaces),
            ("hbas", node.hbas),
        )
        for list_field, adapters in lists:
            for number, adapter in enumerate(adapters):
                network = (adapter.network or "").casefold()
                if network in subnets:
                    key = network, adapter_counts[network]
                    adapter_counts[network] += 1
                    series = series_by_adapter.setdefault(key, _Series(subnets[network], NODES_AT))
                    series.add(
                        index, ("nodes", index, list_field, number, "address"), adapter.address
                    )
    yield from series_by_adapter.values()


def _bmc_series(plan: Plan) -> Iterator[_Series]:
    """Yield the series of BMC addresses, or nothing if no node has a BMC address yet.

    The first BMC address in the plan determines the subnet.
    """
    first_address = next(
        (node.management_address for node in plan.nodes if node.management_address), None
    )
    if first_address is None:
        return
    address = ip_address(first_address)
    around = ip_network((first_address, BMC_PREFIX[address.version]), strict=False)
    subnet = next(
        (candidate for candidate in _subnets(plan).values() if address in candidate), around
    )
    series = _Series(subnet, NODES_AT, is_template=False)
    for index, node in enumerate(plan.nodes):
        series.add(index, ("nodes", index, "management_address"), node.management_address)
    yield series


def _array_port_series(plan: Plan) -> Iterator[_Series]:
    """Yield a series of array and file server port addresses for each network."""
    start = max(STORAGE_AT, NODES_AT + len(plan.nodes))
    series_by_network = {name: _Series(subnet, start) for name, subnet in _subnets(plan).items()}
    port_counts = Counter[str]()
    for array_index, array in enumerate(plan.storage.arrays):
        is_unnumbered = not any(port.address for port in array.ports)
        dormant = dormant_ports(with_expected_standby(array) if is_unnumbered else array)
        for index, port in enumerate(array.ports):
            network = (port.network or "").casefold()
            if network in series_by_network and port not in dormant:
                position = ("storage", "arrays", array_index, "ports", index, "address")
                series_by_network[network].add(port_counts[network], position, port.address)
                port_counts[network] += 1
    yield from series_by_network.values()


def _cluster_series(plan: Plan, hosts: Collection[_Series]) -> Iterator[_Series]:
    """Yield an address series for each of the cluster name's static IP addresses.

    The preferred address is the one just below the lowest node address in the same subnet.
    """
    if plan.cluster.addressing not in (None, "static"):
        return
    subnets = _subnets(plan)
    for index, entry in enumerate(plan.cluster.addresses):
        subnet = subnets.get(entry.network.casefold())
        if subnet is not None:
            nodes = [
                min(series.known.values())
                for series in hosts
                if series.subnet == subnet and series.known
            ]
            series = _Series(subnet, min(nodes, default=CLUSTER_AT + 1) - 1)
            series.add(0, ("cluster", "addresses", index, "address"), entry.address)
            yield series


def _predict_offset(index: int, series: _Series, related_offsets: Iterable[Offsets]) -> int:
    """Return the offset that continues a series at ``index``. It may already be in use.

    The best guide is a related series that runs in parallel, such as the same nodes on another
    network. Next comes the series' own nearest address, and then its default start.
    """
    offsets = series.known
    subnet_size = series.subnet.num_addresses
    for other in related_offsets:
        shift = _constant_shift(offsets, other)
        if shift is not None and index in other and 0 < other[index] + shift < subnet_size:
            return other[index] + shift
    if offsets:
        earlier_indexes = [known_index for known_index in offsets if known_index < index]
        nearest = max(earlier_indexes) if earlier_indexes else min(offsets)
        return offsets[nearest] + _step(offsets) * (index - nearest)
    start = series.start if subnet_size >= SMALL_SUBNET else ROUTER_AT + 1
    return start + index


def _constant_shift(offsets: Offsets, other: Offsets) -> int | None:
    """Return the distance between two series, or None if they do not run in parallel."""
    if not offsets:  # A series without addresses can copy the other one's offsets.
        return 0
    return common(offsets[index] - other[index] for index in offsets.keys() & other.keys())


def _step(offsets: Offsets) -> int:
    """Return the step between consecutive addresses in a series, which defaults to 1.

    Another step counts only if it is a multiple of ten or holds across at least three addresses.
    """
    steps = []
    for index, next_index in pairwise(sorted(offsets)):
        step, remainder = divmod(offsets[next_index] - offsets[index], next_index - index)
        if remainder or step <= 0:
            return 1
        steps.append(step)
    common_step = common(steps) or 1
    return common_step if len(offsets) >= 3 or common_step % ROUND_STEP == 0 else 1


def _next_free(
    subnet: Subnet, offset: int, free: Iterable[AddressRange], used_addresses: set[int]
) -> Address | None:
    """Return the first free address from ``offset`` on, and mark it as used.

    The search wraps around to the start of the subnet, but leaves the first address free for a
    router. Return None if no address is free.
    """
    first_usable = int(subnet.network_address) + ROUTER_AT + 1
    for lowest in (int(subnet.network_address) + offset, first_usable):
        for address_range in free:
            address = max(lowest, first_usable, int(address_range.first))
            while address in used_addresses:
                address += 1
            if address <= int(address_range.last):
                used_addresses.add(address)
                return type(address_range.first)(address)
    return None
