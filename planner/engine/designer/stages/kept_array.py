"""Cables a change's new HBAs to a directly attached array, and those that lose their port."""

from dataclasses import replace

from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, map_parts, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import existing_device, renamed_baseline
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, HBAS
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.array_ports import MAX_SAS_PORTS
from planner.engine.schema import ArrayPort, Hba, Node


def keeps_storage_type(plan: Plan) -> bool:
    return plan.baseline is not None and plan.baseline.storage.type == plan.storage.type


def has_ports_for_another_node(plan: Plan) -> bool:
    """Return False if the array is known to have too few ports for another node's direct cables."""
    cables_by_node = by_key((cable.start.node.name, cable) for cable in array_cables(plan).values())
    if not cables_by_node or len(plan.storage.arrays) != 1 or not plan.storage.arrays[0].ports:
        return True
    free_count = len(_possible_ports(plan)) - len(_used_ports(plan))
    return free_count >= max(map(len, cables_by_node.values()))


@stage(reads=[f"{HBAS}/switch_port", f"{HBAS}/direct_cable", f"{ARRAY_PORTS}/name"])
def plug_new_hbas(plan: Plan, edit: Edit) -> Plan:
    """Use the ports that are free today, and then those that a retired server leaves."""
    if not keeps_storage_type(plan) or len(plan.storage.arrays) != 1:
        return plan
    (array,) = plan.storage.arrays
    removed_ends = _array_ends(edit.before, array.name) - _array_ends(plan, array.name)

    def needs_cable(node_names: Names, hba: Hba) -> bool:
        if hba.switch_port in removed_ends:  # Its controller is gone.
            return edit.is_from_wizard
        is_direct = hba.direct_cable or (hba.kind == "sas" and not hba.switch)
        is_added = edit.is_new(*node_names, "hbas", hba.name) or "storage_cabling" in edit.answers
        return bool(is_direct and is_added and not hba.switch_port)

    def without_new_hbas(names: Names, node: Node) -> Node:
        return replace(node, hbas=tuple(hba for hba in node.hbas if not needs_cable(names, hba)))

    cabled_plan = map_parts(plan, "nodes/*", without_new_hbas)
    if cabled_plan.nodes == plan.nodes:
        return plan
    used_now = _used_ports(cabled_plan)
    used_today = _used_ports(renamed_baseline(plan)) if existing_device(plan, array) else set()
    free_ports = [
        port for port in _possible_ports(plan) if port.name not in used_now and not port.switch
    ]
    free_ports.sort(key=lambda port: (port.name in used_today, port not in array.ports))
    added_ports = []

    def plug(names: Names, node: Node) -> Node:
        controllers = [
            cable.end.port.controller
            for cable in array_cables(cabled_plan).values()
            if cable.end and cable.start.node.name == node.name
        ]
        hbas = list(node.hbas)
        for index, hba in enumerate(hbas):
            if free_ports and needs_cable(names, hba):
                port = min(free_ports, key=lambda free: controllers.count(free.controller))
                free_ports.remove(port)
                controllers.append(port.controller)
                if port not in array.ports:
                    added_ports.append(port)
                hbas[index] = replace(
                    hba, direct_cable=True, switch_port=f"{array.name} {port.name}"
                )
        return replace(node, hbas=tuple(hbas))

    plan = map_parts(plan, "nodes/*", plug)
    return with_value(plan, "storage/arrays/*/ports", (*array.ports, *added_ports))


def _array_ends(plan: Plan, name: str) -> set[str]:
    """Return an array's ports as the cables name them."""
    array = plan.array_by_name.get(name.casefold())
    return {f"{array.name} {port.name}" for port in array.ports} if array else set()


def _used_ports(plan: Plan) -> set[str]:
    return {cable.end.port.name for cable in array_cables(plan).values() if cable.end}


def _possible_ports(plan: Plan) -> list[ArrayPort]:
    """Return the array's ports. If nobody has listed them, add the others that are usual."""
    (array,) = plan.storage.arrays
    ports = list(array.ports)
    names = ("storage", "arrays", array.name, "ports")
    if not all(is_assumed(plan, *names, port.name, "name") for port in ports):
        return ports
    for controller, own_ports in by_key((port.controller, port) for port in array.ports).items():
        for _ in range(len(own_ports), MAX_SAS_PORTS):
            name = next_name(own_ports[-1].name, (port.name for port in ports))
            ports.append(ArrayPort(name=name, controller=controller))
    return ports
