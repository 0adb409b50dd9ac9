"""Models the host diagram as a graph of blocks in four columns, split into connected branches."""

import itertools
import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from planner.engine.diagrams.host_data import HostNetworking, HostPort, NetworkEnd, TeamOrSwitch
from planner.engine.diagrams.shapes import Family, common_family
from planner.engine.diagrams.text import (
    NAME,
    SEPARATOR,
    SMALL,
    Face,
    clean_text,
    width_of,
    wrap_text,
)

NETWORK, SWITCH, TEAM, PORT = range(4)  # columns from left to right
WIDTHS = (232, 104, 104, 136)
MAX_WIDTHS = {SWITCH: 216, TEAM: 148}  # these boxes grow to show their whole name
EDGE = 9  # from the edge of a box to its text
LINE = 13  # between lines of a box
HEAD = 15  # height of the name
PAD = 5

Text = tuple[str, Face]


@dataclass(frozen=True, slots=True)
class HostBlock:
    """A box in the host diagram before layout, for a network, virtual switch, team or port.

    ``families`` are the categories of the networks that it carries, such as ``lan`` or ``storage``.
    """

    key: str
    column: int
    title: str
    texts: tuple[Text, ...]
    families: frozenset[Family]
    width: int

    @property
    def height(self) -> int:
        names = sum(face is NAME for _, face in self.texts)
        return PAD * 2 + HEAD * names + LINE * (len(self.texts) - names)

    @property
    def family(self) -> Family:
        return common_family(self.families)


class Edge(NamedTuple):
    """A connection from a block to one further to the right."""

    source: HostBlock
    target: HostBlock


@dataclass(frozen=True, slots=True)
class Branch:
    """A connected part of the host diagram: its blocks and the edges between them.

    The network blocks come first, in drawing order.
    """

    blocks: tuple[HostBlock, ...]
    edges: tuple[Edge, ...]

    def column(self, number: int) -> tuple[HostBlock, ...]:
        return tuple(block for block in self.blocks if block.column == number)

    def networks_through(self, block: HostBlock) -> tuple[HostBlock, ...]:
        """Return the boxes of the networks whose traffic passes through ``block``, top first."""
        keys = {block.key}
        right_to_left = sorted(self.edges, key=lambda edge: -edge.target.column)
        for source, target in right_to_left:
            if target.key in keys:
                keys.add(source.key)
        return tuple(network for network in self.column(NETWORK) if network.key in keys)


def connected_branches(host: HostNetworking) -> tuple[Branch, ...]:
    """Split a host's networking into connected branches, with storage-only branches last."""
    blocks = {block.key: block for block in _blocks(host)}
    edges = [Edge(blocks[source], blocks[target]) for source, target in _edges(host)]
    order = {port.key: index for index, port in enumerate(host.ports)}
    branches = [
        _branch(keys, blocks, edges, order) for keys in _connected_components(blocks, edges)
    ]

    def drawing_order(branch: Branch) -> tuple[bool, int]:
        families = {network.family for network in branch.column(NETWORK)}
        first = min((order[port.key] for port in branch.column(PORT)), default=len(order))
        return families == {"storage"}, first

    return tuple(sorted(branches, key=drawing_order))


def _block_key(column: int, name: str | int) -> str:
    return f"{column}/{name}"


def _blocks(host: HostNetworking) -> Iterator[HostBlock]:
    families: dict[str, set[Family]] = {}
    for index, network in enumerate(host.networks):
        yield _network_block(index, network)
        for key in (*_switch_and_team_keys(network), *network.ports):
            families.setdefault(key, set()).add(network.family)
    yield from _switch_or_team_blocks(SWITCH, host.switches, families)
    yield from _switch_or_team_blocks(TEAM, host.teams, families)
    for port in host.ports:
        yield _port_block(port, frozenset(families.get(port.key, ())))


def _switch_and_team_keys(network: NetworkEnd) -> Iterator[str]:
    if network.switch:
        yield _block_key(SWITCH, network.switch)
    if network.team:
        yield _block_key(TEAM, network.team)


def _network_block(index: int, network: NetworkEnd) -> HostBlock:
    width = WIDTHS[NETWORK]
    facts = [text for text in (network.destination, network.address) if text]
    single_line = SEPARATOR.join(facts)
    fits_one_line = width_of(clean_text(single_line), SMALL) <= width - 2 * EDGE
    lines = [single_line] if fits_one_line else facts
    texts = (
        *_wrap_texts((network.name,), NAME, width),
        *_wrap_texts(filter(None, (*lines, network.notes)), SMALL, width),
    )
    title = ", ".join(filter(None, (network.name, *facts, network.notes)))
    families = frozenset((network.family,))
    return HostBlock(_block_key(NETWORK, index), NETWORK, title, texts, families, width)


def _switch_or_team_blocks(
    column: int, parts: dict[str, TeamOrSwitch], families: dict[str, set[Family]]
) -> Iterator[HostBlock]:
    """Yield the blocks of one column, all as wide as the longest name requires."""
    name_widths = [width_of(clean_text(part.name), NAME) + 2 * EDGE for part in parts.values()]
    width = min(MAX_WIDTHS[column], math.ceil(max([WIDTHS[column], *name_widths])))
    for name, part in parts.items():
        key = _block_key(column, name)
        title = ", ".join((part.name, *part.notes))
        texts = (*_wrap_texts((part.name,), NAME, width), *_wrap_texts(part.notes, SMALL, width))
        yield HostBlock(key, column, title, texts, frozenset(families.get(key, ())), width)


def _port_block(port: HostPort, families: frozenset[Family]) -> HostBlock:
    width = WIDTHS[PORT]
    texts = (*_wrap_texts((port.name,), NAME, width), *_wrap_texts(port.notes, SMALL, width))
    title = ", ".join((port.name, *port.notes, port.end.label))
    return HostBlock(port.key, PORT, title, texts, families, width)


def _wrap_texts(texts: Iterable[str], face: Face, width: int) -> Iterator[Text]:
    """Wrap texts to the ``width`` of a box, yielding each line with its font."""
    text_width = width - 2 * EDGE
    for text in texts:
        for line in wrap_text(clean_text(text), face, text_width):
            yield line, face


def _edges(host: HostNetworking) -> list[tuple[str, str]]:
    """Return each distinct pair of connected block keys, with the left block first."""
    edges: list[tuple[str, str]] = []
    for index, network in enumerate(host.networks):
        route = [_block_key(NETWORK, index), *_switch_and_team_keys(network)]
        edges += itertools.pairwise(route)
        if not network.team:  # Teams are joined to their ports below.
            edges += [(route[-1], port) for port in network.ports]
    edges += [(_block_key(TEAM, port.team), port.key) for port in host.ports if port.team]
    return list(dict.fromkeys(edges))


def _connected_components(
    blocks: dict[str, HostBlock], edges: list[Edge]
) -> Iterator[frozenset[str]]:
    """Yield the set of block keys in each connected component of the graph."""
    group = {key: {key} for key in blocks}
    for source, target in edges:
        if group[source.key] is not group[target.key]:
            merged = group[source.key] | group[target.key]
            for key in merged:
                group[key] = merged
    seen: set[str] = set()
    for key, members in group.items():
        if key not in seen:
            seen |= members
            yield frozenset(members)


def _branch(
    keys: frozenset[str],
    blocks: dict[str, HostBlock],
    edges: list[Edge],
    port_order: dict[str, int],
) -> Branch:
    """Build one connected part of the host diagram from the blocks whose keys are in ``keys``."""
    branch_edges = tuple(edge for edge in edges if edge.source.key in keys)
    first_targets: dict[str, HostBlock] = {}
    for source, target in branch_edges:
        first_targets.setdefault(source.key, target)
    members = [block for block in blocks.values() if block.key in keys]
    networks = [block for block in members if block.column == NETWORK]
    networks.sort(key=lambda network: _route_order(network, first_targets, port_order))
    other_blocks = [block for block in members if block.column != NETWORK]
    return Branch((*networks, *other_blocks), branch_edges)


def _route_order(
    network: HostBlock, first_targets: dict[str, HostBlock], port_order: dict[str, int]
) -> list[tuple[int, str | int]]:
    """Sort networks by team, then virtual switch, then port, so that their lines do not cross.

    ``first_targets`` maps each block's key to the next block on its right. The route leads through
    the virtual switch and then the team, so it is reversed to make the team count most.
    """
    route: list[tuple[int, str | int]] = []
    block = first_targets.get(network.key)
    while block is not None and block.column != PORT:
        route.insert(0, (block.column, block.key))
        block = first_targets.get(block.key)
    port_position = port_order[block.key] if block else len(port_order)
    return [*route, (PORT, port_position)]


def block_heights(branch: Branch, gap: int) -> dict[str, int]:
    """Return the vertical space to reserve for each network block, by key.

    The networks on a virtual switch or team get at least as much space together as that box needs.
    """
    heights = {block.key: block.height for block in branch.column(NETWORK)}
    for switch_or_team in (*branch.column(SWITCH), *branch.column(TEAM)):
        sources = branch.networks_through(switch_or_team)
        if sources:
            missing_height = switch_or_team.height - sum(heights[source.key] for source in sources)
            missing_height -= gap * (len(sources) - 1)
            if missing_height > 0:
                for source in sources:
                    heights[source.key] += math.ceil(missing_height / len(sources))
    return heights
