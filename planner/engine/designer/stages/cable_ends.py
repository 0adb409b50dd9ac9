"""Names the port at the far end of each cable, on a switch, an array or another node.

That name is stored in ``switch_port``, even for a direct cable: "12" on a switch, or "HV02 NIC3" on
another device. A cable is identified by the path of the port at its near end.
"""

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from enum import IntEnum, auto
from typing import Any

from planner.engine.analysis.connections.port_numbers import ports_today
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import Names, map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.text.name_series import next_name
from planner.engine.designer.edit import Edit
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, HBAS, NICS, PORTS, SWITCHES
from planner.engine.designer.networks.port_traffic import has_direct_nics
from planner.engine.designer.networks.wiring import has_cable
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.kept_array import keeps_storage_type
from planner.engine.schema import Hba, Nic, StorageArray


@stage(
    reads=[f"{HBAS}/kind", f"{HBAS}/direct_cable", f"{ARRAY_PORTS}/name", "storage/arrays/*/name"]
)
def plug_direct_hbas(plan: Plan, edit: Edit) -> Plan:
    """Cable each node to every controller, if the array has enough ports."""
    if len(plan.storage.arrays) != 1 or (keeps_storage_type(plan) and not edit.overrides_entered):
        return plan
    direct_hbas = [
        names
        for names, hba in parts_at(plan, HBAS)
        if (hba.kind == "sas" or hba.direct_cable) and not hba.switch
    ]
    if not all(_may_recable(names, edit) for names in direct_hbas):
        return plan
    array_ends = _ends_alternating_controllers(plan.storage.arrays[0])
    has_enough_ports = len(array_ends) >= len(direct_hbas)
    end_by_hba = dict(zip(direct_hbas, array_ends, strict=False)) if has_enough_ports else {}

    def plug(names: Names, hba: Hba) -> Hba:
        if names not in direct_hbas:
            return hba
        end = end_by_hba.get(names)
        values = {"direct_cable": True if end else None, "switch_port": end}
        return edit.suggest_for(names, hba, values, fill_empty=True)

    return map_parts(plan, HBAS, plug)


def _may_recable(hba_names: Names, edit: Edit) -> bool:
    is_assumed_hba = edit.may_write(*hba_names, "name")
    is_designed = is_assumed_hba or "storage_cabling" in edit.answers
    return is_designed and not edit.is_entered(*hba_names, "switch_port")


def _ends_alternating_controllers(array: StorageArray) -> list[str]:
    """Return the array's ports in the order "SAN01 A0", "SAN01 B0", "SAN01 A1" and so on."""
    ports_by_controller = by_key((port.controller, port) for port in array.ports)
    ends: list[str] = []
    for ports in zip(*ports_by_controller.values(), strict=False):
        ends += [f"{array.name} {port.name}" for port in ports]
    return ends


@stage(
    reads=[
        "nodes/*/name",
        f"{NICS}/name",
        f"{NICS}/switch_port",
        f"{NICS}/direct_cable",
        f"{ARRAY_PORTS}/name",
        "storage/arrays/*/name",
    ]
)
def plug_direct_nics(plan: Plan, edit: Edit) -> Plan:
    """Name the other end of each direct cable, which is the only other port on its network."""
    is_designed = edit.designs(f"{NICS}/switch_port") or edit.is_from_wizard
    if not (is_designed and has_direct_nics(plan)):
        return plan
    far_ends = _far_ends_of_direct_cables(plan)
    removed_ends = _array_ends(edit.before) - _array_ends(plan) if edit.is_from_wizard else set()

    def plug(names: Names, nic: Nic) -> Nic:
        node_name = names[1]
        far_end = far_ends.get((node_name, nic.name))
        if far_end is None:
            return nic
        if nic.switch_port in removed_ends:
            return replace(nic, switch_port=far_end)
        return edit.suggest_for(names, nic, {"switch_port": far_end}, fill_empty=True)

    return map_parts(plan, NICS, plug)


def _array_ends(plan: Plan) -> set[str]:
    return {f"{array.name} {port.name}" for array in plan.storage.arrays for port in array.ports}


def _far_ends_of_direct_cables(plan: Plan) -> dict[tuple[str, str], str]:
    """Map the device and the port at each end of a cable to its other end, as in "HV02 NIC3"."""
    ends_by_network: defaultdict[str | None, list[tuple[str, str]]] = defaultdict(list)
    for connection in plan.connections:
        for nic in connection.nics:
            if nic.direct_cable:
                ends_by_network[connection.network.name].append((connection.node.name, nic.name))
    for array in plan.storage.arrays:
        for port in array.ports:
            ends_by_network[port.network].append((array.name, port.name))

    far_ends = {}
    for ends in ends_by_network.values():
        if len(ends) == 2:
            first_end, second_end = ends
            far_ends[first_end] = " ".join(second_end)
            far_ends[second_end] = " ".join(first_end)
    return far_ends


class Claim(IntEnum):
    """A cable's claim to its switch port, strongest first. It settles who keeps a shared port."""

    ENTERED = auto()
    ALREADY_ON_SWITCH = auto()
    NEW_ON_SWITCH = auto()


@stage(
    reads=[*SWITCHES, *(f"{ports}/switch_port" for ports in PORTS)],
    fills=[f"{NICS}/switch_port", f"{HBAS}/switch_port"],
)
def number_switch_ports(plan: Plan, edit: Edit) -> Plan:
    """Give a free port to each cable that is new on its switch, or whose port is taken."""
    moved_cables = _cables_moved_by_stages(plan, edit)
    taken_by_switch, displaced_cables = _settle_claims(plan, edit, moved_cables)

    def needs_first_number(names: Names, port: Any) -> bool:
        if plan.is_change:
            return not port.switch_port
        is_array_port = names[0] != "nodes"
        if port.switch_port or is_array_port:
            return False
        # An entered number can be empty here only because an earlier stage unplugged the cable.
        was_dropped_with_layout = edit.is_entered(*names, "switch_port")
        return (
            names in moved_cables
            or was_dropped_with_layout
            or edit.may_write(*names, "switch_port")
        )

    # A displaced cable loses its number, and gets another below if it is still on a switch.
    new_numbers: dict[Names, str | None] = dict.fromkeys(displaced_cables)
    for names, port in _all_ports(plan):
        if not (port.switch and (names in displaced_cables or needs_first_number(names, port))):
            continue
        if _stays_on_switch(names, port, edit):
            new_numbers[names] = edit.today(*names, "switch_port")
        else:
            number = _next_free_number(taken_by_switch[port.switch])
            taken_by_switch[port.switch].append(number)
            new_numbers[names] = number
    if not new_numbers:
        return plan

    def renumber(names: Names, port: Any) -> Any:
        return replace(port, switch_port=new_numbers[names]) if names in new_numbers else port

    for pattern in PORTS:
        plan = map_parts(plan, pattern, renumber)
    return plan


def _stays_on_switch(names: Names, port: Any, edit: Edit) -> bool:
    """Return whether the running cluster already has this cable."""
    return bool(port.switch) and edit.today(*names, "switch") == port.switch


def _all_ports(plan: Plan) -> Iterator[tuple[Names, Any]]:
    for pattern in PORTS:
        yield from parts_at(plan, pattern)


def _cables_moved_by_stages(plan: Plan, edit: Edit) -> set[Names]:
    switch_by_port = {names: port.switch for names, port in _all_ports(edit.after)}
    return {names for names, port in _all_ports(plan) if port.switch != switch_by_port.get(names)}


def _settle_claims(
    plan: Plan, edit: Edit, moved_cables: set[Names]
) -> tuple[defaultdict[str | None, list[str]], set[Names]]:
    """Return the port numbers in use on each switch, and the cables that must give up theirs."""
    taken_by_switch: defaultdict[str | None, list[str]] = defaultdict(list)
    for node in plan.nodes:
        if node.management_switch_port:
            taken_by_switch[node.management_switch].append(node.management_switch_port)
    for switch in plan.switches:  # A port that a change frees is still in use during the work.
        taken_by_switch[switch.name] += [
            port.number for port in ports_today(plan, switch) if port.number
        ]

    def claim_of(names: Names, port: Any) -> Claim:
        if names not in moved_cables and edit.is_entered(*names, "switch_port"):
            return Claim.ENTERED
        if edit.former(*names, "switch") == port.switch:
            return Claim.ALREADY_ON_SWITCH
        return Claim.NEW_ON_SWITCH

    displaced_cables = set()
    numbered_cables = [(names, port) for names, port in _all_ports(plan) if port.switch_port]
    for names, port in sorted(numbered_cables, key=lambda cable: claim_of(*cable)):
        is_taken = port.switch_port in taken_by_switch[port.switch]
        if (is_taken or not has_cable(port)) and claim_of(names, port) is not Claim.ENTERED:
            displaced_cables.add(names)
        taken_by_switch[port.switch].append(port.switch_port)
    return taken_by_switch, displaced_cables


def _next_free_number(taken_numbers: list[str]) -> str:
    """Continue a series such as "Eth1/1", or else return the lowest free number."""
    has_named_ports = taken_numbers and not taken_numbers[0].isdigit()
    return next_name(taken_numbers[0] if has_named_ports else "0", taken_numbers)
