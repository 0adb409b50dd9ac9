"""Document tables for storage arrays, array ports, volumes and SMB shares.

A cell is None if its value is not set, and "" if the column does not apply to its row.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from planner.engine.analysis.capacity.array_space import is_calculated_minimum
from planner.engine.analysis.connections.direct_cables import direct_partners, spare_array_ports
from planner.engine.analysis.connections.port_speeds import array_speed
from planner.engine.analysis.connections.storage_paths import array_cables, network_of
from planner.engine.analysis.resiliency import resiliency_to_build
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.hardware.hosted_arrays import host_of, hosted_arrays, mirror_networks
from planner.engine.core.hardware.standby import dormant_ports, standby_ports
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.text.formatting import (
    GIB_PER_TIB,
    NARROW,
    and_list,
    choice,
    gib,
    number,
    windows_size,
    yes_no,
)
from planner.engine.documents.build_steps.guesses import ASSUMED_NOTE, Guess, assumed_mark
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    copying_arrays,
    disk_name,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.storage.storage_data import (
    is_presented,
    luns_by_id,
    spare_volume,
)
from planner.engine.documents.chapters.configuration.inventory import model_text
from planner.engine.documents.chapters.configuration.shared_tables import (
    Row,
    Values,
    names_text,
    rows_table,
    script_values,
    size_text,
    switch_port_text,
)
from planner.engine.documents.content.blocks import BLANK, Column, Table, table
from planner.engine.schema import ArrayPort, StorageArray, Volume

SUGGESTED_CABLES = (
    "Unless a port was specified, each node's direct cables are "
    "spread across the controllers. The path counts and the failure analysis assume this cabling."
)
PLACEHOLDERS = "The port names are placeholders."
INHERITED_ADDRESSES = "If the active controller fails, the standby ports take over its addresses."
POOL = "storage_spaces_direct"
LUN_HEADERS = ("Name", "Array", "Replicated to", "LUN ID", "Size")
ARRAY_SENTENCES = {"Target": "The iSCSI target is {}.", "Firmware": "The firmware version is {}."}
VOLUME_SENTENCES = {
    "Presented to": "The LUNs are presented to {}.",
    "Array": "All volumes are on {}.",
    "Partition style": "The disks use the {} partition style.",
    "File system": "The file system is {}.",
}


def array_table(plan: Plan) -> Table:
    columns: tuple[Column[StorageArray], ...] = (
        Column("Name", 14, lambda array: _array(plan, array), "strong"),
        Column("Model", 20, lambda array: model_text(array.vendor, array.model)),
        Column("Site", 10, lambda array: array.site),
        Column("Firmware", 10, lambda array: array.firmware),
        Column("Usable capacity", 12, lambda array: _usable(plan, array)),
        Column("SCSI-3 reservations", 13, lambda array: _reservations(plan, array)),
        Column("CHAP", 12, lambda array: _chap(plan, array)),
        Column("Target", 25, lambda array: array.target, "code"),
        Column("Replicates to", 11, _replica),
    )
    note = " ".join(_hosted_notes(plan))
    caption = "File servers" if plan.storage_types == ("smb",) else "Storage arrays"
    return table(caption, plan.storage.arrays, columns, note=note)


def _chap(plan: Plan, array: StorageArray) -> str | None:
    return choice(array.chap, "StorageArray.chap") if plan.type_of(array) == "iscsi" else None


def _usable(plan: Plan, array: StorageArray) -> str | None:
    if array.usable_gib is None:
        return None
    size = gib(round(array.usable_gib))
    return f"at least {size}" if is_calculated_minimum(plan, array) else size


def _reservations(plan: Plan, array: StorageArray) -> str:
    return "" if plan.type_of(array) == "smb" else yes_no(array.persistent_reservations)


def _replica(array: StorageArray) -> str:
    if array.replicates_to is None:
        return "none"
    failover = {True: " (automatic failover)", False: " (manual failover)", None: ""}
    return f"{array.replicates_to}{failover[array.automatic_failover]}"


def _hosted_notes(plan: Plan) -> Iterator[str]:
    for array in hosted_arrays(plan):
        port_hosts = (host_of(plan, array, port) for port in array.ports)
        hosts = dict.fromkeys(node.name for node in port_hosts if node)
        description = f"software that runs on {and_list(hosts) if hosts else 'the nodes'}"
        if array.runs_on_nodes:
            yield f"{array.name} is {description}."
        else:
            yield (
                f"{array.name} is assumed to be {description}, because it uses their IP addresses."
            )
    if names := [network.name for network in mirror_networks(plan)]:
        yield f"Mirror traffic is assumed to use {and_list(names)}, where there is no iSCSI target."


def _array(plan: Plan, array: StorageArray) -> str:
    """Return an array's name, followed by its type if the plan has several storage types."""
    kind = choice(plan.type_of(array), "Storage.type")
    return f"{array.name} ({kind})" if len(plan.storage_types) > 1 else array.name


class _PortRow(NamedTuple):
    array: StorageArray
    port: ArrayPort


def port_table(plan: Plan, *, with_blanks: bool = False) -> Table:
    """Return a table of the storage arrays' front-end ports. ``with_blanks`` asks for WWPNs."""
    rows = [_PortRow(array, port) for array in plan.storage.arrays for port in array.ports]
    columns: tuple[Column[_PortRow], ...] = (
        Column("Device", 14, lambda row: row.array.name, "strong"),
        Column("Port", 14, lambda row: "" if row.port.name == row.port.address else row.port.name),
        Column("Controller", 12, lambda row: _controller(*row)),
        Column("Connected to", 18, lambda row: _connected_to(plan, *row)),
        Column("Network", 14, lambda row: row.port.network),
        Column("IP address", 16, lambda row: _address(*row), "code"),
        Column(
            "WWPN",
            22,
            lambda row: row.port.wwpn or (_wwpn_blank(plan, row.array) if with_blanks else None),
            "code",
        ),
        Column("Gbit/s", 8, lambda row: number(array_speed(plan, row.array))),
    )
    has_suggested_cables = any(
        cable.end and not cable.named for cable in array_cables(plan).values()
    )
    name_paths = (
        path("storage", "arrays", array.name, "ports", port.name, "name") for array, port in rows
    )
    assumed_paths = assumed_places(plan)
    has_assumed_names = any(name_path in assumed_paths for name_path in name_paths)
    notes = list(_port_networks(plan, rows))
    if has_assumed_names:
        notes.append(PLACEHOLDERS)
    if has_suggested_cables:
        notes.append(SUGGESTED_CABLES)
    if any(map(dormant_ports, plan.storage.arrays)):
        notes.append(INHERITED_ADDRESSES)
    if any(_has_guessed_address(plan, row.port) for row in rows):
        notes.append(ASSUMED_NOTE)
    return replace(table("Storage ports", rows, columns, note=" ".join(notes)), dense=True)


def _has_guessed_address(plan: Plan, port: ArrayPort) -> bool:
    network = network_of(plan, port)
    return isinstance(port.address, Guess) or isinstance(network and network.subnet, Guess)


def _wwpn_blank(plan: Plan, array: StorageArray) -> str:
    return BLANK if plan.type_of(array) == "fibre_channel" else ""


def _port_networks(plan: Plan, rows: list[_PortRow]) -> Iterator[str]:
    for network in dict.fromkeys(network_of(plan, row.port) for row in rows):
        if network and network.subnet:
            mtu = f" with an MTU of {network.mtu}" if network.mtu else ""
            yield f"{network.name} is {network.subnet}{assumed_mark(network.subnet)}{mtu}."


def _controller(array: StorageArray, port: ArrayPort) -> str | None:
    return f"{port.controller} (standby)" if port in standby_ports(array) else port.controller


def _address(array: StorageArray, port: ArrayPort) -> str | None:
    if port.address:
        return port.address + assumed_mark(port.address)
    return "" if port in dormant_ports(array) else None


def _connected_to(plan: Plan, array: StorageArray, port: ArrayPort) -> str | None:
    subject = path("storage", "arrays", array.name, "ports", port.name)
    if host := host_of(plan, array, port):
        return f"runs on {host.name}"
    if partner := direct_partners(plan).get(subject):
        return f"{partner.device.name} {partner.name}"
    if subject in spare_array_ports(plan):
        return "not used"
    return switch_port_text(port.switch, port.switch_port) or None


def volume_table(plan: Plan) -> Table:
    """Return a table of the LUNs and pool volumes, with the values that the build formats with."""
    columns: tuple[Column[Volume], ...] = (
        Column("Volume", 16, lambda volume: volume.name, "strong"),
        Column("Array", 12, lambda volume: array_name(plan, volume)),
        Column("Replicated to", 12, lambda volume: _mirror(plan, volume)),
        Column("LUN", 6, lambda volume: None if volume.lun_id is None else str(volume.lun_id)),
        Column("Purpose", 14, _purpose),
        Column("File system", 9, lambda volume: _file_system(plan, volume)),
        Column("Partition style", 9, lambda volume: _partition_style(plan, volume)),
        Column("Resiliency", 12, lambda volume: _resiliency(plan, volume)),
        Column("BitLocker", 8, lambda volume: "yes" if volume.bitlocker else ""),
        Column("Presented to", 16, lambda volume: _presented_to(plan, volume)),
        Column("Allocation unit", 8, lambda volume: _allocation_unit(plan, volume), "number"),
        Column("Size", 10, lambda volume: _size(plan, volume), "number"),
    )
    volumes = [volume for volume in plan.storage.volumes if plan.storage_of(volume) != "smb"]
    return table("Volumes", volumes, columns, note=" ".join(_volume_notes(plan)))


def lun_row(plan: Plan, volume: Volume) -> Row:
    """Return the values that identify a LUN, in the order of ``LUN_HEADERS``."""
    return (
        volume.name,
        array_name(plan, volume) if len(plan.storage.arrays) > 1 else "",
        _mirror(plan, volume),
        number(volume.lun_id),
        size_text(plan, volume.size_gib),
    )


def lun_table(plan: Plan) -> tuple[Table, ...]:
    """Return what the storage team needs in order to create and present the LUNs."""
    names_nodes = any(volume.presented_to for volume in plan.storage.volumes)
    is_masked = names_nodes or uses_storage_replica(plan)
    rows = (
        (*lun_row(plan, volume), _presented_to(plan, volume) if is_masked else "", BLANK)
        for volume in luns_by_id(plan)
    )
    notes = [] if is_masked else ["Present these LUNs to all nodes of this cluster."]
    if kept_hosts(plan):
        notes = ["Present these LUNs to a node only after Windows has been newly installed on it."]
    sources = copying_arrays(plan)
    if sources and all(array.automatic_failover for array in sources):
        notes.append("Replicate synchronously, and present both copies with the same LUN ID.")
    if spare := spare_volume(plan):
        notes.append(f"Keep {spare.name} empty.")
    notes.append("The engineer checks each serial number before formatting.")
    headers = (*LUN_HEADERS, "Presented to", "Serial number")
    return rows_table("LUNs", headers, rows, note=" ".join(notes))


def _mirror(plan: Plan, volume: Volume) -> str:
    """Return the array to which a volume's own array replicates it."""
    array = plan.array_by_name.get((array_name(plan, volume) or "").casefold())
    return (array.replicates_to or "") if array and array in copying_arrays(plan) else ""


def _size(plan: Plan, volume: Volume) -> str | None:
    """Return the size to configure, followed by the size in the drawing if that is in TiB."""
    exact = size_text(plan, volume.size_gib)
    if volume.size_gib and volume.size_gib >= GIB_PER_TIB:
        return f"{exact} ({windows_size(volume.size_gib)})"
    return exact


def array_name(plan: Plan, volume: Volume) -> str | None:
    """Return the array that holds a volume. A volume that names none is on the only one."""
    arrays = plan.arrays_of(plan.storage_of(volume) or "")
    return volume.array or (arrays[0].name if len(arrays) == 1 else None)


def _script_values(plan: Plan, volume: Volume) -> Values:
    values = script_values(plan)
    name = disk_name(plan, volume)
    entries = (*values.get("Disks", ()), *values.get("Volumes", ()))
    return next((entry for entry in entries if entry["Name"] == name), {})


def _file_system(plan: Plan, volume: Volume) -> str:
    if volume.purpose == "pass_through":
        return ""
    name: str = _script_values(plan, volume).get("FileSystem", "")
    return name.removeprefix("CSVFS_") or choice(volume.file_system, "Volume.file_system")


def _partition_style(plan: Plan, volume: Volume) -> str:
    if plan.storage_of(volume) == POOL:
        return ""
    style: str = _script_values(plan, volume).get("PartitionStyle", "")
    return style or choice(volume.partition_style, "Volume.partition_style")


def _volume_notes(plan: Plan) -> Iterator[str]:
    if plan.is_existing:
        return
    for volume in plan.volumes_on(*BLOCK, POOL):
        if (label := disk_name(plan, volume)) != volume.name:
            yield f"In Windows, {volume.name} is labeled {label}."
    if spare := spare_volume(plan):
        yield f"Keep the LUN named {spare.name} empty for the storage validation tests."
    csvs = [volume for volume in script_values(plan)["Volumes"] if volume.get("Folder")]
    if csvs:
        yield _folder_note(csvs)


def _folder_note(csvs: list[Values]) -> str:
    exceptions = [
        f"{csv['Folder']} for {csv['Name']}" for csv in csvs if csv["Folder"] != csv["Name"]
    ]
    if not exceptions:
        return "Each CSV's folder in ClusterStorage has the same name as the volume."
    note = f"Under ClusterStorage, use the folder name {and_list(exceptions)}."
    if len(exceptions) < len(csvs):
        note += " Every other folder is named after its CSV."
    return note


def _purpose(volume: Volume) -> str | None:
    purpose = choice(volume.purpose, "Volume.purpose")
    return f"{purpose}, mounted as {volume.mount_point}" if volume.mount_point else purpose


def share_table(plan: Plan) -> Table:
    """Return a table of the SMB shares and their permissions."""
    columns: tuple[Column[Volume], ...] = (
        Column("Share", 25, lambda volume: volume.name, "strong"),
        Column("File server", 25, lambda volume: array_name(plan, volume)),
        Column(
            "Purpose",
            14,
            lambda volume: "VM storage" if volume.purpose == "csv" else _purpose(volume),
        ),
        Column("Continuously available", 20, lambda volume: yes_no(volume.continuously_available)),
        Column(
            "Full control for the nodes and the cluster",
            30,
            lambda volume: yes_no(volume.full_control),
        ),
        Column("Size", 10, lambda volume: _size(plan, volume), "number"),
    )
    return table("SMB shares", plan.volumes_on("smb"), columns)


def _allocation_unit(plan: Plan, volume: Volume) -> str | None:
    if _script_values(plan, volume).get("Pooled") or volume.purpose == "pass_through":
        return ""
    if volume.allocation_unit_kib is None:
        return None if plan.is_existing else "default"
    return f"{number(volume.allocation_unit_kib)}{NARROW}KiB"


def _resiliency(plan: Plan, volume: Volume) -> str:
    if plan.storage_of(volume) != POOL:
        return ""
    built = volume.resiliency if plan.is_existing else resiliency_to_build(plan, volume)
    return choice(built, "Volume.resiliency")


def _presented_to(plan: Plan, volume: Volume) -> str:
    if plan.storage_of(volume) == POOL:
        return ""
    if not plan.is_existing and uses_storage_replica(plan):
        return names_text([node.name for node in plan.nodes if is_presented(plan, volume, node)])
    if not volume.presented_to:
        return "" if plan.is_existing else "all nodes"
    return names_text(volume.presented_to)
