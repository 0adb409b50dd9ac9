"""Rules about the Hyper-V configurations that Microsoft supports for applications in VMs.

An application's support for a feature is True, False or None (not stated). Only False is reported.
"""

import re
from collections.abc import Iterator

from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.analysis.failures.volume_state import array_of_volume
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.workload.applications import APPLICATIONS, applications, vms_by_application
from planner.engine.core.workload.host_devices import has_assigned_device, uses_gpu_partition
from planner.engine.core.workload.vms import (
    VHD_SET,
    clustered_load,
    disks_by_format,
    group_by_vm,
    split_by_volume,
    vms_with_dynamic_memory,
    volumes_of,
)
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, vm_subject
from planner.engine.rules.checks.vms.owners import are_kept_apart
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import several_nodes
from planner.engine.rules.queries.backup import backs_up_inside_guests
from planner.engine.schema import VmDisk

# These words in a disk's name count only in a VM that is known to be part of a guest cluster.
CLUSTER_DISK = re.compile(rf"{VHD_SET.pattern}|shared|cluster|csv|vhds", re.IGNORECASE)


def has_applications(plan: Plan) -> bool:
    return bool(vms_by_application(plan))


@rule(
    Level.UNSUPPORTED,
    title="Unsupported use of Dynamic Memory",
    why=(
        "Microsoft does not support Dynamic Memory for Exchange Server, which can perform poorly "
        "without full control of its memory, or for SharePoint. Dynamic Memory is also unavailable "
        "to VMs that use Discrete Device Assignment (DDA)."
    ),
    remedy=(
        "Disable Dynamic Memory for the VM, and assign it the full amount of memory that it needs."
    ),
    source=source("E-VIRT"),
    more_sources=(source("S-VIRT"), source("G-DDAP")),
    facts=("APP-01", "APP-06", "GPU-03"),
    applies=lambda plan: bool(vms_with_dynamic_memory(plan)),
)
def dynamic_memory(plan: Plan) -> Iterator[Problem | Unknown]:
    for application, vms in applications(plan):
        for vm in vms:
            if vm.dynamic_memory is not None and application.dynamic_memory is False:
                message = f"{vm.name} runs {application.name} with Dynamic Memory enabled."
                yield Problem(vm_subject(vm), message)
    for vm in vms_with_dynamic_memory(plan):
        if has_assigned_device(vm) and not uses_gpu_partition(vm):
            message = (
                f"{vm.name} has Dynamic Memory enabled but uses Discrete Device Assignment for "
                f"“{vm.local_device}”."
            )
            yield Problem(vm_subject(vm), message)


@rule(
    Level.UNSUPPORTED,
    title="Disk type not supported for Exchange Server",
    why=(
        "Microsoft supports Exchange Server on fixed-size virtual disks and dynamically expanding "
        "VHDX files. On an SMB share, only fixed-size disks are supported."
    ),
    remedy="Use a fixed-size virtual disk.",
    source=source("E-VIRT"),
    facts=("APP-03",),
    applies=has_applications,
)
def disk_type(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with a virtual disk type that its application does not support.

    Another rule reports open questions for missing disk types.
    """
    shares = {volume.name.casefold() for volume in plan.volumes_on("smb")}
    for application, vms in applications(plan):
        if application.growing_disks is not False:
            continue
        for vm in vms:
            faults = {}
            for part in split_by_volume(vm):
                for disk in part.disks:
                    if kind := _describe_unsupported_disk(disk, shares):
                        faults[disk.name] = f"its “{disk.name}” disk is {kind}"
            if faults:
                disks = join_names(faults.values())
                yield Problem(vm_subject(vm), f"{vm.name} runs {application.name}, but {disks}.")


def _describe_unsupported_disk(disk: VmDisk, shares: set[str]) -> str:
    """Describe the virtual disk's type if the VM's application does not support that type.

    Return an empty string for supported types: fixed disks, and dynamically expanding VHDX files on
    block storage. ``shares`` holds the case-folded names of the volumes that are SMB shares.
    """
    if disk.format == "pass_through" or disk.kind in (None, "fixed"):
        return ""
    if disk.kind == "differencing":
        return "a differencing disk"
    if (disk.volume or "").casefold() in shares:
        return "a dynamically expanding disk on an SMB share"
    return "a dynamically expanding VHD" if disk.format == "vhd" else ""


@rule(
    Level.RISK,
    title="Too many vCPUs per core for Exchange Server",
    why=(
        "Microsoft supports Exchange Server only if the host has no more than two vCPUs per "
        "physical core, counting all VMs on the host."
    ),
    remedy=(
        "Add cores or a node, reduce the number of vCPUs, or restrict the Exchange Server VM to "
        "nodes that run fewer VMs."
    ),
    source=source("E-VIRT"),
    facts=("APP-03",),
    applies=has_applications,
)
def too_many_vcpus(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each application whose supported ratio of vCPUs per core the cluster would exceed.

    The cluster's ratio is the vCPUs of all clustered VMs divided by the cores that remain after the
    node failures that the plan must tolerate. Other rules report open questions for missing
    processor data.
    """
    failures = plan.capacity.node_failures_to_tolerate
    cores = processors_with_nodes_down(plan, failures).cores_left
    vcpus = clustered_load(plan).vcpus
    for application, vms in applications(plan):
        max_per_core = application.vcpus_per_core
        if max_per_core and cores and vcpus > cores * max_per_core:
            names = join_names(vm.name for vm in vms)
            down = pluralize(failures, "node")
            message = f"With {down} down, {vcpus:,} vCPUs share {pluralize(cores, 'core')}"
            yield Problem(
                "vms",
                f"{message}, but {application.name} on {names} supports no more than "
                f"{max_per_core} vCPUs per core.",
            )


@rule(
    Level.UNSUPPORTED,
    title="SharePoint on replicated storage",
    why=(
        "Microsoft does not support SAN replication of a running SharePoint server's virtual "
        "disks, because the configuration cache and search index can get out of sync with the rest "
        "of the farm and its databases."
    ),
    remedy=(
        "Move the SharePoint VM's disks to volumes on an array that is not replicated, and "
        "protect the farm with backups or a second farm."
    ),
    source=source("S-VIRT"),
    facts=("APP-07", "APP-09"),
    applies=lambda plan: any(array.replicates_to for array in plan.storage.arrays),
)
def copied_storage(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM on a replicated array whose application does not support replication."""
    array_by_volume = {}
    for volume in plan.storage.volumes:
        array = plan.array_by_name.get(array_of_volume(plan, volume) or "")
        if array and array.replicates_to:
            array_by_volume[volume.name.casefold()] = array.name
    for application, vms in applications(plan):
        if application.copied_storage is not False:
            continue
        for vm in vms:
            volumes = map(str.casefold, volumes_of(vm))
            arrays = [array_by_volume[name] for name in volumes if name in array_by_volume]
            if arrays:
                message = (
                    f"{vm.name} runs {application.name} on {join_names(arrays)}, which replicates "
                    "to another array."
                )
                yield Problem(vm_subject(vm), message)


@rule(
    Level.RISK,
    title="Redundant application VMs not kept on separate nodes",
    why=(
        "If all of an application's VMs run on the same node, a single node failure takes down the "
        "application even though it has redundant VMs."
    ),
    remedy="Put all of the application's VMs in the same anti-affinity group.",
    source=source("PRACTICE"),
    applies=lambda plan: has_applications(plan) and several_nodes(plan),
)
def members_together(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report redundant VMs of one application if nothing keeps them on separate nodes.

    This applies to applications that replicate their own data between VMs. Domain controllers have
    their own rule.
    """
    for key, vms in vms_by_application(plan).items():
        members = [vm for vm in vms if vm.highly_available]
        is_group = APPLICATIONS[key].copies_itself and key != "domain_controller"
        if is_group and sum(vm.count for vm in members) > 1 and not are_kept_apart(members):
            names = join_names(vm.name for vm in members)
            message = (
                f"The VMs that run {APPLICATIONS[key].name} ({names}) can all be placed on the "
                "same node."
            )
            yield Problem("vms", message)


@rule(
    since("2016", Level.RISK),
    title="Host-level backup of a shared VHD Set",
    why=(
        "If a guest cluster uses a VHD Set as a Cluster Shared Volume, Hyper-V cannot create the "
        "checkpoint that a host-level backup needs, so the backup fails."
    ),
    remedy=(
        "Back up the shared disks from inside the guests, and mention the in-guest backup in "
        "“Backup product”. Alternatively, use them as ordinary cluster disks in the guest cluster, "
        "and accept this finding."
    ),
    source=source("PRACTICE"),
    more_sources=(source("S-VHDSET"),),
    source_note=(
        "The article describes a VHD Set that is used as a CSV. Plans do not record that use, so "
        "the rule recognizes a shared disk by its name."
    ),
    facts=("HVS-47",),
    applies=lambda plan: bool(plan.vms),
)
def shared_disk_backup(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with a shared virtual disk, unless the plan names an in-guest backup.

    Availability groups share no disks, so the SQL Server cluster role alone is not enough.
    """
    if backs_up_inside_guests(plan):
        return
    by_format = disks_by_format(plan)
    disks = [*by_format.get("vhdx", ()), *by_format.get(None, ())]
    # Thousands of disks have only a few distinct names, so each name is searched once.
    distinct_names = {disk.name for _, disk in disks}
    likely_names = set(filter(CLUSTER_DISK.search, distinct_names))
    if not likely_names:
        return
    cluster_members = {vm.name for vm in vms_by_application(plan).get("sql_cluster", ())}
    shared_disks = [
        (vm, disk)
        for vm, disk in disks
        if disk.name in likely_names
        and (vm.name in cluster_members or vm.shares_disks or VHD_SET.search(disk.name))
    ]
    for vm, vm_disks in group_by_vm(shared_disks):
        names = join_names(disk.name for disk in vm_disks)
        message = (
            f"{vm.name} has {pluralize(len(vm_disks), 'shared virtual disk')} ({names}), but the "
            "plan does not mention an in-guest backup."
        )
        yield Problem(vm_subject(vm), message)
