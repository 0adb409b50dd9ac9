"""Reads the nodes and their hardware, update level and drives from a cluster report."""

from collections import Counter
from typing import NamedTuple

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.core.paths import path
from planner.engine.core.text.formatting import choice
from planner.engine.importers.cluster_report.health.pool import check_drives, is_retired
from planner.engine.importers.cluster_report.model_names import (
    firmware_text,
    plain_model,
    plain_processor,
    same_model,
    same_vendor,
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

PROCESSORS: dict[str | int, str] = {"genuineintel": "intel", "authenticamd": "amd"}
MEDIA: dict[str | int, str] = {
    3: "hdd",
    4: "ssd",
    5: "pmem",
    "hdd": "hdd",
    "ssd": "ssd",
    "scm": "pmem",
}
DISK_BUSES: dict[str | int, str] = {
    7: "usb",
    8: "raid",
    10: "sas",
    11: "sata",
    17: "nvme",
    18: "pmem",
    "usb": "usb",
    "raid": "raid",
    "sas": "sas",
    "sata": "sata",
    "nvme": "nvme",
    "scm": "pmem",
}
# MemoryErrorCorrection: none, parity, single-bit ECC and multi-bit ECC.
CORRECTS_ERRORS: dict[str | int, bool] = {3: False, 4: False, 5: True, 6: True}
SLOT_AVAILABLE = 3
SLOT_IN_USE = 4
MIN_MODULE_BYTES = 256 << 20  # some servers list their firmware's flash chip as a module
SIZE_TOLERANCE = 0.08  # a "3.84 TB" drive has 3,576 GiB, and users enter either


def read_nodes(reading: Reading) -> None:
    """Update the plan's node list to match the cluster's members.

    An evicted node is removed, but a node that did not respond is kept.
    """
    nodes = reading.plan["nodes"]
    members = {name.casefold(): name for name in reading.report.node_names}
    if reading.cluster.rows("Get-ClusterNode") is not None:
        nodes[:] = [node for node in nodes if node["name"].casefold() in members]
    for name in members.values():
        if find_by_name(nodes, name) is None:
            nodes.append(
                {
                    "name": name,
                    "nics": [],
                    "hbas": [],
                    "interfaces": [],
                    "drives": [],
                    "processor": {},
                }
            )


def read_hardware(reading: Reading) -> None:
    reading.section = "nodes"
    builds = set(filter(None, map(_build, reading.report.nodes)))
    # A rolling upgrade mixes two Windows versions, so compare update levels only within a version.
    levels_per_version = Counter(build.partition(".")[0] for build in builds)
    levels_differ = any(count > 1 for count in levels_per_version.values())
    for node, answers in reading.nodes:
        _read_server(reading, node, answers)
        # Plans name an update, but Windows reports a build number. Overwrite a planned value only
        # if the nodes differ.
        if levels_differ or not node.get("update_level"):
            reading.put(node, "update_level", _build(answers))


def _build(answers: Answers) -> str | None:
    """Return a build such as "20348.2700": the Windows version, followed by its update level."""
    version = answers.one("CurrentVersion") or Values({})
    build = version.text("CurrentBuild")
    revision = version.text("UBR")
    return f"{build}.{revision}" if build and revision else None


def _read_server(reading: Reading, node: Part, answers: Answers) -> None:
    computer = answers.one("Win32_ComputerSystem") or Values({})
    bios = answers.one("Win32_BIOS") or Values({})
    vendor = firmware_text(computer.text("Manufacturer"))
    model = firmware_text(computer.text("Model"))
    if not same_vendor(node.get("vendor"), vendor):
        reading.put(node, "vendor", plain_model(vendor))
    if not same_model(node.get("model"), model):
        reading.put(node, "model", model)
    reading.put(node, "serial", firmware_text(bios.text("SerialNumber")))
    firmware = bios.text("SMBIOSBIOSVersion")
    if firmware and firmware.casefold() not in (node.get("firmware") or "").casefold():
        reading.put(node, "firmware", firmware)
    _read_memory(reading, node, answers)
    _read_processor(reading, node, answers, computer)
    numa = answers.rows("Get-VMHostNumaNode")
    reading.put(node, "numa_nodes", len(numa) if numa else None)
    secure = answers.flag("Confirm-SecureBootUEFI")
    reading.put(node, "secure_boot", secure if answers.has_read("Confirm-SecureBootUEFI") else None)
    tpm = answers.one("Win32_Tpm")
    if tpm is not None:
        version = (tpm.text("SpecVersion") or "").partition(",")[0]
        reading.put(node, "tpm", version if version in ("1.2", "2.0") else None)
    elif answers.has_read("Win32_Tpm"):
        reading.put(node, "tpm", "none")


def _read_memory(reading: Reading, node: Part, answers: Answers) -> None:
    chips = answers.rows("Win32_PhysicalMemory") or ()
    modules = [chip for chip in chips if not _is_flash_chip(chip)]
    sizes = [module.number("Capacity") for module in modules]
    if sizes and None not in sizes:
        reading.put(node, "memory_gib", gib(sum(size or 0 for size in sizes)))
    reading.put(node, "ecc_memory", _has_ecc(answers, modules))
    _read_slots(reading, node, answers, len(modules))


def _read_slots(reading: Reading, node: Part, answers: Answers, module_count: int) -> None:
    """Read the room for upgrades. Firmware lists one memory array, or one for each socket."""
    arrays = answers.rows("Win32_PhysicalMemoryArray") or ()
    slots = [array.integer("MemoryDevices") or 0 for array in arrays]
    if all(count > 0 for count in slots) and 0 < module_count <= sum(slots):
        reading.put(node, "memory_slots", sum(slots))
        reading.put(node, "memory_modules", module_count)
    sizes_kib = [array.number("MaxCapacityEx") or 0 for array in arrays]
    if sizes_kib and all(size > 0 for size in sizes_kib):
        reading.put(node, "max_memory_gib", gib(1024 * sum(sizes_kib)))
    usages = [slot.integer("CurrentUsage") for slot in answers.rows("Win32_SystemSlot") or ()]
    if usages and all(usage in (SLOT_AVAILABLE, SLOT_IN_USE) for usage in usages):
        reading.put(node, "free_card_slots", usages.count(SLOT_AVAILABLE))


def _is_flash_chip(module: Values) -> bool:
    capacity = module.number("Capacity") or 0
    return 0 < capacity < MIN_MODULE_BYTES


def _has_ecc(answers: Answers, modules: list[Values]) -> bool | None:
    """Return whether a node has ECC memory, or None if that is unknown.

    A memory array that reports error correction is trusted. Otherwise, the widths of the modules
    decide, and an array's denial counts only if those are unknown.
    """
    arrays = answers.rows("Win32_PhysicalMemoryArray") or ()
    corrections = {array.choice("MemoryErrorCorrection", CORRECTS_ERRORS) for array in arrays}
    if True in corrections:
        return True
    ecc_flags = [_is_ecc_module(module) for module in modules]
    if ecc_flags and None not in ecc_flags:
        return all(ecc_flags)
    if False in corrections:
        return False
    return None


def _is_ecc_module(module: Values) -> bool | None:
    total_width = module.integer("TotalWidth")
    data_width = module.integer("DataWidth")
    if not total_width or not data_width:
        return None
    # An ECC module is wider than its 64 data bits, but firmware may report the same for both.
    return total_width > min(data_width, 64)


def _read_processor(reading: Reading, node: Part, answers: Answers, computer: Values) -> None:
    chips = answers.rows("Win32_Processor") or ()
    processor = node["processor"]
    if chips:
        first = chips[0]
        cores = first.integer("NumberOfCores")
        threads = first.integer("NumberOfLogicalProcessors")
        reading.put(processor, "vendor", first.choice("Manufacturer", PROCESSORS))
        if not same_model(processor.get("model"), first.text("Name")):
            reading.put(processor, "model", plain_processor(first.text("Name")))
        reading.put(processor, "sockets", len(chips))
        reading.put(processor, "cores_per_socket", cores)
        reading.put(processor, "threads_per_core", threads // cores if threads and cores else None)
    # Hyper-V requires all of these features, but Windows reports them as absent while it is
    # running.
    if computer.flag("HypervisorPresent"):
        for field in ("x64", "hardware_virtualization", "slat", "dep"):
            reading.put(processor, field, True)


class _DriveKind(NamedTuple):
    """What the drives in one of a node's drive groups have in common."""

    media: str
    size_gib: float
    role: str

    def matches(self, drive: Part) -> bool:
        return (
            self.media == drive["media"]
            and drive.get("role") in (None, self.role)
            and bool(abs(self.size_gib - drive["size_gib"]) <= SIZE_TOLERANCE * drive["size_gib"])
        )


def read_drives(reading: Reading) -> None:
    """Read each node's Storage Spaces Direct drives, excluding its boot drives."""
    reading.section = "storage"
    cluster = reading.cluster.one("Get-Cluster")
    if cluster is None or not cluster.flag("S2DEnabled"):
        return
    for node, answers in reading.nodes:
        disks = answers.rows("Get-PhysicalDisk")
        if disks is None:
            reading.health.is_partial = True
            continue
        boot_serials = {
            disk.text("SerialNumber")
            for disk in answers.rows("Get-Disk") or ()
            if disk.flag("IsBoot")
        }
        kinds = Counter[_DriveKind]()
        drives = []
        for disk in disks:
            kind = _drive_kind(disk)
            if kind is not None and disk.text("SerialNumber") not in boot_serials:
                drives.append(disk)
                if not is_retired(disk):
                    kinds[kind] += 1
        check_drives(reading, node["name"], drives)
        if drives:
            _update_drives(reading, node, kinds)
        elif node["drives"] or reading.is_new:
            # An empty list is more likely to come from the query than from the loss of every drive.
            text = f"{node['name']} did not list any pool drives."
            advice = "Check the drives with Get-PhysicalDisk."
            reading.remark(
                RemarkKind.UNREAD, path("nodes", node["name"]), "drives", text, advice=advice
            )


def _drive_kind(disk: Values) -> _DriveKind | None:
    """Classify a physical disk, or return None if it cannot be pooled or its kind is unknown."""
    bus = disk.choice("BusType", DISK_BUSES)
    size = disk.number("Size")
    media = bus if bus in ("nvme", "pmem") else disk.choice("MediaType", MEDIA)
    if bus in ("usb", "raid") or not media or not size:
        return None
    is_cache = disk.folded("Usage") in ("journal", "5")
    return _DriveKind(media, gib(size) or 0, "cache" if is_cache else "capacity")


def _update_drives(reading: Reading, node: Part, kinds: Counter[_DriveKind]) -> None:
    """Update a node's drive groups from ``kinds``, the number of reported drives of each kind.

    Each planned group claims the kinds that match it, starting with the groups in the pool. The
    unclaimed kinds become new groups. Boot drives keep their planned count, because a RAID
    controller usually hides them.
    """
    planned = reading.planned.node_by_name.get(node["name"].casefold())
    pooled_names = {drive.name for drive in pool_drives(planned)} if planned else set()
    pooled_first = sorted(node["drives"], key=lambda drive: drive["name"] not in pooled_names)
    unclaimed = dict(kinds)
    for drive in pooled_first:
        if not drive.get("media") or not drive.get("size_gib"):
            continue
        matching_kinds = [kind for kind in unclaimed if kind.matches(drive)]
        count = sum(unclaimed.pop(kind) for kind in matching_kinds)
        if drive["name"] in pooled_names:
            reading.put(drive, "count", count)
    for (media, size, role), count in unclaimed.items():
        name = free_name(f"{choice(media, 'Drive.media')} {size:,.0f} GiB", node["drives"])
        drive = {"name": name, "media": media, "size_gib": size, "role": role, "count": count}
        node["drives"].append(drive)
