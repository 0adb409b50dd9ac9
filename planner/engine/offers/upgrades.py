"""The parts to buy for servers and arrays that the client already owns, other than drives."""

from collections.abc import Iterator, Sequence

from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.host_ports import physical_port
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts, needs_boot_drives
from planner.engine.core.running.ownership import (
    added_capacity_gib,
    added_cards,
    added_controllers,
    added_gpus,
    added_memory_gib,
    added_processors,
)
from planner.engine.core.text.formatting import WRITE_IN, choice, number, pluralize
from planner.engine.offers.schema import Piece
from planner.engine.schema import Hba, Nic, Node, StorageArray

BOOT_DRIVES = "2 mirrored boot SSDs of at least 480\u202fGB"
UPGRADES = {  # by ``Piece.type``
    "memory": "Memory upgrade",
    "processor": "Processor",
    "gpu": "GPU",
    "boot": "Boot drive kit",
    "nic": "Network adapter",
    "fibre_channel": "Fibre Channel HBA",
    "sas": "SAS HBA",
    "hba": "HBA",
    "capacity": "Storage expansion",
    "controller": "Storage controller",
    "interface": "Host interface upgrade",
}


def server_upgrades(plan: Plan, node: Node) -> Iterator[Piece]:
    if memory := added_memory_gib(node):
        yield Piece(kind="upgrade", type="memory", memory_gib=memory, inside=_target_model(node))
    if added_processors(node):
        cores = node.processor.cores_per_socket
        size = (pluralize(cores, "core"),) if cores else ()
        model = node.processor.model or ""
        yield Piece(
            kind="upgrade", type="processor", model=model, inside=size + _target_model(node)
        )
    if added_gpus(node):
        yield Piece(
            kind="upgrade", type="gpu", model=node.gpu_model or "", inside=_target_model(node)
        )
    if any(needs_boot_drives(kept.host) for kept in kept_hosts(plan) if kept.node == node):
        yield Piece(kind="upgrade", type="boot", inside=(BOOT_DRIVES, *_target_model(node)))
    yield from map(card_piece, added_cards(node))


def array_upgrades(plan: Plan, array: StorageArray) -> Iterator[Piece]:
    if capacity := added_capacity_gib(array):
        yield Piece(kind="upgrade", type="capacity", size_gib=capacity, inside=_target_model(array))
    for _ in added_controllers(array):
        yield Piece(kind="upgrade", type="controller", inside=_target_model(array))
    planned_type = plan.type_of(array)
    if array.owned and array.owned_type and planned_type not in (None, array.owned_type):
        ports = f"to {choice(planned_type, 'Storage.type')}"
        yield Piece(kind="upgrade", type="interface", inside=(ports, *_target_model(array)))


def card_piece(card: Sequence[Nic | Hba]) -> Piece:
    """Return the item to price for the card with these ports."""
    kind = "nic" if isinstance(card[0], Nic) else card[0].kind or "hba"
    count = pluralize(len(set(map(physical_port, card))), "port")
    speed = max(port.speed_gbps or 0 for port in card)
    return Piece(
        kind="upgrade",
        type=kind if kind in UPGRADES else "hba",
        model=next((port.model for port in card if port.model), ""),
        inside=(count, f"{number(speed)} Gbit/s") if speed else (count,),
    )


def device_to_fit(device: Node | StorageArray) -> str:
    """Name the client's model that a part must fit, with a blank if the plan lacks it."""
    if not device.owned:
        return ""
    noun = "server" if isinstance(device, Node) else "array"
    return f"for {model_name(device)}" if device.model else f"for {noun} model {WRITE_IN}"


def _target_model(device: Node | StorageArray) -> tuple[str, ...]:
    """Name the model that an upgrade is for, because its price does not apply to others."""
    return (f"for {name}",) if (name := model_name(device)) else ()
