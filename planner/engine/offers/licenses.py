"""Counts the Windows Server licenses to buy for a plan, by version and edition."""

import math
from collections import Counter
from collections.abc import Mapping

from planner.engine.analysis.capacity.license_needs import LicenseNeed
from planner.engine.analysis.capacity.licenses import desktops
from planner.engine.analysis.capacity.owned_licenses import licensed_cluster, planned_shortfalls
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.running.guessed_hardware import owns_servers
from planner.engine.core.text.formatting import pluralize
from planner.engine.offers.schema import Piece
from planner.engine.schema.fields import Edition

CORES_IN_A_PACK = 16  # cores per license pack in Windows Server 2016 and later
SMALL_PACKS_IN_A_PACK = 8
SMALL_PACK = "2-core pack"  # ends the name of an item in a price list
# These names are stored with each price. Changing one would leave that item unpriced in existing
# offers.
EDITIONS: dict[Edition | None, str] = {
    "enterprise": "Windows Server Enterprise",
    "standard": "Windows Server Standard",
    "datacenter": "Windows Server Datacenter",
    "datacenter_azure": "Windows Server Datacenter: Azure Edition",
}
DESKTOPS = "Licences for desktop Windows"


def license_pieces(plan: Plan) -> dict[Piece, int]:
    """Map each Windows license item to buy to its quantity.

    Quantities are 16-core packs, rounded up, or individual licenses for versions before 2016. If a
    node's licenses cannot be counted because a plan value is missing, the result has a placeholder
    item whose ``lacks`` field names that value.
    """
    return {
        piece: math.ceil(number / CORES_IN_A_PACK) if is_pack(piece) else number
        for piece, number in single_licenses(plan).items()
    }


@once_per_plan
def single_licenses(plan: Plan) -> Mapping[Piece, int]:
    """Map each Windows license item to the number to buy, before cores are put into packs."""
    today = licensed_cluster(plan)
    counts: Counter[Piece] = Counter()
    for need, to_buy, _ in planned_shortfalls(plan):
        counts[license_piece(need)] += to_buy
    vms = desktops(plan) - (desktops(today) if today else 0)
    if vms > 0:  # licensed per user or device, which a plan does not count
        counts[Piece(kind="licences", model=DESKTOPS, inside=(pluralize(vms, "VM"),))] = 1
    return +counts


def may_be_licensed(plan: Plan) -> bool:
    """Return whether licenses are counted for servers that may already have them."""
    return owns_servers(plan) and not plan.is_change and plan.licenses is None


def may_have_upgrade_rights(plan: Plan) -> bool:
    """Return whether a change to a newer version may be covered by Software Assurance."""
    if plan.baseline is None or plan.licenses:
        return False
    return not at_least(plan.baseline.oldest_version, plan.windows_server)


def license_piece(need: LicenseNeed) -> Piece:
    model = EDITIONS.get(need.edition, "Windows Server")
    return Piece(kind="licences", model=model, type=need.version, lacks=need.lacks)


def stated_cores(plan: Plan) -> Counter[Piece]:
    """Map each license item to the needed cores that the client's answers cover."""
    counts: Counter[Piece] = Counter()
    for shortfall in planned_shortfalls(plan) if plan.licenses else ():
        if shortfall.need.is_in_cores:
            counts[license_piece(shortfall.need)] += shortfall.covered
    return +counts


def split_packs(packs: float) -> tuple[int, int]:
    """Divide a number of 16-core packs, such as 4.5, into whole 16-core and 2-core packs."""
    return divmod(math.ceil(packs * SMALL_PACKS_IN_A_PACK), SMALL_PACKS_IN_A_PACK)


def is_pack(piece: Piece) -> bool:
    """Return whether an item is a license sold in core packs, with a known quantity."""
    return piece.kind == "licences" and not piece.lacks and at_least(piece.type, "2016")
