"""Works out which findings have the same cause, so that one change would resolve them together."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, NamedTuple

from planner.engine.analysis.connections.storage_paths import (
    fabric_of,
    stack_members,
    stack_of,
    storage_ports,
)
from planner.engine.analysis.failures.single_points import single_points
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.standby import active_ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.rules.base import array_subject
from planner.engine.rules.checks.failures.survival import teams_on_one_switch
from planner.engine.rules.queries.storage import SWITCHED_TYPES
from planner.engine.schema import Node

if TYPE_CHECKING:
    from planner.engine.rules.report import Finding


class Cause(NamedTuple):
    """The shared cause of several findings.

    If the findings come from different rules, ``title`` and ``remedy`` replace the texts of the
    most severe rule. They are empty if that rule's texts describe the whole cause.

    If the cause is a switch without redundancy, ``switches`` names it and the rest of its stack.
    """

    key: str
    title: str = ""
    remedy: str = ""
    switches: tuple[str, ...] = ()


CARDS = Cause(
    "network-cards",
    "Redundant ports on the same network card",
    "Spread each pair of redundant ports across two cards, and add a card if necessary.",
)
PORTS = Cause(
    "network-ports",
    "Too few NIC ports for redundancy",
    "Give each type of traffic two ports on different cards, and add a card if necessary.",
)
RULES_BY_CAUSE = {
    CARDS: "redundancy.shared-card aggregation.one-card paths.one-card",
    PORTS: """
        network.single-nic network.few-nics-for-iscsi network.few-nics-for-fibre-channel
        redundancy.one-port single_points.single-nic paths.single-path backbone.single-nic
        smb.single-nic
    """,
    Cause("memory"): "capacity.too-little-memory capacity.too-little-memory-after-failures",
    Cause("node-count"): "nodes.too-few-nodes reserve.no-node-left",
    Cause("witness"): "quorum.two-nodes-alone quorum.even-votes quorum.no-witness",
    Cause("array-capacity"): """
        storage.luns-beyond-array storage.array-too-small space.no-room-for-snapshots
        space.array-lacks-free-space
    """,
    Cause("pool-capacity"): "pool.volumes-beyond-drives pool.too-small",
    Cause("volume-size"): "space.fixed-disks-beyond-volume space.volume-overfull",
    Cause(
        "domain-controller",
        "No domain controller outside the cluster",
        "Run a domain controller with DNS outside the cluster, and use it as a DNS server.",
    ): """
        directory.cold-start-without-domain-controller directory.no-domain-controller-outside
        directory.dns-on-this-cluster-only
    """,
}
CAUSES = {rule_id: cause for cause, rules in RULES_BY_CAUSE.items() for rule_id in rules.split()}
SECOND_SWITCH = "Move one of each pair of connections to a second, independent switch."


def group_by_cause(plan: Plan, findings: Iterable[Finding]) -> dict[Cause, list[Finding]]:
    """Group the findings other than open questions, with the most severe first in each group."""
    problems = [finding for finding in findings if finding.missing is None]
    problems.sort(key=lambda finding: finding.level.rank)
    return by_key((_cause(plan, finding), finding) for finding in problems)


def nodes_of(plan: Plan, finding: Finding) -> list[Node]:
    """Return the node that is a finding's subject, or else all nodes."""
    nodes = [node for node in plan.nodes if path("nodes", node.name) == finding.subject]
    return nodes or list(plan.nodes)


def _cause(plan: Plan, finding: Finding) -> Cause:
    """Return a finding's cause: a single switch, an entry in ``CAUSES``, or else its own rule."""
    stacks = {stack_of(plan, name) for name in _single_switches(plan, finding) if name}
    if stacks:
        members = [switch.name for switch in plan.switches if stack_of(plan, switch.name) in stacks]
        return Cause(path("switch", *sorted(stacks)), remedy=SECOND_SWITCH, switches=tuple(members))
    rule_id = finding.rule.id
    if rule_id.startswith("paths.") and any(node.hbas for node in nodes_of(plan, finding)):
        # ``CAUSES`` would suggest another network card, which does not help paths that use HBAs.
        return Cause(rule_id)
    return CAUSES.get(rule_id) or Cause(rule_id)


def _single_switches(plan: Plan, finding: Finding) -> Iterable[str | None]:
    """Return the switches that a finding reports as the only route for some traffic."""
    subject = finding.subject
    match finding.rule.id:
        case "survival.team-on-one-switch":
            return [stack for _team, stack in teams_on_one_switch(plan)]
        case "redundancy.shared-switch" | "single_points.single-switch":
            return _switches_at(plan, subject)
        case "reach.array-on-one-switch":
            arrays = [array for array in plan.storage.arrays if array_subject(array) == subject]
            return [port.switch for array in arrays for port in active_ports(array)]
        case "paths.one-switch":
            return _only_storage_switches(plan, nodes_of(plan, finding))
    return ()


def _switches_at(plan: Plan, subject: str) -> list[str]:
    """Return the names of the switches that a finding's subject stands for.

    A stack has no path of its own, so its findings have the whole list, ``switches``, as their
    subject. That stands for each stacked switch that is a single point of failure.
    """
    if subject == "switches":
        names = [point.part.last for point in single_points(plan) if point.part.kind == "switch"]
        return [name for name in names if len(stack_members(plan, name)) > 1]
    return [switch.name for switch in plan.switches if path("switches", switch.name) == subject]


def _only_storage_switches(plan: Plan, nodes: list[Node]) -> Iterator[str | None]:
    """Yield the storage switches of each node whose paths all go through one fabric."""
    for node in nodes:
        for kind in SWITCHED_TYPES:
            switches = {port.switch for port in storage_ports(plan, node, kind)}
            if len({fabric_of(plan, switch) for switch in switches}) == 1:
                yield from switches
