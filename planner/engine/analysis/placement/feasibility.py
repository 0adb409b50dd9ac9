"""Bounds that prove whether VMs can fit on the nodes, using calculations a reader can repeat.

A set of nodes is a bitmask of their indexes, so ``kind.nodes & up`` is the set of running nodes
that may host a kind of VM.
"""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from math import gcd

from planner.engine.analysis.placement.model import (
    NO_LIMIT,
    NodeRoom,
    VmKind,
    bitmask,
    exclusive_resource,
    set_bits,
)
from planner.engine.analysis.placement.node_capacity import NodeCapacity

MAX_SETS = 64  # node sets to check; possible owners in real plans produce only a few

Demand = Mapping[VmKind, int]
# The largest capacity for which all sums of VM sizes are tried, in units of their common divisor.
MAX_SUM = 100_000


def reason_against(capacity: NodeCapacity, demand: Demand) -> str | None:
    """Return the name of a constraint that proves the VMs cannot fit on the nodes, or None.

    ``demand`` counts the VMs by ``VmKind``. The checks are the total size, the maximum number of
    VMs and the number of nodes that large VMs need. They run for all nodes, and for each set of
    possible owners with the VMs restricted to that set. A shortage in only one such set is reported
    as ``owners``.
    """
    up = bitmask(capacity.open_nodes())
    if demand and not up:
        return "memory"
    for kind in demand:
        if not kind.nodes & up:
            return exclusive_resource(kind.exclusive) if kind.exclusive else "owners"
    for nodes in _node_sets(demand, up):
        other_nodes = up & ~nodes
        confined_vms = {
            kind: count for kind, count in demand.items() if not kind.nodes & other_nodes
        }
        reason = _find_shortage(capacity, confined_vms, set_bits(nodes))
        if other_nodes and reason in ("memory", "vcpus", "vms_per_host"):
            return "owners"
        if reason is not None:
            return reason
    return None


def _node_sets(demand: Demand, up: int) -> list[int]:
    """Return the sets of nodes whose capacity should be checked, as bitmasks.

    These are all running nodes, each VM kind's possible owners, and the unions of two such sets of
    possible owners.
    """
    owner_sets = list(dict.fromkeys(kind.nodes & up for kind in demand))[:MAX_SETS]
    unions = [
        first | second for index, first in enumerate(owner_sets) for second in owner_sets[:index]
    ]
    return list(dict.fromkeys([up, *owner_sets, *unions[:MAX_SETS]]))


def _find_shortage(capacity: NodeCapacity, demand: Demand, nodes: list[int]) -> str | None:
    memory = [capacity.memory[node] for node in nodes]
    if _overflows(memory, [(kind.memory, count) for kind, count in demand.items()]):
        return "memory"
    vcpus = [capacity.vcpus[node] for node in nodes]
    limits_vcpus = max(vcpus, default=0) < NO_LIMIT // 2  # running VMs reduce NO_LIMIT slightly
    if limits_vcpus and _overflows(vcpus, [(kind.vcpus, count) for kind, count in demand.items()]):
        return "vcpus"
    if sum(demand.values()) > sum(capacity.vms[node] for node in nodes):
        return "vms_per_host"
    return _find_exclusive_shortage(capacity, demand, nodes)


def _find_exclusive_shortage(
    capacity: NodeCapacity, demand: Demand, nodes: list[int]
) -> str | None:
    """Return the one-VM-per-node constraint that has more VMs than available nodes, or None.

    The result is ``dedicated_nic`` or ``anti_affinity``.
    """
    bits = 0
    for kind in demand:
        bits |= kind.exclusive
    for index in set_bits(bits):
        bit = 1 << index
        vm_count = sum(count for kind, count in demand.items() if kind.exclusive & bit)
        if vm_count > sum(1 for node in nodes if not capacity.exclusive_in_use[node] & bit):
            return exclusive_resource(bit)
    return None


def _overflows(rooms: Sequence[int], vms: Sequence[tuple[int, int]]) -> bool:
    """Return whether the VMs provably cannot fit on the nodes, considering a single resource.

    ``rooms`` holds each node's free amount of the resource, and ``vms`` holds (size, count) pairs.
    """
    count_by_size: Counter[int] = Counter()
    for size, count in vms:
        count_by_size[size] += count
    sizes = sorted(count_by_size.items(), reverse=True)
    total_size = sum(size * count for size, count in sizes)
    if total_size > sum(rooms):
        return True
    if count_by_size and max(count_by_size) > max(rooms):
        return True
    if _too_many_large(rooms, sizes) or _nodes_needed(max(rooms), sizes) > len(rooms):
        return True
    return total_size > sum(fullest_sums(rooms, sizes))


def _too_many_large(rooms: Sequence[int], sizes: Sequence[tuple[int, int]]) -> bool:
    """Return whether the nodes cannot hold the large VMs, even without the smaller ones.

    ``rooms`` holds each node's free amount of one resource, and ``sizes`` holds (VM size, count)
    pairs, largest first. The result is true if, for some size, there are more VMs at least that
    large than the nodes can hold.
    """
    number = 0
    for size, count in sizes:
        number += count
        if size and number > sum(room // size for room in rooms):
            return True
    return False


def _nodes_needed(room: int, sizes: Sequence[tuple[int, int]]) -> int:
    """Return a lower bound on the number of equally sized nodes that the VMs need.

    This is the L2 bound from Martello and Toth, "Lower bounds and reduction procedures for the bin
    packing problem", Discrete Applied Mathematics 28 (1990). Each VM larger than half a node needs
    its own node, and whatever does not fit in the gaps beside those needs further nodes. The bound
    gets tighter by ignoring the VMs and gaps below a threshold, so each threshold is tried.
    """
    room = max(room, 1)
    small_vms = [(size, count) for size, count in sizes if size * 2 <= room]
    gaps = [(room - size, count) for size, count in sizes if size * 2 > room]
    max_overflow = 0
    for threshold, _ in small_vms:
        needed = sum(size * count for size, count in small_vms if size >= threshold)
        available = sum(gap * count for gap, count in gaps if gap >= threshold)
        max_overflow = max(max_overflow, needed - available)
    further_nodes = (max_overflow + room - 1) // room  # rounded up
    return sum(count for _, count in gaps) + further_nodes


def fits_in_any_order(min_free: NodeRoom, nodes: int, largest: NodeRoom, total: NodeRoom) -> bool:
    """Return whether VMs are sure to fit on the nodes, whatever order they are placed in.

    Each of the ``nodes`` nodes has at least ``min_free`` memory, vCPUs and VM slots free.
    ``largest`` is the most that any one VM needs, and ``total`` is the total of all VMs.
    Placement can fail only after every node has become too full for ``largest``, so the VMs fit if
    their total is too small to fill the nodes that far. This applies only to VMs that may run on
    every node.
    """
    full_nodes = 0.0
    for free, largest_need, needed in zip(min_free, largest, total, strict=True):
        if largest_need > free:
            return False
        # With 100 free and a largest VM of 30, a node is too full once it has taken 71.
        amount_to_fill_a_node = free - largest_need + 1
        full_nodes += needed / amount_to_fill_a_node
    return full_nodes < nodes


def fullest_sums(rooms: Iterable[int], vms: Sequence[tuple[int, int]]) -> list[int]:
    """Return how much of each node's capacity the best combination of VMs can fill.

    ``rooms`` holds the capacities, and ``vms`` holds (size, count) pairs. Each node is considered
    on its own, with all VMs available. The capacities are returned unchanged if the sizes' common
    divisor is too small to try all sums.
    """
    capacities = list(rooms)
    sizes = [(size, count) for size, count in vms if size and count]
    if not sizes:
        return [min(room, 0) for room in capacities]
    divisor = gcd(*[size for size, _ in sizes])
    max_sum = max(capacities, default=0) // divisor
    if max_sum > MAX_SUM:
        return capacities
    sums = _subset_sums([(size // divisor, count) for size, count in sizes], max_sum)
    return [
        _largest_sum(sums, room // divisor) * divisor if room > 0 else room for room in capacities
    ]


def _largest_sum(sums: int, max_sum: int) -> int:
    """Return the highest bit in the bitmask ``sums`` that does not exceed ``max_sum``."""
    return (sums & _bits_up_to(max_sum)).bit_length() - 1


def _bits_up_to(highest_bit: int) -> int:
    return (1 << (highest_bit + 1)) - 1


def _subset_sums(sizes: Iterable[tuple[int, int]], max_sum: int) -> int:
    """Return a bitmask in which bit n is set if some of the VMs add up to n, up to ``max_sum``.

    Shifting the mask left by a size adds that size to every sum so far. For example, the sums
    {0, 2} and a VM of size 3 give {0, 2} | {3, 5}.
    """
    sums = 1  # no VMs add up to 0
    mask = _bits_up_to(max_sum)
    for size, count in sizes:
        remaining = min(count, max_sum // size)
        batch = 1
        while remaining > 0:  # batches of 1, 2, 4 … VMs can add up to any count
            batch = min(batch, remaining)
            sums |= (sums << (size * batch)) & mask
            remaining -= batch
            batch *= 2
    return sums
