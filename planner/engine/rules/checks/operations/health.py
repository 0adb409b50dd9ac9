"""One rule for each kind of fault that can be observed in a running cluster.

A rule applies only if its fault was seen. It never passes, because a state may not have been read.
"""

from collections.abc import Iterator

from planner.engine.core.paths import find_part
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import (
    KINDS,
    MINOR_KINDS,
    TEXTS,
    current_faults,
    describe_fault,
    is_minor,
)
from planner.engine.core.text.labels import choices
from planner.engine.rules.base import Level, Problem, rule
from planner.engine.rules.facts import source
from planner.engine.schema.health import FaultKind

REASONS: dict[FaultKind, str] = {
    "volume_offline": "The VMs on an offline volume cannot run.",
    "node_down": (
        "The cluster has already lost this node's capacity and vote, so it may not survive "
        "another failure."
    ),
    "storage_disconnected": (
        "The node can reach the volumes only through another node, so its VMs depend on that node."
    ),
    "witness_offline": (
        "Without the witness's vote, one node failure can cost the cluster its quorum."
    ),
    "pool_unhealthy": (
        "Some data may have fewer copies than planned, so another failure can take volumes offline."
    ),
    "vm_failed": "The VM's services are unavailable.",
    "network_down": "A node leaves the cluster if it also loses its remaining cluster networks.",
    "path_lost": "The next failure can cut the node off from its storage.",
    "link_down": "The port's traffic has stopped or depends on the remaining ports.",
    "drive_unhealthy": "The data on a failing drive has less protection against another failure.",
    "cluster_name_offline": (
        "Management tools and backups that connect to the cluster by name fail."
    ),
    "volume_redirected": "Redirected I/O is slower and depends on the node that owns the volume.",
    "session_not_persistent": "The node does not restore this storage path after a restart.",
    "other": "The analysis cannot tell how this fault affects the cluster's redundancy.",
    "system_drive_full": (
        "Updates, logs and the cluster database all need space on the system drive."
    ),
    "replica_unhealthy": "A failover to an outdated replica loses more data than planned.",
    "evaluation_edition": "Windows shuts down regularly once the evaluation period has ended.",
    "old_checkpoints": "Checkpoints slow the VM down and keep growing until they are deleted.",
    "node_paused": "A paused node does not take over VMs.",
    "updates_overdue": "The node lacks recent security and reliability fixes.",
}
# The IDs of these rules, from most to least urgent.
HEALTH_RULES = tuple(f"health.{kind.replace('_', '-')}" for kind in KINDS)


def _register(kind: FaultKind) -> None:
    def was_seen(plan: Plan) -> bool:
        return any(fault.kind == kind for fault in current_faults(plan))

    def check(plan: Plan) -> Iterator[Problem]:
        for fault in current_faults(plan):
            if fault.kind == kind:
                subject = fault.subject if find_part(plan, fault.subject) else "cluster"
                yield Problem(subject, describe_fault(fault), is_minor=is_minor(fault))

    check.__name__ = kind
    register = rule(
        Level.ADVICE if kind in MINOR_KINDS else Level.RISK,
        title=choices("Observation", "kind")[kind],
        why=REASONS[kind],
        remedy=TEXTS[kind].remedy,
        source=source("PRACTICE"),
        applies=was_seen,
    )
    register(check)


for _kind in KINDS:
    _register(_kind)
