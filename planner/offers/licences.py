"""Counts the Windows Server licences of a plan, by version and edition."""

import math
from collections import Counter
from dataclasses import replace

from planner.analysis.capacity.licences import NodeLicences, desktops, licences
from planner.core.formatting import pluralize
from planner.core.plan import Plan, at_least
from planner.core.vms import vms_by_guest
from planner.offers.schema import Piece
from planner.schema.fields import Edition, Version

CORES_IN_A_PACK = 16  # cores in a licence pack of Windows Server from 2016 on
# Sets of Standard for the VMs of a node: more cost more than Datacenter, at list prices of 2026.
MAX_STANDARD_SETS = 5
# Stored with each price: another text would open the prices of stored offers.
EDITIONS: dict[Edition | None, str] = {
    "enterprise": "Windows Server Enterprise",
    "standard": "Windows Server Standard",
    "datacenter": "Windows Server Datacenter",
    "datacenter_azure": "Windows Server Datacenter: Azure Edition",
}
DESKTOPS = "Licences for desktop Windows"


def licence_pieces(plan: Plan) -> dict[Piece, int]:
    """Packs of 16 cores, or licences of versions before 2016, for all nodes.

    A node whose number is not known yet counts as one piece that ``lacks`` a value.
    """
    counts: Counter[Piece] = Counter()
    failures = plan.capacity.node_failures_to_tolerate
    least = licences(plan, failures).nodes
    most = licences(_with_windows(plan), failures).nodes
    for node, low, high in zip(plan.nodes, least, most, strict=True):
        version, edition = plan.version_of(node), plan.edition_of(node)
        if edition == "hyper_v_server":
            if not high.guests:
                continue  # the host is free, and no VM runs Windows
            many = low.sets > MAX_STANDARD_SETS and version != "2008r2"
            edition = "datacenter" if many else _smaller_edition(version)
            if not low.guests:
                counts[_piece(version, edition, "guest_os")] += 1
                continue
        lacks, number = _number(version, edition, low, high)
        counts[_piece(version, edition, lacks)] += number
    if vms := desktops(plan):  # sold by user or device, which a plan does not count
        counts[Piece(kind="licences", model=DESKTOPS, inside=(pluralize(vms, "VM"),))] = 1
    return {
        piece: math.ceil(number / CORES_IN_A_PACK) if is_pack(piece) else number
        for piece, number in counts.items()
    }


def is_pack(piece: Piece) -> bool:
    """Whether licences are sold in packs for cores; a node that ``lacks`` a value has none."""
    return piece.kind == "licences" and not piece.lacks and at_least(piece.type, "2016")


def _with_windows(plan: Plan) -> Plan:
    """The plan as if every VM without a guest OS ran Windows."""
    if None not in vms_by_guest(plan):
        return plan
    vms = (replace(vm, guest_os=vm.guest_os or "Windows Server") for vm in plan.vms)
    return replace(plan, vms=tuple(vms))


def _smaller_edition(version: Version) -> Edition:
    """The edition that is licensed by the number of Windows VMs."""
    return "enterprise" if version == "2008r2" else "standard"


def _number(
    version: Version, edition: Edition | None, low: NodeLicences, high: NodeLicences
) -> tuple[str, int]:
    """The licences of a node, or what is missing to count them.

    ``low`` leaves out VMs without a guest OS, which ``high`` counts as Windows.
    """
    if edition in ("datacenter", "datacenter_azure"):
        return ("", low.datacenter) if low.datacenter else ("cores", 1)
    if edition != _smaller_edition(version):
        return "edition", 1
    if low.smaller != high.smaller:
        return "guest_os", 1
    return ("", low.smaller) if low.smaller else ("cores", 1)


def _piece(version: Version, edition: Edition | None, lacks: str) -> Piece:
    model = EDITIONS.get(edition, "Windows Server")
    return Piece(kind="licences", model=model, type=version, lacks=lacks)
