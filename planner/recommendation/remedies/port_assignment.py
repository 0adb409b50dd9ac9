"""Finds real ports for a drafted layout, with redundant ones on different cards."""

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import combinations_with_replacement, islice
from typing import NamedTuple

from planner.analysis.network_layout.cables import port_groups
from planner.core.grouping import by_key
from planner.core.plan import Plan, at_least
from planner.designer.port_layout import FAST_GBPS
from planner.schema import Nic, Node

MAX_ASSIGNMENTS = 400  # that are examined for one node


class Port(NamedTuple):
    """What the assignment needs to know about a NIC. Nodes with equal ports share one result."""

    name: str
    card: str
    speed_gbps: float
    rdma: str
    model: str

    @classmethod
    def of(cls, nic: Nic) -> "Port":
        return cls(
            nic.name, nic.card or nic.name, nic.speed_gbps or 0, nic.rdma or "none", nic.model or ""
        )

    @property
    def kind(self) -> tuple[float, str, str]:
        return self.speed_gbps, self.rdma, self.model


class Need(NamedTuple):
    """A team, the storage paths or a single port, with the ``ports`` that it has in the draft."""

    ports: tuple[Port, ...]
    speed_gbps: float
    has_rdma: bool | None  # None if it makes no difference
    is_team: bool
    cards: int  # the least number of cards

    def accepts(self, port: Port) -> bool:
        return port.speed_gbps >= self.speed_gbps and self.has_rdma in (None, port.rdma != "none")

    def count(self, like: Port) -> int:
        """Return the number of ports. A team makes do with two if they are fast enough."""
        has_enough = 2 * like.speed_gbps >= min(
            2 * FAST_GBPS, sum(port.speed_gbps for port in self.ports)
        )
        return min(2, len(self.ports)) if self.is_team and has_enough else len(self.ports)


def needs_of(plan: Plan, node: Node, *, team_cards: int, path_cards: int) -> tuple[Need, ...]:
    """Return what a node needs, starting with the most demanding. No traffic gets slower ports."""

    def need(nics: Sequence[Nic], purposes: frozenset[str], cards: int) -> Need:
        ports, is_smb = tuple(map(Port.of, nics)), "smb" in purposes
        least = FAST_GBPS if is_smb and plan.has_storage("storage_spaces_direct") else 1
        slowest, fastest = (
            min(port.speed_gbps for port in ports),
            max(port.speed_gbps for port in ports),
        )
        is_wasted = nics[0].team and not at_least(plan.oldest_version, "2016")  # Only SET has RDMA.
        had_rdma = all(port.rdma != "none" for port in ports)
        has_rdma = had_rdma if (is_smb if had_rdma else is_wasted) else None
        return Need(
            ports,
            slowest and max(least, fastest),
            has_rdma,
            bool(nics[0].team),
            min(cards, len(ports)),
        )

    groups = port_groups(plan, node)
    paths = [group for group in groups if group.is_for_storage and len(group.nics) == 1]
    needs = [need(group.nics, group.purposes, team_cards) for group in groups if group not in paths]
    for purpose, nics in by_key(
        ("iscsi" if "iscsi" in port_group.purposes else "smb", port_group.nics[0])
        for port_group in paths
    ).items():
        needs.insert(0, need(nics, frozenset({purpose}), path_cards))
    return tuple(sorted(needs, key=lambda need: (len(need.ports) == 1, -need.speed_gbps)))


@lru_cache(maxsize=256)
def assign(needs: tuple[Need, ...], ports: tuple[Port, ...]) -> dict[str, str] | None:
    """Map the draft's ports to real ones with few moves, or return None if there are too few."""
    assignments = (
        candidate
        for candidate in islice(_assignments(needs, ports), MAX_ASSIGNMENTS)
        if candidate is not None
    )
    assignment = min(
        assignments,
        key=lambda candidate: sum(old != new for old, new in candidate.items()),
        default=None,
    )
    if assignment is None:
        return None
    for need in needs:  # A large team keeps the members that nothing else needs.
        kinds = {
            port.kind
            for port in ports
            if port.name in map(assignment.get, (draft_port.name for draft_port in need.ports))
        }
        idle = (
            port
            for port in need.ports
            if port in ports
            and port.kind in kinds
            and port.name not in (*assignment, *assignment.values())
        )
        assignment = assignment | {port.name: port.name for port in idle}
    return assignment


def _assignments(needs: Sequence[Need], free: Sequence[Port]) -> Iterator[dict[str, str] | None]:
    """Yield each complete assignment, and None for each dead end."""
    if not needs:
        yield {}
        return
    need, *later_needs = needs
    for choice in _choices(
        need, free, {port for later_need in later_needs for port in later_need.ports}
    ):
        moving = (port for port in need.ports if port not in choice)
        pairs = {(port if port in need.ports else next(moving)).name: port.name for port in choice}
        for others in _assignments(later_needs, [port for port in free if port not in choice]):
            yield None if others is None else pairs | others
    yield None


def _choices(need: Need, free: Sequence[Port], wanted: set[Port]) -> list[list[Port]]:
    """Return the ways to meet a need from like ports, with one way for each number per card."""

    def reluctance(port: Port) -> tuple[bool, bool]:
        return port not in need.ports, port in wanted

    choices = []
    for ports in by_key(
        (port.kind, port) for port in sorted(free, key=reluctance) if need.accepts(port)
    ).values():
        cards = by_key((port.card, port) for port in ports)
        choices += [
            [port for card, number in counts.items() for port in cards[card][:number]]
            for counts in map(Counter, combinations_with_replacement(cards, need.count(ports[0])))
            if len(counts) >= need.cards
            and all(count <= len(cards[card]) for card, count in counts.items())
        ]
    return sorted(choices, key=lambda choice: sorted(map(reluctance, choice)))
