"""Identifies the findings that hold only if a running cluster's ports are used as assumed."""

from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import has_guessed_layout
from planner.engine.rules.causes import nodes_of
from planner.engine.rules.report import Finding

CARD_RULES = frozenset({"redundancy.shared-card", "aggregation.one-card", "paths.one-card"})
TRAFFIC_RULES = frozenset(
    {
        "adapters.slow-cluster-link",
        "adapters.slow-iscsi-link",
        "adapters.slow-live-migration-link",
        "adapters.unlike-iscsi-nics",
        "backbone.single-nic",
        "bandwidth.no-nic-for-live-migration",
        "paths.single-path",
        "redundancy.one-port",
        "roles.live-migration-beside-vms",
        "single_points.single-nic",
        "smb.single-nic",
        "teams.teamed-iscsi",
        "teams.unlike-lbfo-members",
        "teams.unlike-set-members",
        "traffic.iscsi-with-heartbeat",
        "traffic.iscsi-with-other-traffic",
        "transfer.slow-pair",
    }
)


def depends_on_guessed_layout(plan: Plan, finding: Finding) -> bool:
    if not has_guessed_layout(plan):
        return False
    nodes = nodes_of(plan, finding)
    if finding.rule.id.startswith("paths.") and any(node.hbas for node in nodes):
        return False
    if finding.rule.id in CARD_RULES:  # A node's only card is a weakness in every layout.
        return any(len({nic.card for nic in node.nics}) > 1 for node in nodes)
    return finding.rule.id in TRAFFIC_RULES
