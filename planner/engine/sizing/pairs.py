"""Decides whether two nodes are a sound suggestion, in which each must run all VMs alone."""

from dataclasses import replace
from typing import Any

from planner.engine.analysis.capacity.license_needs import MAX_STANDARD_SETS
from planner.engine.analysis.capacity.licenses import RIGHTS_OF_STANDARD
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.known_hardware.nodes import (
    fitting_sockets,
    known_cores,
    max_offered_memory_gib,
)
from planner.engine.core.paths import find_value
from planner.engine.core.plan import Plan, at_least
from planner.engine.schema import Node, OwnedLicenses, Processor
from planner.engine.sizing.node_count import Workload, nodes_by_limit, too_large_for
from planner.engine.sizing.pool import NESTED, Pool
from planner.engine.sizing.volumes import needed_gib

# Up to this size, two servers license no more cores than three with the minimum of 16 each.
MODEST_SERVER = Node(name="", processor=Processor(sockets=2, cores_per_socket=12), memory_gib=512)
WITHOUT_TIEBREAKER = ("none", "disk_only")  # types of witness


def runs_alone(plan: Plan, node: Node, work: Workload) -> bool:
    """Return whether one server runs all VMs after their growth."""
    if not work.vms or max(nodes_by_limit(plan, node, work).values()) > 1:
        return False
    return not too_large_for(plan, node, work)


def pair_obstacle(plan: Plan, work: Workload) -> str:
    """Return a clause that says which answer calls for a third node, or "" if none does."""
    if _entered(plan, "quorum", "witness", "type") in WITHOUT_TIEBREAKER:
        return "two nodes need a witness"
    if any(vm.owners or vm.anti_affinity for vm in plan.vms):
        return "some VMs must stay apart or on certain nodes"
    has_many_guests = work.windows_guests > MAX_STANDARD_SETS * RIGHTS_OF_STANDARD
    is_standard = _entered(plan, "edition") == "standard"
    if has_standard_licenses(plan.licenses) or (is_standard and has_many_guests):
        return "each of two nodes would need Standard licenses for all VMs"
    if not all(runs_alone(plan, _as_entered(plan, node), work) for node in plan.nodes[:2]):
        return "one of these servers cannot run all VMs"
    return _pool_obstacle(plan) if plan.has_storage("storage_spaces_direct") else ""


def has_standard_licenses(licenses: OwnedLicenses | None) -> bool:
    return bool(licenses and licenses.edition == "standard" and licenses.cores)


def _entered(plan: Plan, *names: str) -> Any:
    return None if is_assumed(plan, *names) else find_value(plan, names)


def _as_entered(plan: Plan, node: Node) -> Node:
    """Return the modest server with whatever has been decided about a node's size."""
    names = ("nodes", node.name)
    sockets = _entered(plan, *names, "processor", "sockets") or fitting_sockets(node, 2)
    processor = MODEST_SERVER.processor
    if cores := _entered(plan, *names, "processor", "cores_per_socket") or known_cores(node):
        processor = Processor(sockets=sockets, cores_per_socket=cores)
    memory_gib = _entered(plan, *names, "memory_gib") or max_offered_memory_gib(node)
    return replace(
        MODEST_SERVER, processor=processor, memory_gib=memory_gib or MODEST_SERVER.memory_gib
    )


def _pool_obstacle(plan: Plan) -> str:
    if not at_least(plan.windows_server, "2019"):
        return "this version has no nested resiliency for two nodes"
    for volume in plan.storage.volumes:
        if _entered(plan, "storage", "volumes", volume.name, "resiliency") not in (None, *NESTED):
            return "the selected resiliency suits three nodes"
    pool = Pool(2, plan.windows_server)
    for drive in plan.nodes[0].drives if plan.nodes else ():
        if drive.role != "cache":
            names = ("nodes", plan.nodes[0].name, "drives", drive.name)
            count, size_gib = _entered(plan, *names, "count"), _entered(plan, *names, "size_gib")
            pool = replace(pool, count=count, size_gib=size_gib)
    if pool.max_volumes_gib(pool.resiliencies[0]) < needed_gib(plan):
        return "the drives of two nodes cannot hold a nested mirror of the VMs"
    return ""
