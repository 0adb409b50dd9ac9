"""Checks whether the nodes stay connected when any one port or switch fails.

No VMs are placed, so this is fast enough to run while the user types.
"""

from collections.abc import Iterator

from planner.engine.analysis.failures.assessment import possible_impacts
from planner.engine.analysis.failures.components import components_of
from planner.engine.analysis.failures.failed_components import failed_components
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.single_points import identically_cabled
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.core.plan import Plan


def has_redundant_connections(plan: Plan) -> bool:
    """Return whether all nodes keep their storage and networks without any one port or switch."""
    for impact in _impacts(plan, "nic", "hba", "switch"):
        loses_storage = (
            impact.lost_data_volumes
            or impact.redirected_csvs
            or impact.rerouted
            or impact.node_matcher.redirection_checks
        )
        loses_network = impact.unmanaged or impact.node_matcher.network_loss_checks
        if _loses_a_node(impact) or loses_storage or loses_network:
            return False
    return True


def has_redundant_heartbeat(plan: Plan) -> bool:
    """Return whether all nodes stay in the cluster without any one NIC."""
    return not any(map(_loses_a_node, _impacts(plan, "nic")))


def _loses_a_node(impact: Impact) -> bool:
    return len(impact.state.running) < len(impact.plan.nodes)


def _impacts(plan: Plan, *kinds: str) -> Iterator[Impact]:
    """Fail each switch or port of these kinds, taking one of each group of identical nodes."""
    shared = SharedResults(plan)
    examples = {nodes[0].name for nodes in identically_cabled(plan)}
    for part in components_of(plan):
        if part.kind in kinds and (part.kind == "switch" or part.names[0] in examples):
            yield from possible_impacts(plan, [part], failed_components(plan, [part]), shared)
