"""Migration plans for tests."""

from dataclasses import replace
from functools import cache

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.schema import MaintenanceWindow, MigrationChoices, Vm, VmDisk, VmSource

XEON = "Xeon Gold 6430"


def vm(name, used_gib=50, *, guest_os="Windows Server 2022", **source):
    return Vm(
        name=name,
        vcpus=2,
        memory_gib=4,
        guest_os=guest_os,
        disks=(VmDisk(name="System", size_gib=2000),),
        source=VmSource(used_gib=used_gib, **source),
    )


def servers(count, used_gib=50):
    return [vm(f"SRV{number:03}", used_gib) for number in range(1, count + 1)]


@cache
def _designed(scenario):
    answers = {"vms": "30 x 2/8/200", "nodes": 3, "server": f"2 x {XEON}, 512 GB"}
    return clusterwright.quick_start({"scenario": scenario, **answers})


def migration(vms=None, scenario="vmware_migration", **choices):
    plan = _designed(scenario)
    if vms is not None:
        plan = replace(plan, vms=tuple(vms), assumed=())
    return replace(plan, migration=MigrationChoices(**choices))


def with_work(plan, **values):
    return replace(plan, work=replace(plan.work, **values))


def with_window(plan, hours, days=("saturday",)):
    return with_work(plan, window=MaintenanceWindow(days=days, hours=hours))


def waves(plan):
    return change_plan(plan).vm_moves


def contents(plan):
    return {wave.name: set(wave.vms) for wave in waves(plan)}


def wave_with(plan, name):
    (wave,) = (wave for wave in waves(plan) if name in wave.vms)
    return wave


def warnings(plan):
    return clusterwright.changes(plan).as_json()["warnings"]
