from dataclasses import replace

import pytest

from planner.engine.designer.answering import derive
from planner.engine.designer.questions.question import AnswersError
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.rules import check
from planner.engine.sizing.vms import imported_plan, unset_sizes
from tests.sizing.answer_sets import THREE_NODES

WEB = SourceVm(row=2, name="WEB01", power="on", vcpus=2, memory_gib=8, together_gib=80)


def vms_of(*machines):
    return imported_plan(Inventory(source="List", machines=machines), "2022").vms


def test_running_vms_exclude_only_powered_off_vms():
    states = {"WEB01": "on", "OLD01": "off", "SAVED01": "suspended", "LIST01": ""}
    vms = vms_of(*(replace(WEB, name=name, power=power) for name, power in states.items()))
    assert [vm.name for vm in vms] == ["WEB01", "SAVED01", "LIST01"]


def test_total_disk_size_is_split_into_boot_and_data_disk():
    (vm,) = vms_of(replace(WEB, together_gib=5000, generation=1))
    assert [disk.size_gib for disk in vm.disks] == [100, 4900]
    report = check(derive(replace(THREE_NODES, vms=(vm,))), stage="proposal")
    assert (report.verdict, report.question_count) == ("supported", 0)


def test_vm_without_memory_size_is_imported_and_reported():
    unread = 'Memory (GiB) not set: "lots" has to be a number'
    sql = replace(WEB, name="SQL01", memory_gib=None, remarks=(unread,))
    vms = vms_of(WEB, sql)
    plan = derive(replace(THREE_NODES, vms=vms))

    assert [vm.memory_gib for vm in plan.vms] == [8, None]
    assert plan.nodes == derive(replace(THREE_NODES, vms=vms[:1])).nodes
    assert check(plan, stage="proposal").question_count == 1
    assert unset_sizes(vms) == (
        "The inventory file is missing these values: memory for SQL01. "
        "Enter them in the plan's VM list."
    )
    assert unset_sizes(vms[:1]) == ""


def test_export_without_any_sized_vm_is_refused():
    with pytest.raises(
        AnswersError,
        match="None of the VMs in the inventory file have both a vCPU count and a memory size",
    ):
        derive(replace(THREE_NODES, vms=vms_of(replace(WEB, memory_gib=None))))
