"""Fixes for findings about VMs and their virtual disks."""

from dataclasses import replace

from planner.engine.core.paths import change_part, find_part
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.host_devices import is_tied
from planner.engine.core.workload.vms import MAX_VHD_GIB, domain_controllers
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.rules.queries.storage import vm_path
from planner.engine.rules.vm_limits import MAX_VHDX_GIB
from planner.engine.schema import DynamicMemory, Vm

fix_by_value(
    "any-owner",
    title="Allow all nodes as possible owners",
    resolves=("vms.single-owner", "owners.fewer-than-failures"),
    owners=(),
)
fix_by_value(
    "high-priority",
    title="Set startup priority to High",
    resolves=(
        "operations.name-servers-not-started",
        "operations.name-servers-start-late",
        "start_order.infrastructure-not-started",
    ),
    priority="high",
)
fix_by_value(
    "generation-1",
    title="Use generation 1",
    resolves=("vms.generation-2-too-early", "vms.guest-too-old-for-generation-2"),
    refused_by=(
        "controllers.boot-disk-too-large",
        "vms.old-generation",
        "vms.too-many-vcpus",
        "vms.too-much-memory",
        "vms.virtual-tpm-not-available",
        "vms.windows-11-on-generation-1",
    ),
    generation=1,
)
fix_by_value(
    "wwpns-made-by-hyper-v",
    title="Let Hyper-V generate the WWPNs",
    resolves=("virtual_fibre_channel.one-set-of-wwpns", "virtual_fibre_channel.wwpn-used-twice"),
    wwpn_a=None,
    wwpn_b=None,
)


fix_by_value(
    "no-virtual-fibre-channel",
    title="Disable virtual Fibre Channel",
    resolves=("guests.virtual-fibre-channel-without-hba",),
    virtual_fibre_channel=False,
)


FOLDER = "\\VMs"


@fix(
    title="Enable high availability",
    resolves=("vms.not-highly-available",),
)
def highly_available(plan: Plan, subject: str) -> Plan | None:
    """Make the VM highly available, unless a device or file ties it to one host."""
    vm = find_part(plan, subject)
    if not isinstance(vm, Vm) or is_tied(plan, vm):
        return None
    return change_part(plan, subject, highly_available=True)


def _with_vhdx(vm: Vm) -> Vm:
    disks = tuple(
        replace(disk, format="vhdx") if disk.format == "vhd" else disk for disk in vm.disks
    )
    return vm if disks == vm.disks else replace(vm, disks=disks)


@fix(
    title="Use generation 2",
    resolves=(
        "vms.guest-too-old-for-generation-2",  # where the generation is not set
        "vms.old-generation",
        "vms.windows-11-on-generation-1",
    ),
    refused_by=("vms.guest-too-old-for-generation-2",),
)
def generation_2(plan: Plan, subject: str) -> Plan | None:
    """Change the VM to generation 2 and convert its VHDs to the VHDX format that this requires."""
    vm = find_part(plan, subject)
    if not isinstance(vm, Vm) or vm.generation == 2 or not at_least(plan.oldest_version, "2012r2"):
        return None
    return change_part(plan, subject, generation=2, disks=_with_vhdx(vm).disks)


@fix(
    title="Convert all of the VM's disks to VHDX",
    resolves=("disks.old-format", "disks.growing-vhd"),
)
def vhdx(plan: Plan, subject: str) -> Plan | None:
    """Convert all of the VM's VHDs to VHDX if the Windows Server version supports it."""
    vm = find_part(plan, subject)
    if not isinstance(vm, Vm) or not at_least(plan.oldest_version, "2012"):
        return None
    return change_part(plan, subject, disks=_with_vhdx(vm).disks)


@fix(
    title="Convert the disk to VHDX",
    resolves=("disks.vhd-on-generation-2", "disks.too-large"),
)
def vhdx_for_this_disk(plan: Plan, subject: str) -> Plan | None:
    """Convert one disk to VHDX if the version supports it and the disk is within the size limit."""
    disk = find_part(plan, subject)
    if not at_least(plan.oldest_version, "2012") or disk is None or disk.format == "pass_through":
        return None
    if disk.size_gib is None or disk.size_gib > MAX_VHDX_GIB:
        return None
    return change_part(plan, subject, format="vhdx")


@fix(
    title="Use the VHD format",
    resolves=("disks.vhdx-too-early",),
    refused_by=("disks.vhd-on-generation-2",),
)
def vhd(plan: Plan, subject: str) -> Plan | None:
    """Convert the disk to VHD, the only format on 2008 R2, if it is within the VHD size limit."""
    disk = find_part(plan, subject)
    fits = disk is not None and disk.size_gib is not None and disk.size_gib <= MAX_VHD_GIB
    return change_part(plan, subject, format="vhd") if fits else None


@fix(
    title="Replace the pass-through disk with a virtual disk",
    resolves=("disks.pass-through-on-csv",),
)
def file_on_the_volume(plan: Plan, subject: str) -> Plan | None:
    """Replace a pass-through disk with a fixed VHDX, or a fixed VHD on Windows Server 2008 R2."""
    has_vhdx = at_least(plan.oldest_version, "2012")
    return change_part(plan, subject, format="vhdx" if has_vhdx else "vhd", kind="fixed")


@fix(
    title="Merge differencing disks",
    resolves=("disks.differencing",),
    refused_by=("disks.growing-vhd",),
)
def merged_disk(plan: Plan, subject: str) -> Plan | None:
    """Replace each of the VM's differencing disks with a dynamically expanding disk."""
    vm = find_part(plan, subject)
    if not isinstance(vm, Vm):
        return None
    disks = (
        replace(disk, kind="dynamic") if disk.kind == "differencing" else disk for disk in vm.disks
    )
    return change_part(plan, subject, disks=tuple(disks))


@fix(
    title="Connect the VM to the external switch",
    resolves=("guests.not-on-an-external-switch",),
)
def on_the_external_switch(plan: Plan, subject: str) -> Plan | None:
    """Move the VM's NICs from internal or private switches to the plan's only external switch."""
    vm = find_part(plan, subject)
    external = [switch.name for switch in plan.virtual_switches if switch.type == "external"]
    if not isinstance(vm, Vm) or len(external) != 1:
        return None
    isolated_switches = {
        switch.name.casefold()
        for switch in plan.virtual_switches
        if switch.type in ("internal", "private")
    }
    nics = (
        replace(nic, virtual_switch=external[0])
        if (nic.virtual_switch or "").casefold() in isolated_switches
        else nic
        for nic in vm.nics
    )
    return change_part(plan, subject, nics=tuple(nics))


@fix(
    title="Set anti-affinity for domain controllers",
    resolves=("owners.domain-controllers-together",),
    refused_by=("capacity.anti-affinity-beyond-nodes",),
)
def keep_domain_controllers_apart(plan: Plan, subject: str) -> Plan | None:
    names = {vm.name for vm in domain_controllers(plan)}
    vms = tuple(
        replace(vm, anti_affinity="Domain controllers") if vm.name in names else vm
        for vm in plan.vms
    )
    return None if vms == plan.vms else replace(plan, vms=vms)


@fix(
    title="Adjust memory limits to fit the startup memory",
    resolves=("dynamic_memory.bounds-out-of-order",),
)
def bounds_around_startup(plan: Plan, subject: str) -> Plan | None:
    """Widen the Dynamic Memory minimum and maximum so that they include the startup memory."""
    vm = find_part(plan, subject)
    if not isinstance(vm, Vm) or vm.dynamic_memory is None or vm.memory_gib is None:
        return None
    minimum = vm.dynamic_memory.minimum_gib
    maximum = vm.dynamic_memory.maximum_gib
    bounds = DynamicMemory(
        minimum_gib=None if minimum is None else min(minimum, vm.memory_gib),
        maximum_gib=None if maximum is None else max(maximum, vm.memory_gib),
    )
    return change_part(plan, subject, dynamic_memory=bounds)


@fix(
    title="Move the disk to the CSV",
    resolves=("disks.not-on-cluster-storage",),
    refused_by=("space.fixed-disks-beyond-volume", "space.volume-overfull"),
)
def on_the_only_volume(plan: Plan, subject: str) -> Plan | None:
    """Move the virtual disk to the Cluster Shared Volume if the plan has exactly one."""
    csvs = [volume.name for volume in plan.storage.volumes if volume.purpose == "csv"]
    return change_part(plan, subject, volume=csvs[0]) if len(csvs) == 1 else None


@fix(
    title="Move the default VM folder to cluster storage",
    resolves=("placement.no-folder-of-their-own", "placement.outside-cluster-storage"),
)
def vms_in_a_folder(plan: Plan, subject: str) -> Plan | None:
    """Set the default VM path to a ``VMs`` folder on cluster storage.

    Use the volume or share that the path already names, otherwise the first Cluster Shared Volume.
    """
    path = vm_path(plan)
    # The root of a share or CSV takes two names: \\server\share or C:\ClusterStorage\volume.
    if path is not None and (path.share or path.below_cluster_storage) and len(path.folders) == 2:
        return change_part(plan, "host", vm_path=path.text.rstrip("\\") + FOLDER)
    csvs = (volume for volume in plan.storage.volumes if volume.purpose == "csv")
    volume = next((volume for volume in csvs if plan.storage_of(volume) != "smb"), None)
    if volume is None:
        return None
    drive = (plan.host.system_drive or "C:")[:2]
    return change_part(plan, "host", vm_path=f"{drive}\\ClusterStorage\\{volume.name}{FOLDER}")
