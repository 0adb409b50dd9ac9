"""Migrations whose VMs include vCenter."""

from dataclasses import replace

from planner.engine.change_plan import change_plan
from planner.engine.designer.design import design
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.open_questions import APPLIANCES, open_questions
from planner.engine.rules import check
from tests.change_plan.migrations import waves

WORKLOAD = "Web: 6 x 2/8/100; DNSX01: 1 x 2/4/60"
VCENTER = vm_row(name="VCSA", count=1, vcpus=4, memory_gib=21, disk_gib=600)
WINDOWS, PHOTON = "Microsoft Windows Server 2022 (64-bit)", "VMware Photon OS (64-bit)"


WITH_VCENTER = f"{WORKLOAD}; VCSA: 1 x 4/21/600"


def moved(plan):
    return {name for wave in waves(plan) for name in wave.vms}


def retired(plan):
    return [name for task in change_plan(plan).tasks for name in task.retired_vms]


def row(name, guest_os):
    return replace(VCENTER, name=name, memory_gib=4, guest_os=guest_os)


def with_vm(plan, name, guest_os):
    return design(plan, replace(plan, vms=(*plan.vms, row(name, guest_os))))


def is_questioned(plan):
    return APPLIANCES in [question.key for question in open_questions(check(plan))]


def listing_vcenter(plan):
    return replace(plan, vms=(*plan.vms, VCENTER))
