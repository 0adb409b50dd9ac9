"""Rules about virtual disks: their format, size, type and volume."""

from collections.abc import Iterator
from itertools import filterfalse

from planner.engine.analysis.connections.storage_paths import paths_to
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, join_names, pluralize
from planner.engine.core.workload.vms import (
    MAX_VHD_GIB,
    Disk,
    clustered_vms,
    disks_by_format,
    disks_by_kind,
    disks_by_volume,
    disks_with_unusual_size,
    group_by_vm,
)
from planner.engine.rules.base import (
    Level,
    Problem,
    Unknown,
    rule,
    since,
    until,
    vm_subject,
    volume_subject,
)
from planner.engine.rules.checks.storage.multipath import ONE_PATH_AT_A_TIME
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import uses_block_storage
from planner.engine.rules.vm_limits import MAX_VHDX_GIB, generation_of
from planner.engine.schema import Vm, VmDisk, Volume

MANY_PASS_THROUGH = 8  # our own limit: the source only says that more disks take longer
MAX_GIB: dict[str | None, float] = {"vhd": MAX_VHD_GIB, "vhdx": MAX_VHDX_GIB}


def disk_subject(vm: Vm, disk: VmDisk) -> str:
    return path("vms", vm.name, "disks", disk.name)


def _disk_label(vm: Vm, disk: VmDisk) -> str:
    return f"Disk “{disk.name}” on {vm.name}"


@rule(
    Level.BLOCKER,
    title="Virtual disk too large for its format",
    why=(
        "The VHD format supports disks of up to 2,040 GiB, and the VHDX format supports disks of "
        "up to 64 TiB."
    ),
    remedy=(
        "Use the VHDX format (Windows Server 2012 or later), or split the data across multiple "
        "virtual disks."
    ),
    source=source("W-MAX"),
    more_sources=(source("T-JJ680093"),),
    source_note=(
        "Sources differ on the maximum VHD size. An early Microsoft page states a limit of 2,048 "
        "GiB."
    ),
    facts=("LIM-13", "LIM-14"),
)
def too_large(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each virtual disk that exceeds the maximum size of its format.

    On Windows Server 2008 R2, a disk without a format is treated as a VHD.
    """
    only_vhd = not at_least(plan.oldest_version, "2012")
    if not only_vhd:
        for vm, disk in disks_by_format(plan).get(None, ()):
            yield Unknown(disk_subject(vm, disk), "format")
    for vm, disk in disks_with_unusual_size(plan):
        if disk.size_gib is None:
            yield Unknown(disk_subject(vm, disk), "size_gib")
            continue
        disk_format = "vhd" if disk.format is None and only_vhd else disk.format
        max_gib = MAX_GIB.get(disk_format)
        if disk_format is not None and max_gib is not None and disk.size_gib > max_gib:
            disk_size = f"{_disk_label(vm, disk)} is {format_rounded(disk.size_gib)} GiB"
            message = (
                f"{disk_size}, but the {disk_format.upper()} format supports a maximum of "
                f"{format_rounded(max_gib)} GiB."
            )
            yield Problem(disk_subject(vm, disk), message)


@rule(
    until("2008r2", Level.BLOCKER),
    title="VHDX requires Windows Server 2012 or later",
    why="Windows Server 2008 R2 supports only the VHD format, so the VM cannot use a VHDX file.",
    remedy="Set the virtual disk's “Format” to “VHD”.",
    source=source("W-HVSTOPERF"),
    facts=("LIM-14",),
)
def vhdx_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm, disk in disks_by_format(plan).get("vhdx", ()):
        message = f"{_disk_label(vm, disk)} is a VHDX, which requires Windows Server 2012 or later."
        yield Problem(disk_subject(vm, disk), message, plan.oldest_version)


@rule(
    Level.BLOCKER,
    title="VHD on a generation 2 VM",
    why="Generation 2 VMs support only the VHDX format, so the VM cannot use a VHD file.",
    remedy="Convert the disk to VHDX, or use a generation 1 VM.",
    source=source("PRACTICE"),
)
def vhd_on_generation_2(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VHD that is attached to a generation 2 VM.

    Another rule reports an open question if the generation is not set.
    """
    for vm, disk in disks_by_format(plan).get("vhd", ()):
        if generation_of(plan, vm) == 2:
            message = f"{_disk_label(vm, disk)} is a VHD, which generation 2 VMs do not support."
            yield Problem(disk_subject(vm, disk), message)


@rule(
    since("2012", Level.RISK),
    title="Dynamically expanding VHD",
    why="A dynamically expanding VHD can become inconsistent after a power failure.",
    remedy="Convert the virtual disk to VHDX or to a fixed-size VHD.",
    source=source("W-BPA-VHD"),
    facts=("VM-11",),
    origin="bpa",
)
def growing_vhd(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm, disks in group_by_vm(filter(_is_dynamic, disks_by_format(plan).get("vhd", ()))):
        names = join_names(disk.name for disk in disks)
        yield Problem(
            vm_subject(vm),
            f"{vm.name} has {pluralize(len(disks), 'dynamically expanding VHD')} ({names}).",
        )


def _is_dynamic(vm_and_disk: Disk) -> bool:
    _, disk = vm_and_disk
    return disk.kind == "dynamic"


@rule(
    since("2012", Level.ADVICE),
    title="Virtual disk uses the older VHD format",
    why=(
        "VHDX supports larger disks, aligns with 4K sectors and is more resilient to power "
        "failures than VHD."
    ),
    remedy="Convert the disk to VHDX while the VM is off.",
    source=source("W-HVSTOPERF"),
    facts=("VM-11",),
)
def old_format(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM that uses VHD instead of VHDX on Windows Server 2012 or later.

    Dynamically expanding VHDs have their own rule.
    """
    for vm, old in group_by_vm(filterfalse(_is_dynamic, disks_by_format(plan).get("vhd", ()))):
        names = join_names(disk.name for disk in old)
        yield Problem(
            vm_subject(vm),
            f"{vm.name} has {pluralize(len(old), 'virtual disk')} in the older VHD format "
            f"({names}).",
        )


@rule(
    Level.BLOCKER,
    title="Virtual disk not on cluster storage",
    why=(
        "The hosts cannot store virtual disk files on a pass-through disk, and a highly available "
        "VM can fail over only to a node that can access its virtual disks."
    ),
    remedy="Store each virtual disk on a Cluster Shared Volume.",
    source=source("DERIVED"),
    more_sources=(source("W-HVNET"), source("W-CSV")),
    source_note=(
        "The pages require shared storage for highly available VMs but do not discuss pass-through "
        "disks."
    ),
    facts=("VM-09",),
    tests=("HV-12",),
)
def not_on_cluster_storage(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VHD or VHDX of a highly available VM that is placed on a pass-through LUN.

    Report an open question if such a VM has no disks, or if a disk's volume is not set.
    """
    for vm in clustered_vms(plan):
        if not vm.disks:
            yield Unknown(vm_subject(vm), "disks")
    for vm, disk in disks_by_volume(plan).get(None, ()):
        if vm.highly_available:
            yield Unknown(disk_subject(vm, disk), "volume")
    for volume in plan.storage.volumes:
        if volume.purpose == "pass_through":
            for vm, disk in _disks_on_volume(plan, volume):
                if vm.highly_available and disk.format in ("vhd", "vhdx"):
                    location = (
                        f"it is stored on the volume “{disk.volume}”, which is a pass-through disk"
                    )
                    message = f"{_disk_label(vm, disk)} is a virtual disk file, but {location}."
                    yield Problem(disk_subject(vm, disk), message)


def _disks_on_volume(plan: Plan, volume: Volume) -> list[Disk]:
    """Return (VM, disk) for each virtual disk on the volume."""
    return disks_by_volume(plan).get(volume.name.casefold(), [])


@rule(
    Level.BLOCKER,
    title="Pass-through disk on a CSV",
    why=(
        "A pass-through disk dedicates an entire LUN to one VM, so a CSV cannot be used as a "
        "pass-through disk."
    ),
    remedy="Use a VHDX on the CSV, or use a separate LUN as the pass-through disk.",
    source=source("W-CSV"),
    facts=("CSV-08", "LM-16"),
)
def pass_through_on_csv(plan: Plan) -> Iterator[Problem | Unknown]:
    for vm, disk in disks_by_format(plan).get("pass_through", ()):
        volume = plan.volume_by_name.get((disk.volume or "").casefold())
        if volume is not None and volume.purpose == "csv":
            message = (
                f"{_disk_label(vm, disk)} is a pass-through disk, but its volume ({volume.name}) "
                "is a CSV."
            )
            yield Problem(disk_subject(vm, disk), message)


@rule(
    Level.BLOCKER,
    title="Pass-through disk shared by multiple VMs",
    why=(
        "A pass-through disk can be used by only one VM, so any other VM that is configured to use "
        "the same disk cannot start."
    ),
    remedy="Assign a separate LUN to each VM, or use VHDX files.",
    source=source("PRACTICE"),
)
def pass_through_used_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume that one VM uses as a pass-through disk while another VM also uses it."""
    if "pass_through" not in disks_by_format(plan):
        return
    for volume in plan.storage.volumes:
        disks = _disks_on_volume(plan, volume)
        pass_through_disks = [(vm, disk) for vm, disk in disks if disk.format == "pass_through"]
        if not pass_through_disks:
            continue
        # On a cluster disk, virtual disk files conflict too. Other rules check files elsewhere.
        conflicting_disks = disks if volume.purpose == "disk" else pass_through_disks
        vms = {vm.name: vm.count for vm, _ in conflicting_disks}
        if sum(vms.values()) > 1:
            message = f"The pass-through disk “{volume.name}” is shared by {_describe_vms(vms)}."
            yield Problem(volume_subject(volume), message)


def _describe_vms(vms: dict[str, int]) -> str:
    """Format a map of VM names to counts as text, such as ``SQL01 and 3 Web VMs``.

    A count above 1 stands for a group of identical VMs.
    """
    return join_names(name if count == 1 else f"{count} {name} VMs" for name, count in vms.items())


def _may_balance_iscsi_paths(plan: Plan) -> bool:
    """Return whether a node may use several iSCSI paths at once. Missing values count as yes."""
    mpio = plan.storage.mpio
    if mpio.enabled is False or ONE_PATH_AT_A_TIME.search(mpio.policy or ""):
        return False
    arrays = plan.arrays_of("iscsi")
    path_counts = [paths_to(plan, node, array) for node in plan.nodes for array in arrays]
    is_single_path = bool(path_counts) and all(count == 1 for count in path_counts)
    return not is_single_path


@rule(
    until("2008r2", Level.RISK),
    title="VM uses many pass-through disks over iSCSI",
    why=(
        "With several iSCSI paths and an active/active MPIO policy, each pass-through disk "
        "increases the time that a VM's configuration takes to come online. With many disks, "
        "starting or failing over the VM can time out."
    ),
    remedy=(
        "Use fewer, larger disks, or switch to VHD files. As a last resort, use the Fail Over Only "
        "policy, which leaves all but one path idle."
    ),
    source=source("PRACTICE"),
    more_sources=(source("S-PASS"),),
    source_note=(
        "The article describes the delay but gives no threshold. This rule reports VMs with eight "
        "or more pass-through disks."
    ),
    facts=("VM-24",),
    applies=lambda plan: plan.has_storage("iscsi") and "pass_through" in disks_by_format(plan),
)
def many_pass_through(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each clustered VM with many pass-through disks on load-balanced iSCSI paths."""
    if not _may_balance_iscsi_paths(plan):
        return
    for vm, disks in group_by_vm(disks_by_format(plan).get("pass_through", ())):
        if vm.highly_available and len(disks) >= MANY_PASS_THROUGH:
            message = f"{vm.name} has {len(disks)} pass-through disks over iSCSI."
            yield Problem(vm_subject(vm), message, plan.oldest_version)


@rule(
    Level.ADVICE,
    title="Cluster disk shared by multiple VMs",
    why=(
        "Only one node at a time can own a cluster disk, so all VMs on that disk must move "
        "together."
    ),
    remedy="Store the VMs on a Cluster Shared Volume, or give each VM its own LUN.",
    source=source("PRACTICE"),
    facts=("CSV-28",),
    applies=uses_block_storage,
)
def vms_share_a_cluster_disk(plan: Plan) -> Iterator[Problem | Unknown]:
    for volume in plan.storage.volumes:
        if volume.purpose != "disk":
            continue
        disks = _disks_on_volume(plan, volume)
        vms = {vm.name: vm.count for vm, disk in disks if disk.format != "pass_through"}
        if sum(vms.values()) > 1:
            message = (
                f"The {volume.name} volume holds virtual disks for {_describe_vms(vms)} but is "
                "not a CSV."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    Level.ADVICE,
    title="VM uses a differencing disk",
    why=(
        "A differencing disk depends on its parent file and can need more CPU time and I/O than a "
        "fixed-size disk, especially in a long chain."
    ),
    remedy=(
        "Merge the differencing disk into a standalone fixed-size or dynamically expanding disk."
    ),
    source=source("W-HVSTOPERF"),
    facts=("VM-12",),
)
def differencing(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each VM with a differencing disk, and an open question for each missing disk type."""
    for vm, disk in disks_by_kind(plan).get(None, ()):
        if disk.format != "pass_through":
            yield Unknown(disk_subject(vm, disk), "kind")
    for vm, disks in group_by_vm(disks_by_kind(plan).get("differencing", ())):
        names = join_names(disk.name for disk in disks)
        yield Problem(
            vm_subject(vm), f"{vm.name} has {pluralize(len(disks), 'differencing disk')} ({names})."
        )
