"""What a proposal says about the client's own licenses. It never says that they are compliant."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.capacity.licenses import windows_guests
from planner.engine.analysis.capacity.owned_licenses import (
    owned_licenses,
    planned_shortfalls,
    retires_servers,
)
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.labels import system_name
from planner.engine.documents.deal.covers import is_priced
from planner.engine.documents.deal.kinds import WINDOWS_SERVER_CALS
from planner.engine.offers.clusters import clusters_of
from planner.engine.offers.license_materials import license_name
from planner.engine.offers.licenses import (
    CORES_IN_A_PACK,
    is_pack,
    may_be_licensed,
    may_have_upgrade_rights,
)
from planner.engine.offers.schema import Offer
from planner.engine.schema import OwnedLicenses

KINDS = {
    "oem": "OEM licenses",
    "volume": "volume licenses without Software Assurance",
    "software_assurance": "licenses with active Software Assurance or a subscription",
}
UNLICENSED = (
    "The servers that you provide are not yet licensed for this version and edition of Windows "
    "Server. If they are, tell us before you order so that we can deduct those licenses."
)
NOT_TRANSFERABLE = (
    "Your Windows Server licenses stay with their servers and have no active Software Assurance. "
    "If that is not so, tell us before you order, because you may need fewer licenses."
)
OVERLAP = (
    "A license covers one server at a time. While existing and new hosts run side by side, you "
    "will reassign the licenses as each existing host is emptied, or license the overlap."
)
FULLER_HOSTS = (
    "Your current Windows Server licenses cover the additional VMs that your hosts take over while "
    "another one is reinstalled. With the Standard edition, you may need more."
)
ACCESS_LICENSES = (
    "Newer hosts alone need no new client access licenses (CALs). You will need them if a VM gets "
    "a newer version of Windows Server than your CALs cover."
)


def license_assumptions(offer: Offer, key: str, plan: Plan) -> Iterator[str]:
    for name, cluster in clusters_of(plan):
        if cluster.licenses:
            if statement := _statement(cluster):
                yield f"{name}: {statement}" if name else statement
            if _moves_licenses(cluster):
                yield OVERLAP
        elif _charges_for_all_packs(offer, key):
            if may_be_licensed(cluster):
                yield UNLICENSED
            elif (
                may_have_upgrade_rights(cluster)
                or retires_servers(cluster)
                or cluster.moves_from_hosts
            ):
                yield NOT_TRANSFERABLE
        if _fills_existing_hosts(cluster):
            yield FULLER_HOSTS
        is_upgrade = cluster.baseline and cluster.baseline.windows_server != cluster.windows_server
        has_newer_hosts = is_upgrade or cluster.moves_from_hosts
        if (
            has_newer_hosts
            and any(windows_guests(cluster).values())
            and not is_priced(offer, WINDOWS_SERVER_CALS, key)
        ):
            yield ACCESS_LICENSES


def _statement(plan: Plan) -> str:
    """Repeat the client's answers, and keep them apart from what is only assumed."""
    stated, owned = plan.licenses, owned_licenses(plan)
    if stated is None or owned is None:
        return ""
    if stated.kind == "none":
        return "You have told us that you own no Windows Server licenses for this cluster."
    text = f"You have told us that you own {KINDS[stated.kind]} for {_extent(stated)}."
    if not any(shortfall.covered for shortfall in planned_shortfalls(plan)):
        return f"{text} We have not counted them toward this design."
    if _extent(owned) != _extent(stated):
        return f"{text} We assume that they cover {_extent(owned)}."
    return text


def _extent(owned: OwnedLicenses) -> str:
    product = f"Windows Server {(owned.edition or '').capitalize()}".rstrip()
    if owned.version and owned.kind != "software_assurance":
        product = system_name(owned.version, owned.edition)
    return product if owned.cores is None else f"{pluralize(owned.cores, 'core')} of {product}"


def _fills_existing_hosts(plan: Plan) -> bool:
    is_unlimited = plan.licenses is not None and plan.licenses.edition == "datacenter"
    if is_unlimited or not (kept_hosts(plan) and any(windows_guests(plan).values())):
        return False
    works = (task.work for task in change_plan(plan).tasks)
    return any(isinstance(work, EmptyHost | ReuseHost) and work.moves for work in works)


def _moves_licenses(plan: Plan) -> bool:
    if 0 < len(kept_hosts(plan)) == len(existing_hosts(plan)):  # Each keeps its own licenses.
        return False
    if plan.is_existing and not retires_servers(plan):
        return False
    return any(
        shortfall.covered and not shortfall.need.node.owned
        for shortfall in planned_shortfalls(plan)
    )


def _charges_for_all_packs(offer: Offer, key: str) -> bool:
    lines = (line for line in offer.prices or () if line.quantity.get(key))
    packs = [line for line in lines if line.piece and is_pack(line.piece)]
    return bool(packs) and not any(line.owned or line.unit_price_cents == 0 for line in packs)


def provided_licenses(offer: Offer, key: str, plan: Plan) -> Iterator[str]:
    """Yield a note on the licenses that an option needs, but does not charge for."""
    cores_by_name: Counter[str] = Counter()
    for _, cluster in clusters_of(plan):
        owned = owned_licenses(cluster)
        for shortfall in planned_shortfalls(cluster):
            if owned and shortfall.assigned_cores:
                name = system_name(shortfall.need.version, owned.edition)
                cores_by_name[name] += shortfall.assigned_cores
    for line in offer.prices or ():
        if line.piece and is_pack(line.piece):
            packs = line.quantity.get(key, 0) - line.to_buy(key)
            cores_by_name[license_name(line.piece)] += round(packs * CORES_IN_A_PACK)
    items = [
        f"{name} for {pluralize(cores, 'core')}" for name, cores in cores_by_name.items() if cores
    ]
    if items:
        yield f"Licenses provided by you: {'; '.join(items)}."
