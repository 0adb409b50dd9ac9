"""Imports physical servers that will become VMs, on their own or along with a VM export."""

from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from planner.engine.importers.import_report import ImportReport
from planner.engine.importers.vms.files import read_inventory
from planner.engine.importers.vms.inventory import Inventory, SourceVm

HEADERS = "Name,Cores,Memory (GiB),Disks in use (GiB),OS,CPU average %,CPU peak %"


class PhysicalList(NamedTuple):
    """The physical servers read from a list, and the report on how it was read."""

    servers: tuple[SourceVm, ...]
    report: ImportReport


def read_physical_servers(data: bytes) -> PhysicalList:
    """Read a list in which every machine is a physical server, or raise ``NotAnExportError``.

    If a machine has no disk sizes, its used space is taken as the total size.
    """
    inventory = read_inventory(data)
    servers = tuple(
        replace(
            machine,
            traits=("physical",),
            together_gib=None if machine.disks else machine.together_gib or machine.used_gib,
        )
        for machine in inventory.machines
        if not machine.left_out
    )
    return PhysicalList(servers, inventory.report)


def physical_servers(inventory: Inventory) -> tuple[SourceVm, ...]:
    return tuple(machine for machine in inventory.machines if "physical" in machine.traits)


def with_physical_servers(inventory: Inventory, servers: Sequence[SourceVm]) -> Inventory:
    """Return the inventory with ``servers`` appended, replacing physical ones of the same name."""
    names = {machine.name.casefold() for machine in servers}
    machines = [
        machine
        for machine in inventory.machines
        if "physical" not in machine.traits or machine.name.casefold() not in names
    ]
    last_row = max((machine.row for machine in machines), default=1)
    added = (replace(machine, row=last_row + offset) for offset, machine in enumerate(servers, 1))
    return replace(inventory, machines=(*machines, *added))
