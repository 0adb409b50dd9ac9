"""Reads VMs and their cluster settings from a cluster report into the plan."""

import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from planner.core.formatting import join_names
from planner.core.host_devices import local_disk_device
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
    **{each: each for each in ("fixed", "dynamic", "differencing")},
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
    taken = {name.casefold() for own in names.values() for name in own}
    new = [(each, _new(reading, each, placement)) for n, each in seen.items() if n not in taken]
    members = {vm["name"]: names for vm, _, names in entries}
    kept = _merge_new_vms(reading, [(vm, now) for vm, now, _ in entries], new, placement)
    reading.plan["vms"] = list(kept)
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
    there = [name for name in names if name.casefold() in seen]
    lost = [
        n for n in names if n not in there and is_complete and n.casefold() not in placement.roles
    ]
    if len(lost) == len(names):
        yield vm, None, names
        return
    if not there:
        yield vm, vm, names
        return
    planned = planned_by_name(vm, there)
    actual = {name: _vm(reading, planned[name], seen[name.casefold()], placement) for name in there}
    states = as_row(vm, planned, actual)
    texts = {name: json.dumps(state, sort_keys=True) for name, state in states.items()}
    usual = Counter(texts.values()).most_common(1)[0][0]
    others = [name for name in there if texts[name] != usual]
    alike = [name for name in names if name not in others]
    common = next(states[name] for name in there if texts[name] == usual)
    count = {"count": len(alike) - len(lost)}
    yield (
        (vm | {"count": len(alike)}, common | count, alike)
        if others or lost
        else (vm, common, names)
    )
    for name in others:
        own = {"name": name, "count": 1}
        yield planned[name] | own, actual[name] | own, [name]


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
    gone = Counter(_shape(vm) for vm, now in entries if now is None)
    come = Counter(_shape(vm) for _, vm in new)
    renamed = set()
    for vm, now in entries:
        shape = _shape(vm)
        if now is not None:
            yield now
        elif gone[shape] == come[shape] == 1:
            seen = next(each for each, values in new if _shape(values) == shape)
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
        known = [node["name"] for node in reading.plan["nodes"]]
        here = [name for name in known if name.casefold() in owners]
        reading.put(vm, "owners", [] if len(here) in (0, len(known)) else here)
    vm["anti_affinity"] = placement.group_of(seen.name.casefold(), vm.get("anti_affinity"))


def _read_disks(reading: Reading, vm: Part, seen: SeenVm, placement: Placement) -> None:
    """Read a VM's disks, matching them to the plan by size and volume.

    They cannot be matched by name, because Windows does not name them.
    """
    drives = seen.values.rows("Get-VMHardDiskDrive")
    if drives is None:
        return
    disks: list[tuple[int, Part]] = []
    left, local = list(vm["disks"]), set[str]()
    if any(drive.integer("Checkpoints") for drive in drives):
        text = f"{seen.name} has a checkpoint."
        reading.remark(RemarkKind.NORMAL, f"vms/{vm['name']}", f"checkpoint of {seen.name}", text)
    read = [_disk(reading, seen, drive, placement, local) for drive in drives]
    # Assign the best matches first, so that a disk that moved does not take another disk's entry.
    pairs = sorted(
        (
            (_likeness(disk, here), -reported_index, -index)
            for reported_index, here in enumerate(read)
            for index, disk in enumerate(left)
        ),
        reverse=True,
    )
    chosen: dict[int, int] = {}
    for _, reported_index, index in pairs:
        if -reported_index not in chosen and -index not in chosen.values():
            chosen[-reported_index] = -index
    for reported_index, here in enumerate(read):
        if reported_index in chosen:
            planned = left[chosen[reported_index]]
            known = {
                key: value for key, value in here.items() if value is not None or key == "volume"
            }
            if planned.get("size_gib") and not here.get("size_gib"):
                known.pop("size_gib", None)
            disks.append((chosen[reported_index], planned | known | {"name": planned["name"]}))
        else:
            name = free_name(here["name"], [disk for _, disk in disks])
            disks.append((len(left) + reported_index, here | {"name": name}))
    reading.counts[reading.section] += len(disks)
    vm["disks"] = [disk for _, disk in sorted(disks, key=lambda each: each[0])]
    if local and not (
        vm.get("local_device")
        and reading.is_new is False
        and _names_drive(vm["local_device"], local)
    ):
        vm["local_device"] = local_disk_device(local, seen.answers.name)
    if local and reading.is_new and vm.get("highly_available"):
        paths = (drive.text("Path") or "" for drive in drives)
        folders = {each.rpartition("\\")[0] for each in paths if each[:2].upper() in local}
        text = f"{seen.name} has disks in {join_names(sorted(folders))} on {seen.answers.name}."
        advice = "Move them to cluster storage with Move-VMStorage."
        reading.remark(RemarkKind.FAULT, f"vms/{vm['name']}", "local disks", text, "", advice)


def _names_drive(text: str, drives: Iterable[str]) -> bool:
    return any(drive.casefold() in text.casefold() for drive in drives)


def _likeness(planned: Part, here: Part) -> int:
    same_size = planned.get("size_gib") == here.get("size_gib")
    return int(same_size) * 2 + int(planned.get("volume") == here["volume"])


def _disk(
    reading: Reading, seen: SeenVm, drive: Values, placement: Placement, local: set[str]
) -> Part:
    number, path = drive.integer("DiskNumber"), drive.text("Path") or ""
    if number is not None:
        volume, size = raw_disk(reading, seen.answers, number)
        return {
            "name": f"Disk {number}",
            "volume": volume,
            "size_gib": size,
            "format": "pass_through",
            "kind": None,
        }
    own = [
        reading.volumes.get(name.casefold())
        for name in placement.disks.get(seen.name.casefold(), ())
    ]
    volume = volume_of_path(reading, path)
    if path and volume is None and is_local(reading, path):
        if len(own) == 1:  # a cluster disk that fails over with its VM
            volume = own[0]
        elif not own:
            local.add(path[:2].upper())
    name = re.sub(r"\.a?vhd[xs]?$", "", path.rpartition("\\")[2], flags=re.IGNORECASE)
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
    left, nics = list(vm["nics"]), list[Part]()
    for number, adapter in enumerate(adapters, 1):
        name = adapter.text("Name")
        nic = find_by_name(left, name) or (
            left[0] if left and not _has_names(left, adapters) else None
        )
        if nic is None:
            nic = {
                "name": free_name(
                    f"NIC {number}" if name in (None, "Network Adapter") else name, nics
                )
            }
        else:
            left.remove(nic)
        nic = dict(nic)
        switch = adapter.text("SwitchName")
        known = reading.switches.get((switch or "").casefold())
        if "SwitchName" in adapter and (known or not switch):
            reading.counts[reading.section] += 1
            nic["virtual_switch"] = known
        reading.put(nic, "vlan", vlan_of(adapter))
        weight = adapter.integer("IovWeight")
        reading.put(nic, "sr_iov", None if weight is None else weight > 0)
        addresses = adapter.texts("IPAddresses")
        if nic.get("address") and addresses and nic["address"] not in addresses:
            reading.put(
                nic, "address", next((each for each in addresses if "." in each), addresses[0])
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
        for field_, name in (
            ("wwpn_a", "WorldWidePortNameSetA"),
            ("wwpn_b", "WorldWidePortNameSetB"),
        ):
            if hba.get(field_) or reading.is_new:
                reading.put(hba, field_, normalize_wwn(port.text(name) or "") or None)
        hbas.append(hba)
    vm["hbas"] = hbas


def _virtual_san(reading: Reading, name: str | None) -> str | None:
    san: Any = find_by_name(reading.plan["virtual_sans"], name)
    return san and str(san["name"])


def _read_compatibility(reading: Reading, seen: Iterable[SeenVm]) -> None:
    reading.section = "operation"
    found = {
        own.flag("CompatibilityForMigrationEnabled")
        for vm in seen
        if (own := vm.values.one("Get-VMProcessor")) is not None
    } - {None}
    if len(found) == 1:
        reading.put(reading.plan["live_migration"], "processor_compatibility", found.pop())
