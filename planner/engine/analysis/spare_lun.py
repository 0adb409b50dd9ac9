"""Finds the LUN on which the storage can be validated while the VMs run."""

from planner.engine.analysis.quorum.witness_advice import BLOCK_STORAGE
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.schema import TaskEdit, Volume

# Stored plans mark this default by its reason, so the reason must not be reworded.
ONLY_SPARE_LUN = TaskEdit(
    name="full_validation",
    title="Run the full validation",
    omitted_because="The storage is validated from all nodes on a spare LUN, which stops no VM.",
)


def is_usual_omission(reason: str | None) -> bool:
    """Return whether a test is left out by default, and not because somebody removed it."""
    return reason == ONLY_SPARE_LUN.omitted_because


def unused_lun(plan: Plan) -> Volume | None:
    """Return the smallest LUN that the storage tests can take offline."""
    in_use = disks_by_volume(plan)
    if None in in_use:  # A disk whose volume is not set could be on any of them.
        return None
    spares = [
        volume
        for volume in plan.volumes_on(*BLOCK_STORAGE)
        if volume.purpose == "disk" and volume.name.casefold() not in in_use
    ]
    return min(spares, key=lambda spare: spare.size_gib or 0, default=None)
