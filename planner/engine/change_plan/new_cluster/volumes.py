"""Decides what happens to the running cluster's volumes that the new cluster lists too."""

from dataclasses import dataclass

from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.analysis.new_cluster import can_hand_over
from planner.engine.change_plan.shared_space import shortfalls
from planner.engine.core.plan import Plan
from planner.engine.schema import Volume


@dataclass(frozen=True)
class ReusedVolumes:
    """Planned volumes that exist today.

    The ``shares`` serve both clusters at once, which a LUN never may. A LUN is either
    ``handed_over`` with its VMs, or ``clashing``, in which case the new cluster needs another.
    """

    shares: tuple[Volume, ...] = ()
    handed_over: tuple[Volume, ...] = ()
    clashing: tuple[Volume, ...] = ()

    @property
    def kept(self) -> tuple[Volume, ...]:
        return (*self.shares, *self.handed_over)


def reused_volumes(old: Plan, new: Plan) -> ReusedVolumes:
    shares, luns = [], []
    for key, volume in new.volume_by_name.items():
        old_volume, array = old.volume_by_name.get(key), array_of_volume(new, volume)
        if not (old_volume and array and array == array_of_volume(old, old_volume)):
            continue
        if new.storage_of(volume) == "smb":
            shares.append(volume)
        else:
            luns.append(volume)
    # A plan that still has the old cluster's name has not chosen to keep the volumes either.
    has_own_name = (old.cluster.name or "").casefold() != (new.cluster.name or "").casefold()
    handed_over = []
    if has_own_name or any(shortfalls(old, new, shares)):
        handed_over = [volume for volume in luns if can_hand_over(old, volume)]
    clashing = [volume for volume in luns if volume not in handed_over]
    return ReusedVolumes(tuple(shares), tuple(handed_over), tuple(clashing))
