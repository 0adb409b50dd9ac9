"""Commands and instructions that create and configure VMs, based on the scripts' VM data.

A *group* is one entry of that data: the settings that identical VMs share, and their ``Names``.
``var`` marks a value that may differ between groups, as the ``repetition`` module explains.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial

from planner.engine.change_plan.effects.vm_versions import has_dynamic_mode
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.name_ranges import natural_sorted
from planner.engine.documents.build_steps.command_line import (
    OMIT,
    ON,
    Code,
    Value,
    command,
    literal,
    placeholder,
)
from planner.engine.documents.build_steps.data_values import Entry, entries, gigabytes, texts
from planner.engine.documents.build_steps.model import run
from planner.engine.documents.build_steps.name_lists import MAX_NAMES, vm_list
from planner.engine.documents.build_steps.nodes.processor_mode import (
    EXEMPT_ADVICE,
    NEW_GUESTS,
    SELECT_EXEMPT,
    enable_safe_mode,
    mode_parameters,
)
from planner.engine.documents.build_steps.plan_terms import hyper_v_switch_name, is_2008r2
from planner.engine.documents.build_steps.psd1 import Data
from planner.engine.documents.build_steps.repetition import Variable, for_each, per_item
from planner.engine.documents.build_steps.workload.vm_data import (
    PRIORITIES,
    memory_mib,
    vms_by_unusual_setting,
)
from planner.engine.documents.content.steps import Commands
from planner.engine.schema.fields import Version

STOP_ACTIONS = "the automatic stop action and the cluster's offline action"
# Settings that only some VMs need: the key and value in the VM data, the first version that has
# the setting, and the instruction.
MANUAL_SETTINGS: tuple[tuple[str, str | bool, Version, str], ...] = (
    ("NoCheckpoints", True, "2016", "Disable checkpoints for {}."),
    ("StopAction", "ShutDown", "2008r2", f"Set {STOP_ACTIONS} to “Shut down” for {{}}."),
    ("StopAction", "TurnOff", "2008r2", f"Set {STOP_ACTIONS} to “Turn off” for {{}}."),
    ("OwnTime", True, "2008r2", "Disable host time synchronization for {}."),
    ("SecureBoot", "Off", "2012r2", "Disable Secure Boot on {}."),
    (
        "SecureBoot",
        "MicrosoftUEFICertificateAuthority",
        "2016",
        "On {}, use Set-VMFirmware to set SecureBootTemplate to MicrosoftUEFICertificateAuthority.",
    ),
    (
        "Tpm",
        True,
        "2016",
        "Enable the virtual TPM for {} by running Set-VMKeyProtector -NewLocalKeyProtector and "
        "then Enable-VMTPM.",
    ),
    (
        "StaticMac",
        True,
        "2008r2",
        "Use static MAC addressing for {}, because Linux can lose its network settings when a "
        "failover changes the address.",
    ),
)
NAME = Code("$name")
TIME_SERVICE = "2497F4DE-E9FA-4204-80E4-4B75C46419C0"  # Windows translates its name, but not its ID
Setting = tuple[str, ...]  # the command lines that apply one setting to the VM in $name


def special_settings(plan: Plan, *, without: str = "") -> Iterator[str]:
    """Yield an instruction for each setting that only some VMs need, to be made by hand.

    ``without`` is the key of a setting that the caller describes itself.
    """
    vm_count = sum(vm.count for vm in plan.vms)
    for key, value, since, instruction in MANUAL_SETTINGS:
        if key == without or not at_least(plan.oldest_version, since):
            continue
        names = vms_by_unusual_setting(plan).get((key, value), [])
        if vm_count > 2 and len(names) == vm_count:
            yield instruction.format("all VMs")
        elif names:
            yield instruction.format(vm_list(natural_sorted(names)))
    if plan.live_migration.processor_compatibility and is_2008r2(plan):  # It has no cmdlet.
        yield f"Enable processor compatibility for each VM, unless it runs {NEW_GUESTS}."
    if vms_with_owners := [vm.name for vm in plan.vms if vm.owners and vm.highly_available]:
        yield f"Set the possible owners of {join_names(vms_with_owners, MAX_NAMES)}."
    if local_vms := [vm.name for vm in plan.vms if not vm.highly_available]:
        yield f"Do not create a clustered role for {join_names(local_vms, MAX_NAMES)}."
    yield from device_settings(plan)


def device_settings(plan: Plan) -> Iterator[str]:
    """Yield an instruction for each kind of host device that VMs use."""
    has_san = plan.has_storage("fibre_channel")
    pass_through_vms = []
    hba_vms = []
    sr_iov_vms = []
    for vm in plan.vms:
        if any(disk.format == "pass_through" for disk in vm.disks):
            pass_through_vms.append(vm.name)
        if vm.hbas or (vm.virtual_fibre_channel and has_san):
            hba_vms.append(vm.name)
        if any(nic.sr_iov for nic in vm.nics):
            sr_iov_vms.append(vm.name)
    if pass_through_vms:
        yield f"Attach the pass-through disks to {join_names(pass_through_vms, MAX_NAMES)}."
    if hba_vms and not is_2008r2(plan):
        yield f"Add the virtual Fibre Channel HBAs to {join_names(hba_vms, MAX_NAMES)}."
    if sr_iov_vms and not is_2008r2(plan):
        yield f"Enable SR-IOV for the planned NICs of {join_names(sr_iov_vms, MAX_NAMES)}."


def _memory(size_gib: Data) -> Code:
    """Return a memory size in GB if it is a multiple of a quarter, and otherwise in MB."""
    if isinstance(size_gib, float) and size_gib % 0.25:
        return Code(f"{memory_mib(size_gib)}MB")
    return gigabytes(size_gib)


def create_commands(plan: Plan, groups: Sequence[Entry]) -> Iterator[str]:
    """Yield the commands that create the VMs, and then those that only some of them need.

    Each of the ``groups`` holds the script data of identical VMs, as ``vm_groups`` returns it.
    """
    guests = list(dict.fromkeys(group["GuestOS"] for group in groups))
    iso_variables = {}
    if len(guests) > 1:
        for number, guest in enumerate(guests, start=1):
            iso_variables[guest] = Code(f"$iso{number}")
            yield f"$iso{number} = <ISO path> # {literal(guest, 'OS')[:50]}"

    def create(group: Entry, var: Variable) -> Iterator[str]:
        image: Value = placeholder("ISO path")
        if iso_variables:
            image = var("iso", iso_variables[group["GuestOS"]])
        lines = tuple(_new_vm(plan, group, var, image))
        return _for_vms(var("names", group["Names"]), lines)

    yield from per_item("CreateVMs", groups, create)
    # The first disk is created with the VM.
    data_disks = [(group, disk) for group in groups for disk in entries(group["Disks"])[1:]]
    yield from per_item("AddDisk", data_disks, _add_disk)
    yield from _loop_per_setting(groups, partial(_optional_settings, plan))


def _add_disk(group_and_disk: tuple[Entry, Entry], var: Variable) -> Iterator[str]:
    group, disk = group_and_disk
    attach = "Add-VMHardDiskDrive -VMName $name -Path $disk -ControllerType SCSI"
    return _for_vms(var("names", group["Names"]), (*_new_disk(disk, var), attach))


def _for_vms(names: Value, lines: Iterable[str]) -> Iterator[str]:
    """Yield the lines with ``$name`` set to each VM name, in a loop unless there is only one."""
    if isinstance(names, list) and len(names) == 1:
        yield f"$name = {literal(names, 'name')}"
        yield from lines
    else:
        yield from for_each("name", names, *lines)


def _loop_per_setting(
    groups: Sequence[Entry], settings_of: Callable[[Entry], Iterable[Setting]]
) -> Iterator[str]:
    """Yield the commands for each setting once, in a loop over all VMs that need it."""
    names_by_setting: dict[Setting, list[str]] = {}
    for group in groups:
        for setting in settings_of(group):
            names_by_setting.setdefault(setting, []).extend(texts(group["Names"]))
    for setting, names in names_by_setting.items():
        yield from for_each("name", names, *setting)


def _new_disk(disk: Entry, var: Variable) -> Iterator[str]:
    folder = var("folder", disk["Folder"])
    file = var("file", disk["File"])
    yield f"$disk = {literal(folder, 'folder')}, $name, {literal(file, 'file')} -join '\\'"
    if disk["Kind"] == "Differencing":
        yield 'New-VHD -Path $disk -Differencing -ParentPath (Read-Host -Prompt "Parent of $disk")'
    else:
        yield command(
            f"New-VHD -Path $disk -{disk['Kind']}",
            SizeBytes=var("size", gigabytes(disk["SizeGB"])),
            ErrorAction="Stop",
        )


def _new_vm(plan: Plan, group: Entry, var: Variable, image: Value) -> Iterator[str]:
    disks = entries(group["Disks"])
    if disks:
        yield from _new_disk(disks[0], var)
    yield command(
        "New-VM",
        Name=NAME,
        Path=var("folder", group["Folder"]),
        Generation=group.get("Generation", OMIT),
        MemoryStartupBytes=var("memory", _memory(group["MemoryGB"])),
        VHDPath=Code("$disk") if disks else OMIT,
    )
    yield _processor_command(plan, group, var)
    yield "Set-VMMemory -VMName $name -DynamicMemoryEnabled $false"
    if nics := entries(group["Nics"]):
        # A new VM comes with a default adapter, which makes way for the planned ones.
        yield "Remove-VMNetworkAdapter -VMName $name"
        yield from _new_nic(nics[0], var)
    if group.get("Generation", 1) == 1:  # only this generation comes with a DVD drive
        yield command("Set-VMDvdDrive", VMName=NAME, Path=image)
    else:
        yield command("Add-VMDvdDrive", VMName=NAME, Path=image)
        yield "Set-VMFirmware -VMName $name -FirstBootDevice (Get-VMDvdDrive -VMName $name)"


def _new_nic(nic: Entry, var: Variable) -> Iterator[str]:
    name = var("nic", nic["Name"])
    yield command(
        "Add-VMNetworkAdapter", VMName=NAME, Name=name, SwitchName=var("vswitch", nic["Switch"])
    )
    if "VlanId" in nic:
        yield command(
            "Set-VMNetworkAdapterVlan -VMName $name",
            VMNetworkAdapterName=name,
            Access=ON,
            VlanId=var("vlan", nic["VlanId"]),
        )


def _processor_command(plan: Plan, group: Entry, var: Variable) -> str:
    set_count = command("Set-VMProcessor -VMName $name", Count=var("cpus", group["Processors"]))
    if not plan.live_migration.processor_compatibility:
        return set_count
    if has_dynamic_mode(plan):
        return f"{set_count} {mode_parameters(is_dynamic=True)}"
    is_enabled = Code("$false" if group.get("NoCompatibility") else "$true")
    return command(set_count, CompatibilityForMigrationEnabled=var("compatible", is_enabled))


def _optional_settings(plan: Plan, group: Entry) -> Iterator[Setting]:
    for nic in entries(group["Nics"])[1:]:
        yield tuple(_new_nic(nic, var=lambda _, value: value))  # with values, not variables
    if group.get("StaticMac"):
        yield tuple(
            for_each(
                "nic",
                Code("Get-VMNetworkAdapter -VMName $name"),
                "$mac = '02' + [Guid]::NewGuid().ToString('N').Substring(22)",
                "Set-VMNetworkAdapter -VMName $name -Name $nic.Name -StaticMacAddress $mac",
            )
        )
    if group.get("MaximumGB"):
        limits = {
            "MinimumBytes": _memory(group["MinimumGB"]),
            "MaximumBytes": _memory(group["MaximumGB"]),
        }
        yield (command("Set-VMMemory -VMName $name -DynamicMemoryEnabled $true", **limits),)
    if firmware := tuple(_firmware_commands(group)):
        yield firmware
    if group.get("NoCheckpoints") and at_least(plan.oldest_version, "2016"):
        yield ("Set-VM -Name $name -CheckpointType Disabled",)
    if action := group.get("StopAction"):
        yield (f"Set-VM -Name $name -AutomaticStopAction {action}",)
    if group.get("OwnTime"):
        yield (
            f"Get-VMIntegrationService -VMName $name | Where-Object {{ $_.Id -like "
            f"'*{TIME_SERVICE}' }} | Disable-VMIntegrationService",
        )


def _firmware_commands(group: Entry) -> Iterator[str]:
    """Yield Secure Boot before the virtual TPM, after which the template cannot be changed."""
    template = group.get("SecureBoot")
    if template and group.get("Generation") == 2:
        parameter = "EnableSecureBoot" if template == "Off" else "SecureBootTemplate"
        yield f"Set-VMFirmware -VMName $name -{parameter} {template}"
    if group.get("Tpm"):
        yield "Set-VMKeyProtector -VMName $name -NewLocalKeyProtector"
        yield "Enable-VMTPM -VMName $name"


def configure_commands(plan: Plan) -> Iterator[Commands]:
    """Yield the commands for a migrated VM. They have blanks, because VMs arrive one by one."""
    yield run("$name = <VM name>")
    if not is_2008r2(plan):
        switches = [hyper_v_switch_name(plan, switch.name) for switch in vm_switches(plan)]
        yield run(
            "Set-VMProcessor -VMName $name -Count <vCPUs>",
            "Set-VMMemory -VMName $name -StartupBytes <GiB>GB -DynamicMemoryEnabled $false",
        )
        if plan.live_migration.processor_compatibility:
            yield run(
                SELECT_EXEMPT,
                "$vm = Get-VM -Name $name",
                *enable_safe_mode(plan),
                lead=f"Turn on processor compatibility mode. {EXEMPT_ADVICE}",
            )
        if any(vm.dynamic_memory for vm in plan.vms):
            yield run(
                "Set-VMMemory -VMName $name -DynamicMemoryEnabled $true -MinimumBytes <GiB>GB "
                "-MaximumBytes <GiB>GB",
                lead="If the VM uses Dynamic Memory, set its range.",
            )
        yield run(
            "$nic = @(Get-VMNetworkAdapter -VMName $name)[<NIC number> - 1]",
            command(
                "Connect-VMNetworkAdapter -VMNetworkAdapter $nic",
                SwitchName=switches[0] if len(switches) == 1 else None,
            ),
            lead="Connect each NIC.",
        )
        yield run(
            "Set-VMNetworkAdapterVlan -VMNetworkAdapter $nic -Access -VlanId <VLAN>",
            lead="If the NIC is on a tagged VLAN, set it.",
        )
    yield run(_add_role(plan), lead="Make the VM a clustered role, unless it already is one.")
    if any(vm.priority not in (None, "medium") for vm in plan.vms) and not is_2008r2(plan):
        yield run(
            "(Get-ClusterGroup -Name $name).Priority = <priority>",
            lead="Set its priority: 3000 (high), 2000 (medium), 1000 (low) or 0 (no auto start).",
        )


def eject_commands(groups: Sequence[Entry]) -> Iterator[str]:
    """Yield the commands that empty the DVD drives of these VMs, on whichever node they run."""
    names = [name for group in groups for name in texts(group["Names"])]
    yield "$vms = Get-VM -ComputerName (Get-ClusterNode).Name"
    eject = "$vms | Where-Object Name -EQ $name | Get-VMDvdDrive | Set-VMDvdDrive -Path $null"
    yield from _for_vms(names, [eject])


def _add_role(plan: Plan) -> str:
    add_role = "Add-ClusterVirtualMachineRole -VirtualMachine $name"
    return f"{add_role} -Name $name" if is_2008r2(plan) else add_role


def role_commands(plan: Plan, groups: Sequence[Entry]) -> Iterator[str]:
    """Yield the commands that make VMs clustered roles, with their priorities and owners."""

    def settings(group: Entry) -> Iterator[Setting]:
        resources = "Get-ClusterGroup -Name $name | Get-ClusterResource"
        if group.get("Priority") not in (None, PRIORITIES["medium"]) and not is_2008r2(plan):
            yield (f"(Get-ClusterGroup -Name $name).Priority = {group['Priority']}",)
        if "Owners" in group:
            yield (command(f"{resources} | Set-ClusterOwnerNode", Owners=group["Owners"]),)
        if "StopAction" in group and not is_2008r2(plan):
            action = 3 if group["StopAction"] == "TurnOff" else 2
            yield (
                f"{resources} | Where-Object {{ $_.ResourceType -like 'Virtual Machine' }} | "
                f"Set-ClusterParameter -Name OfflineAction -Value {action}",
            )

    clustered = [group for group in groups if group["HighlyAvailable"]]
    names = [name for group in clustered for name in texts(group["Names"])]
    has_other_vms = len(clustered) < len(groups) or plan.moves_from_hosts or plan.baseline
    if len(names) > MAX_NAMES and not has_other_vms and not is_2008r2(plan):
        vms_without_role = Code("(Get-VM | Where-Object { !$_.IsClustered }).Name")
        yield from _for_vms(vms_without_role, [_add_role(plan)])
    elif names:
        yield from _for_vms(names, [_add_role(plan)])
    yield from _loop_per_setting(clustered, settings)
