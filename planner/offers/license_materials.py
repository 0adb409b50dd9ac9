"""The Windows licenses in a bill of materials."""

from collections.abc import Iterator

from planner.analysis.capacity.license_versions import oldest_license_version
from planner.analysis.capacity.licenses import guests_per_license_set, licenses, max_guests_by_node
from planner.core.baseline import retired_devices
from planner.core.formatting import (
    and_list,
    number,
    pluralize,
)
from planner.core.labels import version_name
from planner.core.plan import VERSIONS, Plan
from planner.offers.licenses import (
    CORES_IN_A_PACK,
    DESKTOPS,
    is_pack,
    license_pieces,
    may_be_licensed,
    single_licenses,
)
from planner.offers.materials import (
    Material,
)
from planner.offers.schema import Piece
from planner.schema import Node

DOWNGRADE = "Buy the current version, and confirm that it includes downgrade rights to {}."
UNCOUNTED_LICENSES = {
    "cores": "The quantity depends on the processors, which have not been chosen yet.",
    "edition": "Choose an edition that supports clustering.",
    "guest_os": "Confirm the guest OS of each VM, because it affects the quantity.",
}


def license_lines(plan: Plan) -> Iterator[Material]:
    for piece, count in license_pieces(plan).items():
        yield _license_line(plan, piece, count)


def _license_line(plan: Plan, piece: Piece, count: int) -> Material:
    if piece.model == DESKTOPS:
        remark = "Desktop Windows is licensed per user or device. Confirm the number needed."
        specification = f"For {and_list(piece.inside)}"
        return Material(
            "Licenses", "Windows desktop licenses", None, specification, remark, piece=piece
        )
    version = piece.type
    item = piece.model.replace("Windows Server", version_name(version))
    is_current_version = version == VERSIONS[-1]
    downgrade = "" if is_current_version else f" {DOWNGRADE.format(version_name(version))}"
    if piece.lacks:
        remark = UNCOUNTED_LICENSES[piece.lacks] + downgrade
        return Material("Licenses", item, None, "", remark, piece=piece)
    remark = ""
    if is_pack(piece):
        cores = single_licenses(plan)[piece]
        specification = f"{CORES_IN_A_PACK}-core license pack"
        more = " more" if plan.is_change else ""
        remark = f"The servers need {number(cores)}{more} core licenses."
        if remaining_cores := cores % CORES_IN_A_PACK:
            packs = pluralize((remaining_cores + 1) // 2, "two-core pack")
            remark += f" You can replace the last pack with {packs}."
    elif version != "2008r2":
        specification = "License for two processors"
    else:
        specification = "Processor license" if "Datacenter" in piece.model else "Server license"
    if "Datacenter" not in piece.model:
        remark += f" {_license_basis(plan)}"
    remark += downgrade + _reuse_remark(plan)
    if not is_pack(piece):
        remark += " Current versions are licensed per core, so request a per-core quote."
    brief = f"{specification}, unless already licensed" if may_be_licensed(plan) else ""
    return Material(
        "Licenses", item, count, specification, remark.strip(), piece=piece, brief=brief
    )


def _reuse_remark(plan: Plan) -> str:
    if any(isinstance(device, Node) for device in retired_devices(plan)):
        return " Deduct any licenses that can move from a retired server. OEM licenses cannot."
    if may_be_licensed(plan):
        return " Deduct any licenses for this version and edition that the client already has."
    return ""


def _license_basis(plan: Plan) -> str:
    """Say how many VMs a node may run with licenses that do not cover an unlimited number.

    A license set covers a node's hardware once, and allows a fixed number of VMs. The text gives a
    number only if all nodes have the same license and the same number of sets.
    """
    nodes = licenses(plan, plan.capacity.node_failures_to_tolerate).nodes
    guests_today = max(max_guests_by_node(plan).values(), default=0)
    has_growth = any(node.guests > guests_today for node in nodes)
    growth = " The quantity includes the planned growth." if has_growth else ""
    set_counts = {node.sets for node in nodes}
    server_licenses = [piece for piece in license_pieces(plan) if piece.model != DESKTOPS]
    are_nodes_alike = len(set_counts) == 1 and len(server_licenses) == 1
    guests_per_set = guests_per_license_set(plan.edition, oldest_license_version(plan))
    if not are_nodes_alike or not guests_per_set or plan.host.other_roles:
        return f"The licenses depend on the number of Windows Server VMs.{growth}"
    vms = pluralize(guests_per_set * set_counts.pop(), "Windows Server VM")
    return f"These licenses allow up to {vms} on each node.{growth}"
