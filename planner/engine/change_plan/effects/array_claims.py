"""Determines what happens to the VMs while MPIO claims a new array."""

from planner.engine.change_plan.effects.effect import Effect
from planner.engine.change_plan.effects.node_effects import node_outage
from planner.engine.change_plan.work import AddArray, Work
from planner.engine.core.plan import Plan


def drains_for_claim(cluster: Plan, work: Work) -> bool:
    """Return whether each node may need a drain, because MPIO claims the array by its ID."""
    return (
        isinstance(work, AddArray)
        and cluster.type_of(work.array) == "fibre_channel"
        and cluster.storage.mpio.enabled is not False
    )


def claim_effect(start: Plan, cluster: Plan) -> Effect:
    drains = "Unless MPIO already knows the array's model, each node is drained in turn."
    for node in cluster.nodes:
        effect = node_outage(start, cluster, node.name)
        if effect.downtime != "none":
            return Effect(
                "unknown", f"{drains} {effect.outcome}", missing_values=effect.missing_values
            )
    return Effect("none", drains)
