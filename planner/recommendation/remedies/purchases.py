"""Creates and describes the hardware that a change requires the client to buy."""

from collections import Counter
from collections.abc import Collection
from dataclasses import replace
from typing import Any, TypeVar

from planner.core.formatting import (
    and_list,
    choice,
    gbps,
    gib,
    pluralize,
    storage_size,
    tb,
)
from planner.core.hardware import model_name
from planner.core.host_ports import physical_port
from planner.recommendation.change import (
    Purchase,
)
from planner.schema import Drive, Hba, Nic, Node, StorageArray

Part = TypeVar("Part", Node, Nic, Hba, StorageArray)
VENDORS = {"intel": "Intel", "amd": "AMD"}
HBA_KINDS = {"fibre_channel": "Fibre Channel HBA", "sas": "SAS HBA", "iscsi": "iSCSI HBA"}
RDMA_KINDS = {"iwarp": "iWARP", "roce_v2": "RoCE v2"}


def to_buy(part: Part, *, same_model: bool = True) -> Part:
    """Return a new part like this one. Its certification is left for the user to look up."""
    is_uncertified = part.certification and part.certification.status == "not_certified"
    fields_to_clear = [
        "certification",
        "serial",
        "wwpn",
        "wwnn",
        "owned_memory_gib",
        "owned_usable_gib",
    ]
    if is_uncertified or not same_model:
        fields_to_clear += ["vendor", "model", "driver", "firmware"]
    values: dict[str, Any] = {name: None for name in fields_to_clear if hasattr(part, name)}
    if isinstance(part, Node):
        values["nics"] = tuple(replace(to_buy(nic), owned=None) for nic in part.nics)
        values["hbas"] = tuple(replace(to_buy(hba), owned=None) for hba in part.hbas)
        values["drives"] = tuple(replace(drive, owned=None) for drive in part.drives)
    return replace(part, owned=False, **values)


def count_purchases(descriptions: Collection[str]) -> tuple[Purchase, ...]:
    """Combine equal descriptions into one purchase with a quantity."""
    return tuple(Purchase(count, text) for text, count in Counter(descriptions).items())


def server_text(node: Node) -> str:
    details = []
    if cores := node.processor.cores:
        vendor = VENDORS.get(node.processor.vendor or "")
        details.append(f"{cores} {vendor} cores" if vendor else f"{cores} cores")
    if node.memory_gib:
        details.append(f"{gib(node.memory_gib)} of memory")
    if node.nics:
        ports = {physical_port(nic) for nic in node.nics}
        details.append(pluralize(len(ports), "network port"))
    if node.hbas:
        details.append(pluralize(len(node.hbas), "HBA port"))
    name = f"{model_name(node)} server" if node.model else "Server"
    return f"{name} with {and_list(details)}" if details else name


def card_text(port: Nic | Hba, port_count: int) -> str:
    kind = "Network card" if isinstance(port, Nic) else HBA_KINDS.get(port.kind or "", "HBA")
    text = f"{kind} with {pluralize(port_count, 'port')}"
    if port.speed_gbps:
        text += f" at {gbps(port.speed_gbps)}"
    if isinstance(port, Nic) and port.rdma in RDMA_KINDS:
        text += f" and {RDMA_KINDS[port.rdma]}"
    if port.model:
        text += f" ({port.model})"
    return text


def drive_text(drive: Drive) -> str:
    kind = tb(drive.size_gib, 2) if drive.size_gib else "Pool"
    if drive.media:
        kind += f" {choice(drive.media, 'media')}"
    return f"{kind} drive, like the existing ones"


def array_text(array: StorageArray) -> str:
    if array.usable_gib:
        return f"Storage array with {storage_size(array.usable_gib)} usable"
    return "Storage array"
