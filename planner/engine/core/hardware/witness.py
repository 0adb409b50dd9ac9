"""What a witness is worth to its cluster."""

from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device
from planner.engine.schema import OwnWork, Witness


def is_useless(witness: Witness) -> bool:
    """Return whether there is no witness, or only a share that fails along with the cluster."""
    return witness.type == "none" or (witness.type == "file_share" and bool(witness.on_cluster))


def may_need_temporary_witness(plan: Plan) -> bool:
    """Return whether a cluster that has no useful witness is waiting for a new array."""
    if plan.baseline is None or not is_useless(plan.baseline.quorum.witness):
        return False
    return any(existing_device(plan, array) is None for array in plan.storage.arrays)


def wants_temporary_witness(today: Plan, work: OwnWork) -> bool:
    if work.temporary_witness is None:  # Version 1.6.0 stored the decision as ``even_waves``.
        return bool(work.even_waves) and today.quorum.witness.type == "none"
    return work.temporary_witness
