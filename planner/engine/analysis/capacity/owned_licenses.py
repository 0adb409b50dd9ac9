"""Deducts the client's Windows Server licenses from those that the nodes need.

The order list, the proposal, sizing, recommendations and the choice of edition all use
``shortfalls``. Microsoft's Product Terms take precedence over its rules.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple, cast, get_args

from planner.engine.analysis.capacity.license_needs import LicenseNeed, needs_by_node
from planner.engine.analysis.capacity.licenses import (
    CORES_IN_A_PACK,
    guests_per_license_set,
    licenses,
    licenses_in_a_set,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import common
from planner.engine.core.paths import with_value
from planner.engine.core.plan import VERSIONS, Plan, at_least
from planner.engine.core.running.added_parts import differs
from planner.engine.core.running.baseline import existing_device, retired_devices
from planner.engine.core.running.ownership import added_processors, can_be_today, with_ownership
from planner.engine.schema import Node, OwnedLicenses, Vm
from planner.engine.schema.fields import Edition
from planner.engine.schema.licenses import LicensedEdition, LicensedVersion


class Shortfall(NamedTuple):
    """What a node lacks once it has got the ``assigned_cores`` of the client's stated licenses."""

    need: LicenseNeed
    to_buy: int
    assigned_cores: int = 0

    @property
    def covered(self) -> int:
        return self.need.quantity - self.to_buy


def licensed_cluster(plan: Plan) -> Plan | None:
    """Return the cluster that runs today. Owning a server says nothing about its licenses."""
    return plan.baseline or (plan if can_be_today(plan) else None)


def retires_servers(plan: Plan) -> bool:
    return any(isinstance(device, Node) for device in retired_devices(plan))


@once_per_plan
def owned_licenses(plan: Plan) -> OwnedLicenses | None:
    """Return the client's answers, and assume for any open ones what the running cluster needs."""
    owned = plan.licenses
    if owned is None or owned.kind == "none":
        return owned
    if owned.kind == "software_assurance":
        owned = replace(owned, version=cast(LicensedVersion, VERSIONS[-1]))
    today = licensed_cluster(plan)
    if today is None:
        return owned
    if owned.version is None and today.oldest_version in get_args(LicensedVersion):
        owned = replace(owned, version=cast(LicensedVersion, today.oldest_version))
    edition = common(today.edition_of(node) for node in today.nodes)
    if owned.edition is None and edition in get_args(LicensedEdition):
        owned = replace(owned, edition=cast(LicensedEdition, edition))
    if owned.cores is None and owned.edition:
        needs = list(needs_by_node(in_edition(today, owned.edition)).values())
        if owned.kind == "oem":
            retired_names = {
                device.name for device in retired_devices(plan) if isinstance(device, Node)
            }
            needs = [need for need in needs if need.node.name not in retired_names]
        if all(need.is_in_cores for need in needs):
            owned = replace(owned, cores=sum(need.quantity for need in needs))
    return owned


def in_edition(plan: Plan, edition: Edition) -> Plan:
    if all(plan.edition_of(node) == edition for node in plan.nodes):
        return plan
    return with_value(replace(plan, edition=edition), "nodes/*/edition", None)


@once_per_plan
def planned_shortfalls(plan: Plan) -> list[Shortfall]:
    """Return what each of the plan's own nodes needs, and how much of that is to be bought."""
    needs = []
    for node in with_ownership(plan).nodes:
        if need := needs_by_node(plan).get(node.name):
            needs.append(need._replace(node=node))
    if can_be_today(plan):  # A description of a running cluster orders nothing.
        return [Shortfall(need, 0) for need in needs]
    return shortfalls(plan, needs)


def is_licensed_for(plan: Plan, failures: int) -> bool:
    """Return whether the licenses that a plan counts also cover its VMs with more nodes down."""
    planned = plan.capacity.node_failures_to_tolerate
    limited = {
        need.node.name
        for need, to_buy, _ in planned_shortfalls(plan)
        if guests_per_license_set(need.edition, need.version)
        and (to_buy or not (plan.licenses and plan.licenses.edition == "datacenter"))
    }
    if failures <= planned or not limited or can_be_today(plan):
        return True
    pairs = zip(licenses(plan, planned).nodes, licenses(plan, failures).nodes, strict=True)
    return all(needed.sets <= counted.sets for counted, needed in pairs if needed.name in limited)


def shortfalls(plan: Plan, needs: Iterable[LicenseNeed]) -> list[Shortfall]:
    """Assign the client's licenses to the nodes in turn, and return what each still lacks."""
    owned = owned_licenses(plan)
    remaining = (owned.cores or 0) if owned else 0
    remaining -= remaining % CORES_IN_A_PACK
    result = []
    for need in needs:
        if owned is None or not at_least(need.version, "2016"):
            result.append(Shortfall(need, _guess_shortfall(plan, need)))
            continue
        usable = _usable_cores(plan, owned, need, remaining)
        node_cores = licenses_in_a_set(need.node, need.version)
        if owned.edition == "datacenter" and node_cores and usable >= node_cores:
            used, to_buy = node_cores, 0  # Datacenter covers a node once, in either edition.
        elif need.lacks:
            used, to_buy = 0, _guess_shortfall(plan, need)
        else:
            used = min(usable, need.quantity) if owned.edition == need.edition else 0
            to_buy = need.quantity - used
        remaining -= used
        result.append(Shortfall(need, to_buy, used))
    return result


def _usable_cores(plan: Plan, owned: OwnedLicenses, need: LicenseNeed, remaining: int) -> int:
    """Return how many of the ``remaining`` cores are new enough for a node, and may move to it."""
    if owned.kind == "none" or not owned.version or not at_least(owned.version, need.version):
        return 0
    if owned.kind != "oem":
        return remaining
    if not need.node.owned:
        return 0
    present = _need_today(plan, need.node)
    if present and present.is_in_cores and retires_servers(plan):
        return min(remaining, present.quantity)  # The count may include the retired servers.
    return remaining


def _need_today(plan: Plan, node: Node) -> LicenseNeed | None:
    today = licensed_cluster(plan)
    if today is None or not node.owned:
        return None
    return needs_by_node(today).get((existing_device(plan, node) or node).name)


def _guess_shortfall(plan: Plan, need: LicenseNeed) -> int:
    """Assume that a running server has what it needs today, and that any other has nothing."""
    owned = _need_today(plan, need.node)
    if owned is None or not at_least(owned.version, need.version):
        return need.quantity
    installed_version = (plan.baseline or plan).version_of(owned.node)
    if not at_least(installed_version, plan.version_of(need.node)):
        return need.quantity  # A newer guest does not prove that an upgrade is paid for.
    if differs(owned.edition, need.edition) and owned.edition != "datacenter":
        return need.quantity
    is_same_unit = owned.edition == need.edition and owned.is_in_cores == need.is_in_cores
    if is_same_unit and not owned.lacks and not need.lacks:
        return max(0, need.quantity - owned.quantity)
    if need.lacks == "guest_os" and not owned.lacks and owned.edition != "datacenter":
        return need.quantity  # The added VMs may need licenses.
    return need.quantity if added_processors(need.node) else 0


def cores_to_buy(plan: Plan) -> int:
    return sum(to_buy for need, to_buy, _ in planned_shortfalls(plan) if need.is_in_cores)


def unlicensed_cores(today: Plan) -> int:
    """Return how many of a running cluster's cores the stated number of licenses leaves out."""
    stated, owned = today.licenses, owned_licenses(today)
    if stated is None or stated.cores is None or not (owned and owned.edition):
        return 0
    # An assumed version must not make the licenses look too old.
    version = stated.version or cast(LicensedVersion, VERSIONS[-1])
    licensed = replace(today, licenses=replace(stated, version=version))
    needs = [shortfall.need for shortfall in planned_shortfalls(today)]
    return sum(shortfall.to_buy for shortfall in shortfalls(licensed, needs))


def is_counted_in_cores(plan: Plan) -> bool:
    needs = needs_by_node(plan).values()
    return bool(needs) and all(need.is_in_cores for need in needs)


@once_per_plan
def cores_for_growth(plan: Plan) -> int:
    """Return how many of the cores to buy are needed only for the growth reserve."""
    buys_standard = any(
        to_buy and need.edition == "standard" for need, to_buy, _ in planned_shortfalls(plan)
    )
    if not buys_standard or not plan.capacity.growth_percent:
        return 0
    return max(0, cores_to_buy(plan) - cores_to_buy(_without_growth(plan)))


def _without_growth(plan: Plan) -> Plan:
    baseline = _without_growth(plan.baseline) if plan.baseline else None
    return replace(with_value(plan, "capacity/growth_percent", 0), baseline=baseline)


def licenses_afterward(change: Plan) -> OwnedLicenses | None:
    """Return the answers that still hold once a change is finished.

    The terms of any added licenses are not known, and OEM licenses leave with their server.
    """
    owned = change.licenses
    if owned is None or cores_to_buy(change):
        return None
    if owned.kind == "oem" and retires_servers(change):
        return replace(owned, cores=None)
    return owned


def divide_licenses(plan: Plan, clusters: Sequence[Sequence[Vm]]) -> list[OwnedLicenses | None]:
    """Divide the client's cores among clusters by their vCPUs, so that none is deducted twice."""
    owned = plan.licenses
    if owned is None or not owned.cores:
        return [owned] * len(clusters)
    vcpus = [sum(vm.count * (vm.vcpus or 1) for vm in vms) for vms in clusters]
    remaining_packs = owned.cores // CORES_IN_A_PACK
    shares: list[OwnedLicenses | None] = []
    for index, cluster_vcpus in enumerate(vcpus):
        packs = remaining_packs * cluster_vcpus // max(1, sum(vcpus[index:]))
        remaining_packs -= packs
        shares.append(replace(owned, cores=packs * CORES_IN_A_PACK))
    return shares
