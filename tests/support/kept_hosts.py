"""Migrations in which existing hosts become nodes. Keywords replace keys of the answer file."""

import json
from dataclasses import replace

from planner.engine.change_plan.edits.editing import with_full_validation
from planner.engine.core.paths import with_value
from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answer_file import read_answers

HOST = {
    "name": "HOST1",
    "server": "Dell PowerEdge R650, 2 x Xeon Silver 4310, 256 GB",
    "windows_server": "2019",
    "in_domain": True,
    "boot_device": "drives",
    "becomes_node": True,
}
ONE_HOST = {
    "client": "Tailspin Toys",
    "scenario": "hyper_v_migration",
    "windows_server": "2025",
    "vms": "12 x 2/8/150",
    "nodes": 2,
    "server": "Dell PowerEdge R660, 2 x Xeon Silver 4510, 256 GB",
    "hosts": [HOST],
    "storage": "iSCSI",
    "domain_controllers": "outside",
}
ESXI_HOSTS = {
    "client": "Wingtip Tools",
    "scenario": "vmware_migration",
    "windows_server": "2025",
    "vms": "20 x 2/8/150",
    "nodes": 3,
    "server": "Dell PowerEdge R650, 2 x Xeon Silver 4314, 384 GB",
    "hosts": [{"name": "ESX1 to ESX3", "becomes_node": True}],
    "cards": ["Slot 1: 2 x 25", "Slot 2: 2 x 25"],
    "storage": "iSCSI, 15 TB",
    "array_free": "8 TB",
    "switches": 2,
    "witness": "disk",
    "owned": "servers, storage, switches",
    "domain_controllers": "outside",
}


def one_kept_host(**answers):
    """Return a plan with twelve VMs, a new array and a new HV01, in which HOST1 becomes HV02."""
    return derive(read_answers(json.dumps(ONE_HOST | answers), None))


def three_esxi_hosts(**answers):
    """Return a plan with 20 VMs and a kept array, in which ESX1 to ESX3 become HV01 to HV03."""
    return derive(read_answers(json.dumps(ESXI_HOSTS | answers), None))


def standalone_hosts(count, **answers):
    """Return a plan without a new server, in which hosts with 256 GiB keep their names."""
    hosts = [HOST | {"name": f"HV0{number + 1}"} for number in range(count)]
    return one_kept_host(hosts=hosts, nodes=count, server=None, **answers)


def fully_validated(plan):
    """Select the validation of the production disks, which stops all VMs."""
    return replace(plan, work=with_full_validation(plan.work, is_selected=True))


def with_whole_rollback_period(plan):
    """Drop the shorter wait before a kept host is erased, which plans from 1.6.0 do not have."""
    return with_value(plan, "migration/kept_host_wait_days", None)


def with_ordered_memory(plan, memory_gib):
    nodes = tuple(
        replace(node, owned_memory_gib=node.memory_gib, memory_gib=node.memory_gib + memory_gib)
        for node in plan.nodes
    )
    return replace(plan, nodes=nodes)


def with_older_guests(plan):
    """Return a plan whose VMs can use the processor compatibility mode of a standalone host."""
    return replace(plan, vms=tuple(replace(vm, guest_os="Windows Server 2019") for vm in plan.vms))
