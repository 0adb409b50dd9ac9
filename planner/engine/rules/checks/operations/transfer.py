"""Rules about how live migration copies memory: performance option, RDMA, number and duration."""

import math
from collections.abc import Iterator
from typing import NamedTuple

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.analysis.placement.live_migration import (
    Link,
    can_live_migrate,
    migration_networks,
    minutes_to_move,
    preferred_link,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.link_speeds import at_link_speeds
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import choices, version_name
from planner.engine.core.workload.vms import clustered_load
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.checks.operations.migration import can_live_migrate_since
from planner.engine.rules.facts import source
from planner.engine.schema import Nic, Node

MIN_GBPS_EACH = 1  # NET-46: the minimum for one live migration
SHORT_DRAIN_MINUTES = 10  # not worth a purchase
MAX_ROUND_MINUTES = 60  # to drain every node once, unless the client has allowed more
RECOMMENDED_GBPS = 10
MAX_BY_ATC = 10
DEFAULT_SIMULTANEOUS = 2  # LM-04: a documented default, fine on any link
FAST_GBPS = 25  # LM-07: several NICs of this speed need no RDMA
RDMA_GBPS = 5  # RDMA-07: SMB with RDMA pays off at this speed or more


class _Drain(NamedTuple):
    minutes: float
    speed_gbps: float
    description: str


@once_per_plan
def _links(plan: Plan) -> list[tuple[Node, Link]]:
    """Return (node, (network, speed in Gbit/s)) for each node's preferred live migration link.

    The speed is ``None`` if it is unknown. Nodes without such a link are left out.
    """
    links = []
    for node in plan.nodes:
        if link := preferred_link(plan, node):
            links.append((node, link))
    return links


@rule(
    until("2012", Level.ADVICE),
    title="Live migration performance option not available",
    why=(
        "Before Windows Server 2012 R2, live migration copies memory over TCP/IP without "
        "compression, which takes longer."
    ),
    remedy="Set “Performance option” to “TCP/IP”, and allow more time for live migrations.",
    source=source("PRACTICE"),
    facts=("LM-06",),
)
def performance_option_too_new(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report the compression or SMB live migration option before Windows Server 2012 R2."""
    option = plan.live_migration.performance
    version = plan.oldest_version
    if option in ("compression", "smb") and not at_least(version, "2012r2"):
        label = choices("LiveMigration", "performance")[option]
        message = f"{version_name(version)} does not support the {label} option for live migration."
        yield Problem("live_migration", message, version, names_version=True)


def _migration_nics(plan: Plan, node: Node) -> tuple[Nic, ...]:
    """Return the node's distinct NICs that carry live migration networks."""
    names = {network.name for network in migration_networks(plan)}
    connections = plan.connections_by_node[node.name.casefold()]
    nics = {
        nic.name: nic
        for connection in connections
        if connection.network.name in names
        for nic in connection.nics
    }
    return tuple(nics.values())


def _has_rdma(nic: Nic) -> bool:
    return nic.rdma not in (None, "none")


@rule(
    since("2012r2", Level.ADVICE),
    title="SMB live migration without RDMA",
    why=(
        "Without RDMA or multiple high-speed NICs, live migration is usually faster with "
        "compression than with SMB."
    ),
    remedy="Use compression for live migration, or install RDMA-capable NICs in every node.",
    source=source("PRACTICE"),
    facts=("LM-07", "RDMA-07"),
    applies=lambda plan: can_live_migrate_since(plan, "2012r2"),
)
def smb_without_rdma(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report live migration over SMB on nodes that have neither RDMA nor several very fast NICs."""
    if plan.live_migration.performance is None:
        yield Unknown("live_migration", "performance")
    if plan.live_migration.performance != "smb":
        return
    plan = at_link_speeds(plan)
    nodes_without_rdma: list[str] = []
    for node in plan.nodes:
        nics = _migration_nics(plan, node)
        fast_nic_count = sum(1 for nic in nics if (nic.speed_gbps or 0) >= FAST_GBPS)
        if not nics or fast_nic_count > 1 or any(map(_has_rdma, nics)):
            continue
        undecided = [nic for nic in nics if nic.rdma is None]
        for nic in undecided:
            yield Unknown(path("nodes", node.name, "nics", nic.name), "rdma")
        if not undecided:
            nodes_without_rdma.append(node.name)
    if nodes_without_rdma:
        message = (
            "Live migration uses SMB, but RDMA is not available on "
            f"{join_names(nodes_without_rdma)}."
        )
        yield Problem("live_migration", message)


@rule(
    since("2012r2", Level.ADVICE),
    title="RDMA not used for live migration",
    why=(
        "RDMA provides high throughput with minimal CPU load, but live migration uses it only with "
        "the SMB performance option."
    ),
    remedy="Use SMB for live migration, and limit the bandwidth that live migration can use.",
    source=source("PRACTICE"),
    more_sources=(source("A-HOSTNET"),),
    source_note=(
        "The 5 Gbit/s threshold comes from an example for Azure Local. The rule compares it with "
        "the NIC speed."
    ),
    facts=("LM-07", "RDMA-07"),
    applies=lambda plan: (
        plan.live_migration.performance in ("tcpip", "compression")
        and can_live_migrate_since(plan, "2012r2")
    ),
)
def rdma_unused(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report live migration over TCP/IP or compression although every node has fast RDMA NICs."""
    plan = at_link_speeds(plan)
    has_fast_rdma = [
        any(
            _has_rdma(nic) and (nic.speed_gbps or 0) >= RDMA_GBPS
            for nic in _migration_nics(plan, node)
        )
        for node in plan.nodes
    ]
    if all(has_fast_rdma):
        option = choices("LiveMigration", "performance")[plan.live_migration.performance or "tcpip"]
        message = (
            f"Live migration uses the {option} option even though every node has RDMA-capable NICs."
        )
        yield Problem("live_migration", message)


@rule(
    Level.ADVICE,
    title="Too many simultaneous live migrations",
    why=(
        "A number above the platform's limit cannot take effect. Within that limit, live "
        "migrations that share a link slow each other down."
    ),
    remedy=(
        "Reduce the number of simultaneous live migrations. Windows Server 2008 R2 supports only "
        "one at a time."
    ),
    source=source("PRACTICE"),
    facts=("LM-03", "LM-04", "NET-46", "ATC-05"),
    applies=can_live_migrate,
)
def too_many_at_once(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report more simultaneous live migrations than the slowest link allows at 1 Gbit/s each.

    Also check the limits of Windows Server 2008 R2 and Network ATC. Another rule reports open
    questions for NIC speeds that are not set.
    """
    number = plan.live_migration.simultaneous
    if not at_least(plan.oldest_version, "2012"):
        if number is not None and number > 1:
            message = (
                f"The plan allows {number} simultaneous live migrations, but Windows Server 2008 "
                "R2 supports only one at a time."
            )
            yield Problem("live_migration", message)
    elif number is None:
        yield Unknown("live_migration", "simultaneous")
    elif uses_network_atc(plan) and number > MAX_BY_ATC:
        message = (
            f"The plan allows {number} simultaneous live migrations, but Network ATC supports no "
            "more than 10."
        )
        yield Problem("live_migration", message)
    else:
        yield from _check_slowest_link(plan, number)


def _check_slowest_link(plan: Plan, migrations: int) -> Iterator[Problem]:
    speeds = {(node.name, network.name): speed for node, (network, speed) in _links(plan) if speed}
    if not speeds:
        return
    node, network = min(speeds, key=lambda link: speeds[link])
    speed = speeds[node, network]
    if migrations > max(DEFAULT_SIMULTANEOUS, speed / MIN_GBPS_EACH):
        message = (
            f"On {node}, {migrations} simultaneous live migrations share only {speed:g} Gbit/s on "
            f"the {network} network."
        )
        yield Problem("live_migration", message)


@rule(
    Level.ADVICE,
    title="Draining a node takes longer than planned",
    why=(
        "To drain a node, the cluster must copy the memory of all its VMs over the network at "
        "least once. A slow transfer delays maintenance."
    ),
    remedy=(
        "Allow more time to drain a node, use a faster live migration network or reduce the amount "
        "of VM memory on each node."
    ),
    source=source("PRACTICE"),
    facts=("LM-17", "LM-03"),
    applies=lambda plan: can_live_migrate(plan) and bool(plan.vms) and bool(_links(plan)),
)
def window_too_short(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report the node that takes longest to drain if it exceeds the plan's maximum drain time."""
    window = plan.operations.migration_window_minutes
    if window is None:
        yield Unknown("operations", "migration_window_minutes")
        return
    drain = _longest_drain(plan)
    if drain and drain.minutes > window:
        unit = "minute" if window == 1 else "minutes"
        message = f"{drain.description}, but the plan allows only {window:g} {unit}."
        yield Problem("operations", message)


@rule(
    Level.ADVICE,
    title="Slow live migration network",
    why="Every update waits for each node to drain, so a slow network adds hours to maintenance.",
    remedy=(
        "Use a live migration network of 10 Gbit/s or faster, or enter the maximum drain time "
        "that the client accepts."
    ),
    source=source("PRACTICE"),
    facts=("LM-17",),
    applies=lambda plan: plan.is_existing and can_live_migrate(plan) and bool(_links(plan)),
)
def slow_drain(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a running cluster that needs over an hour to drain all nodes over a slow link."""
    drain = _longest_drain(plan)
    if drain is None or drain.speed_gbps >= RECOMMENDED_GBPS:
        return
    round_minutes = drain.minutes * len(plan.nodes)
    if drain.minutes <= SHORT_DRAIN_MINUTES or round_minutes <= MAX_ROUND_MINUTES:
        return
    window = plan.operations.migration_window_minutes
    if window is not None:
        is_agreed = not is_assumed(plan, "operations", "migration_window_minutes")
        if is_agreed or drain.minutes > window:  # The rule about the window then decides.
            return
    message = f"{drain.description} without compression."
    if len(plan.nodes) > 2:
        message += f" Draining each node in turn takes up to {math.ceil(round_minutes):,} minutes."
    yield Problem("live_migration", message)


def is_running_pair(plan: Plan) -> bool:
    is_pair = len(plan.nodes) == 2 and plan.nodes[0].site == plan.nodes[1].site
    return is_pair and plan.is_existing and plan.environment != "lab"


@rule(
    since("2016", Level.ADVICE),
    title="No fast link between two nodes",
    why=(
        "Every update waits for the nodes to drain, and two nodes can have a fast link without "
        "faster switches."
    ),
    remedy=(
        "Connect the nodes with direct cables of 10 Gbit/s or faster for live migration, or enter "
        "the maximum drain time that the client accepts."
    ),
    source=source("DERIVED"),
    applies=lambda plan: is_running_pair(plan) and can_live_migrate(plan) and bool(_links(plan)),
)
def slow_pair(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report two running nodes in one room that live migrate at less than 10 Gbit/s."""
    drain = _longest_drain(plan)
    if drain is None or drain.speed_gbps >= RECOMMENDED_GBPS or "cards" in guessed_topics(plan):
        return
    if drain.minutes <= SHORT_DRAIN_MINUTES:
        return
    window = plan.operations.migration_window_minutes
    is_agreed = not is_assumed(plan, "operations", "migration_window_minutes")
    if window is not None and is_agreed and drain.minutes <= window:
        return
    names = join_names(node.name for node in plan.nodes)
    message = f"Live migration between {names} runs at only {drain.speed_gbps:g} Gbit/s."
    yield Problem("live_migration", message)


def _longest_drain(plan: Plan) -> _Drain | None:
    """Estimate the longest drain (fact LM-17), with VM memory spread evenly across the nodes."""
    gib_per_node = clustered_load(plan).memory_gib / len(plan.nodes)
    drains = []
    for node, (network, speed) in _links(plan):
        if speed is None:
            continue
        gib = min(gib_per_node, node.memory_gib or gib_per_node)
        minutes = minutes_to_move(gib, speed)
        description = (
            f"Draining {node.name} takes about {math.ceil(minutes):,} minutes ({gib:,.0f} GiB "
            f"over the {network.name} network at {speed:g} Gbit/s)"
        )
        drains.append(_Drain(minutes, speed, description))
    return max(drains, key=lambda drain: drain.minutes, default=None)
