"""The chapter on virtual machines: their sizes, disks, network adapters and placement."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.recovery import duration
from planner.engine.analysis.unnamed_vms import describe_vms, has_invented_name, unnamed_vms
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, choice, number, pluralize, with_unit
from planner.engine.core.text.name_ranges import abbreviate_names, list_items, natural_sorted
from planner.engine.core.workload.host_devices import has_local_disk, local_drives
from planner.engine.core.workload.vms import split_by_volume, volumes_of
from planner.engine.documents.build_steps.migration.conversion.tools import fixed_disk_note
from planner.engine.documents.build_steps.plan_terms import hyper_v_switch_name, is_2008r2
from planner.engine.documents.build_steps.workload.vm_data import memory_mib, vm_name, vm_names
from planner.engine.documents.chapters.configuration.shared_tables import (
    Header,
    Row,
    Setting,
    Values,
    names_text,
    rows_table,
    script_values,
    settings_table,
    size_text,
)
from planner.engine.documents.content.blocks import Block, Table, Text
from planner.engine.schema import Vm, VmDisk, VmNic
from planner.engine.sizing.vms import powered_off_note
from planner.engine.vm_moves.choices import chosen_method

MAX_ROWS = 100  # about four pages; beyond that, a table refers to the build workbook
MAX_NAMES = 8  # ranges of names in a row of such a table
MAX_RANGES = 3  # of names with the same prefix
SENTENCES = {
    "Generation": "All VMs are generation {}.",
    "Startup priority": "The startup priority is {}.",
}
STARTS_AFTER = "Starts after"
DISK_KINDS = {"dynamic": "Dynamically expanding", "fixed": "Fixed", "differencing": "Differencing"}
STOP_ACTIONS = {"ShutDown": "Shut down", "TurnOff": "Turn off"}
SECURE_BOOT = {"MicrosoftUEFICertificateAuthority": "Microsoft UEFI Certificate Authority"}
CHECK_FIRMWARE = (
    "Check each VM's firmware in VMware before you convert it. A VM that uses BIOS must be "
    "generation 1, or it will not boot."
)
CHECK_DISKS = "Before you convert a VM, check the number and sizes of its disks in VMware."
CHECK_NETWORKS = (
    "Before you convert a VM, look up its port groups and VLAN IDs in VMware. Make sure that the "
    "physical switches carry every VLAN that the VM uses."
)


def vms(plan: Plan, *, brief: bool = False) -> tuple[Block, ...]:
    """Return the chapter. ``brief`` omits the values that the build's commands or scripts apply."""
    if not plan.vms:
        return (Text("No VMs were recorded." if plan.is_existing else "No VMs are planned yet."),)
    blocks: list[Block] = []
    if not brief or plan.powered_off_vms:
        blocks.append(Text(_introduction(plan)))
    blocks += _sizes(plan, brief=brief)
    if not brief:
        blocks += _disks(plan)
        blocks += _distribution(plan)
    if not brief or any(nic.address or nic.sr_iov for vm in plan.vms for nic in vm.nics):
        blocks += _nics(plan)
    if plan.is_vmware_migration:
        blocks.append(Text(CHECK_NETWORKS))
    return (*blocks, *_other_settings(plan, brief=brief), *_replicas(plan))


def _introduction(plan: Plan) -> str:
    count = pluralize(sum(vm.count for vm in plan.vms), "VM")
    text = f"The cluster has {count}." if plan.is_existing else f"The cluster will run {count}."
    if plan.is_migration:
        text += " The tables show each VM's settings after the migration."
    if not plan.is_existing:
        text += f" {powered_off_note(plan.powered_off_vms)}"
    return text.rstrip()


@once_per_plan
def _script_values_by_vm(plan: Plan) -> dict[str, Values]:
    """Map the name of each VM that the scripts configure to its values."""
    groups = script_values(plan).get("VirtualMachines", ())
    return {name: entry for entry in groups for name in entry["Names"]}


def _vm_script_values(plan: Plan, vm: Vm) -> Values:
    """Return the values that the scripts apply to a VM, or to the first VM of a group."""
    return _script_values_by_vm(plan).get(vm_name(vm, 1), {})


def _names(plan: Plan, vm: Vm) -> tuple[str, ...]:
    """Return the VMs that an entry stands for. Only the build gives them numbered names."""
    return vm_names(vm) if _creates_vms(plan) else (vm.name,)


def _creates_vms(plan: Plan) -> bool:
    return not plan.is_existing and not plan.is_migration


def _has_invented_names(plan: Plan, rows: Iterable[Vm]) -> bool:
    return any(has_invented_name(plan, vm) for vm in rows)


def _vm_table(
    plan: Plan,
    caption: str,
    headers: tuple[Header, ...],
    rows: list[tuple[Row, Vm]],
    note: str = "",
    *,
    counted: bool = False,
    brief: bool = False,
) -> tuple[Table, ...]:
    """Return a table in which VMs with identical values share a row.

    A ``counted`` table names and counts the VMs of every row, while the others may say "All VMs".
    A table that is too long keeps the rows with the most VMs.
    """
    vms_by_row = by_key(_sorted_by_vm_name(plan, rows))
    quantities = {row: sum(vm.count for vm in members) for row, members in vms_by_row.items()}
    shown_rows = list(vms_by_row)
    is_cut = len(shown_rows) > MAX_ROWS
    if is_cut:
        omitted_rows = pluralize(len(shown_rows) - MAX_ROWS, "more row")
        note = f"The table omits {omitted_rows}. The build workbook lists every VM. {note}".strip()
        shown_rows = sorted(shown_rows, key=lambda row: -quantities[row])[:MAX_ROWS]

    lines = []
    for row in shown_rows:
        members = vms_by_row[row]
        has_all_vms = len(plan.vms) > 1 and len({vm.name for vm in members}) == len(plan.vms)
        if has_all_vms and not counted:
            names_cell = "All VMs"
        elif not _creates_vms(plan) and _has_invented_names(plan, members):
            names = [name for vm in members for name in vm_names(vm)]
            is_described_by_row = counted and all(has_invented_name(plan, vm) for vm in members)
            names_cell = (
                "Not listed" if is_described_by_row else describe_vms(plan, names, MAX_NAMES)
            )
        else:
            names = natural_sorted(name for vm in members for name in _names(plan, vm))
            if brief and not is_cut:
                names = _with_wildcards(plan, names)
            names_cell = abbreviate_names(names, MAX_NAMES) if is_cut else names_text(names)
        quantity = number(quantities[row]) if counted else ""
        lines.append((names_cell, quantity, *row))
    headers = (("VMs", "text"), "Quantity", *headers)
    return rows_table(caption, headers, lines, note=note, sentences=SENTENCES if brief else None)


def _with_wildcards(plan: Plan, names: list[str]) -> list[str]:
    """Return names, with APP-* for all that start with APP- if they would take many ranges."""
    items: list[str] = []
    for prefix, members in _by_prefix(names).items():
        is_complete = len(members) == len(_all_names_by_prefix(plan)[prefix])
        is_long = len(list_items(members)) > MAX_RANGES
        items += [f"{prefix}*"] if is_complete and is_long else members
    return items


@once_per_plan
def _all_names_by_prefix(plan: Plan) -> Mapping[str, Sequence[str]]:
    return _by_prefix(name for vm in plan.vms for name in _names(plan, vm))


def _by_prefix(names: Iterable[str]) -> Mapping[str, Sequence[str]]:
    """Group names by their text up to and including the first hyphen."""
    return by_key(("".join(name.partition("-")[:2]), name) for name in names)


def _sorted_by_vm_name(plan: Plan, rows: list[tuple[Row, Vm]]) -> Iterator[tuple[Row, Vm]]:
    rows_by_name = by_key((vm.name, (row, vm)) for row, vm in rows)
    for name in natural_sorted(vm.name for vm in plan.vms):
        yield from rows_by_name.get(name, ())


def _total_disk_size(plan: Plan, vm: Vm) -> str | None:
    sizes = [disk.size_gib or 0 for disk in vm.disks]
    return size_text(plan, sum(sizes)) if sizes and all(sizes) else None


def _sizes(plan: Plan, *, brief: bool) -> tuple[Table, ...]:
    has_generations = at_least(plan.oldest_version, "2012r2")
    rows: list[tuple[Row, Vm]] = []
    for vm in plan.vms:
        generation = _generation(plan, vm) if has_generations else ""
        priority = choice(vm.priority, "Vm.priority") if _has_priority(plan, vm) else ""
        disks = _total_disk_size(plan, vm) if brief else ""  # otherwise, they have their own table
        row = (
            number(vm.vcpus),
            _memory(plan, vm),
            disks,
            _guest_os(plan, vm),
            generation,
            priority,
        )
        rows.append((row, vm))
    headers = ("vCPUs", "Memory", "Disks", "Guest OS", "Generation", "Startup priority")
    is_assumed = has_generations and any(_is_assumed(plan, vm, "generation") for vm in plan.vms)
    note = CHECK_FIRMWARE if is_assumed and plan.is_vmware_migration else ""
    note = f"{note} {_placeholder_note(plan)}".strip()
    return _vm_table(plan, "VM sizes", headers, rows, note, counted=True, brief=brief)


def _placeholder_note(plan: Plan) -> str:
    invented = [vm for vm in plan.vms if has_invented_name(plan, vm)]
    if invented and _creates_vms(plan):
        example = vm_name(invented[0], 1)
        return f"Names such as {example} are placeholders. Agree on the real ones before the build."
    if plan.is_migration and unnamed_vms(plan):
        return "The scripts use placeholders for unknown VM names. Enter the real ones first."
    return ""


def _is_assumed(plan: Plan, vm: Vm, *field: str) -> bool:
    """Return whether a value of a migrated VM was chosen without knowing the one in VMware."""
    return plan.is_migration and path("vms", vm.name, *field) in assumed_places(plan)


def _guest_os(plan: Plan, vm: Vm) -> str | None:
    name = vm.guest_os and vm.guest_os.removeprefix("Microsoft ")
    return f"{name} (assumed)" if name and _is_assumed(plan, vm, "guest_os") else name


def _generation(plan: Plan, vm: Vm) -> str | None:
    text = number(vm.generation)
    return f"{text} (assumed)" if _is_assumed(plan, vm, "generation") else text


def _has_priority(plan: Plan, vm: Vm) -> bool:
    return vm.highly_available and not is_2008r2(plan)


def _memory(plan: Plan, vm: Vm) -> str | None:
    startup = _memory_text(plan, vm.memory_gib)
    if vm.dynamic_memory is None or startup is None:
        return startup
    minimum = _memory_text(plan, vm.dynamic_memory.minimum_gib)
    maximum = _memory_text(plan, vm.dynamic_memory.maximum_gib)
    text = f"Dynamic: startup {startup}"
    if minimum and not is_2008r2(plan):
        text += f", minimum {minimum}"
    if maximum:
        text += f", maximum {maximum}"
    return text


@once_per_plan
def _needs_mib(plan: Plan) -> bool:
    """Return whether a VM has a memory size that two decimals of a GiB cannot express."""
    sizes = []
    for vm in plan.vms:
        sizes.append(vm.memory_gib)
        if vm.dynamic_memory:
            sizes += [vm.dynamic_memory.minimum_gib, vm.dynamic_memory.maximum_gib]
    return any(size % 0.25 for size in sizes if size)


def _memory_text(plan: Plan, size_gib: float | None) -> str | None:
    """Format a memory size exactly, in the same unit for all VMs."""
    if size_gib is not None and _needs_mib(plan):
        return with_unit(memory_mib(size_gib), "MiB")
    return size_text(plan, size_gib)


def _distribution(plan: Plan) -> tuple[Table, ...]:
    """Return a table of the VMs on each volume, for the groups that span several volumes."""
    if plan.is_existing:
        return ()
    if plan.is_migration:
        rows = list(_destination_rows(plan))
    else:
        rows = [row for vm in plan.vms for row in _distribution_rows(vm)]
    headers: tuple[Header, ...] = (("VMs", "text"), "Quantity", "Volume")
    notes = []
    if any(len(split_by_volume(vm)) == 1 for vm in plan.vms):
        notes.append("The Virtual disks table gives the volume of any VM not listed here.")
    if len(rows) > MAX_ROWS:
        notes.append(f"The table omits {pluralize(len(rows) - MAX_ROWS, 'more row')}.")
    return rows_table("Distribution across volumes", headers, rows[:MAX_ROWS], note=" ".join(notes))


def _destination_rows(plan: Plan) -> Iterator[Row]:
    """Yield a row per volume, since the members of a migrated group have no known names."""
    spread = {vm.name for vm in plan.vms if len(split_by_volume(vm)) > 1}
    names_by_volumes = by_key(
        (and_list(volumes_of(instance.vm)), name)
        for name, instance in vm_instances(plan).items()
        if instance.vm.name in spread
    )
    for volumes in natural_sorted(names_by_volumes):
        yield describe_vms(plan, names_by_volumes[volumes]), "", volumes


def _distribution_rows(vm: Vm) -> Iterator[Row]:
    """Yield a row per volume of a group, whose VMs are assigned to the volumes in turn."""
    parts = split_by_volume(vm)
    if len(parts) == 1:
        return
    all_names = vm_names(vm)
    for index, part in enumerate(parts):
        names = all_names[index :: len(parts)]
        if len(names) > 6:
            names_cell = f"{', '.join(names[:3])} and so on up to {names[-1]}"
        else:
            names_cell = and_list(names)
        volumes = dict.fromkeys(disk.volume for disk in part.disks if disk.volume)
        yield names_cell, number(part.count), and_list(volumes)


def _disks(plan: Plan) -> tuple[Table, ...]:
    rows: list[tuple[Row, Vm]] = []
    for vm in plan.vms:
        parts = split_by_volume(vm)
        for index, disk in enumerate(vm.disks):
            volumes = [part.disks[index].volume or "" for part in parts]
            local = "Local disk" if has_local_disk(vm) else ""
            rows.append(((*_disk(plan, disk), _volumes(volumes) or local), vm))
    headers: tuple[Header, ...] = ("Disk", "Size", "Type", "Volume")
    notes = (
        CHECK_DISKS if plan.is_vmware_migration else "",
        fixed_disk_note(plan, chosen_method(plan)) if plan.moves_from_hosts else "",
        _folders(plan),
    )
    note = " ".join(filter(None, notes))
    return _vm_table(plan, "Virtual disks", headers, rows, note)


def _disk(plan: Plan, disk: VmDisk) -> Row:
    size = size_text(plan, disk.size_gib)
    if disk.format == "pass_through":
        return disk.name, size, "Pass-through"
    if not _creates_vms(plan):
        return disk.name, size, DISK_KINDS.get(disk.kind or "")
    extension = "vhd" if disk.format == "vhd" or is_2008r2(plan) else "vhdx"
    return f"{disk.name}.{extension}", size, DISK_KINDS.get(disk.kind or "dynamic")


def _volumes(volumes: list[str]) -> str:
    names = names_text(natural_sorted(filter(None, volumes)))
    return f"Distributed across {names}" if len(volumes) > 1 else names


def _folders(plan: Plan) -> str:
    entries = script_values(plan).get("VirtualMachines", ())
    parts = (part for entry in entries for part in (entry, *entry.get("Disks", ())))
    folders = natural_sorted(part["Folder"] for part in parts if part.get("Folder"))
    if not folders:
        return ""
    location = f"these folders: {names_text(folders)}" if len(folders) > 1 else folders[0]
    return f"Each VM gets a subfolder with its own name. Create the subfolders in {location}."


def _nics(plan: Plan) -> tuple[Table, ...]:
    rows = [(_nic(plan, vm, nic), vm) for vm in plan.vms for nic in vm.nics]
    if plan.is_vmware_migration and all(len(vm.nics) <= 1 for vm in plan.vms):
        rows = [(("", *row[1:]), vm) for row, vm in rows]  # the names on VMware do not carry over
    headers: tuple[Header, ...] = ("Adapter", "Virtual switch", "VLAN ID", "IP address", "SR-IOV")
    return _vm_table(plan, "VM network adapters", headers, rows)


def _nic(plan: Plan, vm: Vm, nic: VmNic) -> Row:
    external = [switch.name for switch in vm_switches(plan)]
    switch = nic.virtual_switch or (external[0] if len(external) == 1 else None)
    sr_iov = "yes" if plan.is_existing else "yes, with weight 100"
    vlan = _vlan(plan, nic)
    if vlan and _is_assumed(plan, vm, "nics", nic.name, "vlan"):
        vlan += " (assumed)"
    name = nic.name
    if plan.is_existing and (numbered := re.fullmatch(r"NIC (\d+)", name)):  # not named in Hyper-V
        needs_numbers = any(len(other_vm.nics) > 1 for other_vm in plan.vms)
        name = f"No. {numbered[1]}" if needs_numbers else ""
    return (
        name,
        switch and hyper_v_switch_name(plan, switch),
        vlan,
        nic.address or "",
        sr_iov if nic.sr_iov and not is_2008r2(plan) else "",
    )


def _vlan(plan: Plan, nic: VmNic) -> str | None:
    if nic.vlan is not None:
        return str(nic.vlan) if nic.vlan else "untagged"
    if plan.is_existing:
        return None
    are_all_untagged = {network.vlan for network in plan.networks_for("vm")} == {0}
    return "untagged" if are_all_untagged else "to be confirmed"


def _other_settings(plan: Plan, *, brief: bool) -> tuple[Table, ...]:
    rows: list[tuple[Row, Vm]] = [
        ((label, value), vm)
        for vm in plan.vms
        for label, value in (*_placement(plan, vm), *_guest_settings(plan, vm))
        if value and not (brief and label == STARTS_AFTER)
    ]
    return _vm_table(plan, "Other VM settings", ("Setting", "Value"), rows, brief=brief)


def _placement(plan: Plan, vm: Vm) -> Iterator[Setting]:
    if not vm.highly_available:
        yield "Highly available", "no"
    else:
        yield "Possible owners", and_list(vm.owners)
        yield "Anti-affinity group", vm.anti_affinity
    if vm.depends_on:
        is_enforced = vm.highly_available and at_least(plan.oldest_version, "2016")
        label = STARTS_AFTER if is_enforced and not plan.is_existing else "Depends on"
        yield label, names_text(natural_sorted(_dependency_names(plan, vm)))
    if drives := local_drives(vm.local_device):
        yield "Local storage", drives
    else:
        yield "Required device", vm.local_device


def _dependency_names(plan: Plan, vm: Vm) -> Iterator[str]:
    keys = {name.casefold() for name in vm.depends_on}
    for other_vm in plan.vms:
        if other_vm.name.casefold() in keys:
            yield from _names(plan, other_vm)


def _guest_settings(plan: Plan, vm: Vm) -> Iterator[Setting]:
    values = _vm_script_values(plan, vm)
    if (template := values.get("SecureBoot")) and at_least(plan.oldest_version, "2012r2"):
        label = "Secure Boot" if vm.generation else "Secure Boot (generation 2 only)"
        yield label, SECURE_BOOT.get(template, template)
    if values.get("Tpm") or (plan.is_existing and vm.virtual_tpm):
        yield "Virtual TPM", "Enabled"
    if values.get("NoCompatibility") and not plan.is_existing:
        yield "Processor compatibility mode", "Disabled, because the guest OS might not start"
    if values.get("StaticMac"):
        is_kept = plan.is_vmware_migration
        yield "MAC address", "Static" if is_kept else "Static, outside the hosts' dynamic ranges"
    if values.get("NoCheckpoints") and at_least(plan.oldest_version, "2016"):
        yield "Checkpoints", "Disabled"
    if action := values.get("StopAction"):
        yield "Automatic stop action and cluster offline action", STOP_ACTIONS.get(action, action)
    if values.get("OwnTime"):
        yield "Time synchronization with the host", "Disabled"


def _replicas(plan: Plan) -> tuple[Table, ...]:
    groups = script_values(plan).get("Replicas", ())
    if not groups:
        return ()
    is_workgroup = plan.directory.mode == "workgroup"
    ordered = [name for group in groups for name in group.get("KeepWriteOrder", ())]
    intervals = by_key((group["Seconds"], name) for group in groups for name in group["Names"])
    settings: list[Setting] = [
        ("Authentication", "Certificate on port 443" if is_workgroup else "Kerberos on port 80"),
        *(
            (f"Replicated every {duration(seconds / 60)}", names_text(natural_sorted(names)))
            for seconds, names in intervals.items()
        ),
        ("Write order preserved across disks", names_text(ordered)),
    ]
    return settings_table("Hyper-V Replica", [("", settings)])
