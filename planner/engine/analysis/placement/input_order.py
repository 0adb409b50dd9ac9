"""Sorts nodes and VMs for placement, so that their order in the plan changes no license count.

The search breaks ties by position, and the number of licenses follows from where the VMs run.
Interchangeable nodes and VMs keep their order.
"""

from collections import Counter
from dataclasses import replace

from planner.engine.analysis.placement.model import (
    PRIORITIES,
    missing_fields,
    node_rooms,
    owner_sets_by_node,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.schema import Node, Vm


def in_placement_order(plan: Plan) -> Plan:
    """Return the plan in the order in which its licenses are counted, if they depend on that.

    Datacenter licenses cover any placement, so such a plan keeps the user's order.
    """
    return plan if plan.edition == "datacenter" else largest_first(plan)


@once_per_plan
def largest_first(plan: Plan) -> Plan:
    """Return the plan with the largest nodes and VMs first, if its VMs can be placed."""
    if missing_fields(plan):
        return plan
    vms = tuple(sorted(plan.vms, key=_vm_key))
    if vms != plan.vms:
        plan = replace(plan, vms=vms)
    nodes = _sorted_nodes(plan)
    return plan if nodes == plan.nodes else replace(plan, nodes=nodes)


def _vm_key(vm: Vm) -> tuple[float | str | list[str], ...]:
    return (
        -(vm.memory_gib or 0),
        -(vm.vcpus or 0),
        -PRIORITIES[vm.priority],
        not vm.highly_available,
        sorted(owner.casefold() for owner in vm.owners),
        (vm.anti_affinity or "").casefold(),
        (vm.dedicated_nic or "").casefold(),
        vm.local_device or "",
        vm.guest_os or "",
    )


def _sorted_nodes(plan: Plan) -> tuple[Node, ...]:
    """Return the largest nodes first. Among identical ones, the sites take turns by size."""
    keys = list(zip(node_rooms(plan), owner_sets_by_node(plan), strict=True))
    sites = [(node.site or "").casefold() for node in plan.nodes]
    nodes_seen: Counter[object] = Counter()
    turns = []
    for key, site in zip(keys, sites, strict=True):
        nodes_seen[key, site] += 1
        turns.append((nodes_seen[key, site], -sites.count(site), site))
    indexes = sorted(range(len(plan.nodes)), key=lambda index: turns[index])
    indexes.sort(key=lambda index: keys[index], reverse=True)
    return tuple(plan.nodes[index] for index in indexes)
