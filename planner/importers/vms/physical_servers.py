"""Imports physical servers that will become VMs, on their own or along with a VM export."""

from collections.abc import Sequence
from dataclasses import replace

from planner.importers.vms.inventory import Inventory, SourceVm

HEADERS = "Name,Cores,Memory (GiB),Disks in use (GiB),OS,CPU average %,CPU peak %"


def as_physical(inventory: Inventory) -> tuple[SourceVm, ...]:
    """Return the machines of an imported list, each marked as a physical server.

    If a machine has no disk sizes, its used space is taken as the total size.
    """
    return tuple(
        replace(
            each,
            traits=("physical",),
            together_gib=None if each.disks else each.together_gib or each.used_gib,
        )
        for each in inventory.machines
        if not each.left_out
    )


def physical_servers(inventory: Inventory) -> tuple[SourceVm, ...]:
    return tuple(each for each in inventory.machines if "physical" in each.traits)


def with_physical_servers(inventory: Inventory, servers: Sequence[SourceVm]) -> Inventory:
    """Return the inventory with ``servers`` appended, replacing physical ones of the same name."""
    names = {each.name.casefold() for each in servers}
    machines = [
        each
        for each in inventory.machines
        if "physical" not in each.traits or each.name.casefold() not in names
    ]
    last = max((each.row for each in machines), default=1)
    added = (replace(each, row=last + offset) for offset, each in enumerate(servers, 1))
    return replace(inventory, machines=(*machines, *added))
