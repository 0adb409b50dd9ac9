"""Counts the hardware and licenses in a plan to determine the quantities in an offer.

An item to price is a ``Piece``: one exact configuration, such as a server model with its memory.
Identical devices give equal pieces, and so share a price line.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.host_ports import is_direct, ports
from planner.engine.core.hardware.link_speeds import suitable_model
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    SERVER_SIZES,
    guessed_topics,
)
from planner.engine.core.running.ownership import (
    added_gpus,
    added_processors,
    can_be_today,
    existing_array,
    existing_server,
    with_ownership,
)
from planner.engine.core.text.formatting import TIMES, number
from planner.engine.core.workload.backup import sells_backup
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.licenses import CORES_IN_A_PACK, is_pack, license_pieces, single_licenses
from planner.engine.offers.schema import Piece
from planner.engine.offers.switch_sizes import SwitchSize, ordered_size
from planner.engine.offers.upgrades import array_upgrades, server_upgrades
from planner.engine.schema import Drive, Hba, Nic, Node, StorageArray, Switch

# These names are stored with each price. Changing one would leave that item unpriced in existing
# offers.
MEDIA = {"pmem": "Persistent memory", "nvme": "NVMe", "ssd": "SSD", "hdd": "HDD"}
BUSES = {"sas": "SAS", "sata": "SATA"}
SWITCHES = {"ethernet": "ethernet switch", "fibre_channel": "fibre channel switch"}
STORED_TIMES = " x "  # follows the count in ``Piece.inside``, by which stored prices are matched


@dataclass(frozen=True, slots=True)
class Hardware:
    """An item to price with its quantity, and the device in the plan that it is or belongs to."""

    piece: Piece
    device: Node | StorageArray | Switch | None = None
    count: int = 1
    is_added: bool = False  # to be bought for a device that the client owns


@once_per_plan
def pieces(plan: Plan) -> dict[Piece, int]:
    """Map each hardware and license item to buy to its quantity, in price table order.

    Hardware that the plan does not specify yet, such as the Storage Spaces Direct drives, gets a
    placeholder item whose ``lacks`` field names the missing value. Items of different clusters are
    counted separately.
    """
    return {piece: count for piece, count in _all_pieces(plan).items() if not piece.owned}


def priced_quantities(plan: Plan) -> dict[Piece, float]:
    """Return ``pieces`` with exact numbers of license packs, in which a 2-core pack is 0.125."""
    quantities: dict[Piece, float] = dict(pieces(plan))
    for piece, cores in by_license_item(plan, single_licenses).items():
        if is_pack(piece) and cores % CORES_IN_A_PACK:
            quantities[piece] = cores / CORES_IN_A_PACK
    return quantities


def by_license_item(plan: Plan, count: Callable[[Plan], Mapping[Piece, int]]) -> dict[Piece, int]:
    """Apply ``count`` to each of an option's clusters, and name the cluster in its items."""
    counts = {}
    for name, cluster in clusters_of(plan):
        for piece, cores in count(cluster).items():
            counts[replace(piece, cluster=name)] = cores
    return counts


def owned_pieces(plan: Plan) -> dict[Piece, int]:
    """Map each item that the client already owns to its quantity, if that is known."""
    return {
        piece: count
        for piece, count in _all_pieces(plan).items()
        if piece.owned and not piece.lacks
    }


def buys_hardware(plan: Plan) -> bool:
    has_backup_server = any(sells_backup(cluster) for _, cluster in clusters_of(plan))
    return has_backup_server or any(piece.kind != "licences" for piece in pieces(plan))


@once_per_plan
def _all_pieces(plan: Plan) -> dict[Piece, int]:
    if len(clusters := clusters_of(plan)) > 1:
        return {
            replace(piece, cluster=name): count
            for name, cluster in clusters
            for piece, count in _all_pieces(cluster).items()
        }
    quantities: Counter[Piece] = Counter()
    for part in hardware(plan):
        quantities[part.piece] += part.count
    return {**quantities, **license_pieces(plan)}


def hardware(plan: Plan) -> Iterator[Hardware]:
    """Yield one cluster's hardware, from which both prices and the bill of materials follow."""
    plan = with_ownership(plan)
    for part in _designed_hardware(plan):
        if _is_undescribed(plan, part):
            continue
        is_owned = part.device and part.device.owned and not part.is_added
        yield replace(part, piece=_as_owned(plan, part.piece)) if is_owned else part


def _is_undescribed(plan: Plan, part: Hardware) -> bool:
    """Return whether a placeholder stands for something that the running cluster already has."""
    if part.device or not plan.is_existing:
        return False
    if plan.baseline is None:
        return can_be_today(plan)
    return part in _designed_hardware(plan.baseline)


def _as_owned(plan: Plan, piece: Piece) -> Piece:
    """Mark an item as the client's, without the sizes that are only guessed or calculated."""
    guessed = guessed_topics(plan)
    if piece.kind == "server" and guessed & SERVER_SIZES:
        piece = replace(piece, sockets=None, cores=None, memory_gib=None)
    elif piece.kind == "storage" and "capacity" in guessed:
        piece = replace(piece, size_gib=None)
    elif piece.kind == "drive" and "drives" in guessed:
        piece = replace(piece, lacks="number")
    elif piece.kind == "switch":
        piece = replace(piece, inside=())
    return replace(piece, owned=True)


def _designed_hardware(plan: Plan) -> Iterator[Hardware]:
    """Yield the plan's hardware, with a placeholder for each kind that it still lacks."""
    for node in plan.nodes:
        yield Hardware(server_piece(existing_server(node)), node)
    if not plan.nodes:
        yield Hardware(Piece(kind="server", lacks="nodes"))
    if has_pool(plan):
        is_new_pool = plan.baseline is not None and not has_pool(plan.baseline)
        for node in plan.nodes:
            unchosen = Hardware(Piece(kind="drive", lacks="drives"), node, is_added=is_new_pool)
            yield from drives_of(node) or [unchosen]
    for array in plan.storage.arrays:
        yield Hardware(_storage_piece(plan, existing_array(array)), array)
    if not plan.storage.arrays and not has_pool(plan):
        yield Hardware(Piece(kind="storage", type=plan.storage.type or "", lacks="storage"))
    for switch in plan.switches:
        yield Hardware(switch_piece(plan, switch), switch)
    for kind in sorted(_missing_switch_kinds(plan)):
        yield Hardware(Piece(kind="switch", type=kind, lacks="switches"))
    yield from _upgrades(plan)


def _upgrades(plan: Plan) -> Iterator[Hardware]:
    for node in plan.nodes:
        for piece in server_upgrades(plan, node):
            counts = {"processor": added_processors(node), "gpu": added_gpus(node)}
            yield Hardware(piece, node, counts.get(piece.type, 1), is_added=True)
        if not has_pool(plan):  # A pool's drives are counted with the storage.
            yield from (drives for drives in drives_of(node) if drives.is_added)
    for array in plan.storage.arrays:
        for piece in array_upgrades(plan, array):
            yield Hardware(piece, array, is_added=True)


def switch_piece(
    plan: Plan, switch: Switch, sizing: Callable[[Plan, Switch], SwitchSize | None] = ordered_size
) -> Piece:
    """Return the item to price for a switch: its model, or else ("24 ports", "25 Gbit/s")."""
    model = suitable_model(plan, switch)
    size = None if model else sizing(plan, switch)
    inside: tuple[str, ...] = ()
    if size:
        speed = switch.ordered_speed_gbps or max(size.speeds, default=0)
        inside = (f"{size.ports} ports", *([f"{number(speed)} Gbit/s"] if speed else ()))
    return Piece(kind="switch", type=switch.kind or "", model=model or "", inside=inside)


def priced_ports(switch: Piece) -> int:
    """Return the number of ports in a ``switch_piece``, or 0 if it is described by its model."""
    return int(switch.inside[0].split()[0]) if switch.inside else 0


def _missing_switch_kinds(plan: Plan) -> set[str]:
    """Return the types of switch that an unconnected port needs, but that its node's site lacks."""
    kinds = set()
    for node in plan.nodes:
        for port in ports(node):
            kind = _kind_of_switch(port)
            is_connected = port.switch or is_direct(port)
            if kind and not is_connected and not _has_switch(plan, kind, node.site):
                kinds.add(kind)
    return kinds


def _has_switch(plan: Plan, kind: str, site: str | None) -> bool:
    """Return whether a site has this type of switch. A type or site that is not set matches any."""
    return any(
        site is None or not switch.site or switch.site.casefold() == site.casefold()
        for switch in plan.switches
        if switch.kind in (None, kind)
    )


def _kind_of_switch(port: Nic | Hba) -> str:
    """Return the type of switch that a port connects to, or "" for SAS or an unset type."""
    if isinstance(port, Nic) or port.kind in ("iscsi", "fcoe"):
        return "ethernet"
    return "fibre_channel" if port.kind == "fibre_channel" else ""


def has_pool(plan: Plan) -> bool:
    """Return whether a plan uses Storage Spaces Direct, or has drives and no storage type yet."""
    if plan.storage.type is None:
        return any(node.drives for node in plan.nodes)
    return plan.storage.type == "storage_spaces_direct"


def server_piece(node: Node) -> Piece:
    """Return the item to price for a server, including NICs and HBAs but not drives."""
    processor = node.processor
    port_counts = Counter(map(_port_name, ports(node)))
    return Piece(
        kind="server",
        model=model_name(node),
        processor=processor.model or "",
        sockets=processor.sockets,
        cores=processor.cores,
        memory_gib=node.memory_gib,
        inside=tuple(f"{count}{STORED_TIMES}{name}" for name, count in sorted(port_counts.items())),
    )


def with_times_sign(piece: Piece) -> Piece:
    """Return a copy for display, in which a multiplication sign counts a server's adapters."""
    if piece.kind != "server":
        return piece
    adapters = (adapter.replace(STORED_TIMES, f" {TIMES} ") for adapter in piece.inside)
    return replace(piece, inside=tuple(adapters))


def _media(drive: Drive) -> str:
    """Return a drive's bus and media type, such as ``SAS SSD``, or "" if neither is set."""
    return " ".join(filter(None, (BUSES.get(drive.bus or ""), MEDIA.get(drive.media or ""))))


def _port_name(port: Nic | Hba) -> str:
    kind = "NIC" if isinstance(port, Nic) else "HBA"
    speed = f"{number(port.speed_gbps)} Gbit/s" if port.speed_gbps else ""
    return " ".join(filter(None, (kind, speed, port.model)))


def drives_of(node: Node) -> list[Hardware]:
    """Return the groups of identical drives in a node."""
    return [
        Hardware(
            Piece(
                kind="drive",
                model=drive.model or "",
                type=_media(drive),
                size_gib=drive.size_gib,
                lacks="number" if drive.count is None else "",
            ),
            node,
            1 if drive.count is None else drive.count,
            is_added=bool(node.owned) and drive.owned is False,
        )
        for drive in node.drives
        if drive.count != 0
    ]


def _storage_piece(plan: Plan, array: StorageArray) -> Piece:
    return Piece(
        kind="storage",
        type=plan.type_of(array) or "",
        model=model_name(array),
        size_gib=array.usable_gib,
    )


def piece_count_name(piece: Piece) -> str:
    """Return the name by which a price line can refer to a hardware or license item.

    This is the item's model or, if it has none, its kind, such as "server". Price lines store the
    name in their ``counts`` field.
    """
    if piece.model or piece.kind != "switch":
        return piece.model or piece.kind
    return SWITCHES.get(piece.type, piece.kind)


def count_of(plan: Plan, count_name: str, *, with_owned: bool = False) -> int:
    """Return how many of a plan's hardware or license items match ``count_name``.

    The name is either a model or a kind of item, such as "server".
    """
    quantities = _all_pieces(plan) if with_owned else pieces(plan)
    return sum(
        quantity
        for piece, quantity in quantities.items()
        if not piece.lacks and is_counted(piece, count_name)
    )


def is_counted(piece: Piece, count_name: str) -> bool:
    """Return whether the hardware or license item ``piece`` matches ``count_name``.

    The name comes from a price line, and is either a model or a kind of item, such as "server".
    """
    return count_name.strip().casefold() in (piece.kind, piece_count_name(piece).casefold())
