"""VM section of the build scripts' data file, in which identical VMs share one entry."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from planner.engine.analysis.capacity.saved_state import other_stop_actions
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.workload.applications import applications_of
from planner.engine.core.workload.guest_os import (
    WINDOWS_11,
    Family,
    Numbers,
    is_linux,
    parse_guest_os,
)
from planner.engine.core.workload.vms import split_by_volume
from planner.engine.documents.build_steps.nodes.processor_mode import is_exempt
from planner.engine.documents.build_steps.plan_terms import (
    hyper_v_switch_name,
    is_2008r2,
    volume_folder,
)
from planner.engine.documents.build_steps.psd1 import Data, Shown, is_usable, omit_empty
from planner.engine.schema import Vm, VmDisk, VmHba, VmNic

TEST_VM = "ClusterTestVM"
MAX_VMS = 8000  # per cluster (LIM-02)
PRIORITIES = {"high": 3000, "medium": 2000, "low": 1000, "no_auto_start": 0}
# Oldest releases that support Secure Boot.
MIN_SECURE_BOOT_RELEASES: dict[Family, Numbers] = {
    "ubuntu": (14,),
    "debian": (10,),
    "red_hat": (7,),
    "oracle": (7,),
    "suse": (12,),
}


def vm_names(vm: Vm) -> tuple[str, ...]:
    """Return the names of the individual VMs that one VM entry in the plan stands for.

    An entry with a ``count`` above one gives numbered names such as ``APP-1`` and ``APP-2``, up to
    ``MAX_VMS``.
    """
    return tuple(vm_name(vm, number) for number in range(1, min(vm.count, MAX_VMS) + 1))


def vm_name(vm: Vm, number: int) -> str:
    return vm.name if vm.count == 1 else f"{vm.name}-{number}"


def vm_data(plan: Plan) -> dict[str, Data]:
    """Return the data file values for the VMs, their anti-affinity groups and start order."""
    names = [name for vm in plan.vms for name in vm_names(vm)]
    return {
        "VirtualMachines": vm_groups(plan),
        "TestVM": TEST_VM,
        **omit_empty(ByHand=[Shown(name) for name in names if not is_usable(name)]),
        **placement_data(plan),
    }


def placement_data(plan: Plan) -> dict[str, Data]:
    return {
        "KeepApart": _anti_affinity_groups(plan),
        "StartOrder": _start_order(plan) if at_least(plan.oldest_version, "2016") else (),
    }


def has_tpm(plan: Plan, vm: Vm) -> bool:
    """Return whether a VM gets a virtual TPM.

    If the plan does not specify this, the VM gets one if its guest OS requires it.
    """
    wants_tpm = vm.virtual_tpm
    if wants_tpm is None:
        guest = parse_guest_os(vm.guest_os or "")
        wants_tpm = guest.family == "windows" and guest.version >= WINDOWS_11
    return wants_tpm and vm.generation != 1 and at_least(plan.oldest_version, "2016")


def shares_tpm_certificates(plan: Plan) -> bool:
    """Return whether virtual TPM certificates must be copied to all nodes so that VMs can move."""
    return len(plan.nodes) > 1 and any(has_tpm(plan, vm) for vm in plan.vms if vm.highly_available)


def data_for_test_vm(plan: Plan) -> Mapping[str, Data]:
    """Return the data of a small clustered VM on the first planned VM network."""
    vm = Vm(
        name=TEST_VM,
        vcpus=2,
        memory_gib=2,
        generation=2,
        disks=(VmDisk(name="System", size_gib=40, format="vhd" if is_2008r2(plan) else "vhdx"),),
        nics=(replace(_nic_for_test_vm(plan), name="NIC 1"),),
    )
    return {"Names": [vm.name], **_vm(plan, vm)}


def _nic_for_test_vm(plan: Plan) -> VmNic:
    """Return a planned VM's NIC that is on a VM network, or else put one on the first such VLAN."""
    vlans = [network.vlan for network in plan.networks_for("vm") if network.vlan is not None]
    nics = [nic for vm in plan.vms for nic in vm.nics if not _is_host_only(plan, nic)]
    for nic in nics:
        if nic.vlan in vlans:
            return nic
    template = nics[0] if nics else VmNic(name="NIC 1")
    return replace(template, vlan=vlans[0] if vlans else None)


@once_per_plan
def vm_groups(plan: Plan) -> list[Mapping[str, Data]]:
    """Return the script data for all VMs, merging VMs that differ only in name.

    Each entry holds the shared settings and lists its VMs under ``Names``.
    """
    groups: dict[str, tuple[dict[str, Data], list[str]]] = {}
    for vm in plan.vms:
        for settings, names in _settings_per_volume(plan, vm):
            key = repr(settings)  # a dict is not hashable
            _, group_names = groups.setdefault(key, (settings, []))
            group_names.extend(filter(is_usable, names))
    return [{"Names": names, **settings} for settings, names in groups.values() if names]


def _settings_per_volume(plan: Plan, vm: Vm) -> Iterator[tuple[dict[str, Data], tuple[str, ...]]]:
    """Yield the settings and VM names for each volume that a row of VMs is spread across.

    The VMs take turns: with two volumes, APP-1 and APP-3 are on the first, and APP-2 on the second.
    """
    names = vm_names(vm)
    parts = split_by_volume(vm)
    for turn, part in enumerate(parts):
        vm_on_volume = replace(vm, disks=part.disks) if vm.more_volumes else vm
        yield _vm(plan, vm_on_volume), names[turn :: len(parts)]


def _vm(plan: Plan, vm: Vm) -> dict[str, Data]:
    disks = [disk for disk in vm.disks if disk.format != "pass_through"]
    settings: dict[str, Data] = {
        "HighlyAvailable": vm.highly_available,
        "Folder": _folder(plan, vm, disks[0].volume if disks else None),
        "Processors": vm.vcpus,
        "MemoryGB": vm.memory_gib,
    }
    if vm.dynamic_memory:
        settings["MinimumGB"] = vm.dynamic_memory.minimum_gib
        settings["MaximumGB"] = vm.dynamic_memory.maximum_gib
    if at_least(plan.oldest_version, "2012r2"):
        settings["Generation"] = vm.generation
    settings["Disks"] = [_disk(plan, vm, disk) for disk in disks]
    settings["Nics"] = [_nic(plan, nic) for nic in vm.nics]
    settings |= omit_empty(
        Hbas=[_hba(vm, hba) for hba in vm.hbas],
        Owners=vm.owners,
        GuestOS=Shown(vm.guest_os or "the guest OS"),
    )
    settings |= _unusual_settings(plan, vm)
    if vm.priority and vm.highly_available:
        settings["Priority"] = PRIORITIES[vm.priority]
    return settings


def _unusual_settings(plan: Plan, vm: Vm) -> dict[str, Data]:
    settings = omit_empty(
        StaticMac=is_linux(vm.guest_os or "") or None,
        SecureBoot=_secure_boot(plan, vm),
        Tpm=has_tpm(plan, vm) or None,
        NoCompatibility=is_exempt(plan, vm) or None,
    )
    return settings | _application_settings(plan, vm)


@once_per_plan
def vms_by_unusual_setting(plan: Plan) -> dict[tuple[str, Data], list[str]]:
    """Map each setting that only some VMs need, with its value, to the names of those VMs."""
    names: dict[tuple[str, Data], list[str]] = {}
    for vm in plan.vms:
        for setting in _unusual_settings(plan, vm).items():
            names.setdefault(setting, []).extend(filter(is_usable, vm_names(vm)))
    return names


def _application_settings(plan: Plan, vm: Vm) -> dict[str, Data]:
    """Return the non-default settings that a VM's applications or assigned devices require."""
    applications = applications_of(plan, vm)
    settings: dict[str, Data] = {}
    if any(application.checkpoints is False for application in applications):
        settings["NoCheckpoints"] = True
    if stop_action := other_stop_actions(plan).get(vm.name):
        settings["StopAction"] = stop_action
    if not all(application.host_time for application in applications):
        settings["OwnTime"] = True
    return settings


def _folder(plan: Plan, vm: Vm, volume: str | None) -> str | None:
    if volume is None and not vm.highly_available:
        return f"{(plan.host.system_drive or 'C:')[:2]}\\VMs"
    return volume_folder(plan, volume)


def _disk(plan: Plan, vm: Vm, disk: VmDisk) -> dict[str, Data]:
    extension = "vhd" if disk.format == "vhd" else "vhdx"
    settings: dict[str, Data] = {
        "Folder": _folder(plan, vm, disk.volume),
        "File": f"{disk.name}.{extension}",
    }
    if disk.kind != "differencing":
        settings["SizeGB"] = disk.size_gib
    settings["Kind"] = (disk.kind or "dynamic").capitalize()
    return settings


def _nic(plan: Plan, nic: VmNic) -> dict[str, Data]:
    switch_names = [switch.name for switch in vm_switches(plan)]
    only_switch = switch_names[0] if len(switch_names) == 1 else None
    switch = nic.virtual_switch or only_switch
    settings: dict[str, Data] = {
        "Name": nic.name,
        "Switch": hyper_v_switch_name(plan, switch) if switch else None,
    }
    if nic.vlan or lacks_vlan(plan, nic):
        settings["VlanId"] = nic.vlan  # None marks the VLAN as missing
    if nic.sr_iov:
        settings["SrIov"] = True
    return settings


def _is_host_only(plan: Plan, nic: VmNic) -> bool:
    for switch in plan.virtual_switches:
        if switch.name.casefold() == (nic.virtual_switch or "").casefold():
            return switch.type in ("internal", "private")
    return False


def lacks_vlan(plan: Plan, nic: VmNic) -> bool:
    """Return whether a NIC has no VLAN yet, although the VM traffic is tagged."""
    is_tagged = any(network.vlan for network in plan.networks_for("vm"))
    return nic.vlan is None and is_tagged and not _is_host_only(plan, nic)


def memory_mib(size_gib: float) -> int:
    """Return a memory size in MiB, rounded to the multiple of 2 MiB that Hyper-V requires."""
    return round(size_gib * 512) * 2


def _hba(vm: Vm, hba: VmHba) -> dict[str, Data]:
    """Return the script data for a VM's virtual Fibre Channel HBA.

    The planned WWPNs are used only if the plan entry is a single VM and specifies both address set
    A and address set B. Otherwise Hyper-V generates them.
    """
    settings: dict[str, Data] = {"San": hba.virtual_san}
    if vm.count == 1 and hba.wwpn_a and hba.wwpn_b:
        settings["PortA"] = hba.wwpn_a.replace(":", "")
        settings["PortB"] = hba.wwpn_b.replace(":", "")
    return settings


def _secure_boot(plan: Plan, vm: Vm) -> str | None:
    """Return a VM's Secure Boot template, "Off", or None if the default applies.

    Linux is signed with a different certificate than Windows, and that certificate requires a
    Windows Server 2016 or later host. Old Linux releases and other operating systems are not
    signed.
    """
    guest = parse_guest_os(vm.guest_os or "")
    if not vm.guest_os or guest.is_windows or vm.generation == 1:
        return None
    if guest.family not in MIN_SECURE_BOOT_RELEASES:
        return "Off"
    is_signed = not guest.is_before(MIN_SECURE_BOOT_RELEASES[guest.family])
    if is_signed and at_least(plan.oldest_version, "2016"):
        return "MicrosoftUEFICertificateAuthority"
    return "Off"


def _anti_affinity_groups(plan: Plan) -> list[Data]:
    groups: dict[str, list[str]] = {}
    for vm in plan.vms:
        if vm.anti_affinity is not None and vm.highly_available:
            groups.setdefault(vm.anti_affinity, []).extend(vm_names(vm))
    return [{"Name": name, "Members": members} for name, members in groups.items()]


def _start_order(plan: Plan) -> list[Data]:
    """Return the script data for the cluster group sets that control the VM start order.

    Each VM entry in the plan that is on either side of a startup dependency gets one set. Only
    clustered VMs can have a start order.
    """
    vm_by_name = {vm.name.casefold(): vm for vm in plan.vms if vm.highly_available}

    def providers_of(vm: Vm) -> list[Vm]:
        names = [name.casefold() for name in vm.depends_on]
        return [vm_by_name[name] for name in names if name in vm_by_name]

    involved_vms: dict[str, Vm] = {}
    for vm in vm_by_name.values():
        if vm.depends_on:
            involved_vms[vm.name] = vm
            involved_vms |= {provider.name: provider for provider in providers_of(vm)}
    group_sets: list[Data] = []
    for vm in involved_vms.values():
        providers = [provider.name for provider in providers_of(vm)]
        group_sets.append({"Name": vm.name, "Members": vm_names(vm), "After": providers})
    return group_sets
