"""Decides who sets up each switch and array, for the steps, the teams' sheets and the proposal."""

from collections.abc import Iterator
from typing import Literal

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.work import AddArray, AddSwitch, InstallArray, InstallSwitches
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import physical_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.schema import StorageArray, Switch

Team = Literal["network", "storage"]
TEAMS: tuple[Team, ...] = ("network", "storage")
ENGINEER = "the engineer"


def array_setup(sheet: str = "sheet") -> str:
    return (
        "Set up its management ports, initialize it, update its firmware and create its pool. "
        f"Then configure it as on the storage team's {sheet}."
    )


def _devices_of(plan: Plan, team: Team) -> Iterator[Switch | StorageArray]:
    """Yield the devices on a team's sheet."""
    if team == "storage":
        yield from physical_arrays(plan)
    for switch in plan.switches:
        if (switch.kind == "fibre_channel") == (team == "storage"):
            yield switch


def client_devices(plan: Plan, team: Team) -> list[Switch | StorageArray]:
    """Return the devices that one of the client's teams sets up, because the client has them."""
    return [device for device in _devices_of(plan, team) if is_client_hardware(plan, device)]


def client_arrays(plan: Plan) -> list[StorageArray]:
    return [array for array in physical_arrays(plan) if is_client_hardware(plan, array)]


def client_fabric_switches(plan: Plan) -> list[Switch]:
    return [device for device in client_devices(plan, "storage") if isinstance(device, Switch)]


def installers(plan: Plan, team: Team) -> dict[str, list[str]]:
    """Return the names of the devices on a team's sheet, by who sets them up."""
    named: dict[str, str] = {}
    for task in change_plan(plan).tasks if plan.has_tasks else ():
        match task.work:
            case InstallSwitches(switches=switches):
                named |= {switch.name: task.done_by for switch in switches}
            case AddSwitch(switch=switch):
                named[switch.name] = task.done_by
            case InstallArray(array=array) | AddArray(array=array):
                named[array.name] = task.done_by
    named |= {device.name: f"the {team} team" for device in client_devices(plan, team)}
    names = (device.name for device in _devices_of(plan, team))
    return by_key((named.get(name) or ENGINEER, name) for name in names)
