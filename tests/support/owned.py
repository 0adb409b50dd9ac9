"""Marks a plan's hardware as the client's own."""

from planner.engine.core.paths import with_value

SERVERS, ARRAYS, SWITCHES = EVERYTHING = ("nodes/*", "storage/arrays/*", "switches/*")


def owning(plan, *patterns):
    for pattern in patterns:
        plan = with_value(plan, f"{pattern}/owned", True)
    return plan
