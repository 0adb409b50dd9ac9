"""What a wave says about each of its VMs."""

from dataclasses import dataclass
from typing import Any

from planner.engine.change_plan.new_cluster.wave_timing import StopCause
from planner.engine.schema.migration import Criticality, Method
from planner.engine.vm_moves.methods import METHODS

CHANGED_SHARE = 0.05  # rule of thumb: the data that changes in the day before a cutover


@dataclass(frozen=True, slots=True, kw_only=True)
class WaveMember:
    """One VM. ``application`` is its entered or suggested group, or "" if it has none.

    ``issues`` are keys of ``OBSTACLES``. ``fallback_reason`` says why the VM does not get the
    plan's method.
    """

    name: str
    data_gib: float
    is_size_known: bool = True
    method: Method = "hyper_v"
    fallback_reason: str = ""
    cause: StopCause | None = None
    application: str = ""
    criticality: Criticality = "medium"
    issues: tuple[str, ...] = ()
    has_unattached_disks: bool = False  # after its conversion

    @property
    def is_physical(self) -> bool:
        return "physical" in self.issues

    @property
    def cutover_gib(self) -> float:
        return self.data_gib * (CHANGED_SHARE if METHODS[self.method].changes_only else 1)

    def as_json(self) -> dict[str, Any]:
        return {
            "name": self.name,
            "copied_gib": round(self.data_gib) if self.is_size_known else None,
            "method": self.method,
            "fallback_reason": self.fallback_reason,
            "application": self.application,
        }
