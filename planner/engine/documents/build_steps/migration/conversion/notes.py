"""What the guest systems, disks and firmware of the VMs mean for their conversion."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.analysis.unnamed_vms import has_invented_name
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.guest_os import (
    WINDOWS_8,
    WINDOWS_2008,
    Numbers,
    is_linux,
    parse_guest_os,
)
from planner.engine.core.workload.vm_origins import has_only_physical, migrated_rows, rows_of
from planner.engine.documents.build_steps.model import Step, once
from planner.engine.documents.build_steps.name_lists import MAX_NAMES, awaits_nodes
from planner.engine.documents.build_steps.nodes.tpm_certificates import STORE_NAME
from planner.engine.documents.build_steps.workload.vm_commands import (
    configure_commands,
)
from planner.engine.documents.build_steps.workload.vm_data import vms_by_unusual_setting
from planner.engine.rules.checks.vms.vms import is_too_old_for_generation_2
from planner.engine.schema import Vm
from planner.engine.vm_moves.choices import has_foreign_disks, wanted_methods

SOURCE_VLAN = (
    "If the original uses a different VLAN, keep that VLAN and make sure that the physical "
    "switches carry it."
)


def only_migrated(plan: Plan) -> Plan:
    """Return the plan without its new VMs, which do not exist during the waves."""
    return replace(plan, vms=migrated_rows(plan)) if rows_of(plan, "new") else plan


def source_notes(plan: Plan) -> Iterator[str]:
    yield (
        "Verify the latest backup of each VM, and delete its snapshots. Record its IP settings, "
        "VLANs, MAC addresses, vCPUs, memory, volumes and firmware type, and make sure that you "
        "can sign in with a local account that has administrative rights."
    )
    if unsupported := _unsupported_vms(plan):
        yield (
            f"Do not migrate {join_names((vm.name for vm in unsupported), MAX_NAMES)} until the "
            f"guest OS has been upgraded. Hyper-V in {version_name(plan.oldest_version)} has no "
            "drivers for Windows Server 2003, Windows XP or earlier versions."
        )
    elif without_drivers := _windows_before(plan, WINDOWS_2008):
        names = join_names((vm.name for vm in without_drivers), MAX_NAMES)
        yield f"On {names}, enable the IDE drivers, or Windows may not start on Hyper-V."
    if old_windows_vms := _old_windows_names(plan):
        yield f"Install the latest Windows service pack on {old_windows_vms}."
    if has_foreign_disks(plan) and possible_linux_vms(plan):
        yield (
            "On Linux VMs, make sure that the initramfs includes the Hyper-V drivers hv_vmbus, "
            "hv_storvsc and hv_netvsc, and that the configuration does not depend on the names or "
            "IDs of NICs and disks, which can change."
        )
    yield (
        "If a VM uses disk encryption, record its recovery keys and suspend or remove the "
        "encryption, because keys held in a virtual TPM might not survive the migration. For "
        "BitLocker, use Suspend-BitLocker with -RebootCount 0, or it resumes at the next restart."
    )


@once_per_plan
def possible_linux_vms(plan: Plan) -> list[Vm]:
    return [
        vm
        for vm in migrated_rows(plan)
        if not _has_known_guest(plan, vm) or is_linux(vm.guest_os or "")
    ]


def _has_known_guest(plan: Plan, vm: Vm) -> bool:
    is_guess = has_invented_name(plan, vm) or is_assumed(plan, "vms", vm.name, "guest_os")
    return bool(vm.guest_os) and not is_guess


def _windows_before(plan: Plan, version: Numbers) -> list[Vm]:
    """Return the VMs whose guest OS is known to be a Windows version older than ``version``."""
    vms = []
    for vm in migrated_rows(plan):
        guest = parse_guest_os(vm.guest_os or "")
        if guest.is_windows and guest.is_before(version):
            vms.append(vm)
    return vms


def _unsupported_vms(plan: Plan) -> list[Vm]:
    """Return the VMs for whose Windows version the hosts have no integration services."""
    return _windows_before(plan, WINDOWS_2008) if at_least(plan.oldest_version, "2016") else []


def _old_windows_names(plan: Plan) -> str:
    """Return the names of the supported VMs that predate Windows 8 and Windows Server 2012."""
    unsupported = {vm.name for vm in _unsupported_vms(plan)}
    names = [vm.name for vm in _windows_before(plan, WINDOWS_8) if vm.name not in unsupported]
    if len(names) > MAX_NAMES:
        return f"the {len(names):,} VMs whose Windows version is older than Windows Server 2012"
    return join_names(names, MAX_NAMES)


def _bios_only_names(plan: Plan) -> str:
    """Return the names of the VMs whose guest OS cannot boot in a generation 2 VM."""
    unsupported = {vm.name for vm in _unsupported_vms(plan)}
    names = []
    for vm in migrated_rows(plan):
        guest = parse_guest_os(vm.guest_os or "")
        if is_too_old_for_generation_2(guest) and vm.name not in unsupported:
            names.append(vm.name)
    return join_names(names, MAX_NAMES)


def disk_notes(plan: Plan) -> Iterator[str]:
    """Yield which volumes and disk types to use, citing the chapter only for what it lists."""
    disks = [disk for vm in migrated_rows(plan) for disk in vm.disks]
    volumes = [disk.volume for disk in disks]
    kinds = [disk.kind for disk in disks if disk.format != "pass_through"]
    columns = []
    if any(volumes):
        columns.append("volumes")
    if any(kinds):
        columns.append("disk types")
    if columns:
        yield f"Use the {and_list(columns)} listed in “Virtual machines”."
    if not any(volumes):
        yield "Put the disks on cluster volumes that have enough free space."
    elif not all(volumes):
        yield "If a disk has no volume listed, choose one that has enough free space."
    if not any(kinds):
        yield "Use dynamically expanding disks."
    elif not all(kinds):
        yield "If a disk has no type listed, make it dynamically expanding."


def firmware_notes(plan: Plan) -> Iterator[str]:
    if not at_least(plan.oldest_version, "2012r2"):
        yield "This Windows Server version can start only VMs with BIOS firmware."
        return
    yield "A VM with BIOS firmware needs generation 1, and one with UEFI needs generation 2."
    if bios_only := _bios_only_names(plan):
        yield (
            f"The guest OS of {bios_only} always requires generation 1, so if the source VM uses "
            "UEFI, convert the boot disk to MBR on the Hyper-V copy."
        )


def driver_note(plan: Plan) -> str:
    if not at_least(plan.oldest_version, "2016"):
        return "Install Integration Services."
    names = _old_windows_names(plan)
    return f"Update the Hyper-V integration services on {names}." if names else ""


def configure(plan: Plan, title: str, opening: str, notes: Sequence[str]) -> Step:
    """Return the step that applies the VM settings. Its first sentence starts with ``opening``."""
    if any(vm.nics and not has_invented_name(plan, vm) for vm in migrated_rows(plan)):
        settings = "processors, memory, virtual switch and VLAN"
        network_note = SOURCE_VLAN
    else:
        settings = "processors and memory"
        network_note = _source_networks(plan)
    runs_from_backup = "instant_recovery" in wanted_methods(plan)
    if len(plan.nodes) > 1 or awaits_nodes(plan):
        timing = ", but move none that still runs from its backup" if runs_from_backup else ""
        nodes = "the nodes that have joined so far" if awaits_nodes(plan) else "the nodes"
        notes = [*notes, f"Spread the VMs across {nodes}{timing}."]
    expected = "Each VM has its planned settings"
    if all(vm.highly_available for vm in migrated_rows(plan)) and not runs_from_backup:
        expected += ", and all of its files are on cluster storage"
    action = f"{opening} its {settings} {_source_of_values(plan)}. {network_note}"
    return once(
        title,
        "the VM's node",
        key="configure-migrated-vms",
        how=(action, *configure_commands(only_migrated(plan)), *notes),
        expected=f"{expected}.",
    )


def _source_of_values(plan: Plan) -> str:
    """Rows with invented names are only an estimate, so they must not resize a real VM."""
    listed = [vm for vm in migrated_rows(plan) if not has_invented_name(plan, vm)]
    if not any(vm.vcpus or vm.memory_gib for vm in listed):
        return "to match the source VM"
    if len(listed) < len(migrated_rows(plan)):
        return "to match the source VM, unless “Virtual machines” lists them under its name"
    if all(vm.vcpus and vm.memory_gib for vm in migrated_rows(plan)):
        return "as listed in “Virtual machines”"
    return "as listed in “Virtual machines”. Take any missing value from the source VM"


def converted_vm_notes(plan: Plan) -> Iterator[str]:
    yield from _secure_boot_note(plan, possible_linux_vms(plan))
    yield from _tpm_note(plan)  # A virtual TPM locks the Secure Boot template.
    if any(is_linux(vm.guest_os or "") for vm in migrated_rows(plan)):
        yield "On Linux VMs, set each NIC's recorded MAC address as a static address."
    else:
        yield "Reuse any MAC address that a license or DHCP reservation depends on."


def _tpm_note(plan: Plan) -> Iterator[str]:
    if not at_least(plan.oldest_version, "2016"):
        return
    original = "server has a TPM" if has_only_physical(plan) else "source VM has a virtual TPM"
    note = f"If the {original}, add one now, with a local key protector."
    if len(plan.nodes) > 1 or awaits_nodes(plan):
        nodes = "the nodes that have joined" if awaits_nodes(plan) else "every node"
        note += f" Export this node's {STORE_NAME} with their keys, and import them on {nodes}"
        note += " and on every recovery host." if plan.recovery else "."
    yield note


def _secure_boot_note(plan: Plan, linux_vms: Sequence[Vm]) -> Iterator[str]:
    """Yield how to make a Linux VM boot if it was not planned as generation 2 but uses UEFI."""
    is_planned = all(is_linux(vm.guest_os or "") and vm.generation == 2 for vm in linux_vms)
    if not at_least(plan.oldest_version, "2012r2") or is_planned:
        return
    template = "MicrosoftUEFICertificateAuthority"
    if not at_least(plan.oldest_version, "2016"):
        yield "If a Linux VM turns out to use UEFI, disable Secure Boot."
    elif vms_by_unusual_setting(only_migrated(plan)).get(("SecureBoot", template)):
        yield "If another Linux VM turns out to use UEFI, give it the same Secure Boot template."
    else:
        yield f"If a Linux VM turns out to use UEFI, set its Secure Boot template to {template}."


def _source_networks(plan: Plan) -> str:
    switches = [switch.name for switch in vm_switches(plan)]
    return (
        f"Connect each of its NICs to {switches[0] if len(switches) == 1 else 'a virtual switch'} "
        "with the VLAN ID that the source VM uses. The physical switches must carry these VLANs."
    )
