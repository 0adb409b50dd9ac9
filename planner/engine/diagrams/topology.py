"""The data model of a topology diagram: nodes and arrays between horizontal switch lines.

These lines are called rails. They run ``above`` and ``below`` the row of devices, which makes both
halves of a redundant design visible. A device that connects to only one rail has a single path.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.core.grouping import by_key
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.name_ranges import name_ranges, name_span
from planner.engine.diagrams.shapes import Family

MAX_SEPARATE_NODES = 16  # nodes; above this, identical nodes become one box


@dataclass(frozen=True, slots=True)
class Rail:
    """A horizontal line in a topology diagram, for a switch, a fabric or direct cables.

    It is ``dashed`` if no switch is planned. ``uplinks`` is the number of cables from the switch to
    the client's network.
    """

    key: str
    name: str
    note: str
    family: Family
    dashed: bool = False
    uplinks: int = 0


@dataclass(frozen=True, slots=True)
class RailPort:
    """A device port in a topology diagram.

    ``rail`` is the key of the horizontal switch line that the port connects to. ``mark`` is the
    text shown at that connection, such as an IP address.
    """

    rail: str
    name: str
    family: Family
    mark: str = ""


@dataclass(frozen=True, slots=True)
class PortGroup:
    """The ports of a node, or of one controller of a storage array."""

    name: str
    ports: tuple[RailPort, ...]


@dataclass(frozen=True, slots=True)
class TopologyBox:
    """A box in a topology diagram, for a node, a group of identical nodes or an array."""

    kind: Literal["node", "array"]
    names: tuple[str, ...]
    port_groups: tuple[PortGroup, ...]
    notes: tuple[str, ...] = ()
    site: str = ""

    @property
    def name(self) -> str:
        """Return the box's label: a single name, or a range for several nodes."""
        return name_span(self.names)

    @property
    def ports(self) -> tuple[RailPort, ...]:
        return tuple(port for port_group in self.port_groups for port in port_group.ports)


@dataclass(frozen=True, slots=True)
class RailLink:
    """The cables between two switches in a topology diagram. ``stack`` marks a switch stack."""

    ends: tuple[str, str]
    stack: bool = False
    cables: int = 1


@dataclass(frozen=True, slots=True)
class Topology:
    """Everything that a topology diagram shows: switch lines (rails), devices and switch links.

    ``dot_legend`` is the legend text that explains the labels at the connection dots.
    ``pool_texts`` holds the lines of text for the storage pool below the nodes.
    """

    above: tuple[Rail, ...]
    below: tuple[Rail, ...]
    devices: tuple[TopologyBox, ...]
    links: tuple[RailLink, ...] = ()
    pool_texts: tuple[str, ...] = ()
    dot_legend: str = ""

    @property
    def rails(self) -> tuple[Rail, ...]:
        return (*self.above, *self.below)


def two_sides(rails: Iterable[Rail]) -> tuple[tuple[Rail, ...], tuple[Rail, ...]]:
    """Deal the rails alternately to the sides above and below the devices, each listed downward.

    A1, A2, B1 and B2 become (A1, B1) above and (B2, A2) below. The rails of a redundant pair thus
    mirror each other, so that the links between pairs never cross.
    """
    all_rails = tuple(rails)
    return all_rails[::2], all_rails[1::2][::-1]


def fold_similar_nodes(nodes: list[TopologyBox]) -> list[TopologyBox]:
    """Merge the boxes of nodes that differ only in names and port labels, in a large cluster."""
    if len(nodes) <= MAX_SEPARATE_NODES:
        return nodes
    boxes = []
    for blank_box, group in by_key((_without_labels(node), node) for node in nodes).items():
        if len(group) == 1:
            boxes.append(group[0])
        else:
            names = tuple(name for node in group for name in node.names)
            boxes.append(replace(blank_box, names=names))
    return boxes


def _without_labels(node: TopologyBox) -> TopologyBox:
    port_groups = []
    for port_group in node.port_groups:
        ports = tuple(replace(port, mark="") for port in port_group.ports)
        port_groups.append(replace(port_group, ports=ports))
    return replace(node, names=(), port_groups=tuple(port_groups))


def topology_alt_text(topology: Topology) -> Iterator[str]:
    """Yield sentences that describe the cabling, with one sentence for identical devices."""
    names = {rail.key: rail.name for rail in topology.rails}
    names_by_description: dict[str, list[str]] = {}
    for device in topology.devices:
        ports = [f"{port.name} connected to {names[port.rail]}" for port in device.ports]
        description = ", ".join((*ports, *device.notes)) or "no ports planned"
        names_by_description.setdefault(description, []).extend(device.names)
    for description, device_names in names_by_description.items():
        yield f"{', '.join(name_ranges(device_names))}: {description}."
    for link in topology.links:
        first, second = (names[end] for end in link.ends)
        cables = f" with {link.cables} cables" if link.cables > 1 else ""
        yield f"{first} and {second} are {'stacked' if link.stack else 'connected'}{cables}."
    for rail in topology.rails:
        if rail.uplinks:
            yield f"{rail.name} has {pluralize(rail.uplinks, 'cable')} to the client's network."
    if topology.pool_texts:
        yield f"{', '.join(topology.pool_texts)}."
