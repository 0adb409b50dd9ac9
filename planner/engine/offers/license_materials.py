"""The Windows licenses in a bill of materials."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.capacity.license_versions import oldest_license_version
from planner.engine.analysis.capacity.licenses import (
    guests_per_license_set,
    licenses,
    max_guests_by_node,
)
from planner.engine.analysis.capacity.owned_licenses import cores_for_growth, retires_servers
from planner.engine.core.editing.assumptions import has_assumed_growth
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.text.formatting import (
    and_list,
    number,
    pluralize,
)
from planner.engine.core.text.labels import version_name
from planner.engine.offers.licenses import (
    CORES_IN_A_PACK,
    DESKTOPS,
    is_pack,
    license_pieces,
    may_be_licensed,
    may_have_upgrade_rights,
    single_licenses,
    split_packs,
    stated_cores,
)
from planner.engine.offers.materials import (
    Material,
)
from planner.engine.offers.schema import Piece

DOWNGRADE = "Buy the current version, and confirm that it includes downgrade rights to {}."
UNCOUNTED_LICENSES = {
    "cores": "The quantity depends on the processors, which have not been chosen yet.",
    "edition": "Choose an edition that supports clustering.",
    "guest_os": "Confirm the guest OS of each VM, because it affects the quantity.",
}


def license_lines(plan: Plan, *, beyond: Plan | None = None) -> Iterator[Material]:
    """Yield the licenses to order, without any that the plan ``beyond`` orders too."""
    counts = Counter(single_licenses(plan))
    if beyond:
        counts -= Counter(single_licenses(beyond))
    for piece, count in counts.items():
        if is_pack(piece):
            yield from pack_lines(plan, piece, count / CORES_IN_A_PACK)
        else:
            yield _license_line(plan, piece, count)


def pack_lines(plan: Plan, piece: Piece, packs: float, note: str = "") -> Iterator[Material]:
    """Yield the 16-core packs, and 2-core packs for the rest. The first line explains both."""
    remark = f"{_core_count(plan, piece)}{_advice(plan, piece)} {note}".strip()
    for size, count in zip((CORES_IN_A_PACK, 2), split_packs(packs), strict=True):
        if count:
            yield _counted_line(plan, piece, count, f"{size}-core license pack", remark)
            remark = ""


def license_name(piece: Piece) -> str:
    return piece.model.replace("Windows Server", version_name(piece.type))


def _core_count(plan: Plan, piece: Piece) -> str:
    cores = single_licenses(plan)[piece]
    if covered := stated_cores(plan)[piece]:
        return (
            f"The servers need {number(cores + covered)} core licenses, and the client's own "
            f"cover {number(covered)}. Buy the rest on the same terms."
        )
    more = " more" if plan.is_change else ""
    return f"The servers need {number(cores)}{more} core licenses."


def _license_line(plan: Plan, piece: Piece, count: int) -> Material:
    if piece.model == DESKTOPS:
        remark = "Desktop Windows is licensed per user or device. Confirm the number needed."
        specification = f"For {and_list(piece.inside)}"
        return Material(
            "Licenses", "Windows desktop licenses", None, specification, remark, piece=piece
        )
    if piece.lacks:
        remark = UNCOUNTED_LICENSES[piece.lacks] + _downgrade_remark(piece)
        return Material("Licenses", license_name(piece), None, "", remark, piece=piece)
    if piece.type != "2008r2":
        specification = "License for two processors"
    else:
        specification = "Processor license" if "Datacenter" in piece.model else "Server license"
    remark = _advice(plan, piece)
    remark += " Current versions are licensed per core, so request a per-core quote."
    return _counted_line(plan, piece, count, specification, remark.strip())


def _counted_line(
    plan: Plan, piece: Piece, count: int, specification: str, remark: str
) -> Material:
    brief = ""
    if may_be_licensed(plan):
        brief = f"{specification}, unless already licensed"
    elif may_have_upgrade_rights(plan) and piece.type == plan.windows_server:
        brief = f"{specification}, unless covered by Software Assurance"
    return Material(
        "Licenses", license_name(piece), count, specification, remark, piece=piece, brief=brief
    )


def _advice(plan: Plan, piece: Piece) -> str:
    basis = "" if "Datacenter" in piece.model else f" {_license_basis(plan)}"
    return basis + _downgrade_remark(piece) + _reuse_remark(plan)


def _downgrade_remark(piece: Piece) -> str:
    return "" if piece.type == VERSIONS[-1] else f" {DOWNGRADE.format(version_name(piece.type))}"


def _reuse_remark(plan: Plan) -> str:
    if plan.licenses:
        return ""
    if retires_servers(plan):
        return " Deduct any licenses that can move from a retired server. OEM licenses cannot."
    if may_be_licensed(plan):
        return " Deduct any licenses for this version and edition that the client already has."
    if may_have_upgrade_rights(plan):
        return " A client with active Software Assurance or a subscription may need none of them."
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
    if plan.is_change and has_assumed_growth(plan) and (cores := cores_for_growth(plan)):
        growth = f" Of the cores to buy, {number(cores)} are for the assumed growth."
    set_counts = {node.sets for node in nodes}
    server_licenses = [piece for piece in license_pieces(plan) if piece.model != DESKTOPS]
    are_nodes_alike = len(set_counts) == 1 and len(server_licenses) == 1
    guests_per_set = guests_per_license_set(plan.edition, oldest_license_version(plan))
    if not are_nodes_alike or not guests_per_set or plan.host.other_roles:
        return f"The licenses depend on the number of Windows Server VMs.{growth}"
    vms = pluralize(guests_per_set * set_counts.pop(), "Windows Server VM")
    return f"These licenses allow up to {vms} on each node.{growth}"
