"""Finds real ports for a drafted layout, with redundant ones on different cards.

The draft's ports are grouped into needs, such as a team. A backtracking search gives each need real
ports of one kind, and the assignment that moves the fewest cables wins.

For example, a draft may team NIC1 with a placeholder. If NIC1 and NIC2 share a card and NIC3 is
free on another, the assignment maps NIC1 to itself and the placeholder to NIC3.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import combinations_with_replacement, islice
from math import inf
from typing import NamedTuple

from planner.engine.analysis.network_layout.cables import port_groups
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.known_hardware.adapters import ONBOARD
from planner.engine.core.hardware.link_speeds import switch_port_speeds
from planner.engine.core.plan import Plan, at_least
from planner.engine.designer.networks.port_layout import FAST_GBPS
from planner.engine.schema import Nic, Node

MAX_ATTEMPTS = 400  # for one node, including dead ends
Assignment = dict[str, str]  # the name of the real port for each port in the draft


class Port(NamedTuple):
    """What the assignment needs to know about a NIC. Nodes with equal ports share one result."""

    name: str
    card: str
    speed_gbps: float
    rdma: str
    model: str

    @classmethod
    def from_nic(cls, nic: Nic) -> Port:
        return cls(
            nic.name, nic.card or nic.name, nic.speed_gbps or 0, nic.rdma or "none", nic.model or ""
        )

    @property
    def kind(self) -> tuple[float, str, str]:
        return self.speed_gbps, self.rdma, self.model


class Spread(NamedTuple):
    """The minimum number of cards that each team, and the storage paths together, must span."""

    team_cards: int
    storage_cards: int


class Need(NamedTuple):
    """A team, the storage paths or a single port, with the ``ports`` that it has in the draft."""

    ports: tuple[Port, ...]
    speed_gbps: float
    has_rdma: bool | None  # None if it makes no difference
    is_team: bool
    min_cards: int
    max_gbps: float = inf

    def accepts(self, port: Port) -> bool:
        port_has_rdma = port.rdma != "none"
        has_right_speed = self.speed_gbps <= port.speed_gbps <= self.max_gbps
        return has_right_speed and self.has_rdma in (None, port_has_rdma)

    def port_count(self, speed_gbps: float) -> int:
        """Return the number of ports needed at a speed.

        A larger team may shrink to two ports, if those are fast or match its total bandwidth.
        """
        drafted_gbps = sum(port.speed_gbps for port in self.ports)
        are_two_enough = speed_gbps >= FAST_GBPS or 2 * speed_gbps >= drafted_gbps
        if self.is_team and are_two_enough:
            return min(2, len(self.ports))
        return len(self.ports)


def needs_of(plan: Plan, node: Node, spread: Spread) -> tuple[Need, ...]:
    """Return what a node needs, starting with the most demanding."""
    needs = []
    storage_nics: dict[str, list[Nic]] = {}
    for group in port_groups(plan, node):
        if group.is_for_storage and len(group.nics) == 1:
            protocol = "iscsi" if "iscsi" in group.purposes else "smb"
            storage_nics.setdefault(protocol, []).extend(group.nics)
        else:
            needs.append(_need(plan, group.nics, spread.team_cards, is_smb="smb" in group.purposes))
    for protocol, nics in storage_nics.items():
        needs.insert(0, _need(plan, nics, spread.storage_cards, is_smb=protocol == "smb"))
    # Groups of ports come before single ones, fast before slow, and storage first among equals.
    return tuple(sorted(needs, key=lambda need: (len(need.ports) == 1, -need.speed_gbps)))


def _need(plan: Plan, nics: Sequence[Nic], min_cards: int, *, is_smb: bool) -> Need:
    """Return the need for some drafted NICs. Their traffic never gets slower ports."""
    ports = tuple(Port.from_nic(nic) for nic in nics)
    is_team = bool(nics[0].team)

    speeds = [port.speed_gbps for port in ports]
    min_gbps = FAST_GBPS if is_smb and plan.has_storage("storage_spaces_direct") else 1
    speed_gbps = max(min_gbps, *speeds) if all(speeds) else 0  # An unknown speed sets no minimum.

    had_rdma = all(port.rdma != "none" for port in ports)
    has_rdma = None
    if had_rdma and is_smb:
        has_rdma = True
    elif not had_rdma and is_team and not at_least(plan.oldest_version, "2016"):
        has_rdma = False  # Only a SET team can use RDMA, so those ports would be wasted.
    max_gbps = min(max_useful_gbps(plan, nic) for nic in nics)
    if speed_gbps > max_gbps:  # The ports are already faster, or the draft needs faster switches.
        max_gbps = inf
    return Need(ports, speed_gbps, has_rdma, is_team, min(min_cards, len(ports)), max_gbps)


def max_useful_gbps(plan: Plan, nic: Nic) -> float:
    """Return the speed of a NIC's switch if it is in use and known to be slow, or else infinity.

    A fast port gains nothing on such a switch, and often does not even take the same cable.
    """
    speed_gbps = switch_port_speeds(plan).get((nic.switch or "").casefold(), inf)
    return speed_gbps if plan.is_existing and speed_gbps < FAST_GBPS else inf


@lru_cache(maxsize=256)
def assign(needs: tuple[Need, ...], ports: tuple[Port, ...]) -> Assignment | None:
    """Map the draft's ports to real ones with few moves, or return None if there are too few.

    If the ports of one model are not enough, a card whose model is not set may join them.
    """
    assignment = _best_assignment(needs, ports)
    if assignment is not None:
        return assignment
    presumed = _presumed_models(ports)
    if not presumed:
        return None

    def with_models(group: Sequence[Port]) -> tuple[Port, ...]:
        return tuple(port._replace(model=presumed.get(port, port.model)) for port in group)

    needs = tuple(need._replace(ports=with_models(need.ports)) for need in needs)
    return _best_assignment(needs, with_models(ports))


def _presumed_models(ports: Sequence[Port]) -> dict[Port, str]:
    """Map the ports without a model to the model of another add-in card with the same ports."""
    card_ports = [port for port in ports if not ONBOARD.search(port.card)]
    card_sizes = Counter(port.card for port in card_ports)
    ports_by_type = by_key(
        ((card_sizes[port.card], port.speed_gbps, port.rdma), port) for port in card_ports
    )
    presumed: dict[Port, str] = {}
    for like_ports in ports_by_type.values():
        if model := next((port.model for port in like_ports if port.model), None):
            presumed |= {port: model for port in like_ports if not port.model}
    return presumed


def _best_assignment(needs: Sequence[Need], ports: Sequence[Port]) -> Assignment | None:
    attempts = islice(_attempts(needs, ports), MAX_ATTEMPTS)
    assignments = [attempt for attempt in attempts if attempt is not None]
    if not assignments:
        return None
    best = min(assignments, key=_count_moves)
    for need in needs:
        best |= {port.name: port.name for port in _spare_members(need, ports, best)}
    return best


def _count_moves(assignment: Assignment) -> int:
    return sum(draft_name != real_name for draft_name, real_name in assignment.items())


def _spare_members(need: Need, ports: Sequence[Port], assignment: Assignment) -> list[Port]:
    """Return the members that a team lost by shrinking to two ports, but can keep after all.

    These are the ports that no other need took, if they are like the remaining members.
    """
    member_names = {assignment.get(port.name) for port in need.ports}
    member_kinds = {port.kind for port in ports if port.name in member_names}
    assigned_names = {*assignment.keys(), *assignment.values()}
    idle_ports = [port for port in ports if port.name not in assigned_names]
    return [port for port in need.ports if port in idle_ports and port.kind in member_kinds]


def _attempts(needs: Sequence[Need], free_ports: Sequence[Port]) -> Iterator[Assignment | None]:
    """Yield each complete assignment, and None each time that the search backtracks.

    The None values let ``assign`` limit the work even if there is no solution.
    """
    if not needs:
        yield {}
        return
    need, *later_needs = needs
    needed_later = {port for later_need in later_needs for port in later_need.ports}
    for choice in _choices(need, free_ports, needed_later):
        assignment = _pair_ports(need.ports, choice)
        remaining_ports = [port for port in free_ports if port not in choice]
        for later_assignment in _attempts(later_needs, remaining_ports):
            yield None if later_assignment is None else assignment | later_assignment
    yield None


def _pair_ports(draft_ports: Sequence[Port], real_ports: Sequence[Port]) -> Assignment:
    """Pair a port that is in both lists with itself, and the others in order."""
    moving_ports = [port for port in draft_ports if port not in real_ports]
    assignment = {}
    for port in real_ports:
        draft_port = port if port in draft_ports else moving_ports.pop(0)
        assignment[draft_port.name] = port.name
    return assignment


def _choices(need: Need, free_ports: Sequence[Port], needed_later: set[Port]) -> list[list[Port]]:
    """Return the sets of like ports that meet a need, the least disruptive first."""

    def disruption(port: Port) -> tuple[bool, bool]:
        moves_cable = port not in need.ports
        displaces_other_need = port in needed_later
        return moves_cable, displaces_other_need

    suitable_ports = sorted(filter(need.accepts, free_ports), key=disruption)
    choices: list[list[Port]] = []
    for like_ports in by_key((port.kind, port) for port in suitable_ports).values():
        choices += _distributions(need, like_ports)
    return sorted(choices, key=lambda choice: sorted(map(disruption, choice)))


def _distributions(need: Need, ports: Sequence[Port]) -> Iterator[list[Port]]:
    """Yield each way to distribute a need over enough cards, using the first ports of each card."""
    ports_by_card = by_key((port.card, port) for port in ports)
    port_count = need.port_count(ports[0].speed_gbps)
    for cards in combinations_with_replacement(ports_by_card, port_count):
        count_by_card = Counter(cards)
        choice = []
        for card, count in count_by_card.items():
            choice += ports_by_card[card][:count]
        if len(choice) == port_count and len(count_by_card) >= need.min_cards:
            yield choice
