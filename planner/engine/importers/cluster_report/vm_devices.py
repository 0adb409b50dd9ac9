"""Reads a VM's disks, NICs and HBAs from a cluster report into the plan."""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from planner.engine.core.paths import path
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.host_devices import local_disk_device
from planner.engine.importers.cluster_report.adapters import vlan_of
from planner.engine.importers.cluster_report.disk_paths import is_local, raw_disk, volume_of_path
from planner.engine.importers.cluster_report.placement import (
    Placement,
)
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    find_by_name,
    free_name,
    gib,
)
from planner.engine.importers.cluster_report.report import Answers, Values
from planner.engine.importers.vms.shared_disks import file_key
from planner.engine.schema.fields import normalize_wwn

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
    "fixed": "fixed",
    "dynamic": "dynamic",
    "differencing": "differencing",
}


@dataclass(frozen=True, slots=True)
class ReportedVm:
    """A VM found in a cluster report, with the command output of the node that it runs on."""

    answers: Answers
    values: Values

    @property
    def name(self) -> str:
        return self.values.text("Name") or "VM"


def vms_by_file(vms: Iterable[ReportedVm]) -> dict[str, set[str]]:
    """Return the names of the VMs that use each disk file."""
    names: dict[str, set[str]] = {}
    for vm in vms:
        for drive in vm.values.rows("Get-VMHardDiskDrive") or ():
            if key := file_key(drive.text("Path") or "", "", "", vm.answers.name):
                names.setdefault(key, set()).add(vm.name)
    return names


def read_vm_disks(reading: Reading, vm: Part, reported: ReportedVm, placement: Placement) -> None:
    drives = reported.values.rows("Get-VMHardDiskDrive")
    if drives is None:
        return
    if any(drive.integer("Checkpoints") for drive in drives):
        text = f"{reported.name} has a checkpoint."
        reading.remark(
            RemarkKind.NORMAL, path("vms", vm["name"]), f"checkpoint of {reported.name}", text
        )
    cluster_disks = placement.disks.get(reported.name.casefold(), [])  # in the VM's own role
    local_drives: set[str] = set()
    disks = []
    for drive in drives:
        number = drive.integer("DiskNumber")
        if number is not None:
            disks.append(_pass_through_disk(reading, reported, number))
            continue
        file_path = drive.text("Path") or ""
        if not _counts_with(reading, vm, reported, file_path) and len(vm["disks"]) < len(drives):
            continue  # A plan that lists a shared disk with each of its VMs keeps doing so.
        volume = volume_of_path(reading, file_path)
        if file_path and is_local(file_path):
            if len(cluster_disks) == 1:  # The drive letter is that of the VM's cluster disk.
                volume = reading.volumes.get(cluster_disks[0].casefold())
            elif not cluster_disks:
                local_drives.add(file_path[:2].upper())
        disks.append(_virtual_disk(drive, file_path, volume))
    reading.counts[reading.section] += len(disks)
    vm["disks"] = _merge_disks(vm["disks"], disks)
    if local_drives:
        _record_local_disks(reading, vm, reported, local_drives)


def _counts_with(reading: Reading, vm: Part, reported: ReportedVm, file_path: str) -> bool:
    """Record whether a disk is shared, and return whether this VM is the first that uses it."""
    key = file_key(file_path, "", "", reported.answers.name)
    names = reading.vms_by_file.get(key, {reported.name})
    if reading.is_new and (len(names) > 1 or file_path.casefold().endswith(".vhds")):
        vm["shares_disks"] = True
    return reported.name == min(names)


def _merge_disks(planned_disks: list[Part], reported_disks: list[Part]) -> list[Part]:
    """Return the reported disks with their planned names and order, and any new disks last."""
    matches = _match_disks(planned_disks, reported_disks)
    disk_by_position: dict[int, Part] = {}
    for index, disk in enumerate(reported_disks):
        if index in matches:
            position = matches[index]
            disk_by_position[position] = _updated_disk(planned_disks[position], disk)
        else:
            name = free_name(disk["name"], disk_by_position.values())
            disk_by_position[len(planned_disks) + index] = disk | {"name": name}
    return [disk_by_position[position] for position in sorted(disk_by_position)]


def _match_disks(planned_disks: list[Part], reported_disks: list[Part]) -> dict[int, int]:
    """Map the indexes of reported disks to those of planned disks, by size and then by volume.

    They cannot be matched by name, because Windows does not name them. The best matches are
    assigned first, so that a disk that moved does not take another disk's entry.
    """
    candidates = []
    for reported_index, reported in enumerate(reported_disks):
        for planned_index, planned in enumerate(planned_disks):
            size_differs = planned.get("size_gib") != reported["size_gib"]
            volume_differs = planned.get("volume") != reported["volume"]
            candidates.append((size_differs, volume_differs, reported_index, planned_index))
    matches: dict[int, int] = {}
    for _, _, reported_index, planned_index in sorted(candidates):
        if reported_index not in matches and planned_index not in matches.values():
            matches[reported_index] = planned_index
    return matches


def _updated_disk(planned: Part, reported: Part) -> Part:
    """Overlay a planned disk with the values that were read. Only its volume can become unset."""
    values = {key: value for key, value in reported.items() if value is not None}
    if planned.get("size_gib") and not reported["size_gib"]:
        values.pop("size_gib", None)
    return planned | values | {"name": planned["name"], "volume": reported["volume"]}


def _record_local_disks(
    reading: Reading, vm: Part, reported: ReportedVm, local_drives: set[str]
) -> None:
    """Record that a VM has disks on its node's ``local_drives``, such as "D:"."""
    node_name = reported.answers.name
    planned_device = (vm.get("local_device") or "").casefold()
    is_planned = any(drive.casefold() in planned_device for drive in local_drives)
    if reading.is_new or not is_planned:
        vm["local_device"] = local_disk_device(local_drives, node_name)
    if reading.is_new and vm.get("highly_available"):
        drives = reported.values.rows("Get-VMHardDiskDrive") or ()
        files = [drive.text("Path") or "" for drive in drives]
        folders = {file.rpartition("\\")[0] for file in files if file[:2].upper() in local_drives}
        text = f"{reported.name} has disks in {join_names(sorted(folders))} on {node_name}."
        advice = "Move them to cluster storage with Move-VMStorage."
        reading.remark(
            RemarkKind.MISCONFIGURED, path("vms", vm["name"]), "local disks", text, advice=advice
        )


def _pass_through_disk(reading: Reading, reported: ReportedVm, number: int) -> Part:
    volume, size = raw_disk(reading, reported.answers, number)
    return {
        "name": f"Disk {number}",
        "volume": volume,
        "size_gib": size,
        "format": "pass_through",
        "kind": None,
    }


def _virtual_disk(drive: Values, file_path: str, volume: str | None) -> Part:
    name = re.sub(r"\.a?vhd[xs]?$", "", file_path.rpartition("\\")[2], flags=re.IGNORECASE)
    return {
        "name": name or "Disk",
        "volume": volume,
        "size_gib": gib(drive.number("Size")),
        "format": drive.choice("VhdFormat", FORMATS),
        "kind": drive.choice("VhdType", KINDS),
    }


def read_vm_nics(reading: Reading, vm: Part, reported: ReportedVm) -> None:
    """Read a VM's virtual NICs, matching them to the plan by name or else by order."""
    adapters = reported.values.rows("Get-VMNetworkAdapter")
    if adapters is None:
        return
    unmatched_nics = list(vm["nics"])
    nics = list[Part]()
    for number, adapter in enumerate(adapters, 1):
        name = adapter.text("Name")
        nic = find_by_name(unmatched_nics, name)
        if nic is None and unmatched_nics and not _has_names(unmatched_nics, adapters):
            nic = unmatched_nics[0]
        if nic is None:
            if name in (None, "Network Adapter"):
                name = f"NIC {number}"
            nic = {"name": free_name(name, nics)}
        else:
            unmatched_nics.remove(nic)
        nics.append(_updated_nic(reading, nic, adapter))
    vm["nics"] = nics


def _updated_nic(reading: Reading, planned: Part, adapter: Values) -> Part:
    nic = dict(planned)
    switch_name = adapter.folded("SwitchName")
    is_disconnected = "SwitchName" in adapter and not switch_name
    switch = reading.switches.get(switch_name)
    if switch or is_disconnected:
        reading.count_value()
        nic["virtual_switch"] = switch
    reading.put(nic, "vlan", vlan_of(adapter))
    weight = adapter.integer("IovWeight")
    reading.put(nic, "sr_iov", None if weight is None else weight > 0)
    addresses = adapter.texts("IPAddresses")
    if nic.get("address") and addresses and nic["address"] not in addresses:
        ipv4_addresses = [address for address in addresses if "." in address]
        reading.put(nic, "address", (ipv4_addresses or addresses)[0])
    return nic


def _has_names(planned: list[Part], adapters: Iterable[Values]) -> bool:
    """Return whether any of a VM's reported ``adapters`` is named like one of its planned NICs.

    If so, the NICs can be matched by name, and adapters with other names count as new.
    """
    names = {adapter.folded("Name") for adapter in adapters}
    return any(nic["name"].casefold() in names for nic in planned)


def read_vm_hbas(reading: Reading, vm: Part, reported: ReportedVm) -> None:
    ports = reported.values.rows("Get-VMFibreChannelHba")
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
