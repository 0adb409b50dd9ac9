"""How long it takes to copy data, and to do the other work on a wave."""

from math import ceil
from typing import Literal

from planner.engine.core.text.quantities import GB_PER_GIB

StopCause = Literal[
    "version", "domain", "vendor", "generation", "shared", "lun", "device", "handover",
    "conversion",
]  # fmt: skip
ROUNDED_TO = 30
WAVE_MINUTES = {
    "Shut down and start a VM": 5,
    "Prepare and check a wave": 30,
    "Move and test a VM": 5,
    "Create a VM again": 10,
    "Prepare a VM for its conversion": 20,
    "Hand over a volume": 30,
}


def copy_minutes(size_gib: float, gb_per_hour: float) -> float:
    return 60 * size_gib * GB_PER_GIB / gb_per_hour


def work_minutes(cause: StopCause | None, vm_count: int, volume_count: int = 0) -> int:
    return (
        WAVE_MINUTES["Prepare and check a wave"]
        + WAVE_MINUTES["Hand over a volume"] * volume_count
        + minutes_per_vm(cause) * vm_count
    )


def minutes_per_vm(cause: StopCause | None) -> int:
    minutes = WAVE_MINUTES["Move and test a VM"]
    if cause:
        minutes += WAVE_MINUTES["Shut down and start a VM"]
    if cause == "version":
        minutes += WAVE_MINUTES["Create a VM again"]
    return minutes


def rounded_minutes(minutes: float) -> int:
    return max(ceil(minutes / ROUNDED_TO), 1) * ROUNDED_TO
