"""Reads VMs and their cluster settings from a cluster report into the plan."""

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from planner.core.formatting import join_names
from planner.core.host_devices import local_disk_device
from planner.core.paths import path
from planner.importers.cluster_report.adapters import vlan_of
from planner.importers.cluster_report.disk_paths import is_local, raw_disk, volume_of_path
from planner.importers.cluster_report.guest_os import read_guest_os
from planner.importers.cluster_report.placement import (
    Placement,
    read_placement,
    update_dependencies,
    vm_names,
)
from planner.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
    gib,
)
from planner.importers.cluster_report.report import Answers, Values
from planner.importers.cluster_report.spread_vms import as_row, planned_by_name
from planner.schema.fields import normalize_wwn

PRIORITIES = {3000: "high", 2000: "medium", 1000: "low", 0: "no_auto_start"}
FORMATS: dict[str | int, str] = {
    2: "vhd",
    3: "vhdx",
    4: "vhdx",
    "vhd": "vhd",
    "vhdx": "vhdx",
    "vhdset": "vhdx",
}
KINDS: dict[str | int, str] = {
    2: "fixed",
    3: "dynamic",
    4: "differencing",
    **{name: name for name in ("fixed", "dynamic", "differencing")},
}
NO_NAMES = "VMs were not compared because the report does not include VM names."


@dataclass(frozen=True, slots=True)
class SeenVm:
    """A VM found in a cluster report, with the command output of the node that it runs on."""

    answers: Answers
    values: Values

    @property
    def name(self) -> str:
        return self.values.text("Name") or "VM"


def read_vms(reading: Reading) -> None:
    reading.section = "vms"
    if not reading.report.has_vm_names and not reading.is_new:
        advice = "Run the script again without the -NoVMNames parameter."
        reading.remark(RemarkKind.UNREAD, "vms", "names", NO_NAMES, "", advice)
        return
    seen: dict[str, SeenVm] = {}
    for answers in reading.report.nodes:
        for values in answers.rows("Get-VM") or ():
            vm = SeenVm(answers, values)
            if vm.name.casefold() not in seen or values.flag("IsClustered"):
                seen[vm.name.casefold()] = vm
    placement = read_placement(reading)
    names = vm_names(reading.plan["vms"])
    entries = [
        entry
        for vm in reading.plan["vms"]
        for entry in _reconcile_entry(reading, vm, names[vm["name"]], seen, placement)
    ]
    reading.planned_vms = [vm for vm, _, _ in entries]
    planned_names = {name.casefold() for group in names.values() for name in group}
    new = [
        (seen_vm, _new(reading, seen_vm, placement))
        for name, seen_vm in seen.items()
        if name not in planned_names
    ]
    members = {vm["name"]: names for vm, _, names in entries}
    merged_vms = _merge_new_vms(
        reading, [(vm, actual_vm) for vm, actual_vm, _ in entries], new, placement
    )
    reading.plan["vms"] = list(merged_vms)
    update_dependencies(reading, placement, members)
    _read_compatibility(reading, seen.values())


Entry = tuple[Part, Part | None, list[str]]


def _reconcile_entry(
    reading: Reading,
    vm: Part,
    names: list[str],
    seen: Mapping[str, SeenVm],
    placement: Placement,
) -> Iterator[Entry]:
    """Compare the planned VM entry ``vm`` with the VMs found on the cluster, ``seen``.

    One entry can stand for several identical VMs, which ``names`` lists. Yield a (planned entry,
    actual entry, VM names) tuple for those that are still identical, and another for each VM that
    differs.

    The actual entry is None if all of the VMs were removed. A missing VM does not count as removed
    if it is still a cluster role or if some node's VMs could not be read.
    """
    is_complete = not reading.report.unreachable and all(
        answers.rows("Get-VM") is not None for answers in reading.report.nodes
    )
    present_names = [name for name in names if name.casefold() in seen]
    removed_names = [
        name
        for name in names
        if name not in present_names and is_complete and name.casefold() not in placement.roles
    ]
    if len(removed_names) == len(names):
        yield vm, None, names
        return
    if not present_names:
        yield vm, vm, names
        return
    planned = planned_by_name(vm, present_names)
    actual = {
        name: _vm(reading, planned[name], seen[name.casefold()], placement)
        for name in present_names
    }
    states = as_row(vm, planned, actual)
    texts = {name: json.dumps(state, sort_keys=True) for name, state in states.items()}
    common_text = Counter(texts.values()).most_common(1)[0][0]
    differing_names = [name for name in present_names if texts[name] != common_text]
    identical_names = [name for name in names if name not in differing_names]
    common = next(states[name] for name in present_names if texts[name] == common_text)
    count = {"count": len(identical_names) - len(removed_names)}
    yield (
        (vm | {"count": len(identical_names)}, common | count, identical_names)
        if differing_names or removed_names
        else (vm, common, names)
    )
    for name in differing_names:
        single_vm = {"name": name, "count": 1}
        yield planned[name] | single_vm, actual[name] | single_vm, [name]


def _new(reading: Reading, seen: SeenVm, placement: Placement) -> Part:
    vm = {"name": seen.name, "count": 1, "disks": [], "nics": [], "hbas": []}
    return _vm(reading, vm, seen, placement)


def _merge_new_vms(
    reading: Reading,
    entries: list[tuple[Part, Part | None]],
    new: list[tuple[SeenVm, Part]],
    placement: Placement,
) -> Iterator[Part]:
    """Yield the plan's VM entries that still exist on the cluster, followed by the new VMs.

    ``entries`` holds (planned, actual) pairs, where the actual entry is None for a missing VM.
    ``new`` pairs each unplanned VM with its plan entry. If exactly one missing VM and exactly one
    new VM have the same configuration, they count as one VM that was renamed.
    """
    missing_counts = Counter(_shape(vm) for vm, actual_vm in entries if actual_vm is None)
    new_counts = Counter(_shape(vm) for _, vm in new)
    renamed = set()
    for vm, actual_vm in entries:
        shape = _shape(vm)
        if actual_vm is not None:
            yield actual_vm
        elif missing_counts[shape] == new_counts[shape] == 1:
            seen = next(seen_vm for seen_vm, values in new if _shape(values) == shape)
            renamed.add(seen.name)
            yield _vm(reading, vm | {"name": seen.name}, seen, placement)
    yield from (vm for seen, vm in new if seen.name not in renamed)


def _shape(vm: Part) -> tuple[Any, ...]:
    """Return the values by which a VM entry is recognized after it has been renamed.

    These are its count, vCPUs, memory, generation and disk sizes.
    """
    sizes = sorted(disk.get("size_gib") or 0 for disk in vm["disks"])
    return vm.get("count"), vm.get("vcpus"), vm.get("memory_gib"), vm.get("generation"), *sizes


def _vm(reading: Reading, vm: Part, seen: SeenVm, placement: Placement) -> Part:
    """Return a copy of the plan's VM entry ``vm``, updated from the reported VM ``seen``."""
    vm, values = dict(vm), seen.values
    group = placement.roles.get(seen.name.casefold())
    reading.put(vm, "vcpus", values.integer("ProcessorCount"))
    reading.put(vm, "memory_gib", gib(values.number("MemoryStartup")))
    is_dynamic = values.flag("DynamicMemoryEnabled")
    if is_dynamic:
        limits = {
            "minimum_gib": gib(values.number("MemoryMinimum")),
            "maximum_gib": gib(values.number("MemoryMaximum")),
        }
        planned = vm.get("dynamic_memory") or {}
        vm["dynamic_memory"] = {
            key: value
            for key, value in limits.items()
            if planned.get(key) is not None or not planned
        } or limits
    elif is_dynamic is False:
        vm["dynamic_memory"] = None
    reading.put(vm, "generation", values.integer("Generation"))
    if reading.cluster.rows("Get-ClusterGroup") is not None:
        reading.put(vm, "highly_available", group is not None)
    security = values.one("Get-VMSecurity")
    has_tpm = security and security.flag("TpmEnabled")
    if has_tpm or vm.get("virtual_tpm") is not None:
        reading.put(vm, "virtual_tpm", has_tpm)
    if group is not None:
        _read_group(reading, vm, seen, group, placement)
    read_guest_os(reading, vm, values)
    _read_disks(reading, vm, seen, placement)
    _read_nics(reading, vm, seen)
    _read_hbas(reading, vm, seen)
    return vm


def _read_group(
    reading: Reading, vm: Part, seen: SeenVm, group: Values, placement: Placement
) -> None:
    level = group.integer("Priority")
    priority = None if level is None else PRIORITIES.get(level)
    reading.put(vm, "priority", priority)
    if "PossibleOwners" in group:
        owners = {name.casefold() for name in group.texts("PossibleOwners")}
        node_names = [node["name"] for node in reading.plan["nodes"]]
        owner_names = [name for name in node_names if name.casefold() in owners]
        reading.put(vm, "owners", [] if len(owner_names) in (0, len(node_names)) else owner_names)
    vm["anti_affinity"] = placement.group_of(seen.name.casefold(), vm.get("anti_affinity"))


def _read_disks(reading: Reading, vm: Part, seen: SeenVm, placement: Placement) -> None:
    """Read a VM's disks, matching them to the plan by size and volume.

    They cannot be matched by name, because Windows does not name them.
    """
    drives = seen.values.rows("Get-VMHardDiskDrive")
    if drives is None:
        return
    disks: list[tuple[int, Part]] = []
    planned_disks, local_drives = list(vm["disks"]), set[str]()
    if any(drive.integer("Checkpoints") for drive in drives):
        text = f"{seen.name} has a checkpoint."
        reading.remark(
            RemarkKind.NORMAL, path("vms", vm["name"]), f"checkpoint of {seen.name}", text
        )
    reported_disks = [_disk(reading, seen, drive, placement, local_drives) for drive in drives]
    # Assign the best matches first, so that a disk that moved does not take another disk's entry.
    pairs = sorted(
        (
            (_likeness(disk, reported), -reported_index, -index)
            for reported_index, reported in enumerate(reported_disks)
            for index, disk in enumerate(planned_disks)
        ),
        reverse=True,
    )
    matches: dict[int, int] = {}
    for _, reported_index, index in pairs:
        if -reported_index not in matches and -index not in matches.values():
            matches[-reported_index] = -index
    for reported_index, reported in enumerate(reported_disks):
        if reported_index in matches:
            planned = planned_disks[matches[reported_index]]
            values = {
                key: value
                for key, value in reported.items()
                if value is not None or key == "volume"
            }
            if planned.get("size_gib") and not reported.get("size_gib"):
                values.pop("size_gib", None)
            disks.append((matches[reported_index], planned | values | {"name": planned["name"]}))
        else:
            name = free_name(reported["name"], [disk for _, disk in disks])
            disks.append((len(planned_disks) + reported_index, reported | {"name": name}))
    reading.counts[reading.section] += len(disks)
    vm["disks"] = [disk for _, disk in sorted(disks, key=lambda pair: pair[0])]
    if local_drives and not (
        vm.get("local_device")
        and reading.is_new is False
        and _names_drive(vm["local_device"], local_drives)
    ):
        vm["local_device"] = local_disk_device(local_drives, seen.answers.name)
    if local_drives and reading.is_new and vm.get("highly_available"):
        paths = (drive.text("Path") or "" for drive in drives)
        folders = {
            file_path.rpartition("\\")[0]
            for file_path in paths
            if file_path[:2].upper() in local_drives
        }
        text = f"{seen.name} has disks in {join_names(sorted(folders))} on {seen.answers.name}."
        advice = "Move them to cluster storage with Move-VMStorage."
        reading.remark(RemarkKind.FAULT, path("vms", vm["name"]), "local disks", text, "", advice)


def _names_drive(text: str, drives: Iterable[str]) -> bool:
    return any(drive.casefold() in text.casefold() for drive in drives)


def _likeness(planned: Part, reported: Part) -> int:
    same_size = planned.get("size_gib") == reported.get("size_gib")
    return int(same_size) * 2 + int(planned.get("volume") == reported["volume"])


def _disk(
    reading: Reading, seen: SeenVm, drive: Values, placement: Placement, local_drives: set[str]
) -> Part:
    number, file_path = drive.integer("DiskNumber"), drive.text("Path") or ""
    if number is not None:
        volume, size = raw_disk(reading, seen.answers, number)
        return {
            "name": f"Disk {number}",
            "volume": volume,
            "size_gib": size,
            "format": "pass_through",
            "kind": None,
        }
    role_volumes = [
        reading.volumes.get(name.casefold())
        for name in placement.disks.get(seen.name.casefold(), ())
    ]
    volume = volume_of_path(reading, file_path)
    if file_path and volume is None and is_local(reading, file_path):
        if len(role_volumes) == 1:  # a cluster disk that fails over with its VM
            volume = role_volumes[0]
        elif not role_volumes:
            local_drives.add(file_path[:2].upper())
    name = re.sub(r"\.a?vhd[xs]?$", "", file_path.rpartition("\\")[2], flags=re.IGNORECASE)
    return {
        "name": name or "Disk",
        "volume": volume,
        "size_gib": gib(drive.number("Size")),
        "format": drive.choice("VhdFormat", FORMATS),
        "kind": drive.choice("VhdType", KINDS),
    }


def _read_nics(reading: Reading, vm: Part, seen: SeenVm) -> None:
    """Read a VM's virtual NICs, matching them to the plan by name or else by order."""
    adapters = seen.values.rows("Get-VMNetworkAdapter")
    if adapters is None:
        return
    unmatched_nics, nics = list(vm["nics"]), list[Part]()
    for number, adapter in enumerate(adapters, 1):
        name = adapter.text("Name")
        nic = find_by_name(unmatched_nics, name) or (
            unmatched_nics[0]
            if unmatched_nics and not _has_names(unmatched_nics, adapters)
            else None
        )
        if nic is None:
            nic = {
                "name": free_name(
                    f"NIC {number}" if name in (None, "Network Adapter") else name, nics
                )
            }
        else:
            unmatched_nics.remove(nic)
        nic = dict(nic)
        switch = adapter.text("SwitchName")
        planned_switch = reading.switches.get((switch or "").casefold())
        if "SwitchName" in adapter and (planned_switch or not switch):
            reading.counts[reading.section] += 1
            nic["virtual_switch"] = planned_switch
        reading.put(nic, "vlan", vlan_of(adapter))
        weight = adapter.integer("IovWeight")
        reading.put(nic, "sr_iov", None if weight is None else weight > 0)
        addresses = adapter.texts("IPAddresses")
        if nic.get("address") and addresses and nic["address"] not in addresses:
            reading.put(
                nic,
                "address",
                next((address for address in addresses if "." in address), addresses[0]),
            )
        nics.append(nic)
    vm["nics"] = nics


def _has_names(planned: list[Part], adapters: Iterable[Values]) -> bool:
    """Return whether any of a VM's reported ``adapters`` is named like one of its planned NICs.

    If so, the NICs can be matched by name, and adapters with other names count as new.
    """
    names = {(adapter.text("Name") or "").casefold() for adapter in adapters}
    return any(nic["name"].casefold() in names for nic in planned)


def _read_hbas(reading: Reading, vm: Part, seen: SeenVm) -> None:
    ports = seen.values.rows("Get-VMFibreChannelHba")
    if ports is None or (not ports and not vm["hbas"]):
        return
    hbas = []
    for index, port in enumerate(ports):
        hba = dict(vm["hbas"][index]) if index < len(vm["hbas"]) else {"name": f"HBA {index + 1}"}
        reading.put(hba, "virtual_san", _virtual_san(reading, port.text("SanName")))
        for field, name in (
            ("wwpn_a", "WorldWidePortNameSetA"),
            ("wwpn_b", "WorldWidePortNameSetB"),
        ):
            if hba.get(field) or reading.is_new:
                reading.put(hba, field, normalize_wwn(port.text(name) or "") or None)
        hbas.append(hba)
    vm["hbas"] = hbas


def _virtual_san(reading: Reading, name: str | None) -> str | None:
    san: Any = find_by_name(reading.plan["virtual_sans"], name)
    return san and str(san["name"])


def _read_compatibility(reading: Reading, seen: Iterable[SeenVm]) -> None:
    reading.section = "operation"
    settings = {
        processor.flag("CompatibilityForMigrationEnabled")
        for vm in seen
        if (processor := vm.values.one("Get-VMProcessor")) is not None
    } - {None}
    if len(settings) == 1:
        reading.put(reading.plan["live_migration"], "processor_compatibility", settings.pop())
