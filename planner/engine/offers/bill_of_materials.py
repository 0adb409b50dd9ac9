"""Lists everything that has to be ordered for a plan, in the detail that a distributor needs.

Servers, drives, storage, switches and licenses come from the same list as a proposal's quantities.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.rooms import mirror_array, primary_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import Topic
from planner.engine.core.running.ownership import existing_server, with_ownership
from planner.engine.core.text.formatting import (
    WRITE_IN,
    gib,
    storage_size,
)
from planner.engine.offers.adapter_materials import adapter_lines
from planner.engine.offers.array_materials import STORAGE_TYPES, array_line, host_port_details
from planner.engine.offers.backup_materials import backup_lines
from planner.engine.offers.cable_materials import cable_lines
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.license_materials import license_lines
from planner.engine.offers.materials import (
    Material,
    in_group_order,
    join_details,
    merge_identical,
)
from planner.engine.offers.open_upgrades import ONLY_IF_LISTED, open_upgrade_lines
from planner.engine.offers.owned_materials import mark_if_owned
from planner.engine.offers.pieces import Hardware, hardware, has_pool
from planner.engine.offers.schema import Piece
from planner.engine.offers.server_materials import (
    chassis_lines,
    local_drive_lines,
    pool_drive_line,
    server_line,
    with_pool_question,
)
from planner.engine.offers.switch_materials import owned_switch_line, switch_line
from planner.engine.offers.upgrades import UPGRADES, device_to_fit
from planner.engine.schema import Node, StorageArray, Switch

__all__ = [
    "Material",
    "adds_domain_controller",
    "bill_of_materials",
    "hardware_lines",
    "replication_lines",
]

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
    "boot": "Windows cannot boot from an SD card or USB drive. Include a RAID controller.",
    "interface": "Confirm that the array can be converted. Otherwise, it has to be replaced.",
}
DOMAIN_CONTROLLER = Material(
    "Servers",
    "Domain controller",
    1,
    "Small server with a Windows Server license, unless the client has a spare host",
    ONLY_IF_LISTED,
    brief="Small licensed server, unless the client has a spare host",
    supplies="domain_controller",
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
    yield from backup_lines(plan)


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
        supplies="replication_license",
    )


def hardware_lines(plan: Plan, *, built_in_adapters: bool = True) -> Iterator[Material]:
    """Yield one cluster's hardware, device by device. ``built_in_adapters`` are a new server's."""
    plan = with_ownership(plan)
    parts = list(hardware(plan))
    yield from _lines_of_kinds(plan, parts, "server")
    yield from chassis_lines(plan)
    for node in plan.nodes:
        if node.owned or built_in_adapters:
            yield from adapter_lines(plan, node)
    yield from _lines_of_kinds(plan, parts, "drive", "storage", "switch")
    yield from _upgrades(plan, parts)
    yield from local_drive_lines(plan)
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
        return with_pool_question(line, part.device)
    return line


def _upgrades(plan: Plan, parts: Sequence[Hardware]) -> Iterator[Material]:
    """Yield what is added to servers and arrays, apart from adapters and drives."""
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
            details += host_port_details(plan, device)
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


def _hardware_line(plan: Plan, part: Hardware) -> Material:
    piece, device = part.piece, part.device
    if piece.kind == "drive":
        return pool_drive_line(part)
    if piece.kind == "switch":
        return switch_line(plan, piece, device if isinstance(device, Switch) else None)
    if isinstance(device, Node):
        return server_line(plan, piece, existing_server(device))
    if isinstance(device, StorageArray):
        return array_line(plan, piece, device)
    return _placeholder_line(piece)


def _placeholder_line(piece: Piece) -> Material:
    """Return the line for the servers or the storage of a plan that has none yet."""
    if piece.kind == "server":
        remark = "The servers have not been chosen yet."
        return Material("Servers", "Server", None, remark=remark, piece=piece)
    item = "File server" if piece.type == "smb" else "Shared storage"
    remark = "The storage has not been chosen yet."
    return Material("Storage", item, None, STORAGE_TYPES.get(piece.type, ""), remark, piece=piece)
