"""Chooses a cluster's fault domains, for both the build scripts and the failure analysis.

A fault domain is a group of nodes that can fail together: a site, a rack or a chassis. The Storage
Spaces Direct pool keeps the copies of its data in different racks or chassis. A campus cluster has
one pool across two rooms, which a plan may describe as two racks or as two sites.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Literal

from planner.engine.analysis.capacity.storage_pool import pool_volumes
from planner.engine.analysis.resiliency import (
    MIN_SERVERS,
    RACK_LEVEL,
    RESILIENCY_WORDS,
    resiliency_to_build,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.schema import Node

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
    if not _has_pool(plan):
        return None
    if _can_separate_copies(plan, racks):
        return FaultDomains("rack", racks)
    chassis = _group_nodes(plan, lambda node: node.chassis)
    if _can_separate_copies(plan, chassis) and _has_unique_chassis_names(plan, chassis):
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


def _has_rack_level_mirror(plan: Plan) -> bool:
    return any(volume.resiliency == RACK_LEVEL for volume in plan.storage.volumes)


def _is_campus(plan: Plan, sites: Groups) -> bool:
    """Return whether one storage pool spans two rooms (S2D-30)."""
    in_two_sites = len(sites) == RACKS_OF_A_CAMPUS and at_least(plan.oldest_version, "2025")
    return _has_rack_level_mirror(plan) or (_has_pool(plan) and in_two_sites)


def _campus_domains(plan: Plan, sites: Groups, racks: Groups) -> FaultDomains | None:
    """Return the two rooms of a campus cluster as racks, because sites would get a pool each."""
    rooms = racks if _has_one_rack_per_room(sites, racks) else sites
    if len(rooms) < RACKS_OF_A_CAMPUS:
        return None
    if _has_rack_level_mirror(plan) or _can_separate_copies(plan, rooms):
        return FaultDomains("rack", rooms)
    return None


def _has_one_rack_per_room(sites: Groups, racks: Groups) -> bool:
    """Return whether there are two racks, and any sites divide the nodes in the same way."""
    if len(racks) != RACKS_OF_A_CAMPUS:
        return False
    if len(sites) > 1:
        return set(racks.values()) == set(sites.values())
    return True


def _can_separate_copies(plan: Plan, groups: Groups) -> bool:
    """Return whether the pool can keep each copy of its data in a different group of nodes."""
    obstacle = _why_unsuitable(plan, groups)
    return len(groups) > 1 and not obstacle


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
    if _has_unique_chassis_names(plan, chassis):
        return _why_unsuitable(plan, chassis)
    return "some of them have the same name"


def _has_unique_chassis_names(plan: Plan, chassis: Groups) -> bool:
    """Return False if nodes in different racks or sites name the same chassis.

    If one of those nodes has neither a rack nor a site, the name counts as a single chassis.
    """
    for names in chassis.values():
        nodes = [plan.node_by_name[name.casefold()] for name in names]
        are_all_located = all(node.site or node.rack for node in nodes)
        locations = {((node.site or "").casefold(), (node.rack or "").casefold()) for node in nodes}
        if are_all_located and len(locations) > 1:
            return False
    return True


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
