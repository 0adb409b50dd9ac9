"""Simulates draining a node by live migration: feasibility, target nodes and duration.

Only VMs with a GPU may restart. The node's VMs migrate in rounds of as many simultaneous migrations
as the plan allows. The VMs in a round share the link, so a round takes their total memory divided
by the usable speed.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.live_migration import (
    GBIT_PER_GIB,
    USABLE_SHARE,
    can_live_migrate,
    minutes_to_move,
    preferred_link,
    simultaneous_migrations,
)
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.placement.placement import place_all
from planner.engine.analysis.placement.processors import Mismatch, processor_mismatches
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import TIMES, format_rounded
from planner.engine.core.workload.host_devices import uses_gpu
from planner.engine.schema import Node


@dataclass(frozen=True, slots=True)
class DrainRound:
    """A batch of VMs that live migrate together. ``minutes`` is None if the speed is not set."""

    machines: tuple[str, ...]
    memory_gib: float
    minutes: float | None


@dataclass(frozen=True, slots=True)
class Drain:
    """The result of draining one node while the other nodes are running.

    ``possible`` says whether every VM can move without a restart, and is None if values are
    missing. ``hosts`` maps each migrating VM to its new node. ``aside`` lists the VMs on other
    nodes that move first to make room. ``staying`` VMs cannot leave, because they are tied to the
    node, are not highly available or fit nowhere else. The VMs in ``with_gpu`` may restart.
    ``undecided`` lists the values that are missing for the result or only for the duration, as
    (subject, field) pairs. ``mismatches`` has the nodes whose processors rule them out as targets.
    ``displaced`` VMs are not on the node, but have no host while it is drained.
    """

    node: str
    possible: bool | None
    hosts: Mapping[str, str]
    aside: tuple[str, ...]
    staying: tuple[str, ...]
    network: str | None
    speed_gbps: float | None
    rounds: tuple[DrainRound, ...]
    undecided: tuple[tuple[str, str], ...]
    with_gpu: tuple[str, ...] = ()
    mismatches: Mapping[str, Mismatch] = field(default_factory=dict)
    displaced: tuple[str, ...] = ()

    @property
    def memory_gib(self) -> float:
        return round(sum(batch.memory_gib for batch in self.rounds), 6)

    @property
    def minutes(self) -> float | None:
        """Return the drain's total minutes, or None if link speed or concurrency is not set."""
        durations = [batch.minutes for batch in self.rounds if batch.minutes is not None]
        return sum(durations) if len(durations) == len(self.rounds) and not self.undecided else None

    @property
    def workings(self) -> str | None:
        """Return the drain time as a written formula: memory in bits over usable link speed."""
        if self.minutes is None or self.speed_gbps is None:
            return None
        bits = f"{format_rounded(self.memory_gib)} GiB {TIMES} {GBIT_PER_GIB:.2f} Gbit"
        link = f"({self.speed_gbps:g} Gbit/s {TIMES} {100 * USABLE_SHARE:g}%)"
        return f"{bits} / {link} / 60 = {format_rounded(self.minutes)} min"


@dataclass(frozen=True, slots=True)
class PatchRound:
    """A rolling maintenance pass in which each node is drained and resumed in turn."""

    drains: tuple[Drain, ...]

    @property
    def possible(self) -> bool | None:
        """Return whether every node can be drained, or None if that cannot be determined yet."""
        answers = {drain.possible for drain in self.drains}
        if False in answers:
            return False
        return None if None in answers else True

    @property
    def minutes(self) -> float | None:
        """Return the minutes to migrate all VMs away and back, excluding the maintenance."""
        times = [drain.minutes for drain in self.drains]
        known_times = [time for time in times if time is not None]
        return 2 * sum(known_times) if len(known_times) == len(times) else None


def drain_node(plan: Plan, node: Node) -> Drain:
    """Simulate draining a node into the currently free capacity, ignoring planned growth."""
    start = place_all(plan)
    if start.undecided:
        return _undecided_drain(node, start.undecided)
    # Processors that are not fully described may or may not match, so both cases are tried.
    mismatches = processor_mismatches(plan)
    worst_case = _simulate_drain(plan, node, mismatches)
    certain = {pair: mismatch for pair, mismatch in mismatches.items() if not mismatch.missing}
    if worst_case.possible or certain == mismatches:
        return worst_case
    best_case = _simulate_drain(plan, node, certain)
    if not best_case.possible:
        return best_case
    missing = (value for mismatch in mismatches.values() for value in mismatch.missing)
    return _undecided_drain(node, tuple(dict.fromkeys(missing)))


def _undecided_drain(node: Node, missing: tuple[tuple[str, str], ...]) -> Drain:
    return Drain(
        node=node.name,
        possible=None,
        hosts={},
        aside=(),
        staying=(),
        network=None,
        speed_gbps=None,
        rounds=(),
        undecided=missing,
    )


def _simulate_drain(
    plan: Plan, node: Node, mismatches: Mapping[tuple[str, str], Mismatch]
) -> Drain:
    """Drain a node without moving any VM between the pairs of nodes in ``mismatches``."""
    start = place_all(plan)
    others = {other.name.casefold() for other in plan.nodes} - {node.name.casefold()}
    placement = place_after_failure(plan, others, barred=mismatches)
    leaving = [name for name in placement.moved if start.hosts[name] == node.name]
    aside = tuple(name for name in placement.moved if start.hosts[name] != node.name)
    residents = {name for name, host in start.hosts.items() if host == node.name}
    staying = tuple(
        name for name in vm_instances(plan) if name in residents and name not in placement.hosts
    )
    network, speed, missing = _migration_link(plan, node)
    simultaneous = simultaneous_migrations(plan)
    if simultaneous is None:
        missing = (*missing, ("live_migration", "simultaneous"))
    moving = (*aside, *leaving)
    return Drain(
        node=node.name,
        possible=can_live_migrate(plan) and not staying and not placement.not_placed,
        hosts={name: placement.hosts[name] for name in moving},
        aside=aside,
        staying=staying,
        network=network,
        speed_gbps=speed,
        rounds=_split_into_rounds(
            plan, [aside, _by_priority(plan, leaving)], simultaneous or 1, speed
        ),
        undecided=missing if moving else (),
        with_gpu=tuple(name for name in moving if uses_gpu(vm_instances(plan)[name].vm)),
        mismatches={
            target: mismatch
            for (source, target), mismatch in mismatches.items()
            if source == node.name
        },
        displaced=tuple(name for name in placement.not_placed if name not in residents),
    )


def _migration_link(
    plan: Plan, node: Node
) -> tuple[str | None, float | None, tuple[tuple[str, str], ...]]:
    """Return (network name, speed in Gbit/s, missing values) for a node's live migrations.

    The name and speed are None if unknown. The missing values are (object path, field) pairs.
    """
    link = preferred_link(plan, node)
    if link is None:
        return None, None, (("live_migration", "networks"),)
    network, speed = link
    if speed is not None:
        return network.name, speed, ()
    nics = dict.fromkeys(
        nic.name
        for connection in plan.connections_by_node[node.name.casefold()]
        if connection.network is network
        for nic in connection.nics
        if not nic.speed_gbps
    )
    missing = tuple((path("nodes", node.name, "nics", name), "speed_gbps") for name in nics)
    return network.name, None, missing or ((path("nodes", node.name), "interfaces"),)


def _by_priority(plan: Plan, names: Sequence[str]) -> list[str]:
    """Sort VM names so that high-priority VMs migrate first (fact LM-19)."""
    all_vms = vm_instances(plan)
    return sorted(names, key=lambda name: (-all_vms[name].priority, all_vms[name].order))


def _split_into_rounds(
    plan: Plan, parts: Sequence[Sequence[str]], simultaneous: int, speed: float | None
) -> tuple[DrainRound, ...]:
    rounds = []
    for names in parts:
        for start in range(0, len(names), max(simultaneous, 1)):
            batch = tuple(names[start : start + max(simultaneous, 1)])
            memory = sum(vm_instances(plan)[name].vm.memory_gib or 0 for name in batch)
            minutes = None if speed is None else minutes_to_move(memory, speed)
            rounds.append(DrainRound(batch, memory, minutes))
    return tuple(rounds)
