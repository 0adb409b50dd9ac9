"""Lists everything that has to be ordered for a plan, in the detail that a distributor needs.

Servers, drives, storage, switches and licenses come from the same list as a proposal's quantities.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.analysis.capacity.array_space import is_calculated_minimum
from planner.analysis.capacity.storage_need import is_too_small
from planner.analysis.capacity.storage_pool import drive_roles
from planner.analysis.connections.cable_counts import MEDIA
from planner.analysis.connections.file_servers import needs_lan_connection
from planner.analysis.connections.port_speeds import array_speed
from planner.core.assumptions import is_assumed
from planner.core.caching import once_per_plan
from planner.core.formatting import (
    TIMES,
    WRITE_IN,
    and_list,
    choice,
    gbps,
    gib,
    pluralize,
    storage_size,
    tb,
)
from planner.core.guessed_hardware import Topic
from planner.core.hosted_arrays import hosted_arrays, is_hosted, physical_arrays
from planner.core.ownership import existing_array, existing_server, with_ownership
from planner.core.plan import Plan
from planner.core.rooms import mirror_array, primary_arrays
from planner.offers.adapter_materials import adapter_lines
from planner.offers.cable_materials import cable_lines
from planner.offers.clusters import clusters_of
from planner.offers.connectors import port_type
from planner.offers.license_materials import license_lines
from planner.offers.materials import (
    OWNED,
    Material,
    certification_status,
    in_group_order,
    join_details,
    merge_identical,
    not_set,
)
from planner.offers.open_upgrades import open_upgrade_lines
from planner.offers.owned_materials import TOO_SMALL, mark_if_owned
from planner.offers.pieces import Hardware, drives_of, hardware, has_pool, pieces
from planner.offers.schema import Piece
from planner.offers.switch_materials import owned_switch_line, switch_line
from planner.offers.upgrades import UPGRADES, device_to_fit
from planner.schema import Node, StorageArray, Switch

__all__ = [
    "Material",
    "adds_domain_controller",
    "bill_of_materials",
    "hardware_lines",
    "not_included",
    "replication_lines",
]

STORAGE_TYPES = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS", "smb": "SMB"}
GUESSABLE_TOPICS: dict[str, tuple[Topic, ...]] = {  # what a plan may assume of owned hardware
    "server": ("cores", "memory"),
    "drive": ("drives",),
    "storage": ("capacity",),
    "switch": ("switches",),
}
UPGRADE_REMARKS = {
    "memory": "Confirm the free slots, and match the installed modules.",
    "capacity": "Ask the vendor which drives or shelves provide this capacity.",
    "controller": "Confirm that the array has a slot for another controller.",
    "processor": "Confirm that the server and its heat sinks suit this processor.",
    "gpu": "Confirm the slots, power and cooling, and any GPU software licenses.",
    "interface": "Confirm that the array can be converted. Otherwise, it has to be replaced.",
}
BOOT_DRIVES = "2 mirrored boot SSDs of at least 480\u202fGB"
SUGGESTED_MEDIA = "SSDs are a suggestion, because the plan states no media."
POOL_BOOT_SIZE = "of at least 200\u202fGB outside the pool"
POOL_CONTROLLER = "storage controller in pass-through mode"
DOMAIN_CONTROLLER = Material(
    "Servers",
    "Domain controller",
    1,
    "Small server with a Windows Server license, unless the client has a spare host",
    "The proposal does not include this server.",
    brief="Small licensed server, unless the client has a spare host",
)


@once_per_plan
def bill_of_materials(plan: Plan) -> tuple[Material, ...]:
    """Return the lines to order, by group. An option's clusters are listed one after another."""
    clusters = clusters_of(plan)
    if len(clusters) == 1:
        return in_group_order(merge_identical(_cluster_lines(plan)))
    lines = []
    for name, cluster in clusters:
        for line in bill_of_materials(cluster):
            piece = replace(line.piece, cluster=name) if line.piece else None
            lines.append(replace(line, cluster=name, piece=piece))
    return tuple(lines)


def _cluster_lines(plan: Plan) -> Iterator[Material]:
    yield from hardware_lines(plan)
    yield from open_upgrade_lines(plan)
    yield from cable_lines(plan)
    yield from license_lines(plan)
    yield from replication_lines(plan)


def replication_lines(plan: Plan) -> Iterator[Material]:
    """Yield the license for a mirror in a second room, unless the client already has that array."""
    mirror = mirror_array(with_ownership(plan))
    if mirror is None or mirror.owned:
        return
    array = primary_arrays(plan)[0]
    mediator = ", with a mediator for automatic failover" if array.automatic_failover else ""
    yield Material(
        "Licenses",
        "Array replication license",
        1,
        f"Synchronous replication between {array.name} and {mirror.name}{mediator}",
        "Ask the vendor whether the price of the arrays includes it.",
        brief=f"Synchronous, between {array.name} and {mirror.name}",
    )


def hardware_lines(plan: Plan, *, built_in_adapters: bool = True) -> Iterator[Material]:
    """Yield one cluster's hardware, device by device. ``built_in_adapters`` are a new server's."""
    plan = with_ownership(plan)
    parts = list(hardware(plan))
    yield from _lines_of_kinds(plan, parts, "server")
    yield from _chassis(plan)
    for node in plan.nodes:
        if node.owned or built_in_adapters:
            yield from adapter_lines(plan, node)
    yield from _lines_of_kinds(plan, parts, "drive", "storage", "switch")
    yield from _upgrades(plan, parts)
    yield from _other_drives(plan)
    if plan.baseline and adds_domain_controller(plan.baseline, plan):
        yield DOMAIN_CONTROLLER


def adds_domain_controller(before: Plan, after: Plan) -> bool:
    """Return whether a change adds the first domain controller outside the cluster."""
    return before.directory.controller_outside is False and bool(after.directory.controller_outside)


def _lines_of_kinds(plan: Plan, parts: Sequence[Hardware], *kinds: str) -> Iterator[Material]:
    for part in parts:
        if part.piece.kind in kinds:
            line = _hardware_line(plan, part)
            yield _owned_line(plan, line, part) if part.piece.owned else line


def _owned_line(plan: Plan, line: Material, part: Hardware) -> Material:
    line = mark_if_owned(plan, line, part.device, *GUESSABLE_TOPICS[part.piece.kind])
    if isinstance(part.device, Switch):
        return owned_switch_line(plan, line, part.device)
    if isinstance(part.device, Node) and part.piece.kind == "server" and has_pool(plan):
        return _with_pool_question(line, part.device)
    return line


def _upgrades(plan: Plan, parts: Sequence[Hardware]) -> Iterator[Material]:
    """Yield what is added to the client's servers and arrays, apart from cards and drives."""
    for part in parts:
        piece, device = part.piece, part.device
        is_upgrade = piece.kind == "upgrade" and piece.type in UPGRADE_REMARKS
        if not is_upgrade or not isinstance(device, Node | StorageArray):
            continue
        amount = join_details(
            piece.model,
            piece.memory_gib and gib(piece.memory_gib),
            piece.size_gib and f"{storage_size(piece.size_gib, with_gib=True)} usable",
            *piece.inside,
        )
        details = [amount, "" if device.model else device_to_fit(device)]
        if isinstance(device, StorageArray) and piece.type == "interface":
            details += _host_ports(plan, device)
        elif piece.type == "gpu" and not piece.model:
            details.append(f"GPU model {WRITE_IN}")
        yield Material(
            "Servers" if isinstance(device, Node) else "Storage",
            UPGRADES[piece.type],
            part.count,
            join_details(*details),
            UPGRADE_REMARKS[piece.type],
            devices=(device.name,),
            piece=piece,
            brief=amount,
        )


def not_included(plan: Plan) -> tuple[str, ...]:
    """Return what an order may also need, although a plan does not count it."""
    items = [
        *_uncounted_accessories(plan),
        *_uncounted_connections(plan),
        "Hardware support contracts",
        "Client access licenses (CALs) and Software Assurance",
        "Licenses for applications, backup and monitoring, and for any guest OS other than "
        "Windows Server",
    ]
    is_guess = is_assumed(plan, "directory", "domain_controllers_outside_cluster")
    if plan.directory.controller_outside and not is_guess and not plan.is_existing:
        items.append("One domain controller outside the cluster, if the client has none yet")
    if plan.quorum.witness.type == "cloud":
        items.append("An Azure subscription for the cloud witness")
    return tuple(items)


def _uncounted_accessories(plan: Plan) -> Iterator[str]:
    if any(node.owned for node in plan.nodes):
        yield "Remote console licenses for any BMCs that lack one"
    if any(piece.kind in ("server", "storage", "switch") for piece in pieces(plan)):
        yield "Rack rails and power cords"
    arrays = physical_arrays(plan)
    if any(array.replicates_to and array.replicated_by != "storage_replica" for array in arrays):
        yield "Cables for array replication, and a host for the mediator if the vendor requires one"
    if hosted_arrays(plan) and not any(node.drives for node in plan.nodes):
        yield "The drives that the storage software uses in the servers"


def _uncounted_connections(plan: Plan) -> Iterator[str]:
    yield "Transceivers, unless a line lists them"
    if not all(node.management_switch for node in plan.nodes):
        yield "Switch ports for the BMCs, for example on a separate management switch"
    devices = ["switches"] if plan.switches else []
    if physical_arrays(plan):
        devices.append("storage")
    if devices:
        yield f"Cables for the management ports of the {and_list(devices)}"
    off_lan = [array.name for array in plan.arrays_of("smb") if needs_lan_connection(plan, array)]
    if off_lan:
        yield f"Cables and switch ports to connect {and_list(off_lan)} to the LAN"


def _hardware_line(plan: Plan, part: Hardware) -> Material:
    piece, device = part.piece, part.device
    if piece.kind == "drive":
        return _with_flash_requirements(_drive_line(part), part)
    if piece.kind == "switch":
        return switch_line(plan, piece, device if isinstance(device, Switch) else None)
    if isinstance(device, Node):
        return _server_line(plan, piece, existing_server(device))
    if isinstance(device, StorageArray):
        return _array_line(plan, piece, device)
    return _placeholder_line(piece)


def _placeholder_line(piece: Piece) -> Material:
    """Return the line for the servers or the storage of a plan that has none yet."""
    if piece.kind == "server":
        remark = "The servers have not been chosen yet."
        return Material("Servers", "Server", None, remark=remark, piece=piece)
    item = "File server" if piece.type == "smb" else "Shared storage"
    remark = "The storage has not been chosen yet."
    return Material("Storage", item, None, STORAGE_TYPES.get(piece.type, ""), remark, piece=piece)


def _with_flash_requirements(line: Material, drives: Hardware) -> Material:
    is_flash = "SSD" in drives.piece.type or "NVMe" in drives.piece.type
    if not is_flash:
        return line
    details = [line.specification, "power-loss protection"]
    if _is_cache(drives):
        details.append("at least 3 drive writes per day (cache drive)")
    return replace(line, specification=join_details(*details))


def _server_line(plan: Plan, piece: Piece, node: Node) -> Material:
    specification = join_details(piece.model, _processors(node), *_server_details(plan, node))
    remark = not_set(
        {"number of cores": piece.cores, "memory": node.memory_gib, "network adapters": node.nics}
    )
    status = certification_status(plan, node, (plan.version_of(node),))
    return Material("Servers", "Server", 1, specification, remark, status, (node.name,), piece)


def _server_details(plan: Plan, node: Node) -> Iterator[str]:
    if node.memory_gib:
        memory = "ECC memory" if node.ecc_memory else "memory"
        yield f"{gib(node.memory_gib)} of {memory}"
    if node.tpm not in (None, "none"):
        yield f"TPM {node.tpm}"
    if node.gpu_count:
        yield f"{node.gpu_count} {TIMES} {node.gpu_model or 'GPU'}"
    elif node.gpu_model:
        yield node.gpu_model
    if not node.owned:
        yield f"{BOOT_DRIVES} outside the pool" if has_pool(plan) else BOOT_DRIVES
        yield "BMC with remote console"
        if has_pool(plan) and _has_drive_controller(node):
            yield POOL_CONTROLLER
    if len(node.power_feeds) > 1 and not node.chassis:
        yield "redundant power supplies"


def _has_drive_controller(node: Node) -> bool:
    return any(drive.bus in ("sas", "sata") for drive in node.drives)


def _with_pool_question(line: Material, node: Node) -> Material:
    """Ask whether the client's server suits Storage Spaces Direct, which a plan does not say."""
    needs = f"a boot drive {POOL_BOOT_SIZE}"
    if _has_drive_controller(node):
        needs += f", and a {POOL_CONTROLLER}"
    return replace(line, remark=f"{line.remark} Confirm that each server has {needs}.".strip())


def _processors(node: Node) -> str:
    """Describe a node's processors as far as they are known: number, cores, and model or vendor."""
    processor = node.processor
    words = []
    if processor.sockets:
        words.append(f"{processor.sockets} {TIMES}")
    if processor.cores_per_socket:
        words.append(f"{processor.cores_per_socket}-core")
    if processor.model:
        words.append(processor.model)
    elif processor.vendor:
        words.append(f"{choice(processor.vendor, 'Processor.vendor')} CPU")
    elif words:
        words.append("CPU")
    return " ".join(words)


def _chassis(plan: Plan) -> Iterator[Material]:
    names = {node.chassis.casefold(): node.chassis for node in plan.nodes if node.chassis}
    owned = {node.chassis.casefold() for node in plan.nodes if node.chassis and node.owned}
    for key, name in names.items():
        yield Material(
            OWNED if key in owned else "Servers",
            "Chassis",
            1,
            "Enclosure for the servers, with its power supplies and interconnect modules",
            devices=(name,),
        )


def _drive_line(drives: Hardware) -> Material:
    piece = drives.piece
    has_quantity = not piece.lacks
    if piece.lacks == "drives":  # The node has no drives in the plan yet.
        remark = not_set({"drives": None})
    else:
        values = {"media type": piece.type, "size": piece.size_gib, "quantity": has_quantity}
        remark = not_set(values)
    size = tb(piece.size_gib, 2) if piece.size_gib else ""
    brief = join_details(piece.model, piece.type, size)
    server = (
        device_to_fit(drives.device) if drives.is_added and isinstance(drives.device, Node) else ""
    )
    return Material(
        group="Storage",
        item="Drive",
        quantity=drives.count if has_quantity else None,
        specification=join_details(brief, server),
        brief=brief,
        remark=remark,
        certification="Confirm with the server vendor",
        devices=(drives.device.name,) if drives.device else (),
        piece=piece,
    )


def _is_cache(part: Hardware) -> bool:
    if not isinstance(node := part.device, Node):
        return False
    cache = drives_of(replace(node, drives=drive_roles(node).cache))
    return any(drives.piece == part.piece for drives in cache)


def _other_drives(plan: Plan) -> Iterator[Material]:
    """Yield the local drives of a plan without Storage Spaces Direct, which no proposal counts."""
    if has_pool(plan):
        return
    for node in plan.nodes:
        for drives in drives_of(node):
            if not drives.is_added:
                yield mark_if_owned(plan, replace(_drive_line(drives), piece=None), node, "drives")


def _array_line(plan: Plan, piece: Piece, planned: StorageArray) -> Material:
    array = existing_array(planned)  # without the upgrades, which have their own lines
    protocol = STORAGE_TYPES.get(piece.type, "")
    required_values: dict[str, object] = {"usable capacity": array.usable_gib}
    if is_hosted(plan, array):
        item = "Storage software"
        details = [f"{protocol} storage that runs on the servers".strip()]
    elif piece.type == "smb":
        item = "File server"
        details = ["SMB 3", *_file_server_details(plan, array)]
    else:
        item = "Storage array"
        controllers = _count_controllers(array)
        lacks_reservations = array.persistent_reservations is False  # None means not set
        details = [
            pluralize(controllers, "controller") if controllers else "",
            *([protocol] if array.owned else _host_ports(plan, array)),
            "" if lacks_reservations else "SCSI-3 persistent reservations",
        ]
        required_values |= {"controllers": controllers, "ports": array.ports}
    is_new_hardware = not array.owned and not is_hosted(plan, array)
    if array.usable_gib:
        minimum = "at least " if is_calculated_minimum(plan, planned) else ""
        media = " on SSDs" if is_new_hardware else ""
        details.append(f"{minimum}{storage_size(array.usable_gib, with_gib=True)} usable{media}")
    if _needs_replication(plan, array):
        details.append("replication")
    if len(array.power_feeds) > 1 and not is_hosted(plan, array):
        details.append("redundant power supplies")
    specification = join_details(piece.model, *details)
    status = certification_status(plan, array, plan.node_versions)
    remark = not_set(required_values)
    if is_too_small(plan, planned):
        remark = f"{remark} {TOO_SMALL}".strip()
    if is_new_hardware and array.usable_gib:
        remark = f"{remark} {SUGGESTED_MEDIA}".strip()
    brief = join_details(piece.model, *_array_sizes(plan, array))
    return Material(
        "Storage", item, 1, specification, remark, status, (array.name,), piece, brief=brief
    )


def _array_sizes(plan: Plan, array: StorageArray) -> Iterator[str]:
    if array.usable_gib:
        yield f"{storage_size(array.usable_gib)} usable"
    if not is_hosted(plan, array):
        if controllers := _count_controllers(array):
            yield pluralize(controllers, "controller")
        yield _ports_and_speed(plan, array)


def _count_controllers(array: StorageArray) -> int:
    return len({port.controller.casefold() for port in array.ports if port.controller})


def _ports_and_speed(plan: Plan, array: StorageArray) -> str:
    kind = plan.type_of(array) or ""
    noun = f"{'Ethernet' if kind == 'smb' else STORAGE_TYPES.get(kind, 'host')} port"
    ports = pluralize(len(array.ports), noun) if array.ports else f"{noun}s"
    speed = array_speed(plan, array)
    return f"{ports} at {gbps(speed)}" if speed else ports


def _host_ports(plan: Plan, array: StorageArray) -> Iterator[str]:
    yield ("at least " if array.ports else "") + _ports_and_speed(plan, array)
    yield port_type(plan, MEDIA.get(plan.type_of(array)), array_speed(plan, array))


def _needs_replication(plan: Plan, array: StorageArray) -> bool:
    """Return whether an array is the source or target of replication by the arrays themselves."""
    has_target = (array.replicates_to or "").casefold() in plan.array_by_name
    if has_target and array.replicated_by != "storage_replica":
        return True
    return any(
        (source.replicates_to or "").casefold() == array.name.casefold()
        for source in plan.storage.arrays
        if source.replicated_by != "storage_replica"
    )


def _file_server_details(plan: Plan, array: StorageArray) -> Iterator[str]:
    controllers = _count_controllers(array)
    if controllers > 1:
        yield pluralize(controllers, "controller")
    if not array.owned:
        yield from _host_ports(plan, array)
        if array.ports and needs_lan_connection(plan, array):
            yield "additional redundant LAN ports"
    if any(volume.continuously_available for volume in plan.volumes_on("smb")):
        yield "continuously available shares"
