"""Suggests a free address for each host, BMC, HBA, array port and cluster name without one.

Suggestions continue the plan's numbering pattern: a node has the same host number on every network,
and the next node has the next number.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from ipaddress import ip_address, ip_network
from itertools import pairwise

from planner.analysis.connections.subnets import (
    Address,
    AddressRange,
    Subnet,
    addresses_in_use,
    free_ranges,
)
from planner.analysis.network_layout.free_ranges import CLUSTER_AT, NODES_AT, SMALL, STORAGE_AT
from planner.core.caching import once_per_plan
from planner.core.paths import Position, map_parts, part_at, replace_at
from planner.core.plan import Plan
from planner.core.standby import dormant_ports, with_expected_standby
from planner.schema import Hba, Interface

ENDS = ("nodes/*/interfaces/*", "storage/arrays/*/ports/*", "cluster/addresses/*")
ROUTER_AT = 1
ROUND_STEP = 10
# The prefix length assumed for a BMC network that is not in the plan, by IP version.
BMC_PREFIX = {4: 24, 6: 64}
Offsets = dict[int, int]  # from the start of the subnet, by position in the series


@dataclass(slots=True)
class _Series:
    """A sequence of addresses in one subnet, such as all nodes' addresses on one network.

    ``known`` maps a position in the sequence to its host number, and ``missing`` maps a position
    without an address to its location in the plan.
    """

    subnet: Subnet
    start: int
    leads: bool = True  # whether a series without any address may copy its host numbers
    known: Offsets = field(default_factory=dict)
    missing: dict[int, Position] = field(default_factory=dict)

    def add(self, index: int, place: Position, address: str | None) -> None:
        if address is None:
            self.missing[index] = place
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
    if others:  # The cluster comes first, or the nodes would leave no address free below them.
        first = _propose(
            plan, lambda position: position[0] == "cluster" and is_wanted(position), others
        )
        plan = _with_values(plan, first)
    return _with_values(plan, _propose(plan, is_wanted, others))


def without_new_conflicts(before: Plan, after: Plan, others: Sequence[Plan]) -> Plan:
    """Replace each address that is new in ``after`` and in use in ``others``, if one is free."""
    added = addresses_in_use(after) - addresses_in_use(before)
    conflicts = {str(address) for plan in others for address in added & addresses_in_use(plan)}
    if not conflicts:
        return after
    emptied = after
    for pattern in ENDS:
        emptied = map_parts(
            emptied,
            pattern,
            lambda _, endpoint: (
                replace(endpoint, address=None) if endpoint.address in conflicts else endpoint
            ),
        )
    return _with_values(
        after, _propose(emptied, lambda at: part_at(after, at) in conflicts, others)
    )


def _with_values(plan: Plan, addresses: Mapping[Position, str]) -> Plan:
    for position, address in addresses.items():
        plan = replace_at(plan, position, address)
    return plan


def _propose(
    plan: Plan, is_wanted: Callable[[Position], bool], clusters: Sequence[Plan]
) -> dict[Position, str]:
    proposals: dict[Position, str] = {}
    free: dict[Subnet, tuple[AddressRange, ...]] = {}
    used_addresses = {int(address) for cluster in clusters for address in addresses_in_use(cluster)}
    for family in _kinds(plan):
        for series in family:
            others = [
                other.known
                for other in family
                if other is not series and (series.known or other.leads)
            ]
            for index, position in series.missing.items():
                if not is_wanted(position):
                    continue
                if series.subnet not in free:
                    free[series.subnet] = free_ranges(plan, series.subnet)
                offset = _predict_offset(index, series, others)
                address = _next_free(series.subnet, offset, free[series.subnet], used_addresses)
                if address is not None:
                    proposals[position] = str(address)
                    series.known[index] = int(address) - int(series.subnet.network_address)
    return proposals


@once_per_plan
def free_address_by_part(plan: Plan) -> Mapping[int, str]:
    """Return the suggested addresses, keyed by the ``id`` of the object that lacks one."""
    return {
        id(part_at(plan, position[:-1])): text
        for position, text in proposed_addresses(plan).items()
    }


def _kinds(plan: Plan) -> Iterator[list[_Series]]:
    """Yield one list of address sequences each for the nodes, array ports and cluster name.

    The sequences in a list share a numbering pattern. Each list is built only after the missing
    addresses in the previous list have been suggested.
    """
    hosts = [*_hosts(plan), *_controllers(plan)]
    yield hosts
    yield list(_ports(plan))
    yield list(_cluster_name(plan, hosts))


def _subnets(plan: Plan) -> dict[str, Subnet]:
    """Return the subnets with static addressing, keyed by casefolded network name."""
    return {
        network.name.casefold(): ip_network(network.subnet)
        for network in plan.networks
        if network.subnet and not network.dhcp
    }


def _hosts(plan: Plan) -> Iterator[_Series]:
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


def _controllers(plan: Plan) -> Iterator[_Series]:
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
    series = _Series(subnet, NODES_AT, leads=False)
    for index, node in enumerate(plan.nodes):
        series.add(index, ("nodes", index, "management_address"), node.management_address)
    yield series


def _ports(plan: Plan) -> Iterator[_Series]:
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


def _cluster_name(plan: Plan, hosts: Collection[_Series]) -> Iterator[_Series]:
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


def _predict_offset(index: int, series: _Series, others: Iterable[Offsets]) -> int:
    """Return the host number that continues an address sequence at position ``index``.

    ``others`` holds the host numbers in related sequences, such as the same nodes on other
    networks, whose pattern is tried first. The predicted address may already be in use.
    """
    offsets, size = series.known, series.subnet.num_addresses
    for other in others:
        shifts = {
            offsets[shared_index] - other[shared_index]
            for shared_index in offsets.keys() & other.keys()
        }
        if index in other and (len(shifts) == 1 or not offsets):
            offset = other[index] + (shifts.pop() if shifts else 0)
            if 0 < offset < size:
                return offset
    before = [known_index for known_index in offsets if known_index < index]
    if offsets:
        nearest = max(before) if before else min(offsets)
        return offsets[nearest] + _step(offsets) * (index - nearest)
    return index + (series.start if size >= SMALL else ROUTER_AT + 1)


def _step(known: Offsets) -> int:
    """Return the step between consecutive addresses in a series, which defaults to 1.

    Another step counts only if it is a multiple of ten or holds across at least three addresses.
    """
    pairs = list(pairwise(sorted(known)))
    steps = {divmod(known[after] - known[before], after - before) for before, after in pairs}
    step, remainder = steps.pop() if len(steps) == 1 else (1, 0)
    is_pattern = step > 0 and not remainder and (len(pairs) > 1 or step % ROUND_STEP == 0)
    return step if is_pattern else 1


def _next_free(
    subnet: Subnet, offset: int, free: Iterable[AddressRange], used_addresses: set[int]
) -> Address | None:
    """Return the first free address from host number ``offset`` on, and mark it as used.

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
