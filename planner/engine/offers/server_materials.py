"""The servers in a bill of materials, with their chassis and drives."""

from collections.abc import Iterator
from dataclasses import replace

from planner.engine.analysis.capacity.storage_pool import drive_roles
from planner.engine.core.hardware.known_hardware.nodes import is_sold_used
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import (
    TIMES,
    choice,
    gib,
    tb,
)
from planner.engine.core.workload.vm_origins import has_only_physical
from planner.engine.offers.materials import (
    OWNED,
    Material,
    certification_status,
    join_details,
    not_set,
)
from planner.engine.offers.owned_materials import mark_if_owned
from planner.engine.offers.pieces import Hardware, drives_of, has_pool
from planner.engine.offers.schema import Piece
from planner.engine.offers.upgrades import BOOT_DRIVES, device_to_fit
from planner.engine.schema import Node

POOL_BOOT_SIZE = "of at least 200\u202fGB outside the pool"
POOL_CONTROLLER = "storage controller in pass-through mode"
SOLD_USED = (
    "This processor generation may only be sold used. With a current one instead, the VMs need "
    "processor compatibility mode to move between old and new nodes."
)
MATCH_PROCESSORS = (
    "The processors must be from the same vendor (Intel or AMD) as in the existing hosts, and no "
    "older. Otherwise, every VM must shut down to migrate."
)


def server_line(plan: Plan, piece: Piece, node: Node) -> Material:
    specification = join_details(piece.model, _processors(node), *_server_details(plan, node))
    remark = not_set(
        {"number of cores": piece.cores, "memory": node.memory_gib, "network adapters": node.nics}
    )
    if _must_match_processors(plan, node):
        remark = f"{remark} {MATCH_PROCESSORS}".lstrip()
    if plan.is_change and not node.owned and is_sold_used(node):
        remark = f"{remark} {SOLD_USED}".lstrip()
    status = certification_status(plan, node, (plan.version_of(node),))
    return Material("Servers", "Server", 1, specification, remark, status, (node.name,), piece)


def _must_match_processors(plan: Plan, node: Node) -> bool:
    """Return whether a server to order takes over running VMs, with either side's model open."""
    if has_only_physical(plan):
        return False
    if node.owned:
        return False
    if plan.baseline is None:
        return plan.is_hyper_v_migration
    if any(server.owned for server in plan.nodes):
        return False
    processors = [server.processor for server in (node, *plan.baseline.nodes)]
    vendors = {processor.vendor for processor in processors} - {None}
    return len(vendors) <= 1 and not all(processor.model for processor in processors)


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


def with_pool_question(line: Material, node: Node) -> Material:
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


def chassis_lines(plan: Plan) -> Iterator[Material]:
    names = {node.chassis.casefold(): node.chassis for node in plan.nodes if node.chassis}
    owned = {node.chassis.casefold() for node in plan.nodes if node.chassis and node.owned}
    for key, name in names.items():
        yield Material(
            OWNED if key in owned else "Servers",
            "Chassis",
            1,
            "Enclosure for the servers, with its power supplies and interconnect modules",
            devices=(name,),
            supplies="chassis",
        )


def pool_drive_line(drives: Hardware) -> Material:
    line = _drive_line(drives)
    is_flash = "SSD" in drives.piece.type or "NVMe" in drives.piece.type
    if not is_flash:
        return line
    details = [line.specification, "power-loss protection"]
    if _is_cache(drives):
        details.append("at least 3 drive writes per day (cache drive)")
    return replace(line, specification=join_details(*details))


def local_drive_lines(plan: Plan) -> Iterator[Material]:
    """Yield the local drives of a plan without Storage Spaces Direct, which no proposal counts."""
    if has_pool(plan):
        return
    for node in plan.nodes:
        for drives in drives_of(node):
            if not drives.is_added:
                line = replace(_drive_line(drives), piece=None, supplies="drives")
                yield mark_if_owned(plan, line, node, "drives")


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
