"""Says why hosts and VMs cannot move in turns. Every remedy is tried before it is offered."""

import math
from bisect import bisect_left
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from itertools import dropwhile

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.placement.model import (
    MAX_VMS,
    PARTS_OF_A_GIB,
    node_rooms,
    vm_instances,
)
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.analysis.waves import ORDER
from planner.engine.change_plan.kept_hosts.search import DeadEnd, Order, find_order
from planner.engine.change_plan.kept_hosts.site import Site, host_room
from planner.engine.change_plan.new_cluster.host_moves import host_moves
from planner.engine.core.caching import copy_cached
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import (
    existing_hosts,
    kept_hosts,
    kept_node_names,
    other_nodes,
)
from planner.engine.core.running.ownership import added_memory_gib, existing_server
from planner.engine.core.text.formatting import and_list, gib, join_names, pluralize
from planner.engine.core.workload.vm_origins import migrated_rows
from planner.engine.schema import Node
from planner.engine.sizing.node_size import MEMORY_GIB

MAX_NAMES = 8
MAX_ADDED_SERVERS = 2


def open_question(plan: Plan) -> str:
    """Return what must be entered before the VMs can be fitted on either side."""
    lead = "A host can become a node only if the VMs fit on the other servers meanwhile."
    if not 0 < sum(vm.count for vm in migrated_rows(plan)) <= MAX_VMS:
        return f"{lead} Enter the VMs and their quantities on the Workload step."
    servers = [host.name for host in existing_hosts(plan) if not host.memory_gib]
    nodes = other_nodes(plan) if servers else plan.nodes
    servers += [node.name for node in nodes if not node.memory_gib]
    vms = [vm.name for vm in plan.vms if vm.memory_gib is None]
    missing = [
        f"the memory of {join_names(names)} on the {step} step"
        for step, names in (("Nodes", servers), ("Workload", vms))
        if names
    ]
    return f"{lead} Enter {and_list(missing)}." if missing else ""


def late_server_reason(plan: Plan) -> str:
    """Refuse a server that the finished build lacks, because no later task would install it."""
    for turn in plan.work.turns:
        if turn.free_servers is not None and len(other_nodes(plan)) > turn.free_servers:
            added = pluralize(len(other_nodes(plan)) - turn.free_servers, "server")
            return (
                f"The cluster has already been built, and the plan has gained {added} since. Undo "
                "that on the Nodes step, and plan the addition as a change after the migration."
            )
    return ""


def dead_end_reason(dead_end: DeadEnd) -> str:
    state, site = dead_end.state, dead_end.state.site
    if dead_end.started:
        return "The VMs no longer fit on the servers in the tasks that have already started."
    if state.nodes:
        vms = [vm for vm in state.waiting if vm not in site.appliances]
        which = "the remaining " if state.migrated else ""
        reason = (
            f"With {join_names(state.nodes)}, the cluster cannot take {which}"
            f"{pluralize(len(vms), 'VM')} with {_total(site.sizes(vms))} of memory"
        )
        if site.needs_temporary_controller:
            reason += " beside the temporary domain controller"
        if hosts := state.kept_hosts:
            reason += f", so {join_names(hosts)} cannot be emptied"
    elif len(state.hosts) == 1:
        reason = f"{state.hosts[0]} must be reinstalled, but no other server can run its VMs"
    else:
        rooms = max((state.host_rooms(without=host) for host in state.kept_hosts), key=sum)
        reason = (
            "No host can be emptied to start the cluster, because the others cannot take all of "
            f"its VMs. The VMs need {_total(site.hosted_sizes(state.waiting))} of memory, and the "
            f"other hosts provide at most {gib(sum(rooms) // PARTS_OF_A_GIB)}"
        )
    tied = [vm for host in state.kept_hosts for vm in state.vms_on(host) if site.is_tied(vm)]
    if tied and len(state.hosts) > 1:
        names = describe_vms(site.plan, tied, MAX_NAMES)
        reason += f". Attached disks or devices keep {names} from moving to another existing host"
    return f"{reason}."


def remedies(plan: Plan) -> str:
    """Return sentences with the changes that lead to an order, each of them on its own."""
    if late_server_reason(plan) or open_question(plan):
        return ""
    if plan.work.turns:  # Other servers would change a build that has already begun.
        return "Restore the VMs, servers and waves that the plan had when the work began."
    early_upgrade = _early_upgrade(plan)
    found = list(_remedies(plan, with_memory=not early_upgrade))
    first, *others = found or ["plan new servers instead of keeping the hosts"]
    sentences = [f"To make room, {first}."]
    if early_upgrade:
        sentences, others = [early_upgrade], found
    if others:
        sentences.append(f"Alternatively, {', or '.join(others)}.")
    return " ".join(sentences)


def _early_upgrade(plan: Plan) -> str:
    """Return how to use the ordered memory, which a host otherwise gets only once it is empty."""
    names = [node.name for _, node in kept_hosts(plan) if added_memory_gib(node)]
    nodes = [
        replace(node, owned_memory_gib=None) if node.name in names else node for node in plan.nodes
    ]
    if not (names and _has_order(_with_nodes(plan, nodes))):
        return ""
    return (
        "Enough memory is already on the order list, but a host gets it only after it is emptied. "
        "To make room, install it beforehand, which takes a shutdown, and enter each host's new "
        "total on the Nodes step. That takes the memory off the order list, so quote it separately."
    )


def _remedies(plan: Plan, *, with_memory: bool) -> Iterator[str]:
    if plan.work.waves and _has_order(replace(plan, work=replace(plan.work, waves=()))):
        yield "let the fixed waves be regrouped"
    if count := _least(MAX_ADDED_SERVERS, lambda count: _with_servers(plan, count)):
        memory = gib(max(node.memory_gib or 0 for node in plan.nodes))
        yield f"add {pluralize(count, 'new server')} with {memory} of memory"
    if with_memory:
        yield from _more_memory(plan)
    vms = _dispensable_vms(Site(plan))
    if count := _least(len(vms) // 2, lambda count: _without_vms(plan, vms[:count])):
        yield (
            f"back up and shut down {describe_vms(plan, vms[:count], MAX_NAMES)}, and leave "
            f"{'it' if count == 1 else 'them'} out of the plan, to be restored at the end"
        )


def _more_memory(plan: Plan) -> Iterator[str]:
    """Prefer memory that is ordered, since a host must be shut down to get it beforehand."""
    for nodes in dict.fromkeys((other_nodes(plan), plan.nodes)):
        if size := _least_memory(plan, nodes, is_early=False):
            names = [node.name for node in nodes if (node.memory_gib or 0) < size]
            yield f"plan {gib(size)} of memory for {_each_of(names)}"
            return
    kept = kept_hosts(plan)
    if size := _least_memory(plan, [node for _, node in kept], is_early=True):
        names = [host.name for host, _ in kept if (host.memory_gib or 0) < size]
        yield (
            f"upgrade {_each_of(names)} to {gib(size)} of memory beforehand and enter that on the "
            "Nodes step"
        )


def _each_of(names: Sequence[str]) -> str:
    return f"each of {join_names(names)}" if len(names) > 1 else names[0]


def _least_memory(plan: Plan, nodes: Sequence[Node], *, is_early: bool) -> float:
    """Return a usual size that gives an order and also suits the finished cluster, or 0."""
    if not nodes:
        return 0
    smallest = min(existing_server(node).memory_gib or 0 for node in nodes)
    usual_sizes = {*MEMORY_GIB, *(node.memory_gib or 0 for node in plan.nodes)}
    sizes = [size for size in sorted(usual_sizes) if size > smallest]
    sizes = list(dropwhile(lambda size: _lacks_reserve(plan, size), sizes))
    position = _least(
        len(sizes),
        lambda position: _with_memory(plan, nodes, sizes[position - 1], is_early=is_early),
    )
    return sizes[position - 1] if position else 0


def _lacks_reserve(plan: Plan, size: float) -> bool:
    finished = _with_memory(plan, plan.nodes, size, is_early=False)
    return (memory_after_failures(finished).spare_gib or 0) < 0


def _least(maximum: int, changed: Callable[[int], Plan]) -> int:
    """Return a small amount of a change that gives an order, or 0 if none is found."""
    amount = bisect_left(
        range(maximum + 1), True, lo=1, key=lambda amount: _adds_up(changed(amount))
    )
    step = 1
    while amount <= maximum:
        if _has_order(changed(amount)):
            return amount
        amount += step
        step *= 2
    return 0


def _adds_up(plan: Plan) -> bool:
    """Return whether the other servers have enough memory in total while one host is rebuilt."""
    rooms = {
        node.name: room.memory for node, room in zip(plan.nodes, node_rooms(plan), strict=True)
    }
    rebuilt = max(rooms[name] for name in kept_node_names(plan))
    retired = sum(host_room(plan, host) for host in existing_hosts(plan) if not host.becomes_node)
    hosted = (vm for vm in migrated_rows(plan) if vm.origin != "physical")
    needed = sum(vm.count * (vm.memory_gib or 0) for vm in hosted) * PARTS_OF_A_GIB
    return needed <= sum(rooms.values()) - max(rebuilt - retired, 0)


def _has_order(plan: Plan) -> bool:
    return isinstance(find_order(Site(plan)), Order)


def _with_servers(plan: Plan, count: int) -> Plan:
    largest = max(plan.nodes, key=lambda node: node.memory_gib or 0)
    added = [replace(largest, name=f"Added server {number}") for number in range(count)]
    return _with_nodes(plan, (*plan.nodes, *added))


def _with_memory(plan: Plan, enlarged: Sequence[Node], size: float, *, is_early: bool) -> Plan:
    """Bring nodes up to a size. With ``is_early``, their hosts have it before the work starts."""
    nodes = []
    for node in plan.nodes:
        larger = replace(node, memory_gib=max(node.memory_gib or 0, size))
        if node.owned:
            installed = existing_server(node).memory_gib or 0
            larger = replace(
                larger, owned_memory_gib=max(installed, size) if is_early else installed
            )
        nodes.append(larger if node in enlarged else node)
    return _with_nodes(plan, nodes)


def _with_nodes(plan: Plan, nodes: Sequence[Node]) -> Plan:
    changed = replace(plan, nodes=tuple(nodes))
    copy_cached(host_moves, plan, changed)  # The nodes have the same processors and versions.
    return changed


def _dispensable_vms(site: Site) -> list[str]:
    """Return the VMs that the migration can do without, the least critical and largest first."""
    names = [
        move.member.name
        for move in reversed(host_moves(site.plan))
        if not (move.group.moves_last or move.group.has_domain_controller)
    ]
    return sorted(
        names, key=lambda vm: (ORDER.index(site.moves[vm].member.criticality), -site.memory[vm])
    )


def _without_vms(plan: Plan, names: Sequence[str]) -> Plan:
    dropped = by_key((vm_instances(plan)[name].vm.name, name) for name in names)
    vms = []
    for vm in plan.vms:
        if count := vm.count - len(dropped.get(vm.name, ())):
            vms.append(vm if count == vm.count else replace(vm, count=count))
    return replace(plan, vms=tuple(vms))


def _total(sizes: Sequence[int]) -> str:
    return gib(math.ceil(sum(sizes) / PARTS_OF_A_GIB))
