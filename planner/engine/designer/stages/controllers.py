"""Gives an array the controllers that its model implies, and otherwise two active ones."""

from collections.abc import Sequence
from dataclasses import replace
from math import ceil
from string import ascii_uppercase

from planner.engine.analysis.connections.storage_paths import array_cables
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.hardware.array_types import is_active_passive, is_single_controller_nas
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text.name_series import extend_names
from planner.engine.designer.edit import Edit
from planner.engine.designer.stage import stage
from planner.engine.designer.stages.storage import ARRAY_MODEL, SIDES
from planner.engine.schema import ArrayPort, StorageArray

STANDBY = "storage/arrays/*/standby_controller"


def usual_controllers(array: StorageArray | None) -> int:
    return 1 if array and is_single_controller_nas(array) else len(SIDES)


@stage(reads=[*ARRAY_MODEL])
def count_controllers(plan: Plan, edit: Edit) -> Plan:
    """Follow the array's model, unless anything about its ports was entered."""

    def follow_model(names: Names, array: StorageArray) -> StorageArray:
        count = usual_controllers(array)
        has_standby = edit.is_entered(*names, "standby_controller")
        if count == usual_controllers(edit.former(*names)) or has_standby:
            return array
        if array.ports and all(
            edit.may_replace(*names, "ports", port.name) for port in array.ports
        ):
            return replace(array, ports=ports_for_controllers(array.ports, count))
        return array

    return map_parts(plan, "storage/arrays/*", follow_model)


@stage(reads=[*ARRAY_MODEL, "storage/type"], fills=[STANDBY])
def suggest_standby(plan: Plan, edit: Edit) -> Plan:
    """Put the second controller on standby if the model works so, unless an answer says not."""
    is_answered = "controllers" in edit.answers and not edit.is_first_design
    if is_answered or any(names[-1] == "standby_controller" for names in edit.cleared_values):
        return plan

    def follow_model(names: Names, array: StorageArray) -> StorageArray:
        if plan.is_existing and is_client_hardware(plan, array):
            return array
        storage_type, controllers = plan.type_of(array), controller_names(array.ports)
        standby = None
        if len(controllers) == len(SIDES) and is_active_passive(array, storage_type):
            standby = controllers[-1]
        if storage_type == "iscsi" and _has_own_addresses(plan, edit, names, array):
            standby = None
        return edit.suggest_for(names, array, {"standby_controller": standby}, fill_empty=True)

    return map_parts(plan, "storage/arrays/*", follow_model)


def _has_own_addresses(plan: Plan, edit: Edit, names: Names, array: StorageArray) -> bool:
    """Return whether direct cables or entered addresses rule out the takeover of addresses."""
    if edit.answers.get("storage_cabling", "direct" if array_cables(plan) else "") == "direct":
        return True
    return any(edit.is_entered(*names, "ports", port.name, "address") for port in array.ports)


def ports_for_controllers(ports: Sequence[ArrayPort], count: int) -> tuple[ArrayPort, ...]:
    """Return an array's ports for one or two controllers. An added one copies the first."""
    if not ports:
        ports = [ArrayPort(name=f"A{index}", controller="A") for index in range(len(SIDES))]
    # If no port names a controller, divide the ports evenly: A, A, B, B.
    if not any(port.controller for port in ports):
        per_controller = ceil(len(ports) / count)
        ports = [
            replace(port, controller=ascii_uppercase[index // per_controller])
            for index, port in enumerate(ports)
        ]
    names = controller_names(ports)
    if len(names) >= count:
        return tuple(port for port in ports if port.controller in names[:count])
    new_controller = next(letter for letter in ascii_uppercase[1:] if letter not in names)
    return (*ports, *_copy_ports(ports, new_controller))


def controller_names(ports: Sequence[ArrayPort]) -> list[str | None]:
    return list(dict.fromkeys(port.controller for port in ports))


def _copy_ports(ports: Sequence[ArrayPort], controller: str) -> list[ArrayPort]:
    """Copy ports to another controller. A0 becomes B0, and other names continue their series."""
    if all(port.controller == "A" and port.name.startswith("A") for port in ports):
        names = [controller + port.name.removeprefix("A") for port in ports]
    else:
        names = extend_names([port.name for port in ports], 2 * len(ports))[len(ports) :]
    return [
        replace(copy, controller=controller) for copy in map(copy_as, ports, names, strict=False)
    ]
