"""Groups nodes with identical cabling, so that they can share a diagram and a set of tables."""

from dataclasses import dataclass

from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_ranges import name_span
from planner.engine.schema import Node

FEW = 3  # groups up to this size are listed by name

Key = tuple[tuple[tuple[object, ...], ...], ...]


@dataclass(frozen=True, slots=True)
class NodeGroup:
    """Nodes with identical cabling that differ only in details such as names and addresses."""

    nodes: tuple[Node, ...]

    @property
    def names(self) -> tuple[str, ...]:
        """Return the names of the nodes, in plan order."""
        return tuple(node.name for node in self.nodes)

    @property
    def who(self) -> str:
        """Return a label for the group, listing a few nodes by name and many as a range."""
        if 1 < len(self.nodes) <= FEW:
            return f"{', '.join(self.names[:-1])} and {self.names[-1]}"
        return name_span(self.names)


def group_similar_nodes(plan: Plan) -> tuple[NodeGroup, ...]:
    """Group the nodes by their cabling, keeping the groups and nodes in plan order."""
    groups = by_key((_wiring(node), node) for node in plan.nodes)
    return tuple(NodeGroup(tuple(nodes)) for nodes in groups.values())


def _wiring(node: Node) -> Key:
    """Return a key made of everything that a node's diagram shows, except its addresses."""
    nics = tuple(
        (
            _key(nic.name),
            _key(nic.card),
            nic.speed_gbps,
            nic.rdma,
            _key(nic.switch),
            _key(nic.team),
            _key(nic.port),
            is_direct(nic),
        )
        for nic in node.nics
    )
    hbas = tuple(
        (
            _key(hba.name),
            hba.kind,
            _key(hba.card),
            _key(hba.port),
            hba.speed_gbps,
            _key(hba.switch),
            is_direct(hba),
        )
        for hba in node.hbas
    )
    interfaces = tuple(
        (_key(interface.network), _key(interface.via)) for interface in node.interfaces
    )
    return nics, hbas, interfaces


def _key(name: str | None) -> str | None:
    return None if name is None else name.casefold()
