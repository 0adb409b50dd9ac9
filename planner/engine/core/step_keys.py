"""Defines the parts of a step's key that mark it as belonging to a wave."""

from typing import Final

MIGRATION_STEP = "migrate:"
MOVE_VMS: Final = "move_vms"  # the kind of the task that moves a wave
WAVE_IN_STEP_KEY = f":{MOVE_VMS}."
