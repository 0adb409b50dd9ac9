"""Finds clusters in which a LUN can appear as several disks, because they lack MPIO."""

from planner.engine.analysis.connections.storage_paths import certain_paths
from planner.engine.core.plan import Plan


def has_paths_without_mpio(plan: Plan) -> bool:
    """Return whether MPIO is off although a node has several cabled paths to its LUNs."""
    return plan.storage.mpio.enabled is False and any(
        len(certain_paths(plan, node, array)) > 1
        for array in plan.arrays_of("iscsi", "fibre_channel", "sas")
        for node in plan.nodes
    )
