"""The state of a cluster during planned work, in the form that the drawing takes."""

from collections.abc import Collection

from planner.engine.analysis.failures import Component, FailureResult
from planner.engine.analysis.failures.effects import DEGRADED, FAILOVER, UNNOTICED
from planner.engine.analysis.failures.explanations import Reason
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.drain import Drain
from planner.engine.core.plan import Plan


def maintenance_state(
    plan: Plan, drain: Drain | None, description: str, stopped_vms: Collection[str] = ()
) -> FailureResult:
    """Return the ``failure`` to draw with the option ``drain``, while some VMs may be shut down."""
    stopped = set(stopped_vms)
    targets = drain.hosts if drain else {}
    hosts = {**place_all(plan).hosts, **targets}
    effect = FAILOVER if targets else UNNOTICED
    return FailureResult(
        parts=(Component("node", (drain.node,)),) if drain else (),
        effect=DEGRADED if stopped else effect,
        reasons=(Reason(description),),
        keeps_quorum=True,
        nodes_up=tuple(node.name for node in plan.nodes),
        gone=tuple(stopped_vms),
        moved=tuple(name for name in targets if name not in stopped),
        hosts={name: host for name, host in hosts.items() if name not in stopped},
    )
