"""Treats the NICs that have the same name on every node as one slot for the network layout."""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from planner.engine.core.hardware.team_members import comparable_value
from planner.engine.core.plan import Plan
from planner.engine.schema import Nic, Node


@dataclass(frozen=True, slots=True)
class NicSlot:
    """One NIC name that every node has, with the NICs of that name across the nodes.

    Nodes with identical NICs contribute only one entry to ``nics``.
    """

    name: str
    nics: tuple[Nic, ...]

    @property
    def speed_gbps(self) -> float | None:
        """Return the slowest known speed among the slot's NICs, or None if none is known."""
        return min(
            (nic.speed_gbps for nic in self.nics if nic.speed_gbps is not None), default=None
        )

    @property
    def rdma(self) -> bool:
        return all(nic.rdma not in (None, "none") for nic in self.nics)

    @property
    def infiniband(self) -> bool:
        return any(nic.rdma == "infiniband" for nic in self.nics)

    @property
    def signature(self) -> tuple[tuple[object, ...], ...]:
        """Return a key that is equal for slots whose NICs are interchangeable."""
        return tuple(map(_nic_properties, self.nics))


def have_same(field: str, slot: NicSlot, other: NicSlot) -> bool:
    """Return whether two NICs are known to be on the same card or switch, on any node.

    ``field`` selects what to compare, and is ``card`` or ``switch``.
    """
    return any(first == second for first, second in _known_values(field, slot, other))


def differ_in(fields: tuple[str, ...], slot: NicSlot, other: NicSlot) -> bool:
    """Return whether two slots are known to differ in any of ``fields`` on any node."""
    return any(
        first != second for field in fields for first, second in _known_values(field, slot, other)
    )


def _known_values(field: str, slot: NicSlot, other: NicSlot) -> Iterator[tuple[object, object]]:
    """Yield the two NICs' values of a field, for each node on which both are set."""
    for nic, other_nic in zip(slot.nics, other.nics, strict=True):
        values = comparable_value(nic, field), comparable_value(other_nic, field)
        if None not in values:
            yield values


def with_nics(plan: Plan) -> Plan:
    """Give each node without NICs as many as the node with the fewest has.

    A new NIC gets the name that it has on the other nodes. Only its name is set.
    """
    count = min((len(node.nics) for node in plan.nodes if node.nics), default=0)
    names = {nic.name.casefold(): nic.name for node in plan.nodes for nic in node.nics}
    new_names = list(names.values())[:count]
    nodes = []
    for node in plan.nodes:
        nics = node.nics or tuple(Nic(name=name) for name in new_names)
        nodes.append(replace(node, nics=nics))
    return plan if tuple(nodes) == plan.nodes else replace(plan, nodes=tuple(nodes))


def slots(plan: Plan) -> tuple[NicSlot, ...]:
    """Return a slot for each NIC name that all nodes have, in the first node's order."""
    if not plan.nodes:
        return ()
    nics_of_nodes = [{nic.name.casefold(): nic for nic in node.nics} for node in plan.nodes]
    common_names = [nic.name for nic in plan.nodes[0].nics]
    for nic_by_name in nics_of_nodes:
        common_names = [name for name in common_names if name.casefold() in nic_by_name]

    # Of the nodes with identical NICs, only the first needs to be compared.
    distinct_nodes: dict[object, dict[str, Nic]] = {}
    for nic_by_name in nics_of_nodes:
        properties = tuple(_nic_properties(nic_by_name[name.casefold()]) for name in common_names)
        distinct_nodes.setdefault(properties, nic_by_name)
    nic_slots = []
    for name in common_names:
        nics = tuple(nic_by_name[name.casefold()] for nic_by_name in distinct_nodes.values())
        nic_slots.append(NicSlot(name, nics))
    return tuple(nic_slots)


def _nic_properties(nic: Nic) -> tuple[object, ...]:
    """Return the properties of a NIC that matter for the layout."""
    return (nic.card, nic.model, nic.speed_gbps, nic.rdma, nic.switch, nic.driver, nic.firmware)


def nics_in_use(plan: Plan) -> set[str]:
    """Return the casefolded names of the NICs that are already in use on any node."""
    used_names = {switch.via.casefold() for switch in plan.virtual_switches if switch.via}
    used_names |= {vm.dedicated_nic.casefold() for vm in plan.vms if vm.dedicated_nic}
    for node in plan.nodes:
        used_names |= {interface.via.casefold() for interface in node.interfaces}
        used_names |= {nic.name.casefold() for nic in node.nics if nic.team}
    return used_names


def team_members(node: Node, team: str) -> tuple[Nic, ...]:
    return tuple(nic for nic in node.nics if nic.team and nic.team.casefold() == team.casefold())
