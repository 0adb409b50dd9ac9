"""Finds the nodes that a change cables to switches from which no link leads to their array.

The analysis assumes that ports on the same iSCSI network reach each other, because many plans omit
the links between switches. If Today describes those links, the change has to describe them too.
"""

from collections.abc import Iterator

from planner.engine.analysis.connections.storage_paths import storage_ports
from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names


def iscsi_obstacle(today: Plan, target: Plan) -> str:
    """Return why the planned cabling would cut nodes off from their storage, or ""."""
    nodes = list(_cut_off_nodes(target))
    if not nodes or not _array_switches(today) or any(_cut_off_nodes(today)):
        return ""
    return (
        f"No iSCSI port of {join_names(nodes)} would be on a switch that leads to the storage, "
        f"which is on {join_names(sorted(_array_switches(target)))}. Move a cable there, or enter "
        "the link between the switches."
    )


def _array_switches(plan: Plan) -> set[str]:
    """Return the switches with iSCSI targets, or none unless every target in use names one."""
    switches = set()
    for array in plan.arrays_of("iscsi"):
        for port in array.ports:
            if port.switch:
                switches.add(port.switch)
            elif port.network or port.address:
                return set()
    return switches


def _cut_off_nodes(plan: Plan) -> Iterator[str]:
    reached = _linked_switches(plan, _array_switches(plan))
    for node in plan.nodes if reached else ():
        switches = [(port.switch or "").casefold() for port in storage_ports(plan, node, "iscsi")]
        if switches and all(switches) and reached.isdisjoint(switches):
            yield node.name


def _linked_switches(plan: Plan, names: set[str]) -> set[str]:
    """Return the case-folded switches that links or the client's network may join to these."""
    groups = [{link.a.casefold(), link.b.casefold()} for link in switch_links(plan)]
    groups.append({key for key, switch in plan.switch_by_name.items() if switch.uplink_cables})
    reached = {name.casefold() for name in names}
    while joined := [group for group in groups if group & reached and group - reached]:
        reached.update(*joined)
    return reached
