"""Checks a VM against a method's limits, and finds an offline method if it exceeds them."""

import re

from planner.engine.core.workload.appliance_names import BACKUP
from planner.engine.core.workload.guest_os import WINDOWS_10, WINDOWS_2012_R2, parse_guest_os
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.schema.migration import Method
from planner.engine.vm_moves.choices import Platform
from planner.engine.vm_moves.methods import METHODS

BSD = re.compile(r"bsd|pfsense|opnsense|freenas|truenas core", re.IGNORECASE)
OTHER_SYSTEMS = re.compile(r"solaris|netware|mac ?os|os/2|\bsco\b|\bdos\b", re.IGNORECASE)
FROM_BACKUP = ("backup", "instant_recovery")
MAX_BIOS_DISKS_IN_VMM = 4


def method_for_vm(vm: SourceVm, wanted: Method, platform: Platform) -> tuple[Method, str]:
    """Return a method that can move a VM and, if it is not the wanted one, the reason."""
    unsupported = _unsupported(vm, wanted, platform)
    if not unsupported:
        return wanted, ""
    fallback: Method = "backup"
    if _unsupported(vm, fallback, platform):
        fallback = "hyper_v" if platform == "hyper_v" else "starwind"
    tool = "backup software such as Veeam" if wanted == "backup" else METHODS[wanted].title
    return fallback, f"{unsupported} cannot be migrated with {tool}."


def leaves_disks_unattached(vm: SourceVm, method: Method) -> bool:
    return method == "scvmm" and vm.generation == 1 and len(vm.disks) > MAX_BIOS_DISKS_IN_VMM


def _unsupported(vm: SourceVm, method: Method, platform: Platform) -> str:
    """Name what a method cannot move, such as "A VM on vSAN", or return ""."""
    if "physical" in vm.traits:
        return "A physical server" if method in ("hyper_v", "scvmm", "wac") else ""
    if method in ("scvmm", "wac") and "vsan" in vm.traits:
        return "A VM on vSAN"
    if method in FROM_BACKUP and BACKUP.search(vm.name):
        return "A VM that may be the backup server itself"
    lacks_snapshots = "shared_disk" in vm.traits or "physical_raw_disk" in vm.traits
    if method in ("instant_recovery", "wac") and lacks_snapshots:
        return "A shared or physical disk"
    is_converted = platform != "hyper_v"
    if is_converted and method in (*FROM_BACKUP, "wac") and BSD.search(vm.guest_os):
        return "A BSD guest"
    return _guest_unsupported_by_wac(vm.guest_os) if method == "wac" else ""


def _guest_unsupported_by_wac(guest_os: str) -> str:
    guest = parse_guest_os(guest_os)
    if guest.family == "windows_server" and guest.is_before(WINDOWS_2012_R2):
        return "A guest older than Windows Server 2012 R2"
    if guest.family == "windows" and guest.is_before(WINDOWS_10):
        return "A guest older than Windows 10"
    return "A guest other than Windows or Linux" if OTHER_SYSTEMS.search(guest_os) else ""
