"""Counts the Windows Server licenses to buy for a plan, by version and edition."""

import math
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import NamedTuple

from planner.analysis.capacity.license_versions import license_edition, license_version
from planner.analysis.capacity.licenses import NodeLicenses, desktops, licenses, node_licenses
from planner.core.added_parts import differs
from planner.core.baseline import existing_device
from planner.core.caching import once_per_plan
from planner.core.formatting import pluralize
from planner.core.guessed_hardware import owns_servers
from planner.core.ownership import added_processors, can_be_today, with_ownership
from planner.core.plan import Plan, at_least
from planner.core.vms import vms_by_guest
from planner.offers.schema import Piece
from planner.schema import Node
from planner.schema.fields import Edition, Version

CORES_IN_A_PACK = 16  # cores per license pack in Windows Server 2016 and later
# With more Standard license sets per node than this, Datacenter is cheaper at 2026 list prices.
MAX_STANDARD_SETS = 5
# These names are stored with each price. Changing one would leave that item unpriced in existing
# offers.
EDITIONS: dict[Edition | None, str] = {
    "enterprise": "Windows Server Enterprise",
    "standard": "Windows Server Standard",
    "datacenter": "Windows Server Datacenter",
    "datacenter_azure": "Windows Server Datacenter: Azure Edition",
}
UNLIMITED_EDITIONS = ("datacenter", "datacenter_azure")  # cover any number of VMs
DESKTOPS = "Licences for desktop Windows"


def license_pieces(plan: Plan) -> dict[Piece, int]:
    """Map each Windows license item to buy to its quantity.

    Quantities are 16-core packs, or individual licenses for versions before 2016. If a node's
    licenses cannot be counted because a plan value is missing, the result has a placeholder item
    whose ``lacks`` field names that value.
    """
    return {
        piece: math.ceil(number / CORES_IN_A_PACK) if is_pack(piece) else number
        for piece, number in single_licenses(plan).items()
    }


@once_per_plan
def single_licenses(plan: Plan) -> Mapping[Piece, int]:
    """Map each Windows license item to the number to buy, before cores are put into packs.

    A running server keeps the licenses that it needs today. Those of a retired server are not
    counted on, because OEM licenses cannot move to another one.
    """
    today = _licensed_cluster(plan)
    counts: Counter[Piece] = Counter()
    for node in with_ownership(plan).nodes:
        needed = _licenses_by_node(plan).get(node.name)
        if needed is None:
            continue
        owned = None
        if today and node.owned:
            owned = _licenses_by_node(today).get((existing_device(plan, node) or node).name)
        counts[needed.piece] += _shortfall(node, needed, owned)
    vms = desktops(plan) - (desktops(today) if today else 0)
    if vms > 0:  # licensed per user or device, which a plan does not count
        counts[Piece(kind="licences", model=DESKTOPS, inside=(pluralize(vms, "VM"),))] = 1
    return +counts


def may_be_licensed(plan: Plan) -> bool:
    """Return whether licenses are counted for servers that may already have them."""
    return owns_servers(plan) and not plan.is_change


def _licensed_cluster(plan: Plan) -> Plan | None:
    """Return the cluster that runs today. Owning a server says nothing about its licenses."""
    return plan.baseline or (plan if can_be_today(plan) else None)


class _Licenses(NamedTuple):
    version: Version
    edition: Edition | None
    quantity: int
    lacks: str

    @property
    def piece(self) -> Piece:
        model = EDITIONS.get(self.edition, "Windows Server")
        return Piece(kind="licences", model=model, type=self.version, lacks=self.lacks)


def _shortfall(node: Node, needed: _Licenses, owned: _Licenses | None) -> int:
    """Return how many of the licenses that a node needs are not covered by those that it has."""
    if owned is None or not at_least(owned.version, needed.version):
        return needed.quantity
    if differs(owned.edition, needed.edition) and owned.edition != "datacenter":
        return needed.quantity
    is_same_unit = owned.edition == needed.edition and is_pack(owned.piece) == is_pack(needed.piece)
    if is_same_unit and not owned.lacks and not needed.lacks:
        return max(0, needed.quantity - owned.quantity)
    if needed.lacks == "guest_os" and not owned.lacks and owned.edition != "datacenter":
        return needed.quantity  # The added VMs may need licenses.
    return needed.quantity if added_processors(node) else 0


@once_per_plan
def _licenses_by_node(plan: Plan) -> dict[str, _Licenses]:
    """Return the licenses of each node that needs any.

    A VM without a guest OS may or may not run Windows, so each node is calculated twice. Its
    ``minimum`` ignores such VMs, and its ``maximum`` counts them as Windows Server VMs.
    """
    by_node = {}
    failures = plan.capacity.node_failures_to_tolerate
    if all(license_edition(plan, node) in UNLIMITED_EDITIONS for node in plan.nodes):
        # Placing the VMs is slow, and would not change the count.
        minimums = maximums = tuple(node_licenses(plan, node, guests=0) for node in plan.nodes)
    else:
        minimums = licenses(plan, failures).nodes
        maximums = licenses(_with_windows(plan), failures).nodes
    for node, minimum, maximum in zip(plan.nodes, minimums, maximums, strict=True):
        version = license_version(plan, node)
        edition = license_edition(plan, node)
        if edition == "hyper_v_server":  # The host is free, so only Windows VMs need licenses.
            if not maximum.guests:
                continue
            edition = _cheapest_edition(version, minimum)
            if not minimum.guests:
                by_node[node.name] = _Licenses(version, edition, 1, "guest_os")
                continue
        count = _count_licenses(version, edition, minimum, maximum)
        by_node[node.name] = _Licenses(version, edition, *count)
    return by_node


def is_pack(piece: Piece) -> bool:
    """Return whether an item is a license sold in core packs, with a known quantity."""
    return piece.kind == "licences" and not piece.lacks and at_least(piece.type, "2016")


def _with_windows(plan: Plan) -> Plan:
    """Return a copy of the plan in which every VM without a guest OS runs Windows Server."""
    if None not in vms_by_guest(plan):
        return plan
    vms = (replace(vm, guest_os=vm.guest_os or "Windows Server") for vm in plan.vms)
    return replace(plan, vms=tuple(vms))


def _smaller_edition(version: Version) -> Edition:
    """Return the Windows Server edition below Datacenter: Enterprise in 2008 R2, else Standard.

    With this edition, the number of licenses depends on the number of Windows VMs.
    """
    return "enterprise" if version == "2008r2" else "standard"


def _cheapest_edition(version: Version, needed: NodeLicenses) -> Edition:
    is_datacenter_cheaper = needed.sets > MAX_STANDARD_SETS and version != "2008r2"
    return "datacenter" if is_datacenter_cheaper else _smaller_edition(version)


class _Count(NamedTuple):
    """A node's number of licenses, or one placeholder if the plan ``lacks`` the named value."""

    quantity: int = 1
    lacks: str = ""


def _count_licenses(
    version: Version, edition: Edition | None, minimum: NodeLicenses, maximum: NodeLicenses
) -> _Count:
    if edition in UNLIMITED_EDITIONS:
        quantity = minimum.datacenter
    elif edition == _smaller_edition(version):
        if minimum.smaller != maximum.smaller:
            return _Count(lacks="guest_os")
        quantity = minimum.smaller
    else:
        return _Count(lacks="edition")
    return _Count(quantity) if quantity else _Count(lacks="cores")
