"""Issues that complicate migrating a VM from VMware to Hyper-V, and their remediations."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import StrEnum

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import at_least
from planner.engine.core.workload.guest_os import (
    NT4,
    WINDOWS_2000,
    WINDOWS_2003,
    WINDOWS_2012,
    XP,
    Numbers,
    parse_guest_os,
)
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.rules.checks.vms.guest_systems import supported_hosts
from planner.engine.rules.vm_limits import MAX_VHDX_GIB
from planner.engine.schema.fields import Version

LARGE_DISK_GIB = 2048
# Limits of generation 1 VMs, which is what BIOS VMs become (LIM-09, LIM-11, LIM-23).
MAX_VCPUS, MAX_MEMORY_GIB, MAX_BOOT_DISK_GIB = 64, 1024, 2048


class ObstacleLevel(StrEnum):
    """The severity of a migration issue, ordered from most to least severe."""

    BLOCKED = "blocked"  # must be resolved before the VM can migrate
    WORK_FIRST = "work_first"
    SPECIAL = "special"  # slow, or needs a special procedure
    ASK = "ask"


@dataclass(frozen=True, slots=True)
class Obstacle:
    level: ObstacleLevel
    title: str
    remedy: str


BLOCKED, WORK_FIRST, SPECIAL, ASK = ObstacleLevel
OBSTACLES = {
    "old_guest": Obstacle(
        BLOCKED,
        "Guest OS not supported by Hyper-V",
        "Upgrade or replace the guest OS, or keep the VM isolated on an existing host.",
    ),
    "generation_1_limits": Obstacle(
        BLOCKED,
        "BIOS-based VM exceeds generation 1 limits",
        "Convert the VM to UEFI before you migrate, or split it into smaller VMs.",
    ),
    "efi_with_32_bits": Obstacle(
        BLOCKED,
        "32-bit guest OS with UEFI firmware",
        "Rebuild the VM, because generation 2 VMs require a 64-bit guest OS.",
    ),
    "physical_raw_disk": Obstacle(
        BLOCKED,
        "Raw device mapping (physical mode)",
        "Present the LUN to the new cluster, or copy the data from within the guest.",
    ),
    "shared_disk": Obstacle(
        BLOCKED,
        "Disk shared by a guest cluster",
        "Use a VHD Set or application-level replication. Migrate all VMs of the guest cluster in "
        "the same wave.",
    ),
    "huge_disk": Obstacle(
        BLOCKED,
        "Disk larger than 64 TiB",
        "Split the disk, because a VHDX file cannot exceed 64 TiB.",
    ),
    "host_device": Obstacle(
        BLOCKED,
        "Host device attached to the VM",
        "Use Discrete Device Assignment or USB over the network, or keep the VM on its existing "
        "host.",
    ),
    "older_windows": Obstacle(
        WORK_FIRST,
        "Windows Server 2008, 2008 R2 or Windows 7",
        "Install the service pack and updates, and migrate the VM as generation 1. The VM "
        "Conversion extension cannot be used.",
    ),
    "not_windows": Obstacle(
        WORK_FIRST,
        "Linux or other non-Windows guest OS",
        "Confirm that Hyper-V supports the guest OS, and add the Hyper-V drivers to its boot "
        "image before you migrate.",
    ),
    "secure_boot": Obstacle(
        WORK_FIRST,
        "Secure Boot",
        "On the new VM, select the Secure Boot template for Windows or Linux to match the guest "
        "OS.",
    ),
    "virtual_raw_disk": Obstacle(
        WORK_FIRST,
        "Raw device mapping (virtual mode)",
        "Convert the mapping to a regular virtual disk before you migrate.",
    ),
    "independent_disk": Obstacle(
        WORK_FIRST,
        "Independent disk",
        "Change the disk mode, or copy the disk while the VM is powered off.",
    ),
    "ide_disk": Obstacle(
        WORK_FIRST,
        "IDE disk",
        "Attach the disk to a SCSI controller, because System Center VMM cannot convert IDE disks.",
    ),
    "snapshots": Obstacle(WORK_FIRST, "Snapshots", "Delete the snapshots before you migrate."),
    "consolidation_needed": Obstacle(
        WORK_FIRST, "Disk consolidation needed", "Consolidate the disks before you migrate."
    ),
    "no_change_tracking": Obstacle(
        WORK_FIRST,
        "Changed Block Tracking disabled",
        "Enable Changed Block Tracking and restart the VM. Otherwise, all data must be copied "
        "while the VM is powered off.",
    ),
    "fault_tolerance": Obstacle(
        WORK_FIRST,
        "Fault Tolerance",
        "Turn off Fault Tolerance. Hyper-V has no equivalent feature, so use a replica or "
        "application-level high availability instead.",
    ),
    "vsan": Obstacle(
        WORK_FIRST,
        "Disks on vSAN",
        "Move the disks to a VMFS datastore first, or use a method other than System Center VMM "
        "and the VM Conversion extension.",
    ),
    "static_mac": Obstacle(
        WORK_FIRST,
        "Static MAC address",
        "Keep the same MAC address, because a software license may be tied to it.",
    ),
    "physical": Obstacle(
        SPECIAL,
        "Physical server",
        "Back up the whole server with an agent, and restore it to a new VM. Then remove the "
        "hardware-specific drivers and tools.",
    ),
    "large_disk": Obstacle(
        SPECIAL,
        "Disk larger than 2 TiB",
        "Run a test migration first, or copy the data from within the guest.",
    ),
    "large_partition": Obstacle(
        SPECIAL,
        "Partition larger than 2 TiB",
        "Run a test migration first, or copy the data from within the guest.",
    ),
    "tools_not_running": Obstacle(
        SPECIAL, "VMware Tools not running", "Repair VMware Tools, or shut down the VM manually."
    ),
    "not_connected": Obstacle(
        ASK,
        "Not connected to vCenter",
        "The exported data for this VM is unreliable. Repair the VM, and then export the "
        "inventory again.",
    ),
    "powered_off": Obstacle(ASK, "Powered off", "Archive or delete the VM, or migrate it last."),
    "unknown_guest": Obstacle(
        ASK,
        "Unknown guest OS",
        "Ask the client which guest OS the VM runs, or include the guest OS in the inventory file.",
    ),
}
# Guest operating systems that no current Hyper-V version supports, by kernel version.
OLD_GUESTS: dict[Numbers, str] = {NT4: "nt", WINDOWS_2000: "2000", XP: "xp", WINDOWS_2003: "2003"}
NO_LONGER_SUPPORTED = {
    "nt": "Windows NT, 95, 98 or ME",
    "2000": "Windows 2000",
    "xp": "Windows XP",
    "2003": "Windows Server 2003",
}


def obstacles_of(vm: SourceVm, host: Version = "2025") -> tuple[str, ...]:
    """Return the ``OBSTACLES`` keys of the issues that complicate migrating a VM, worst first.

    ``host`` is the Windows Server version of the target Hyper-V hosts.
    """
    keys = dict.fromkeys((*vm.traits, *_guest_obstacles(vm, host), *_size_obstacles(vm)))
    levels = [*ObstacleLevel]
    return tuple(sorted(keys, key=lambda key: levels.index(OBSTACLES[key].level)))


def count_remediations(vm: SourceVm) -> int:
    """Count a VM's migration issues that take work, rather than only an answer."""
    return sum(OBSTACLES[key].level is not ASK for key in obstacles_of(vm))


@dataclass(frozen=True, slots=True)
class FoundObstacle:
    """A migration issue together with the VMs that it affects.

    ``off`` is how many of these VMs are powered off. ``slug`` identifies the issue, and differs for
    each unsupported guest OS.
    """

    slug: str
    title: str
    obstacle: Obstacle
    vms: int
    off: int
    names: tuple[str, ...]


def summarize_obstacles(
    vms: Iterable[SourceVm], host: Version = "2025"
) -> tuple[FoundObstacle, ...]:
    """Group the VMs by migration issue, listing the most severe and most frequent issues first."""
    vms_by_obstacle = by_key((_slug(key, vm), vm) for vm in vms for key in obstacles_of(vm, host))
    rows = []
    for slug, affected_vms in vms_by_obstacle.items():
        key, _, guest = slug.partition("-")
        obstacle = OBSTACLES[key]
        off = sum(vm.count for vm in affected_vms if vm.power == "off")
        rows.append(
            FoundObstacle(
                slug=slug,
                title=NO_LONGER_SUPPORTED.get(guest, obstacle.title),
                obstacle=obstacle,
                vms=sum(vm.count for vm in affected_vms),
                off=off,
                names=tuple(vm.name for vm in affected_vms),
            )
        )
    levels = [*ObstacleLevel]
    return tuple(sorted(rows, key=lambda row: (levels.index(row.obstacle.level), -row.vms)))


def _slug(key: str, vm: SourceVm) -> str:
    """Return the issue's key, followed by the OS for an unsupported guest: ``old_guest-xp``."""
    if key != "old_guest":
        return key
    guest = OLD_GUESTS.get(parse_guest_os(vm.guest_os).version, "")
    return f"{key}-{guest}" if guest else key


def _guest_obstacles(vm: SourceVm, host: Version) -> Iterator[str]:
    if vm.power == "off":
        yield "powered_off"
    guest = parse_guest_os(vm.guest_os)
    if not vm.guest_os:
        yield "unknown_guest"
    elif not guest.is_windows:
        yield "not_windows"
    elif guest.version:
        _, newest_host = supported_hosts(guest) or (None, None)
        if newest_host is None or not at_least(newest_host, host):
            yield "old_guest"
        elif guest.is_before(WINDOWS_2012):
            yield "older_windows"


def _size_obstacles(vm: SourceVm) -> Iterator[str]:
    sizes = [disk.size_gib or 0 for disk in vm.disks]
    largest = max(sizes, default=0)
    if largest > MAX_VHDX_GIB:
        yield "huge_disk"
    elif largest > LARGE_DISK_GIB:
        yield "large_disk"
    boot_disk_gib = sizes[0] if sizes else 0
    if vm.generation == 1 and (
        (vm.vcpus or 0) > MAX_VCPUS
        or (vm.memory_gib or 0) > MAX_MEMORY_GIB
        or boot_disk_gib > MAX_BOOT_DISK_GIB
    ):
        yield "generation_1_limits"
