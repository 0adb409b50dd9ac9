"""Lists everything that has to be ordered for a plan, in the detail that a distributor needs.

Servers, drives, storage, switches and licenses come from the same list as a proposal's quantities.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.analysis.capacity.array_space import is_calculated_minimum
from planner.analysis.capacity.license_versions import oldest_license_version
from planner.analysis.capacity.licenses import guests_per_license_set, licenses, max_guests_by_node
from planner.analysis.capacity.storage_need import is_too_small
from planner.analysis.capacity.storage_pool import drive_roles
from planner.analysis.connections.file_servers import needs_lan_connection
from planner.core.caching import once_per_plan
from planner.core.formatting import (
    TIMES,
    and_list,
    choice,
    gbps,
    gib,
    number,
    pluralize,
    storage_size,
    tb,
)
from planner.core.grouping import by_key
from planner.core.guessed_hardware import Topic, guessed_hardware
from planner.core.host_ports import physical_port, ports
from planner.core.hosted_arrays import hosted_arrays, is_hosted, physical_arrays
from planner.core.labels import version_name
from planner.core.ownership import added_cards, existing_array, existing_server, is_owned
from planner.core.paths import names_in
from planner.core.plan import VERSIONS, Plan
from planner.offers.clusters import clusters_of
from planner.offers.licenses import (
    CORES_IN_A_PACK,
    DESKTOPS,
    is_pack,
    license_pieces,
    single_licenses,
)
from planner.offers.materials import (
    CERTIFIED,
    NOT_CERTIFIED,
    OWNED,
    Material,
    certification_status,
    in_group_order,
    join_details,
    merge_identical,
    not_set,
)
from planner.offers.network_materials import cable_lines, switch_line
from planner.offers.pieces import Hardware, drives_of, hardware, has_pool, pieces
from planner.offers.schema import Piece
from planner.offers.upgrades import UPGRADES, card_piece
from planner.schema import Hba, Nic, Node, StorageArray, Switch

__all__ = ["Material", "bill_of_materials", "not_included"]

ONBOARD = re.compile(r"on-?board|embedded|integrated|\blom\b", re.IGNORECASE)
STORAGE_TYPES = {"iscsi": "iSCSI", "fibre_channel": "Fibre Channel", "sas": "SAS", "smb": "SMB"}
DOWNGRADE = "Buy the current version, and confirm that it includes downgrade rights to {}."
TOO_SMALL = "This capacity is too small for the VMs and their reserves. Review it before you order."
GUESSED = "This is an assumption. Confirm what the client has."
TOPICS: dict[str, tuple[Topic, ...]] = {  # what may be a guess about each kind of item
    "server": ("cores", "memory"),
    "drive": ("drives",),
    "storage": ("capacity",),
    "switch": ("switches",),
}
UPGRADE_REMARKS = {
    "memory": "Confirm the free slots, and match the installed modules.",
    "capacity": "Ask the vendor which drives or shelves provide this capacity.",
    "controller": "Confirm that the array has a slot for another controller.",
}
FREE_SLOT = "Confirm that each server has a free slot."
UNCOUNTED_LICENSES = {
    "cores": "The quantity depends on the processors, which have not been chosen yet.",
    "edition": "Choose an edition that supports clustering.",
    "guest_os": "Confirm the guest OS of each VM, because it affects the quantity.",
}


@once_per_plan
def bill_of_materials(plan: Plan) -> tuple[Material, ...]:
    """Return the lines to order, by group. An option's clusters are listed one after another."""
    if len(clusters := clusters_of(plan)) > 1:
        return tuple(
            replace(line, cluster=name, piece=line.piece and replace(line.piece, cluster=name))
            for name, cluster in clusters
            for line in bill_of_materials(cluster)
        )
    priced = [
        (part.piece.kind, _unless_added(plan, _hardware_line(plan, part), part))
        for part in hardware(plan)
        if part.piece.kind != "upgrade"
    ]
    lines = (
        *(line for kind, line in priced if kind == "server"),
        *_chassis(plan),
        *(line for node in plan.nodes for line in _adapters(plan, node)),
        *(line for kind, line in priced if kind != "server"),
        *_upgrades(plan),
        *_other_drives(plan),
        *cable_lines(plan),
        *(_license(plan, piece, count) for piece, count in license_pieces(plan).items()),
    )
    return in_group_order(merge_identical(lines))


def _unless_added(plan: Plan, line: Material, item: Hardware) -> Material:
    return line if item.is_added else _by_owner(plan, line, item.device, *TOPICS[item.piece.kind])


def _upgrades(plan: Plan) -> Iterator[Material]:
    """Yield what is added to the client's servers and arrays, apart from cards and drives."""
    for part in hardware(plan):
        piece, device = part.piece, part.device
        if piece.kind != "upgrade" or piece.type not in UPGRADE_REMARKS or device is None:
            continue
        amount = join_details(
            piece.memory_gib and gib(piece.memory_gib),
            piece.size_gib and f"{storage_size(piece.size_gib, with_gib=True)} usable",
            *piece.inside,
        )
        yield Material(
            "Servers" if isinstance(device, Node) else "Storage",
            UPGRADES[piece.type],
            1,
            amount,
            UPGRADE_REMARKS[piece.type],
            devices=(device.name,),
            piece=piece,
        )


def _by_owner(
    plan: Plan, line: Material, device: Node | StorageArray | Switch | None, *topics: Topic
) -> Material:
    """Move a line out of the order if the client owns its device. ``topics`` may be guesses."""
    if device is None or not device.owned:
        return line
    guesses = (guess.subject for guess in guessed_hardware(plan) if guess.topic in topics)
    remark = ""
    if any(not subject or names_in(subject)[-1] == device.name for subject in guesses):
        remark = GUESSED
    elif isinstance(device, StorageArray) and is_too_small(plan, device):
        remark = TOO_SMALL
    return replace(line, group=OWNED, remark=remark, piece=None)


def not_included(plan: Plan) -> tuple[str, ...]:
    """Return what an order may also need, although a plan does not count it."""
    managed = [
        *(["switches"] if plan.switches else ()),
        *(["storage"] if physical_arrays(plan) else ()),
    ]
    arrays = physical_arrays(plan)
    off_lan = [array.name for array in plan.arrays_of("smb") if needs_lan_connection(plan, array)]
    has_drives = any(node.drives for node in plan.nodes)
    has_servers = any(node.owned for node in plan.nodes)
    buys_devices = any(piece.kind in ("server", "storage", "switch") for piece in pieces(plan))
    items = (
        "Remote console licenses for any BMCs that lack one" if has_servers else "",
        "Rack rails and power cords" if buys_devices else "",
        "Cables for array replication, and a host for the mediator if the vendor requires one"
        if any(array.replicates_to and array.replicated_by != "storage_replica" for array in arrays)
        else "",
        "The drives that the storage software uses in the servers"
        if hosted_arrays(plan) and not has_drives
        else "",
        "Transceivers, where optical cables are used",
        "Switch ports for the BMCs, for example on a separate management switch"
        if not all(node.management_switch for node in plan.nodes)
        else "",
        f"Cables for the management ports of the {and_list(managed)}" if managed else "",
        f"Cables and switch ports to connect {and_list(off_lan)} to the LAN" if off_lan else "",
        "Hardware support contracts",
        "Client access licenses (CALs) and Software Assurance",
        "Licenses for applications, backup and monitoring, and for any guest OS other than "
        "Windows Server",
        "An Azure subscription for the cloud witness"
        if plan.quorum.witness.type == "cloud"
        else "",
    )
    return tuple(filter(None, items))


def _hardware_line(plan: Plan, part: Hardware) -> Material:
    piece, device = part.piece, part.device
    if piece.kind == "drive":
        line = _drives(part)
        if "SSD" in piece.type or "NVMe" in piece.type:
            cache = _is_cache(part) and "at least 3 drive writes per day (cache drive)"
            details = join_details(line.specification, "power-loss protection", cache)
            return replace(line, specification=details)
        return line
    if piece.kind == "switch":
        return switch_line(plan, piece, device if isinstance(device, Switch) else None)
    if isinstance(device, Node):
        return _server(plan, piece, existing_server(device))
    if isinstance(device, StorageArray):
        return _array(plan, piece, device)
    if piece.kind == "server":
        return Material(
            "Servers", "Server", None, remark="The servers have not been chosen yet.", piece=piece
        )
    item = "File server" if piece.type == "smb" else "Shared storage"
    remark = "The storage has not been chosen yet."
    return Material("Storage", item, None, STORAGE_TYPES.get(piece.type, ""), remark, piece=piece)


def _server(plan: Plan, piece: Piece, node: Node) -> Material:
    gpus = f"{node.gpu_count} {TIMES} " if node.gpu_count else ""
    specification = join_details(
        piece.model,
        _processors(node),
        node.memory_gib and f"{gib(node.memory_gib)} of {'ECC ' * bool(node.ecc_memory)}memory",
        node.tpm not in (None, "none") and f"TPM {node.tpm}",
        (node.gpu_model or node.gpu_count) and f"{gpus}{node.gpu_model or 'GPU'}",
        ("boot drive" if node.owned else "mirrored boot drives")
        + " of at least 200\u202fGB outside the pool" * has_pool(plan),
        not node.owned and "BMC with remote console",
        has_pool(plan)
        and any(drive.bus in ("sas", "sata") for drive in node.drives)
        and "storage controller in pass-through mode",
        len(node.power_feeds) > 1 and not node.chassis and "redundant power supplies",
    )
    remark = not_set(
        {
            "number of cores": piece.cores,
            "memory": node.memory_gib,
            "network adapters": node.nics,
        }
    )
    status = certification_status(plan, node, (plan.version_of(node),))
    return Material("Servers", "Server", 1, specification, remark, status, (node.name,), piece)


def _processors(node: Node) -> str:
    processor = node.processor
    name = processor.model or (
        choice(processor.vendor, "Processor.vendor") if processor.vendor else ""
    )
    cores = f"{processor.cores_per_socket}-core" if processor.cores_per_socket else ""
    if not (processor.sockets or name or cores):
        return ""
    count = f"{processor.sockets} {TIMES}" if processor.sockets else ""
    return " ".join(filter(None, (count, cores, name, "" if processor.model else "CPU")))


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


def _adapters(plan: Plan, node: Node) -> Iterator[Material]:
    """Yield a line for each card in a node, and for the ports whose card is not set."""
    cards = by_key((port.card.casefold(), port) for port in ports(node) if port.card)
    for name, members in cards.items():
        line = _adapter(plan, node, members)
        yield replace(line, item=f"{line.item} (onboard)") if ONBOARD.search(name) else line
    yield from (_adapter(plan, node, card) for card in added_cards(node) if not card[0].card)
    others = (port for port in ports(existing_server(node)) if not port.card)
    loose = by_key((_adapter(plan, node, [port]), port) for port in others)
    for members in loose.values():
        line = _adapter(plan, node, members, " per server")
        remark = line.remark if node.owned else not_set({"number of cards": None})
        yield replace(line, quantity=None, remark=remark)


def _adapter(plan: Plan, node: Node, members: Sequence[Nic | Hba], scope: str = "") -> Material:
    nics = [member for member in members if isinstance(member, Nic)]
    hbas = [member for member in members if isinstance(member, Hba)]
    kinds = and_list(dict.fromkeys(choice(hba.kind, "Hba.kind") for hba in hbas if hba.kind))
    item = "Converged network adapter" if hbas else "Network adapter"
    model = next((member.model for member in members if member.model), "")
    speed = max(member.speed_gbps or 0 for member in members)
    whole = nics if len(nics) == len(set(map(physical_port, nics))) else []  # not partitions
    speeds = sorted({nic.speed_gbps for nic in whole if nic.speed_gbps})
    teams = (plan.nics_below(node, team.name)[0] for team in plan.teams if team.kind == "set")
    partners = [nic for team in teams if any(member in nics for member in team) for nic in team]
    is_old = all(is_owned(node, member) for member in members)
    must_match = not (model or is_old) and any(nic not in nics for nic in partners)
    is_same_card = must_match and not (scope or node.owned)  # Upgrades are priced by their ports.
    cards = {nic.card.casefold() for nic in partners if nic.card and is_same_card}
    matched = (
        [port for port in ports(node) if (port.card or "").casefold() == card] for card in cards
    )
    count = pluralize(
        max(len(set(map(physical_port, card))) for card in (members, *matched)), "port"
    )
    rdma = dict.fromkeys(
        choice(nic.rdma, "Nic.rdma") for nic in nics if nic.rdma not in (None, "none")
    )
    specification = join_details(
        model,
        f"{'at least ' * (not is_old)}{count}{f' at {gbps(speed)}' if speed else ''}{scope}",
        len(speeds) > 1 and f"support for mixed port speeds ({and_list(map(gbps, speeds))})",
        rdma and f"RDMA ({and_list(rdma)})",
        any(nic.sr_iov for nic in nics) and "SR-IOV",
        nics and kinds,
        any(hba.npiv for hba in hbas) and "NPIV",
    )
    versions = (plan.version_of(node),)
    statuses = [
        certification_status(plan, replace(member, model=model), versions) for member in members
    ]
    teaming = "Adapters in the same SET team must be identical." * must_match
    if must_match and node.owned:
        names = and_list(nic.name for nic in partners if nic not in nics)
        teaming = f"For teaming, it must have the same controller and driver as {names}."
    worst = min(statuses, key=lambda status: (status != NOT_CERTIFIED, status == CERTIFIED))
    line = Material(
        "Servers",
        item if nics else f"{kinds} HBA".strip(),
        1,
        specification,
        " ".join(filter(None, (not_set({"speed": speed}), teaming))),
        worst,
        (node.name,),
    )
    if node.owned and not is_old:
        return replace(line, remark=f"{line.remark} {FREE_SLOT}".strip(), piece=card_piece(members))
    return _by_owner(plan, line, node, "cards" if nics else "hbas")


def _drives(drives: Hardware) -> Material:
    piece = drives.piece
    values = {
        "media type": piece.type,
        "size": piece.size_gib,
        "quantity": not piece.lacks,
    }
    return Material(
        "Storage",
        "Drive",
        None if piece.lacks else drives.count,
        join_details(piece.model, piece.type, piece.size_gib and tb(piece.size_gib, 2)),
        not_set({"drives": None} if piece.lacks == "drives" else values),
        "Confirm with the server vendor",
        (drives.device.name,) if drives.device else (),
        piece,
    )


def _is_cache(part: Hardware) -> bool:
    if not isinstance(node := part.device, Node):
        return False
    cache = drives_of(replace(node, drives=drive_roles(node).cache))
    return any(drives.piece == part.piece for drives in cache)


def _other_drives(plan: Plan) -> Iterator[Material]:
    """Yield the local drives of a plan without Storage Spaces Direct, which no proposal counts."""
    for node in () if has_pool(plan) else plan.nodes:
        for drives in drives_of(node):
            if not drives.is_added:
                yield _by_owner(plan, replace(_drives(drives), piece=None), node, "drives")


def _array(plan: Plan, piece: Piece, planned: StorageArray) -> Material:
    array = existing_array(planned)
    kind = STORAGE_TYPES.get(piece.type, "")
    minimum = "at least " if is_calculated_minimum(plan, planned) else ""
    usable = array.usable_gib and f"{minimum}{storage_size(array.usable_gib, with_gib=True)} usable"
    values: dict[str, object] = {"usable capacity": usable}
    if is_hosted(plan, array):
        item, details = "Storage software", [f"{kind} storage that runs on the servers".strip()]
    elif piece.type == "smb":
        item, details = "File server", ["SMB 3", *_file_server(plan, array)]
    else:
        controllers = {port.controller.casefold() for port in array.ports if port.controller}
        item, ports = "Storage array", pluralize(len(array.ports), f"{kind} port".strip())
        details = [
            pluralize(len(controllers), "controller") if controllers else "",
            f"at least {ports}" if array.ports else kind,
            "SCSI-3 persistent reservations" if array.persistent_reservations is not False else "",
        ]
        values |= {"controllers": controllers, "ports": array.ports}
    partner = plan.array_by_name.get((array.replicates_to or "").casefold())
    is_target = any(
        (source.replicates_to or "").casefold() == array.name.casefold()
        and source.replicated_by != "storage_replica"
        for source in plan.storage.arrays
    )
    replicates = is_target or (partner and array.replicated_by != "storage_replica")
    power = len(array.power_feeds) > 1 and not is_hosted(plan, array) and "redundant power supplies"
    specification = join_details(piece.model, *details, usable, replicates and "replication", power)
    status = certification_status(plan, array, plan.node_versions)
    remark = f"{not_set(values)} {TOO_SMALL if is_too_small(plan, planned) else ''}".strip()
    return Material("Storage", item, 1, specification, remark, status, (array.name,), piece)


def _file_server(plan: Plan, array: StorageArray) -> Iterator[str]:
    controllers = {port.controller.casefold() for port in array.ports if port.controller}
    if len(controllers) > 1:
        yield pluralize(len(controllers), "controller")
    if array.ports:
        lan = " for storage plus redundant LAN ports" if needs_lan_connection(plan, array) else ""
        yield pluralize(len(array.ports), "Ethernet port") + lan
    if any(volume.continuously_available for volume in plan.volumes_on("smb")):
        yield "continuously available shares"


def _license(plan: Plan, piece: Piece, count: int) -> Material:
    if piece.model == DESKTOPS:
        remark = "Desktop Windows is licensed per user or device. Confirm the number needed."
        specification = f"For {and_list(piece.inside)}"
        return Material(
            "Licenses", "Windows desktop licenses", None, specification, remark, piece=piece
        )
    item = piece.model.replace("Windows Server", version_name(piece.type))
    downgrade = (
        "" if piece.type == VERSIONS[-1] else f" {DOWNGRADE.format(version_name(piece.type))}"
    )
    if piece.lacks:
        remark = UNCOUNTED_LICENSES[piece.lacks] + downgrade
        return Material("Licenses", item, None, "", remark, piece=piece)
    remark = ""
    if is_pack(piece):
        cores = single_licenses(plan)[piece]
        specification = f"{CORES_IN_A_PACK}-core license pack"
        remark = f"The servers need {number(cores)} core licenses."
        if remaining_cores := cores % CORES_IN_A_PACK:
            packs = pluralize((remaining_cores + 1) // 2, "two-core pack")
            remark += f" You can replace the last pack with {packs}."
    elif piece.type != "2008r2":
        specification = "License for two processors"
    else:
        specification = "Processor license" if "Datacenter" in piece.model else "Server license"
    if "Datacenter" not in piece.model:
        remark += f" {_license_basis(plan, piece)}"
    remark += downgrade
    if not is_pack(piece):
        remark += " Current versions are licensed per core, so request a per-core quote."
    return Material("Licenses", item, count, specification, remark.strip(), piece=piece)


def _license_basis(plan: Plan, piece: Piece) -> str:
    """Say how many VMs a node may run with licenses that do not cover an unlimited number."""
    nodes = licenses(plan, plan.capacity.node_failures_to_tolerate).nodes
    today = max(max_guests_by_node(plan).values(), default=0)
    growth = " The quantity includes the planned growth." * any(
        node.guests > today for node in nodes
    )
    sets = {node.sets for node in nodes}
    is_uniform = len(sets) == 1 == sum(other.model != DESKTOPS for other in license_pieces(plan))
    allowed = guests_per_license_set(plan.edition, oldest_license_version(plan))
    if not is_uniform or not allowed or plan.host.other_roles:
        return f"The licenses depend on the number of Windows Server VMs.{growth}"
    vms = pluralize(allowed * sets.pop(), "Windows Server VM")
    return f"These licenses allow up to {vms} on each node.{growth}"
