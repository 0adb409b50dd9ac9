"""A VM list's configuration versions reach the plan."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.change_plan.effects.vm_versions import outdated_vms
from planner.engine.importers.vms.merge import merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from tests.importers.vms.reading import read
from tests.support.workbooks import workbook

GET_VM = ["Name", "ProcessorCount", "MemoryStartup"]
BY_HAND = ["Name", "vCPUs", "Memory (GiB)"]


def test_old_versions_from_get_vm_are_known_to_the_plan():
    export = "Name,Version,ProcessorCount,MemoryStartup\nA,5.0,2,4294967296\nB,9.0,2,4294967296\n"
    empty = replace(clusterwright.quick_start({"nodes": 2}), vms=())

    plan = merge_inventory(empty, read(export), ImportChoices()).plan

    assert [vm.configuration_version for vm in plan.vms] == [5, 9]
    assert outdated_vms(plan) == ("A",)


@pytest.mark.parametrize(
    ("headers", "cell", "version"),
    [
        ([*GET_VM, "Version"], 5, 5),
        ([*GET_VM, "Version"], "9,1", 9.1),
        ([*BY_HAND, "Configuration version"], "10.0", 10),
        ([*BY_HAND, "Configuration version"], "vmx-19", None),
        ([*BY_HAND, "Version"], "v13", None),
        ([*BY_HAND, "Version"], "7.0", None),  # could be that of ESXi or an application
    ],
)
def test_only_a_hyper_v_version_is_read(headers, cell, version):
    (vm,) = read(workbook({"VMs": [headers, ["A", 2, 4, cell]]})).machines

    assert vm.configuration_version == version
