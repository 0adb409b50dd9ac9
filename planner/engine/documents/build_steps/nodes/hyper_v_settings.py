"""Build steps for the Hyper-V settings, antivirus exclusions and GPUs of each host."""

from collections.abc import Iterator

from planner.engine.analysis.network_atc import uses_network_atc
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.host_devices import uses_gpu_partition, vms_with_gpu
from planner.engine.documents.build_steps.command_line import OMIT, ON, Code, command, placeholder
from planner.engine.documents.build_steps.data_file import cluster_limits_smb, hyper_v_data
from planner.engine.documents.build_steps.data_values import Entry
from planner.engine.documents.build_steps.model import Step, each_node, once
from planner.engine.documents.build_steps.name_lists import awaits_nodes, every_node
from planner.engine.documents.build_steps.plan_terms import hyper_v_manager, is_2008r2
from planner.engine.documents.build_steps.storage.storage_data import shared_volumes
from planner.engine.schema.fields import Version

GPU_POOL = "GPUs"
SEPARATE_MAC_RANGES = "The nodes' MAC address ranges do not overlap."
# The processes to exclude from antivirus scans, with the first version that Microsoft lists.
PROCESSES: dict[str, Version] = {
    "clussvc.exe": "2008r2",
    "rhs.exe": "2008r2",
    "vmms.exe": "2008r2",
    "vmwp.exe": "2008r2",
    "vmsp.exe": "2016",
    "vmcompute.exe": "2019",
}


def host_settings(plan: Plan, *, keeps_cluster_settings: bool = False) -> Iterator[Step]:
    """Yield the steps that set the default VM folder and live migration on each host.

    ``keeps_cluster_settings`` is for nodes that join a running cluster.
    """
    if is_2008r2(plan):
        yield _settings_by_hand(plan)
    else:
        yield _settings(plan, keeps_cluster_settings=keeps_cluster_settings)
    yield from (*_smb_limit(plan), *_numa_spanning(plan), *_antivirus(plan), *_gpus(plan))


def _settings(plan: Plan, *, keeps_cluster_settings: bool) -> Step:
    settings = hyper_v_data(plan)
    if keeps_cluster_settings:
        settings.pop("Parallel", None)
    title = "Configure VM folders and live migration"
    if settings["MigrationType"] == "Quick":
        title = "Set the VM folders"
    return each_node(
        plan,
        title,
        key="configure-vm-settings",
        script="Set-Hyper-V-host.ps1",
        commands=_settings_commands(plan, settings),
        expected=SEPARATE_MAC_RANGES,
    )


def _settings_by_hand(plan: Plan) -> Step:
    folder = plan.host.vm_path or "a folder on cluster storage"
    return each_node(
        plan,
        "Set the VM folders",
        key="configure-vm-settings",
        how=(
            f"In {hyper_v_manager(plan)}, open the node's Hyper-V Settings, and set the Virtual "
            f"Hard Disks and Virtual Machines folders to {folder}. Check the MAC address range in "
            "Virtual Network Manager."
        ),
        expected=SEPARATE_MAC_RANGES,
    )


def _settings_commands(plan: Plan, settings: Entry) -> Iterator[str]:
    yield command("New-Item", ItemType="Directory", Force=ON, Path=settings["MachineFolder"])
    set_folders = command(
        "Set-VMHost",
        VirtualMachinePath=settings["MachineFolder"],
        VirtualHardDiskPath=settings["DiskFolder"],
    )
    if settings["MigrationType"] == "Quick":
        yield set_folders
    else:
        yield from _migration_commands(plan, settings, set_folders)
    yield "Get-VMHost | Format-List MacAddressMinimum, MacAddressMaximum"


def _migration_commands(plan: Plan, settings: Entry, set_folders: str) -> Iterator[str]:
    """Yield the live migration settings, starting with more parameters for ``set_folders``."""
    yield command(
        set_folders,
        MaximumVirtualMachineMigrations=settings["Simultaneous"],
        VirtualMachineMigrationAuthenticationType=settings.get("Authentication", OMIT),
        VirtualMachineMigrationPerformanceOption=settings.get("Performance", OMIT),
    )
    if plan.directory.mode == "workgroup" and at_least(plan.oldest_version, "2025"):
        yield "Enable-VMMigration"
    if limit := settings.get("SmbBytesPerSecond"):
        yield command("Set-SmbBandwidthLimit", Category="LiveMigration", BytesPerSecond=limit)
    if settings.get("Parallel") and at_least(plan.oldest_version, "2022"):
        yield f"(Get-Cluster).MaximumParallelMigrations = {settings['Parallel']}"


def _smb_limit(plan: Plan) -> Iterator[Step]:
    if cluster_limits_smb(plan) and not uses_network_atc(plan):
        yield once(
            "Verify the live migration bandwidth limit",
            key="check-smb-limit",
            how="Check that the cluster's SMB bandwidth limit is enabled. By default, it limits "
            "live migration to 25% of each node's total network bandwidth.",
            commands=("Get-Cluster | Format-List -Property *SMBBandwidthLimit*",),
            expected="SetSMBBandwidthLimit is 1, and the limit factor is 2500 (25%).",
        )


def _numa_spanning(plan: Plan) -> Iterator[Step]:
    is_disabled_in_plan = plan.host.numa_spanning is False
    if not is_disabled_in_plan:
        return
    commands = ("Set-VMHost -NumaSpanningEnabled $false", "Restart-Service -Name vmms")
    yield each_node(
        plan,
        "Disable NUMA spanning",
        key="disable-numa-spanning",
        how="Disable NUMA spanning in the node's Hyper-V settings, and restart the Hyper-V Virtual "
        "Machine Management service.",
        commands=() if is_2008r2(plan) else commands,
        expected=f"NUMA spanning is disabled on {every_node(plan)}.",
    )


def _antivirus(plan: Plan) -> Iterator[Step]:
    if plan.host.antivirus is False:
        return
    drive = (plan.host.system_drive or "C:")[:2]
    exclusions = []
    if shared_volumes(plan):
        exclusions.append(f"{drive}\\ClusterStorage")
    exclusions.append(f"{drive}\\Windows\\Cluster")
    gets_witness_later = awaits_nodes(plan) and any(
        volume.purpose == "witness" for volume in plan.storage.volumes
    )
    if plan.quorum.witness.type in ("disk", "disk_only") or gets_witness_later:
        exclusions.append("the witness disk")
    exclusions.append("all VM folders")
    processes = (name for name, since in PROCESSES.items() if at_least(plan.oldest_version, since))
    software = "the" if plan.host.antivirus else "any"
    yield each_node(
        plan,
        "Set antivirus exclusions for Hyper-V",
        key="set-antivirus-exclusions",
        how=(
            f"In {software} antivirus software, exclude {and_list(exclusions)}.",
            f"Exclude the processes {and_list(processes)}.",
        ),
        expected="The software lists the exclusions.",
    )


def _gpus(plan: Plan) -> Iterator[Step]:
    """Yield the steps that partition the hosts' GPUs or release whole GPUs for VMs.

    The cluster matches partitions by count and pools by name, so both must be the same on all
    nodes. Both require Windows Server 2025.
    """
    vms = vms_with_gpu(plan)
    if any(uses_gpu_partition(vm) for vm in vms) and at_least(plan.oldest_version, "2025"):
        yield _partition_gpus(plan)
    if any(not uses_gpu_partition(vm) for vm in vms) and at_least(plan.oldest_version, "2016"):
        yield _release_whole_gpus(plan)


def _partition_gpus(plan: Plan) -> Step:
    counts = {node.gpu_partitions for node in plan.nodes if node.gpu_partitions}
    partition = command(
        "Set-VMHostPartitionableGpu",
        Name=placeholder("name from Get-VMHostPartitionableGpu"),
        PartitionCount=counts.pop() if len(counts) == 1 else None,
    )
    return each_node(
        plan,
        "Partition the GPUs",
        key="partition-gpus",
        how=("Install the GPU vendor's driver and license.", "Partition each GPU."),
        commands=[partition],
        expected="Get-VMHostPartitionableGpu shows the same PartitionCount on all nodes.",
    )


def _release_whole_gpus(plan: Plan) -> Step:
    title = "Dismount the GPUs from the hosts"
    how = "Disable each GPU that is intended for a VM, and dismount it from the host."
    location = placeholder("location path")
    commands = [command("Dismount-VMHostAssignableDevice", LocationPath=location, Force=ON)]
    if at_least(plan.oldest_version, "2025"):
        title = "Create the GPU pool"
        how += f" Then add the GPUs to a pool named “{GPU_POOL}”."
        commands += [
            command("New-VMResourcePool", Name=GPU_POOL, ResourcePoolType="PciExpress"),
            command(
                "Add-VMHostAssignableDevice",
                HostAssignableDevice=Code("(Get-VMHostAssignableDevice)"),
                ResourcePoolName=GPU_POOL,
            ),
        ]
    return each_node(
        plan,
        title,
        key="create-gpu-pool",
        how=how,
        commands=commands,
        expected="Get-VMHostAssignableDevice lists every GPU that is intended for a VM.",
    )
