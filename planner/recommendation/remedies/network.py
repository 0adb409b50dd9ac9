"""Reassigns the nodes' ports, adds cards if they are too few, and spreads the cables."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import combinations_with_replacement, product
from typing import Any, NamedTuple

from planner.analysis.network_layout.cables import port_groups
from planner.analysis.network_layout.free_ranges import RangeTooSmallError
from planner.core.formatting import and_list, gbps
from planner.core.grouping import by_key
from planner.core.name_series import next_name
from planner.core.plan import Plan, at_least
from planner.designer.edit import Edit
from planner.designer.nic_cards import MAX_NICS
from planner.designer.port_layout import FAST_GBPS
from planner.designer.stages import cables
from planner.recommendation.change import Changed, Option, RecommendedChange, Remedy, nodes_text
from planner.recommendation.remedies.layout import redundant_layout, with_live_migration_on
from planner.recommendation.remedies.port_assignment import Port, assign, needs_of
from planner.recommendation.remedies.port_instructions import instructions
from planner.recommendation.remedies.replacement import card_text, counted, to_buy
from planner.recommendation.remedies.switches import recabled, unstacked, with_partners
from planner.rules import Finding
from planner.schema import Nic, Node

SHARED_ISCSI = (
    "traffic.iscsi-with-",
    "traffic.live-migration-over-iscsi",
    "teams.teamed-iscsi",
    "guest_networks.beside-iscsi",
)
SWITCH_RULES = (
    "redundancy.shared-switch",
    "single_points.single-switch",
    "survival.team-on-one-switch",
    "paths.one-switch",
    "reach.array-on-one-switch",
)
PORT_RULES = (
    *SHARED_ISCSI,
    *(
        "redundancy.",
        "single_points.",
        "paths.one-card",
        "paths.single-path",
        "network.single-",
        "network.few-nics",
    ),
    *(
        "backbone.single-nic",
        "smb.single-nic",
        "s2d.slow-network",
        "s2d.no-full-mesh",
        "adapters.slow-",
        "adapters.unlike-iscsi-nics",
    ),
    *("teams.unlike-", "aggregation.one-card", "rdma.mixed-kinds", "standby.single-active-path"),
)
WIRING = ("team", "switch", "switch_port", "direct_cable", "cable", "mtu")  # moves with the traffic
# The cards that teams and storage paths must each span, from the most robust to the least.
SPREADS = ((2, 2), (2, 1), (1, 2), (1, 1))


class Card(NamedTuple):
    like: Nic
    ports: int

    @property
    def cost(self) -> float:
        """Return a rough price, which only ranks the options."""
        return (2 + self.ports) * (FAST_GBPS + (self.like.speed_gbps or 0) / 4)


@dataclass(frozen=True)
class Rewiring:
    """A step that changes the layout, with these ``cards`` in each node that needs them."""

    cards: tuple[Card, ...]
    converged: frozenset[str]
    spread: tuple[int, int]
    isolates_iscsi: bool

    def __call__(self, plan: Plan) -> Changed:
        draft = _draft(plan, self.converged, isolates_iscsi=self.isolates_iscsi)
        nodes = draft and self.nodes(plan, draft)
        if not (draft and nodes) or nodes == plan.nodes:
            return None
        new = replace(draft, nodes=nodes)
        new = cables.direct_nics.run(new, Edit(plan, new, replaces=True))
        extended = [
            node
            for node, old in zip(nodes, plan.nodes, strict=True)
            if len(node.nics) > len(old.nics)
        ]
        names = [node.name for node in extended]
        return new, RecommendedChange(
            "ports",
            f"Add {_cards_text(self.cards)} to {nodes_text(plan, names)}"
            if names
            else "Reassign the network ports",
            instructions(plan, new),
            counted([card_text(*card) for card in self.cards for _ in names]),
            tuple(("nodes", node.name, "nics", node.nics[-1].name) for node in extended or nodes),
        )

    def nodes(self, plan: Plan, draft: Plan) -> tuple[Node, ...] | None:
        """Return the draft's nodes with real ports, or None if a node has too few."""
        nodes, reserved = [], {(vm.dedicated_nic or "").casefold() for vm in plan.vms}
        for node, drafted in zip(plan.nodes, draft.nodes, strict=True):
            needs = needs_of(draft, drafted, team_cards=self.spread[0], path_cards=self.spread[1])
            needs = tuple(need for need in needs if need.ports[0].name.casefold() not in reserved)
            for nics in (node.nics, _with_cards(node, self.cards)):
                free = tuple(Port.of(nic) for nic in nics if nic.name.casefold() not in reserved)
                if (assignment := assign(needs, free)) is not None:
                    used_names = {
                        nic.name for group in port_groups(plan, node) for nic in group.nics
                    }
                    nodes.append(
                        _rewired(
                            drafted, nics, assignment, used_names & {port.name for port in free}
                        )
                    )
                    break
            else:
                return None
        return tuple(nodes)


def _draft(plan: Plan, converged: frozenset[str], *, isolates_iscsi: bool) -> Plan | None:
    try:
        return redundant_layout(plan, converged, isolates_iscsi=isolates_iscsi)
    except RangeTooSmallError:  # The problem is then listed as remaining.
        return None


def _with_cards(node: Node, cards: Sequence[Card]) -> tuple[Nic, ...]:
    nics = list(node.nics)
    for card in cards:
        card_names = {nic.card or "" for nic in nics}
        name = next_name(
            f"Card {len(card_names)}", (*card_names, *(hba.card or "" for hba in node.hbas))
        )
        for _ in range(card.ports):
            nics.append(
                replace(
                    card.like,
                    name=next_name(f"NIC{len(nics)}", (nic.name for nic in nics)),
                    card=name,
                )
            )
    return tuple(nics)


def _rewired(drafted: Node, nics: Sequence[Nic], chosen: dict[str, str], used: set[str]) -> Node:
    """Move the traffic and the cables to the chosen ports, and unplug those that are left over."""
    sources = {chosen[nic.name]: nic for nic in drafted.nics if nic.name in chosen}

    def wired(nic: Nic) -> Nic:
        source = sources.get(nic.name)
        values: dict[str, Any] = {name: getattr(source, name, None) for name in WIRING}
        if (
            source and source.name != nic.name and source.switch
        ):  # The port keeps a cable that fits.
            is_kept = nic.switch == source.switch
            values |= {
                field: getattr(nic, field) if is_kept else None
                for field in ("switch_port", "cable")
            }
        return replace(nic, **values) if source or nic.name in used else nic

    names = {old.casefold(): new for old, new in chosen.items()}
    interfaces = (
        replace(interface, via=names.get(interface.via.casefold(), interface.via))
        for interface in drafted.interfaces
    )
    return replace(drafted, nics=tuple(map(wired, nics)), interfaces=tuple(interfaces))


def _cards_text(cards: Sequence[Card]) -> str:
    kinds = Counter(
        f"{'two' if card.ports == 2 else 'four'}-port {gbps(card.like.speed_gbps)} card"
        for card in cards
    )
    return and_list(f"a {kind}" if count == 1 else f"two {kind}s" for kind, count in kinds.items())


def _purchases(plan: Plan) -> list[tuple[Card, ...]]:
    """Return up to two cards per node, of the types that it has, starting with none."""
    unwired: dict[str, Any] = dict.fromkeys((*WIRING, "port", "slot"))
    kinds = {
        Port.of(nic).kind: replace(to_buy(nic), **unwired)
        for nic in plan.nodes[0].nics
        if nic.speed_gbps
    }
    fast = [nic for (speed, _, _), nic in kinds.items() if speed >= FAST_GBPS]
    # Nobody buys gigabit cards for servers that already have faster ones.
    likes = fast or [
        *kinds.values(),
        Nic(name="NIC", speed_gbps=FAST_GBPS, rdma="none", sr_iov=False),
    ]
    cards = [
        Card(nic, ports)
        for nic in likes
        for ports in (2, 4)
        if ports == 2 or (nic.speed_gbps or 0) <= 25
    ]
    room = MAX_NICS - max(len(node.nics) for node in plan.nodes)
    combinations = (
        combination
        for count in range(3)
        for combination in combinations_with_replacement(cards, count)
    )
    fitting = (
        combination
        for combination in combinations
        if sum(card.ports for card in combination) <= max(0, room)
    )
    return sorted(fitting, key=lambda combination: sum(card.cost for card in combination))


def _rewirings(plan: Plan, *, isolates_iscsi: bool) -> Iterator[Rewiring]:
    """Yield the most robust layout for each purchase, unless a cheaper one was as robust."""
    levels = [frozenset({"management"}), frozenset({"management", "cluster", "live_migration"})]
    if not at_least(plan.oldest_version, "2012"):  # A virtual switch has one adapter for the host.
        levels = [frozenset(), levels[0]]
    drafts = {
        level: draft
        for level in levels
        if (draft := _draft(plan, level, isolates_iscsi=isolates_iscsi))
    }
    spreads = list(SPREADS)
    for cards in _purchases(plan):
        steps = (
            Rewiring(cards, level, spread, isolates_iscsi)
            for spread, level in product(spreads, drafts)
        )
        if step := next(
            (rewiring for rewiring in steps if rewiring.nodes(plan, drafts[rewiring.converged])),
            None,
        ):
            yield step
            del spreads[spreads.index(step.spread) :]


def _options(plan: Plan, faults: Sequence[Finding]) -> Iterator[Option]:
    cabling: Option = [unstacked, partial(recabled, "ethernet"), partial(with_partners, "ethernet")]
    yield cabling
    if all(fault.rule.id == "aggregation.one-card" for fault in faults):
        yield [_with_private_migration]  # The VMs can then leave a node whose card has failed.
    if plan.nodes and all(node.nics for node in plan.nodes):
        is_shared = any(finding.rule.id.startswith(SHARED_ISCSI) for finding in faults)
        for step in _rewirings(plan, isolates_iscsi=is_shared):
            if _needs_no_other_switch_ports(plan, step):
                yield [*cabling, step]  # New cables then go straight to their final switch.
            yield [step, *cabling]


def _needs_no_other_switch_ports(plan: Plan, step: Rewiring) -> bool:
    """Return whether a switch that suits today's cables also suits those after a step."""
    changed = step(plan)
    old_speeds, now = (
        [nic.speed_gbps for node in cluster.nodes for nic in node.nics if nic.switch]
        for cluster in (plan, changed[0] if changed else plan)
    )
    return len(now) <= len(old_speeds) and set(now) <= set(old_speeds)


def _with_private_migration(plan: Plan) -> Changed:
    """Move live migration to the fastest private networks that reach all nodes."""
    private = (
        network
        for network in plan.networks_for("smb", "cluster")
        if network.cluster_use == "cluster_only"
    )
    by_speed = by_key(
        (min((nic.speed_gbps or 0 for end in ends for nic in end.nics), default=0), network.name)
        for network in private
        if len(ends := plan.connections_by_network[network.name.casefold()]) >= len(plan.nodes)
    )
    if not by_speed:
        return None
    names = by_speed[max(by_speed)]
    title = f"Use the {and_list(names)} network{'s' if names[1:] else ''} for live migration"
    return with_live_migration_on(plan, names), RecommendedChange("live-migration", title)


REMEDIES = (
    Remedy((*SWITCH_RULES, *PORT_RULES), _options),
    Remedy(("roles.live-migration-beside-vms",), lambda *_: [[_with_private_migration]]),
)
