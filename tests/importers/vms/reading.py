"""Reads a VM list, and what the import reports about it."""

from dataclasses import replace
from unittest.mock import patch

import pytest

import clusterwright
from planner.engine import sandbox
from planner.engine.importers.vms import reader
from planner.engine.importers.vms.files import MissingColumnsError, read_inventory
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from tests.support.builders import a_plan
from tests.support.commands import ROOT

SAMPLES = ROOT / "tests/data/rvtools"
VINFO = [
    ["VM", "Powerstate", "Template", "CPUs", "Memory", "Disks", "Cluster", "VM ID", "VI SDK UUID"],
    ["WEB01", "poweredOn", "False", 4, 8192, 1, "PROD", "vm-1", "A"],
    ["web01", "poweredOff", "False", 2, 4096, 2, "TEST", "vm-2", "A"],
]
VDISK = [
    ["VM", "Disk", "Capacity MiB", "Thin", "Path", "VM ID", "VI SDK UUID"],
    ["web01", "Hard disk 1", 40960, "True", "[ds1] web01/a.vmdk", "vm-2", "A"],
    ["web01", "Hard disk 2", 1025, "False", "", "vm-2", "A"],
    ["WEB01", "Hard disk 1", 81920, "True", "", "vm-1", "A"],
]
EMPTY = replace(clusterwright.quick_start({"nodes": 2}), vms=())


def read(*files, names=(), assigned=(), roles=None):
    """Parse VM export files, given as text or bytes, and return the ``Inventory`` of their VMs.

    Unlike in production, the files are parsed in this process rather than in a sandbox subprocess.
    """
    data = [each.encode() if isinstance(each, str) else each for each in files]
    with patch.object(sandbox, "run", lambda _, request, __: reader.inventory_as_json(request)):
        return read_inventory(*data, names=names, assigned=assigned, roles=roles)


def refusal(*files):
    with pytest.raises((sandbox.Refusal, MissingColumnsError)) as refused:
        read(*files)
    return str(refused.value)


def sizes(inventory):
    return [(each.name, each.vcpus, each.memory_gib) for each in inventory.machines]


def disks(inventory):
    """Return the disk sizes of each imported VM.

    A VM for which only the total size is known gets a single disk of that size.
    """
    vms = merge_inventory(a_plan(), inventory, ImportChoices(one_disk=True)).plan.vms
    return [[disk.size_gib for disk in vm.disks] for vm in vms]


def remarks(inventory):
    return "\n".join(map(str, inventory.report.remarks))


def table(*lines):
    return [line.split(",") for line in lines]
