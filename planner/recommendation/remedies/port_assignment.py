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
            2 * FAST_GBPS, sum(e.speed_gbps for e in self.ports)
        )
        return min(2, len(self.ports)) if self.is_team and has_enough else len(self.ports)


def needs_of(plan: Plan, node: Node, *, team_cards: int, path_cards: int) -> tuple[Need, ...]:
    """Return what a node needs, starting with the most demanding. No traffic gets slower ports."""

    def need(nics: Sequence[Nic], purposes: frozenset[str], cards: int) -> Need:
        ports, is_smb = tuple(map(Port.of, nics)), "smb" in purposes
        least = FAST_GBPS if is_smb and plan.has_storage("storage_spaces_direct") else 1
        slowest, fastest = min(e.speed_gbps for e in ports), max(e.speed_gbps for e in ports)
        is_wasted = nics[0].team and not at_least(plan.oldest_version, "2016")  # Only SET has RDMA.
        had_rdma = all(each.rdma != "none" for each in ports)
        has_rdma = had_rdma if (is_smb if had_rdma else is_wasted) else None
        return Need(
            ports,
            slowest and max(least, fastest),
            has_rdma,
            bool(nics[0].team),
            min(cards, len(ports)),
        )

    groups = port_groups(plan, node)
    paths = [each for each in groups if each.is_for_storage and len(each.nics) == 1]
    needs = [need(e.nics, e.purposes, team_cards) for e in groups if e not in paths]
    for purpose, each in by_key(
        ("iscsi" if "iscsi" in e.purposes else "smb", e.nics[0]) for e in paths
    ).items():
        needs.insert(0, need(each, frozenset({purpose}), path_cards))
    return tuple(sorted(needs, key=lambda each: (len(each.ports) == 1, -each.speed_gbps)))


@lru_cache(maxsize=256)
def assign(needs: tuple[Need, ...], ports: tuple[Port, ...]) -> dict[str, str] | None:
    """Map the draft's ports to real ones with few moves, or return None if there are too few."""
    found = (
        each for each in islice(_assignments(needs, ports), MAX_ASSIGNMENTS) if each is not None
    )
    chosen = min(found, key=lambda each: sum(old != new for old, new in each.items()), default=None)
    if chosen is None:
        return None
    for need in needs:  # A large team keeps the members that nothing else needs.
        kinds = {
            e.kind for e in ports if e.name in map(chosen.get, (each.name for each in need.ports))
        }
        idle = (
            e
            for e in need.ports
            if e in ports and e.kind in kinds and e.name not in (*chosen, *chosen.values())
        )
        chosen = chosen | {each.name: each.name for each in idle}
    return chosen


def _assignments(needs: Sequence[Need], free: Sequence[Port]) -> Iterator[dict[str, str] | None]:
    """Yield each complete assignment, and None for each dead end."""
    if not needs:
        yield {}
        return
    need, *rest = needs
    for chosen in _choices(need, free, {port for each in rest for port in each.ports}):
        moving = (each for each in need.ports if each not in chosen)
        pairs = {(e if e in need.ports else next(moving)).name: e.name for e in chosen}
        for others in _assignments(rest, [each for each in free if each not in chosen]):
            yield None if others is None else pairs | others
    yield None


def _choices(need: Need, free: Sequence[Port], wanted: set[Port]) -> list[list[Port]]:
    """Return the ways to meet a need from like ports, with one way for each number per card."""

    def reluctance(port: Port) -> tuple[bool, bool]:
        return port not in need.ports, port in wanted

    choices = []
    for ports in by_key(
        (e.kind, e) for e in sorted(free, key=reluctance) if need.accepts(e)
    ).values():
        cards = by_key((each.card, each) for each in ports)
        choices += [
            [port for card, number in counts.items() for port in cards[card][:number]]
            for counts in map(Counter, combinations_with_replacement(cards, need.count(ports[0])))
            if len(counts) >= need.cards and all(n <= len(cards[e]) for e, n in counts.items())
        ]
    return sorted(choices, key=lambda each: sorted(map(reluctance, each)))
