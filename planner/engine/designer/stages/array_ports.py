"""Gives each controller of the array the ports that the storage paths need."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from math import ceil

from planner.engine.analysis.network_layout.addresses import with_array_ports
from planner.engine.analysis.network_layout.cables import STORAGE
from planner.engine.core.hardware.array_types import has_one_port_per_controller
from planner.engine.core.hardware.rooms import primary_arrays
from planner.engine.core.paths import Names, parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import added_controllers
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, HBAS, NICS, WIRING
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.storage import ARRAY_MODEL, SIDES, has_direct_hbas
from planner.engine.schema import ArrayPort, StorageArray

MAX_SAS_PORTS = 4  # per controller, one for each node (STO-SAS-02)


@stage(
    reads=[
        "storage/type",
        "networks/*/purposes",
        f"{HBAS}/direct_cable",
        f"{NICS}/direct_cable",
        f"{ARRAY_PORTS}/network",
        *ARRAY_MODEL,
    ],
    fills=[f"{ARRAY_PORTS}/network"],
)
def provide_array_ports(plan: Plan, edit: Edit) -> Plan:
    """Give each controller a port on every storage network, or its share of the direct cables."""
    is_designed = edit.designs(f"{ARRAY_PORTS}/name") or edit.designs(WIRING)
    if not is_designed or len(primary_arrays(plan)) != 1:
        return plan
    demand = _port_demand(plan)
    former_demand = _port_demand(edit.before)
    if not (demand or former_demand):
        return plan

    if demand != former_demand or edit.changed(plan, "storage/type"):
        arrays = [
            replace(array, ports=_fit_ports(plan, edit, array)) for array in plan.storage.arrays
        ]
        plan = with_value(plan, "storage/arrays", tuple(arrays))
    elif not any(_has_port_to_connect(array, edit) for array in plan.storage.arrays):
        return plan
    if has_direct_nics(plan):
        return plan
    return with_array_ports(plan, set(_storage_networks(plan)))


def _storage_networks(plan: Plan) -> list[str]:
    return [network.name for network in plan.networks_for(plan.storage.type or "")]


def _port_names(array: StorageArray, port: ArrayPort) -> Names:
    return ("storage", "arrays", array.name, "ports", port.name)


def _has_port_to_connect(array: StorageArray, edit: Edit) -> bool:
    return any(
        not port.network and edit.may_write(*_port_names(array, port), "network")
        for port in array.ports
    )


def _port_demand(plan: Plan) -> dict[str, int]:
    """Return the numbers that decide which ports the array needs. With fabrics, there are none."""
    network_count = len(_storage_networks(plan))
    controller_count = len({port.controller for _, port in parts_at(plan, ARRAY_PORTS)})
    if plan.storage.type == "sas" or has_direct_hbas(plan):
        return {"cables": len(parts_at(plan, HBAS)), "controllers": controller_count}
    if has_direct_nics(plan):
        return {"cables": network_count, "controllers": controller_count}
    if plan.storage.type in STORAGE:
        return {"networks": network_count, "ports_per_network": _ports_per_network(plan)}
    return {}


def _ports_per_network(plan: Plan) -> int:
    """Return the number of ports that a controller has on each switched storage network."""
    has_several_networks = len(_storage_networks(plan)) > 1
    has_one_port = any(map(has_one_port_per_controller, plan.storage.arrays))
    return 1 if has_several_networks or has_one_port else len(SIDES)


def _fit_ports(plan: Plan, edit: Edit, array: StorageArray) -> tuple[ArrayPort, ...]:
    """Replace the array's ports with the usual ones, or adapt them if any was entered."""
    usual_ports = list(_usual_ports(plan, array))
    are_replaceable = all(
        edit.may_replace(*_port_names(array, port), ignoring=("controller",))
        for port in array.ports
    )
    if not are_replaceable:
        if has_direct_nics(plan):
            return _fit_direct_ports(array, usual_ports, edit)
        return _extend_ports(array.ports, usual_ports)
    # A port that stays on its network keeps its address and its cable.
    current_ports = {(port.name, port.network): port for port in array.ports}
    return tuple(current_ports.get((port.name, port.network), port) for port in usual_ports)


def _usual_ports(plan: Plan, array: StorageArray) -> Iterator[ArrayPort]:
    controllers = list(dict.fromkeys(port.controller for port in array.ports))
    for index, controller in enumerate(controllers):
        owned = False if controller in added_controllers(array) else None
        for number, network in enumerate(_port_networks(plan, index, len(controllers))):
            yield ArrayPort(
                name=f"{controller}{number}", controller=controller, network=network, owned=owned
            )


def _port_networks(
    plan: Plan, controller_index: int, controller_count: int
) -> Sequence[str | None]:
    """Return the network of each port on one controller. A port for an HBA has None."""
    networks = _storage_networks(plan)
    if has_direct_nics(plan):  # Each cable is a network, and the controllers take turns.
        return networks[controller_index::controller_count] or [None]
    if networks:
        return networks * _ports_per_network(plan)
    cable_count = ceil(len(parts_at(plan, HBAS)) / controller_count) if _port_demand(plan) else 0
    if plan.storage.type == "sas":
        cable_count = min(cable_count, MAX_SAS_PORTS)
    return [None] * max(len(SIDES), cable_count)


def _fit_direct_ports(
    array: StorageArray, usual_ports: Sequence[ArrayPort], edit: Edit
) -> tuple[ArrayPort, ...]:
    """Put each direct cable's network on one controller: the entered one, or else the usual one."""
    usual_pairs = {(port.controller, port.network) for port in usual_ports}
    ports = list(array.ports)
    entered_networks = set()
    for index, port in enumerate(ports):
        if (port.controller, port.network) in usual_pairs:
            continue
        names = _port_names(array, port)
        is_entered = edit.is_entered(*names, "network") or edit.is_entered(*names, "address")
        if port.network and is_entered and not edit.is_from_wizard:
            entered_networks.add(port.network)
        else:
            ports[index] = replace(port, network=None, address=None)
    needed_ports = [port for port in usual_ports if port.network not in entered_networks]
    return _extend_ports(ports, needed_ports)


def _extend_ports(
    current_ports: Sequence[ArrayPort], usual_ports: Sequence[ArrayPort]
) -> tuple[ArrayPort, ...]:
    """Give each controller the networks that it lacks, on a free port or else on a new one."""
    ports = list(current_ports)
    for usual_port in usual_ports:
        network = usual_port.network
        controller_ports = [port for port in ports if port.controller == usual_port.controller]
        if not network or any(port.network == network for port in controller_ports):
            continue
        free_port = next((port for port in controller_ports if not port.network), None)
        if free_port:
            ports[ports.index(free_port)] = replace(free_port, network=network)
        else:
            name = next_name(controller_ports[-1].name, (port.name for port in ports))
            ports.append(replace(usual_port, name=name))
    return tuple(ports)
