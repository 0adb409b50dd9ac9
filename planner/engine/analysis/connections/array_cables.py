"""Decides which array port each direct storage cable plugs into.

A direct cable joins one node port to one array port. The plan can name the other end at either
port. The remaining cables are spread over the arrays and their controllers. A cable's *start* is
its node port, and its *end* is its array port.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import zip_longest

from planner.engine.core.grouping import by_key
from planner.engine.schema import ArrayPort, Hba, Nic, Node, StorageArray

SharedPart = tuple[str | None, ...]  # an array, controller or card that a node's cables use


@dataclass(frozen=True, slots=True, eq=False)
class NodeEnd:
    """A directly cabled storage port of a node. ``network`` is its case-folded iSCSI network."""

    node: Node
    port: Nic | Hba
    storage: str
    network: str | None

    @property
    def kind(self) -> str:
        """Return the name of the node's list that holds the port."""
        return "nics" if isinstance(self.port, Nic) else "hbas"


@dataclass(frozen=True, slots=True, eq=False)
class ArrayEnd:
    """An array port without a switch. ``network`` is its case-folded iSCSI network."""

    array: StorageArray
    port: ArrayPort
    network: str | None


@dataclass(frozen=True, slots=True)
class ArrayCable:
    """A direct cable from a node to an array.

    ``end`` is None if no array port is left for the cable. ``named`` is the array port that the
    plan names for it, if any. Otherwise, ``end`` is a suggestion.
    """

    start: NodeEnd
    end: ArrayEnd | None
    named: ArrayEnd | None = None


def normalize(text: str | None) -> str:
    return " ".join((text or "").split()).casefold()


def plug_in(starts: Sequence[NodeEnd], ends: Sequence[ArrayEnd]) -> Iterator[ArrayCable]:
    """Yield a cable for each of ``starts``, using each of ``ends`` at most once.

    Cables whose array port the plan names come first. The result does not depend on the order of
    the plan's lists.
    """
    starts = sorted(starts, key=lambda start: _name_order(start.node.name, start.port.name))
    named_ends = {start: _named_end(start, ends) for start in starts}
    named_starts = [start for start in starts if named_ends[start]]
    other_starts = [start for start in starts if not named_ends[start]]

    free_ends = sorted(ends, key=lambda end: _name_order(end.array.name, end.port.name))
    use_counts: Counter[SharedPart] = Counter()
    for start in (*named_starts, *_alternate_nodes(other_starts)):
        named_end = named_ends[start]
        end = named_end or _best_end(start, _reachable_ends(start, ends, free_ends), use_counts)
        if end is None or end not in free_ends:  # Two cables may name the same array port.
            yield ArrayCable(start, None, named_end)
        else:
            free_ends.remove(end)
            use_counts.update(_shared_parts(start, end))
            yield ArrayCable(start, end, named_end)


def _alternate_nodes(starts: Sequence[NodeEnd]) -> Iterator[NodeEnd]:
    """Let the nodes take turns, so that each gets one cable before any gets two."""
    starts_by_node = by_key((start.node.name, start) for start in starts)
    for turn in zip_longest(*starts_by_node.values()):
        yield from filter(None, turn)


def _best_end(
    start: NodeEnd, candidates: Sequence[ArrayEnd], use_counts: Counter[SharedPart]
) -> ArrayEnd | None:
    """Choose the array port that has the least in common with the node's other cables."""

    def drawbacks(end: ArrayEnd) -> tuple[bool, bool, list[int]]:
        may_be_reserved = bool(end.port.switch_port)  # the plan describes a cable for this port
        overlaps = [use_counts[part] for part in _shared_parts(start, end)]
        return may_be_reserved, end.network != start.network, overlaps

    return min(candidates, key=drawbacks, default=None)


def _name_order(*names: str) -> list[tuple[str, int, str]]:
    """Return a sort key that puts A2 before A10, and both before B1."""
    return [(name.rstrip("0123456789").casefold(), len(name), name) for name in names]


def _shared_parts(start: NodeEnd, end: ArrayEnd) -> list[SharedPart]:
    """Return what a node's cables should not have in common, most important first."""
    array = (start.node.name, end.array.name)
    controller = (*array, normalize(end.port.controller))
    return [array, controller, (*controller, start.port.card)]


def _reachable_ends(
    start: NodeEnd, ends: Sequence[ArrayEnd], free_ends: list[ArrayEnd]
) -> list[ArrayEnd]:
    """Return the free ports on the cable's network, only in the node's site if it has an array."""
    candidates = free_ends
    if start.network is not None:
        candidates = [end for end in candidates if end.network in (start.network, None)]
    site = normalize(start.node.site)
    if site and any(normalize(end.array.site) == site for end in ends):
        candidates = [end for end in candidates if normalize(end.array.site) in (site, "")]
    return candidates


def _named_end(start: NodeEnd, ends: Sequence[ArrayEnd]) -> ArrayEnd | None:
    """Return the array port that the plan names for a cable, at either of its ends.

    A node's port can name port A1 of MSA01 as ``MSA01 A1``, ``MSA A1`` or ``A1``.
    """
    text = normalize(start.port.switch_port)
    matches = []
    if text:
        matches = [end for end in ends if text == normalize(f"{end.array.name} {end.port.name}")]
    if not matches:
        matches = [end for end in ends if is_short_for(text, end.array.name, end.port.name)]
    if not matches:
        matches = [end for end in ends if text == normalize(end.port.name)]
    if not matches:
        start_name = normalize(f"{start.node.name} {start.port.name}")
        matches = [end for end in ends if normalize(end.port.switch_port) == start_name]
    return matches[0] if len(matches) == 1 else None


def is_short_for(text: str, array: str, port: str) -> bool:
    """Return whether ``text`` abbreviates a port, as ``MSA A1`` does for port A1 of MSA01."""
    port_suffix = f" {normalize(port)}"
    if not text.endswith(port_suffix):
        return False
    abbreviation = text.removesuffix(port_suffix)
    return bool(abbreviation) and normalize(array).startswith(abbreviation)
