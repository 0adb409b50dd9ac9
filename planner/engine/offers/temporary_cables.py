"""Allows for the cables that join old and new switches while the devices move between them.

Which of these links are used depends on the order of the tasks, which can change after ordering.
"""

from collections import Counter

from planner.engine.analysis.connections.cable_counts import CableKind
from planner.engine.analysis.connections.port_speeds import switch_speed
from planner.engine.analysis.new_cluster import is_new_cluster
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device, retired_devices


def temporary_cables(plan: Plan) -> Counter[CableKind]:
    """Count a cable for each replaced Ethernet switch, at the speed of that switch."""
    cables: Counter[CableKind] = Counter()
    today = plan.baseline
    if today is None or all(existing_device(plan, switch) for switch in plan.switches):
        return cables
    retired = retired_devices(plan)
    kept_arrays = [array for array in today.storage.arrays if array not in retired]
    array_switches = {port.switch for array in kept_arrays for port in array.ports}
    for switch in today.switches:
        # Two clusters share only the networks of a kept array.
        is_shared = switch.name in array_switches or not is_new_cluster(plan)
        if switch.kind == "ethernet" and switch in retired and is_shared:
            cables[CableKind("temporary", "ethernet", switch_speed(today, [switch.name]))] += 1
    return cables
