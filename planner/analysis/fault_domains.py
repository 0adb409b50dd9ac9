"""Chooses a cluster's fault domains, for both the build scripts and the failure analysis."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Literal

from planner.analysis.capacity.storage_pool import pool_volumes
from planner.analysis.resiliency import (
    MIN_SERVERS,
    RACK_LEVEL,
    RESILIENCY_WORDS,
    resiliency_to_build,
)
from planner.core.caching import once_per_plan
from planner.core.plan import Plan, at_least
from planner.schema import Node

Groups = Mapping[str, tuple[str, ...]]  # the names of the nodes in each site, rack or chassis
RACKS_OF_A_CAMPUS = 2


@dataclass(frozen=True, slots=True)
class FaultDomains:
    """The sites, racks or chassis that the cluster knows as fault domains, with their nodes."""

    kind: Literal["site", "rack", "chassis"]
    nodes: Groups


@once_per_plan
def fault_domains(plan: Plan) -> FaultDomains | None:
    """Return the fault domains to define, or None if each node is its own fault domain."""
    if not at_least(plan.oldest_version, "2016"):
        return None
    sites = _group_nodes(plan, lambda node: node.site)
    racks = _group_nodes(plan, lambda node: node.rack)
    if _is_campus(plan, sites):
        return _campus_domains(plan, sites, racks)
    if len(sites) > 1:
        return FaultDomains("site", sites)
    if _has_pool(plan) and len(racks) > 1 and not why_not_racks(plan):
        return FaultDomains("rack", racks)
    chassis = _group_nodes(plan, lambda node: node.chassis)
    if _has_pool(plan) and len(chassis) > 1 and not why_not_chassis(plan):
        return FaultDomains("chassis", chassis)
    return None


@once_per_plan
def pool_domains(plan: Plan) -> Mapping[str, str]:
    """Map each casefolded node name to the rack or chassis that keeps one copy of the pool's data.

    The result is empty if the pool places its copies by node.
    """
    domains = fault_domains(plan)
    if domains is None or domains.kind == "site":
        return {}
    return {node.casefold(): name for name, nodes in domains.nodes.items() for node in nodes}


def _has_pool(plan: Plan) -> bool:
    return plan.storage.type == "storage_spaces_direct" and at_least(plan.oldest_version, "2016")


def _has_four_copies(plan: Plan) -> bool:
    return any(volume.resiliency == RACK_LEVEL for volume in plan.storage.volumes)


def _is_campus(plan: Plan, sites: Groups) -> bool:
    """Return whether one storage pool spans two rooms (S2D-30)."""
    in_two_sites = len(sites) == RACKS_OF_A_CAMPUS and at_least(plan.oldest_version, "2025")
    return _has_four_copies(plan) or (_has_pool(plan) and in_two_sites)


def _campus_domains(plan: Plan, sites: Groups, racks: Groups) -> FaultDomains | None:
    """Return the two rooms of a campus cluster as racks, because sites would get a pool each."""
    racks_match = len(sites) < RACKS_OF_A_CAMPUS or {*racks.values()} == {*sites.values()}
    rooms = racks if len(racks) == RACKS_OF_A_CAMPUS and racks_match else sites
    if len(rooms) < RACKS_OF_A_CAMPUS:
        return None
    if not _has_four_copies(plan) and _why_unsuitable(plan, rooms):
        return None
    return FaultDomains("rack", rooms)


def _group_nodes(plan: Plan, place_of: Callable[[Node], str | None]) -> Groups:
    spellings: dict[str, str] = {}
    groups: dict[str, tuple[str, ...]] = {}
    for node in plan.nodes:
        if place := place_of(node):
            name = spellings.setdefault(place.casefold(), place)
            groups[name] = (*groups.get(name, ()), node.name)
    return groups


def why_not_racks(plan: Plan) -> str:
    """Return the reason why racks cannot be the storage pool's fault domains, or "" if they can.

    With racks as fault domains, each data copy must be in a different rack, not just on a different
    node. The result is also "" if there are fewer than two racks.
    """
    return _why_unsuitable(plan, _group_nodes(plan, lambda node: node.rack))


def why_not_chassis(plan: Plan) -> str:
    """Return the reason why chassis cannot be the pool's fault domains, or "" if they can.

    The same conditions apply as in ``why_not_racks``, and the chassis must also have unique names.
    """
    chassis = _group_nodes(plan, lambda node: node.chassis)
    for names in chassis.values():
        nodes = [plan.node_by_name[name.casefold()] for name in names]
        racks = {((node.site or "").casefold(), (node.rack or "").casefold()) for node in nodes}
        if len(racks) > 1 and ("", "") not in racks:
            return "some of them have the same name"
    return _why_unsuitable(plan, chassis)


def _why_unsuitable(plan: Plan, groups: Groups) -> str:
    if not _has_pool(plan) or len(groups) < 2:
        return ""
    for volume in pool_volumes(plan):
        resiliency = resiliency_to_build(plan, volume)
        minimum = MIN_SERVERS.get(resiliency, 1)
        if len(groups) < minimum:
            return f"{RESILIENCY_WORDS[resiliency]} requires at least {minimum} fault domains"
    sizes = [len(nodes) for nodes in groups.values()]
    if len(set(sizes)) > 1 or sum(sizes) < len(plan.nodes):
        return "the nodes are not evenly distributed across them"
    return ""
