"""Finds the devices that need a port and an address on the client's management network."""

from typing import Literal, NamedTuple

from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_in_place
from planner.engine.core.running.kept_hosts import kept_node_names


class ManagementPort(NamedTuple):
    """``is_cabled`` means that the plan connects the port to one of the cluster's own switches."""

    kind: Literal["BMC", "switch", "array controller", "file server"]
    device: str
    is_cabled: bool = False


def management_ports(plan: Plan) -> list[ManagementPort]:
    """Return the ports that are not in use yet. A spare server may be out of its rack."""
    ports = []
    for node in plan.nodes:
        is_running = is_in_place(plan, node) and (plan.is_existing or not node.owned)
        if not (is_running or node.name in kept_node_names(plan)):
            ports.append(ManagementPort("BMC", node.name, bool(node.management_switch)))
    for switch in plan.switches:
        if not is_in_place(plan, switch):
            ports.append(ManagementPort("switch", switch.name))
    for array in physical_arrays(plan):
        if is_in_place(plan, array):
            continue
        if plan.type_of(array) == "smb":
            ports.append(ManagementPort("file server", array.name))
            continue
        controllers = dict.fromkeys(port.controller for port in array.ports if port.controller)
        names = [f"{array.name}, controller {name}" for name in controllers]
        for name in names if len(names) > 1 else [array.name]:
            ports.append(ManagementPort("array controller", name))
    return ports
