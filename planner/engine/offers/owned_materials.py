"""Marks the lines of a bill of materials for hardware that the client already owns."""

from dataclasses import replace

from planner.engine.analysis.capacity.guessed_demands import is_too_small_without_guesses
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import Topic, guessed_hardware
from planner.engine.offers.materials import (
    OWNED,
    Material,
)
from planner.engine.schema import Node, StorageArray, Switch

TOO_SMALL = "This capacity is too small for the VMs and their reserves. Review it before you order."
GUESSED = "This is an assumption. Confirm what the client has."


def mark_if_owned(
    plan: Plan, line: Material, device: Node | StorageArray | Switch | None, *topics: Topic
) -> Material:
    """Move a line out of the order if the client owns its device.

    ``topics`` are what the line describes. It gets a remark if the plan only assumes any of them.
    """
    if device is None or not device.owned:
        return line
    # A guess has the path of its device, such as "nodes/HV01", or "" if it is about all switches.
    paths = (guess.subject for guess in guessed_hardware(plan) if guess.topic in topics)
    is_guessed = any(path == "" or names_in(path)[-1] == device.name for path in paths)
    remark = ""
    if is_guessed:
        remark = GUESSED
    elif isinstance(device, StorageArray) and is_too_small_without_guesses(plan, device):
        remark = TOO_SMALL
    return replace(line, group=OWNED, remark=remark, piece=None)
