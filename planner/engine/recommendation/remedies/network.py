"""Proposes ways to make the nodes' network connections redundant, starting with the cabling."""

from collections.abc import Collection, Iterator, Sequence
from functools import partial
from itertools import chain, takewhile

from planner.engine.analysis.placement.live_migration import migration_networks
from planner.engine.core.hardware.link_speeds import at_link_speeds, switch_port_speeds
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.text.formatting import and_list
from planner.engine.recommendation.change import (
    Option,
    Outcome,
    RecommendedChange,
    Remedy,
    apply_steps,
)
from planner.engine.recommendation.goals import NO_RDMA, SLOW_PAIR
from planner.engine.recommendation.remedies.direct_migration import (
    cable_migration_ports_directly,
    cable_nodes_directly,
)
from planner.engine.recommendation.remedies.fast_order import (
    is_slow_order,
    order_fast_ports,
    order_rdma,
    with_fast_ports,
)
from planner.engine.recommendation.remedies.layout import with_live_migration_on
from planner.engine.recommendation.remedies.rewiring import (
    Rewiring,
    rewirings,
    shared_port_rewirings,
)
from planner.engine.recommendation.remedies.switch_speeds import (
    match_new_switches,
    replace_slow_switches,
)
from planner.engine.recommendation.remedies.switches import (
    add_partner_switches,
    spread_cables,
    unstack_switches,
)
from planner.engine.rules import Finding

SHARED_ISCSI_RULES = (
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
    *SHARED_ISCSI_RULES,
    "redundancy.",
    "single_points.",
    "paths.one-card",
    "paths.single-path",
    "network.single-",
    "network.few-nics",
    "backbone.single-nic",
    "smb.single-nic",
    "s2d.slow-network",
    "s2d.no-full-mesh",
    "adapters.slow-",
    "adapters.unlike-iscsi-nics",
    "teams.unlike-",
    "aggregation.one-card",
    "rdma.mixed-kinds",
    "standby.single-active-path",
)
TEAM_RULES = ("teams.unlike-set-members", "teams.unlike-lbfo-members")
SPEED_RULES = ("s2d.slow-network", "adapters.slow-")


def _options(
    others: Sequence[Plan], declined: Collection[str], plan: Plan, faults: Sequence[Finding]
) -> Iterator[Option]:
    """Yield lists of steps to try: first only switches and cables, and then new port layouts."""
    add_switch = partial(add_partner_switches, "ethernet", others)
    cabling: Option = [unstack_switches, partial(spread_cables, "ethernet"), add_switch]
    if is_slow_order(plan) and "network-speed" not in declined:
        cabling = [*cabling[:-1], partial(with_fast_ports, add_switch), order_fast_ports]
        yield cabling
        for rewiring in _layouts(others, declined, apply_steps(plan, cabling), faults):
            yield [*cabling, rewiring]
        return
    yield cabling
    if switch_port_speeds(plan) and any(fault.rule.id in TEAM_RULES for fault in faults):
        if "cards" not in guessed_topics(plan):
            yield [partial(cable_migration_ports_directly, others), *cabling]
            yield [replace_slow_switches, *cabling]
        yield [match_new_switches, *cabling]
    if switch_port_speeds(plan) and any(fault.rule.id.startswith(SPEED_RULES) for fault in faults):
        cabling = [replace_slow_switches, *cabling]
        yield cabling
    for rewiring in _layouts(others, declined, plan, faults):
        if _fits_same_switches(plan, rewiring):
            yield [*cabling, rewiring]  # New cables then go straight to their final switch.
        yield [rewiring, *cabling]


def _layouts(
    others: Sequence[Plan], declined: Collection[str], plan: Plan, faults: Sequence[Finding]
) -> Iterator[Rewiring]:
    if not plan.nodes or not all(node.nics for node in plan.nodes):
        return
    is_iscsi_shared = any(fault.rule.id.startswith(SHARED_ISCSI_RULES) for fault in faults)
    layouts = rewirings(plan, others, isolates_iscsi=is_iscsi_shared)
    has_new_servers = all(node.owned is False for node in plan.nodes)
    if "ports" in declined and not has_new_servers:
        without_cards = takewhile(lambda rewiring: not rewiring.cards, layouts)
        layouts = chain(without_cards, shared_port_rewirings(plan, others))
    yield from layouts


def _fits_same_switches(plan: Plan, rewiring: Rewiring) -> bool:
    """Return whether a rewiring needs neither more switch ports nor other speeds."""
    old_speeds = _switch_port_speeds(plan)
    new_speeds = _switch_port_speeds(apply_steps(plan, [rewiring]))
    return len(new_speeds) <= len(old_speeds) and set(new_speeds) <= set(old_speeds)


def _switch_port_speeds(plan: Plan) -> list[float | None]:
    return [nic.speed_gbps for node in plan.nodes for nic in node.nics if nic.switch]


def _one_card_options(*_: object) -> Iterator[Option]:
    """Yield the settings that let the VMs leave a node whose card has failed."""
    yield [_move_live_migration]
    yield [_allow_fallback_migration]


def _live_migration_options(*_: object) -> Iterator[Option]:
    yield [_move_live_migration]


def _move_live_migration(plan: Plan) -> Outcome | None:
    """Move live migration to the fastest private networks that reach all nodes."""
    names_by_speed: dict[float, list[str]] = {}
    for network in plan.networks_for("smb", "cluster"):
        connections = at_link_speeds(plan).connections_by_network[network.name.casefold()]
        if network.cluster_use == "cluster_only" and len(connections) >= len(plan.nodes):
            speeds = [nic.speed_gbps or 0 for connection in connections for nic in connection.nics]
            names_by_speed.setdefault(min(speeds, default=0), []).append(network.name)
    if not names_by_speed:
        return None
    names = names_by_speed[max(names_by_speed)]
    noun = "network" if len(names) == 1 else "networks"
    title = f"Use the {and_list(names)} {noun} for live migration"
    return with_live_migration_on(plan, names), RecommendedChange("live-migration", title)


def _allow_fallback_migration(plan: Plan) -> Outcome | None:
    """Let live migration use the management network when its own networks are down."""
    current = [network.name for network in migration_networks(plan)]
    names = [
        network.name for network in plan.networks_for("management") if network.name not in current
    ]
    if not (current and names):
        return None
    title = f"Allow live migration on {and_list(names)} as a last resort"
    action = "Select it in Live Migration Settings, unless it already is, and move it to the end."
    new_plan = with_value(plan, "live_migration/networks", (*current, *names))
    return new_plan, RecommendedChange("live-migration", title, (action,))


def remedies(others: Sequence[Plan], declined: Collection[str]) -> tuple[Remedy, ...]:
    """Return the remedies. ``others`` are the project's other clusters."""
    return (
        Remedy(("aggregation.one-card",), _one_card_options),
        Remedy((*SWITCH_RULES, *PORT_RULES), partial(_options, others, declined)),
        Remedy((NO_RDMA,), lambda *_: [[order_rdma]]),
        Remedy(("roles.live-migration-beside-vms",), _live_migration_options),
    )


def slow_pair_remedy(others: Sequence[Plan]) -> Remedy:
    """Return the remedy that comes last, because direct cables do not suit an added node."""
    options: list[Option] = [[_move_live_migration], [partial(cable_nodes_directly, others)]]
    return Remedy((SLOW_PAIR,), lambda *_: options)
