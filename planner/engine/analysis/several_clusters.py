"""Finds computer names and IP addresses that conflict between the plans of neighboring clusters."""

from collections import defaultdict
from collections.abc import Iterable
from ipaddress import ip_address

from planner.engine.analysis.connections.subnets import Address
from planner.engine.core.plan import PlacedAddress, Plan
from planner.engine.schema import Network, Node, StorageArray, Switch, Vm


def computer_names(plan: Plan) -> tuple[str, ...]:
    """Return the names of the cluster and its nodes, which must be unique in a domain."""
    return (*filter(None, [plan.cluster.name]), *(node.name for node in plan.nodes))


def names_in_use(plans: Iterable[Plan]) -> frozenset[str]:
    """Return the cluster and node names of all the given plans."""
    return frozenset(name for plan in plans for name in computer_names(plan))


def reserved_names(kind: type, plans: Iterable[Plan]) -> frozenset[str]:
    """Return the names in a project's plans that a new device or VM of this class must not get.

    Other items, such as networks and volumes, may have the same name in every cluster.
    """
    if kind is Node:
        return names_in_use(plans)
    if kind is Switch:
        return frozenset(switch.name for plan in plans for switch in plan.switches)
    if kind is StorageArray:
        return frozenset(array.name for plan in plans for array in plan.storage.arrays)
    if kind is Vm:
        return frozenset(vm.name for plan in plans for vm in plan.vms)
    return frozenset()


def names_used_twice(plans: Iterable[Plan]) -> tuple[str, ...]:
    """Return the computer names that appear in more than one plan."""
    earlier_names: set[str] = set()
    duplicates: dict[str, str] = {}
    for plan in plans:
        plan_names = {name.casefold(): name for name in computer_names(plan)}
        duplicates |= {
            folded: name for folded, name in plan_names.items() if folded in earlier_names
        }
        earlier_names.update(plan_names)
    return tuple(duplicates.values())


def addresses_used_twice(plans: Iterable[Plan]) -> tuple[str, ...]:
    """Return the IP addresses that different devices in different plans both use.

    Duplicates within one plan are reported by a rule.
    """
    earlier_uses: defaultdict[Address, list[PlacedAddress]] = defaultdict(list)
    duplicates: dict[Address, None] = {}
    for plan in plans:
        plan_addresses = [(ip_address(placed.address), placed) for placed in plan.addresses]
        for address, placed in plan_addresses:
            if any(_are_in_conflict(placed, second) for second in earlier_uses.get(address, ())):
                duplicates[address] = None
        for address, placed in plan_addresses:
            earlier_uses[address].append(placed)
    return tuple(map(str, duplicates))


def _are_in_conflict(first: PlacedAddress, second: PlacedAddress) -> bool:
    """Return whether it is a conflict that two plans use the same IP address in these places.

    It is not a conflict if the address belongs to a shared router or storage array, or if the two
    networks are isolated from each other.
    """
    sections = {first.names[0], second.names[0]}
    # An address in the "networks" section is a gateway, which may be a VM in the other plan.
    is_shared_router = sections in ({"networks"}, {"networks", "vms"})
    is_shared_array = sections == {"storage"} and _array_name(first) == _array_name(second)
    if is_shared_router or is_shared_array:
        return False
    if first.network and second.network:
        return not _are_isolated(first.network, second.network)
    return True


def _array_name(address: PlacedAddress) -> str:
    _storage, _arrays, name, *_ = address.names
    return name.casefold()


def _are_isolated(first: Network, second: Network) -> bool:
    """Return whether two networks are isolated, with different VLANs and no gateway."""
    has_router = first.gateway or second.gateway
    return bool(first.vlan and second.vlan and first.vlan != second.vlan and not has_router)
