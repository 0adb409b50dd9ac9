"""Recognizes the disks that several VMs share, and counts each with only one of them."""

import re
from collections import defaultdict
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import replace

from planner.engine.core.text.formatting import join_names
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.importers.vms.list_layout import DISK_FILE
from planner.engine.importers.vms.sheet_roles import Document

# A cluster volume, or a VMware datastore whose name does not suggest a host's own disks
CLUSTER_PATH = re.compile(r"[a-z]:\\clusterstorage\\|\[(?!datastore1\b|[^\]]*local)")
LOCAL_PATH = re.compile(r"[a-z]:\\|\[|/")


def file_key(path: str, site: str, cluster: str, host: str) -> str:
    """Return what identifies a disk's file, or "" if equal paths could be different files."""
    path = path.casefold()
    if not DISK_FILE.fullmatch(path):
        return ""
    if path.startswith("\\\\"):
        return path
    if CLUSTER_PATH.match(path):
        return f"{site}/{cluster}/{path}".casefold()
    if LOCAL_PATH.match(path) and (host or path.endswith(".vhds")):
        return f"{site}/{host}/{path}".casefold()
    return ""


def mark_shared_disks(vms: Sequence[Document]) -> None:
    """Set ``shared`` for each VHD Set, and for each disk whose ``file`` several VMs have."""
    names_by_file: defaultdict[str, set[str]] = defaultdict(set)
    for vm in vms:
        for disk in vm.get("disks", ()):
            if disk.get("file") and not (vm.get("left_out") or vm.get("set_aside")):
                names_by_file[disk["file"]].add(vm["name"].casefold())
    for vm in vms:
        for disk in vm.get("disks", ()):
            file = disk.get("file", "")
            if len(names_by_file[file]) > 1 or file.endswith(".vhds"):
                disk["shared"] = file


def with_known_sharing(vm: SourceVm, shared_files: Container[str]) -> SourceVm:
    """Mark the disks that an earlier import has found to be shared."""
    if not any(disk.file in shared_files for disk in vm.disks):
        return vm
    disks = (
        replace(disk, shared=disk.file) if disk.file in shared_files else disk for disk in vm.disks
    )
    return replace(vm, disks=tuple(disks))


def holders_among(vms: Iterable[SourceVm]) -> dict[str, SourceVm]:
    """Return the VM that each shared disk counts with, regardless of the order of the rows."""
    holders: dict[str, SourceVm] = {}
    for vm in sorted((vm for vm in vms if vm.shared_files), key=lambda vm: (vm.name, vm.key)):
        for file in vm.shared_files:
            holders.setdefault(file, vm)
    return holders


def without_disks_of_others(vm: SourceVm, holders: Mapping[str, SourceVm]) -> SourceVm:
    """Return a VM without the shared disks that count with another VM."""
    files = tuple(file for file in vm.shared_files if holders.get(file, vm) is not vm)
    if not files:
        return vm
    own = replace(vm, disks=tuple(disk for disk in vm.disks if disk.shared not in files))
    used_gib = vm.used_gib
    if used_gib is not None:  # The figure includes those disks, which may not be full.
        rest_gib = used_gib - (vm.disk_gib - own.disk_gib)
        used_gib = round(rest_gib, 1) if rest_gib > 0 else min(used_gib, own.disk_gib)
    names = join_names(dict.fromkeys(holders[file].name for file in files))
    remark = f"The disk space that it shares is counted with {names}"
    return replace(own, attached_files=files, used_gib=used_gib, remarks=(*vm.remarks, remark))
