"""Rough relative costs, by which solutions are compared. They are never shown as prices.

The unit is a point, and a server without processors, memory, cards or drives has 100 of them. Only
the proportions matter. They are estimates, not taken from any vendor's price list.
"""

from collections.abc import Sequence

from planner.engine.analysis.capacity.owned_licenses import in_edition
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import cards_of
from planner.engine.core.running.ownership import added_cards, with_ownership
from planner.engine.core.text.formatting import gib_to_tb
from planner.engine.offers.licenses import CORES_IN_A_PACK, is_pack, single_licenses
from planner.engine.offers.pieces import MEDIA, Hardware, hardware
from planner.engine.offers.schema import Piece
from planner.engine.schema import Hba, Nic, Node

COSTS = {
    "server": 100,  # with its installation, cables and switch ports
    "processor": 8,
    "core": 1.5,
    "GiB of memory": 0.15,
    "Datacenter core license": 6,
    "Standard core license": 1,
    "card": 3,
    "port": 1.5,
    "Gbit/s of a port": 0.06,
    "drive": 4,  # with the bay that it takes
    "TB of flash": 3.5,
    "TB of hard disk": 0.4,
    "switch": 60,
    "array": 250,
    "TB of an array": 7,
    "controller": 80,
    "retrofit": 5,  # for each part other than a drive that goes into the client's hardware
}


def cost(plan: Plan) -> float:
    """Return the cost of everything that must be bought for a plan, with the cheaper licenses."""
    return hardware_cost(plan) + _total_license_cost(with_cheaper_edition(plan))


def with_cheaper_edition(plan: Plan) -> Plan:
    """Return the plan with Datacenter if that is cheaper, unless Standard was entered."""
    is_open = is_assumed(plan, "edition") and not any(node.edition for node in plan.nodes)
    return _with_datacenter(plan) if is_open and is_datacenter_cheaper(plan) else plan


def is_datacenter_cheaper(plan: Plan) -> bool:
    """Return whether the plan buys Standard licenses that cost at least as much as Datacenter."""
    if any(plan.edition_of(node) != "standard" for node in plan.nodes):
        return False
    pieces = single_licenses(plan)
    if not any(map(is_pack, pieces)) or any(piece.lacks for piece in pieces):
        return False
    return _total_license_cost(_with_datacenter(plan)) <= _total_license_cost(plan)


@once_per_plan
def _with_datacenter(plan: Plan) -> Plan:
    return in_edition(plan, "datacenter")


def _total_license_cost(plan: Plan) -> float:
    return sum(count * _license_cost(piece) for piece, count in single_licenses(plan).items())


@once_per_plan
def hardware_cost(plan: Plan) -> float:
    total = sum(part.count * _unit_cost(part) for part in hardware(plan) if not part.piece.owned)
    for node in with_ownership(plan).nodes:
        total += sum(map(card_cost, added_cards(node) if node.owned else cards_of(node)))
    return total


def card_cost(ports: Sequence[Nic | Hba]) -> float:
    total_gbps = sum(port.speed_gbps or 0 for port in ports)
    return COSTS["card"] + COSTS["port"] * len(ports) + COSTS["Gbit/s of a port"] * total_gbps


def _unit_cost(part: Hardware) -> float:
    """Return the cost of one item, apart from its cards."""
    piece = part.piece
    size_tb = gib_to_tb(piece.size_gib or 0)
    memory = COSTS["GiB of memory"] * (piece.memory_gib or 0)
    cores = part.device.processor.cores_per_socket if isinstance(part.device, Node) else 0
    processor = COSTS["processor"] + COSTS["core"] * (cores or 0)
    match piece.kind:
        case "server":
            return COSTS["server"] + (piece.sockets or 1) * processor + memory
        case "drive":
            unit = "TB of hard disk" if piece.type.endswith(MEDIA["hdd"]) else "TB of flash"
            return COSTS["drive"] + COSTS[unit] * size_tb
        case "storage":
            return COSTS["array"] + COSTS["TB of an array"] * size_tb
        case "switch":
            return COSTS["switch"]
    upgrades = {
        "memory": memory,
        "processor": processor,
        "capacity": COSTS["TB of an array"] * size_tb,
        "controller": COSTS["controller"],
    }
    return COSTS["retrofit"] + upgrades.get(piece.type, 0)


def _license_cost(piece: Piece) -> float:
    """Return the cost of one license. One that is not counted in cores stands for a pack."""
    edition = "Datacenter" if "Datacenter" in piece.model else "Standard"
    return COSTS[f"{edition} core license"] * (1 if is_pack(piece) else CORES_IN_A_PACK)
