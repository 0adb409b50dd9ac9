"""Places VMs on some servers by their memory. Hyper-V starts VMs beyond any vCPU ratio."""

from collections import Counter
from collections.abc import Iterable, Mapping, Sequence

from planner.engine.analysis.placement.feasibility import fits_in_any_order, reason_against
from planner.engine.analysis.placement.model import NO_LIMIT, NodeRoom, VmKind, bitmask
from planner.engine.analysis.placement.node_capacity import NodeCapacity
from planner.engine.analysis.placement.packing import pack_vms
from planner.engine.core.grouping import by_key

SEARCH_STEPS = 2000


def placed(
    vms: Mapping[str, int], rooms: Mapping[str, int], used: Sequence[int] = ()
) -> dict[str, str] | None:
    """Return the server of each VM, or None. ``used`` is the memory in use in each room."""
    contents = _packed(list(vms.values()), list(rooms.values()), used)
    if contents is None:
        return None
    names_by_size = by_key((size, name) for name, size in reversed(list(vms.items())))
    servers = {}
    for server, counts in zip(rooms, contents, strict=False):
        for kind, count in counts.items():
            for _ in range(count):
                servers[names_by_size[kind.memory].pop()] = server
    return servers


def fits(sizes: Sequence[int], rooms: Sequence[int]) -> bool:
    if sum(sizes) > sum(rooms):
        return False
    if sizes and rooms:
        largest, total = NodeRoom(max(sizes), 0, 0), NodeRoom(sum(sizes), 0, 0)
        if fits_in_any_order(NodeRoom(min(rooms), 0, 0), len(rooms), largest, total):
            return True
    return _packed(sizes, rooms) is not None


def survives_failure(sizes: Sequence[int], rooms: Iterable[int]) -> bool:
    return fits(sizes, sorted(rooms)[:-1])


def _packed(
    sizes: Sequence[int], rooms: Sequence[int], used: Sequence[int] = ()
) -> Sequence[dict[VmKind, int]] | None:
    if not sizes:
        return ()
    everywhere = bitmask(range(len(rooms)))
    capacity = NodeCapacity([NodeRoom(room, NO_LIMIT, NO_LIMIT) for room in rooms], up=everywhere)
    for server, memory in enumerate(used):
        capacity.put(VmKind(memory, 0, everywhere, 0), server)
    demand = {VmKind(size, 0, everywhere, 0): count for size, count in Counter(sizes).items()}
    if reason_against(capacity, demand):
        return None
    return pack_vms(capacity, demand, SEARCH_STEPS).contents
