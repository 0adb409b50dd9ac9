"""Decides which findings a search tries to resolve, given the plan that it starts from."""

from collections.abc import Collection
from dataclasses import dataclass

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices
from planner.engine.recommendation.server_age import is_past_upgrading
from planner.engine.recommendation.urgency import needs_change
from planner.engine.rules import Finding, Report

EXTENDED_SUPPORT = "lifecycle.in-extended-support"
NO_RDMA = "backbone.no-rdma"
SLOW_PAIR = "transfer.slow-pair"
SPANS_NUMA_NODES = "hosting.vm-spans-numa-nodes"
# These recommendations cost little to follow before the hardware is bought, and much afterward.
ORDER_RULES = (
    "paths.one-card",
    "redundancy.shared-card",
    EXTENDED_SUPPORT,
    NO_RDMA,
    SPANS_NUMA_NODES,
)
# Without a mirrored array, no purchase for these lets the cluster survive the loss of a room.
ROOM_RULES = (
    "sites.single-route",
    "witness_place.single-internet-line",
    "quorum.uneven-sites",
    "reserve.none-for-a-site",
)
# These are the price of a second iSCSI path in a server that has only two ports.
SHARED_PORT_RULES = (
    "teams.teamed-iscsi",
    "traffic.iscsi-with-heartbeat",
    "paths.one-card",
)


@dataclass(frozen=True)
class Goals:
    """How the faults of one search differ from the findings that always need a change."""

    added: frozenset[tuple[str, str]] = frozenset()  # rule IDs and subjects
    ignored_rules: tuple[str, ...] = ()

    def include(self, plan: Plan, finding: Finding) -> bool:
        if (finding.rule.id, finding.subject) in self.added:
            return not finding.missing
        return finding.rule.id not in self.ignored_rules and needs_change(plan, finding)


def goals_for(report: Report, declined: Collection[str] = ()) -> Goals:
    """Return the goals for a plan. An order is improved only if it must change anyway."""
    plan = report.judged
    findings = [
        finding for finding in report.findings if not (finding.is_waived or finding.missing)
    ]
    faults = [finding for finding in findings if needs_change(plan, finding)]
    added = []
    if faults and is_production_order(plan):
        added += [finding for finding in findings if finding.rule.id in ORDER_RULES]
    if "direct-migration" not in declined and suits_direct_migration(plan):
        added += [finding for finding in findings if finding.rule.id == SLOW_PAIR]
    ignored_rules: tuple[str, ...] = ROOM_RULES if "mirror-array" in declined else ()
    has_one_path = any(fault.rule.id == "paths.single-path" for fault in faults)
    if "ports" in declined and has_one_path and has_two_ports_with_iscsi(plan):
        ignored_rules += SHARED_PORT_RULES
        # Those that the plan already has still count, so that no change claims to resolve them.
        added += [fault for fault in faults if fault.rule.id in SHARED_PORT_RULES]
    # An added node copies the description of the others, whose errors must not rule it out.
    contradictions = [fault for fault in faults if fault.rule.id.startswith("models.")]
    ignored_rules += tuple(dict.fromkeys(fault.rule.id for fault in contradictions))
    added += contradictions
    return Goals(frozenset((finding.rule.id, finding.subject) for finding in added), ignored_rules)


def suits_direct_migration(plan: Plan) -> bool:
    """Return False if the servers are obsolete, or if Network ATC chooses their networks."""
    return not is_past_upgrading(plan) and not uses_network_atc(plan)


def is_order(plan: Plan) -> bool:
    """Return whether none of the hardware has been bought yet."""
    return not plan.is_existing and not any(device.owned for device in devices(plan))


def is_production_order(plan: Plan) -> bool:
    return is_order(plan) and plan.environment != "lab"


def has_two_ports_with_iscsi(plan: Plan) -> bool:
    return plan.has_storage("iscsi") and all(len(node.nics) == 2 for node in plan.nodes)
