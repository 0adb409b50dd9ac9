"""Helpers that change the switches of a plan."""

from dataclasses import replace


def with_switch_values(plan, switch, /, **values):
    switches = (replace(each, **values) if each.name == switch else each for each in plan.switches)
    return replace(plan, switches=tuple(switches))


def without_links(plan):
    """Return the plan with no links or uplinks stated, like plans from earlier versions."""
    bare = {"connected_to": (), "link_cables": None, "uplink_cables": None}
    return replace(plan, switches=tuple(replace(each, **bare) for each in plan.switches))
