"""What must hold for the tasks of any change, checked without the planner's own bookkeeping."""

from collections import Counter
from itertools import pairwise, permutations

from planner.engine.analysis.connections.cabled_ports import cabled_ports
from planner.engine.analysis.connections.switch_links import switch_links
from planner.engine.analysis.connections.switch_networks import link_networks
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.approaches import best_course
from planner.engine.change_plan.operations.from_differences import work_left
from planner.engine.change_plan.ordering import best_order, shutdowns
from planner.engine.change_plan.starting_point import starting_point
from planner.engine.core.plan import VERSIONS, at_least
from planner.engine.core.references import reference_faults
from planner.engine.core.running.baseline import without_baseline
from planner.engine.core.workload.vms import disks_by_volume


def assert_sound(plan):
    tasks, target = change_plan(plan).tasks, without_baseline(plan)
    assert tasks[0].before == plan.baseline
    assert tasks[-1].after == target
    for earlier, later in pairwise(tasks):
        assert earlier.after == later.before
    finished = next(task.before for task in tasks if task.kind == "validate")
    assert work_left(finished, target) == []
    assert hardware(finished) == hardware(target)
    for task in tasks:
        assert reference_faults(task.after) == (), task.title
        assert shared_slots(task.after) <= shared_slots(plan.baseline) | shared_slots(target)
        assert bool(task.stopped_vms) == (task.downtime != "none") or task.downtime == "unknown"
        assert_nothing_is_lost(task, tasks[0])
    assert_no_cable_closes_a_loop(change_plan(plan))


def hardware(plan):
    parts = {(switch.name, frozenset(switch.connected_to)) for switch in plan.switches}
    parts |= {(volume.name, volume.array, volume.size_gib) for volume in plan.storage.volumes}
    for array in plan.storage.arrays:
        parts |= {(array.name, port.name, port.switch, port.address) for port in array.ports}
    for node in plan.nodes:
        parts.add((node.name, node.memory_gib, node.processor.cores, plan.version_of(node)))
        parts |= {(node.name, nic.name, nic.switch, nic.team) for nic in node.nics}
        parts |= {(node.name, hba.name, hba.switch) for hba in node.hbas}
        parts |= {(node.name, interface) for interface in node.interfaces}
        parts |= {(node.name, drive.count, drive.size_gib) for drive in node.drives}
    return parts


def shared_slots(plan):
    """Return the switch ports that have two cables, and the addresses that two ports have."""
    cables = {port.socket: port for port in cabled_ports(plan) if port.switch and port.switch_port}
    uses = Counter((port.switch, port.switch_port) for port in cables.values())
    uses.update(placed.address for placed in plan.host_addresses)
    return {slot for slot, count in uses.items() if count > 1}


def assert_nothing_is_lost(task, preparation):
    work, before, after = task.work, task.before, task.after
    formatted = [*getattr(work, "new_volumes", ()), getattr(work, "new_volume", None)]
    if task.kind == "add_volumes":
        formatted += work.volumes
    existing = {(volume.name, volume.array) for volume in before.storage.volumes}
    # A replaced volume is renamed before its successor is created under the old name.
    existing -= {(old.name, old.array) for old, _ in getattr(work, "successors", ())}
    assert existing.isdisjoint((volume.name, volume.array) for volume in formatted if volume)
    # A disk or a volume whose storage was removed would have lost its reference.
    assert None not in disks_by_volume(after) or None in disks_by_volume(before), task.title
    if task.kind == "remove_array":
        assert task.subject not in [volume.array for volume in before.storage.volumes]
    if task.kind == "add_node":
        assert task.subject.casefold() not in before.node_by_name
    if task.kind in ("remove_node", "upgrade_windows"):
        assert len(before.nodes) > 1
        assert [part.last for part in task.down] == [task.subject]
        assert preparation.work.tpm_vms or not at_least(preparation.before.oldest_version, "2016")
    assert VERSIONS.index(after.node_versions[-1]) - VERSIONS.index(after.oldest_version) <= 1


def simulation_of(plan):
    return best_course(starting_point(plan), without_baseline(plan)).simulation


def cost_of(simulation, order):
    return sum(
        shutdowns(simulation, frozenset(order[:index]), operation)
        for index, operation in enumerate(order)
    )


def assert_optimal(plan):
    """Compare the order with every permitted one, if there are at most six operations."""
    simulation = simulation_of(plan)
    if len(simulation.states.operations) > 6:
        return
    chosen = tuple(best_order(simulation))
    costs = {
        order: cost_of(simulation, order)
        for order in permutations(simulation.states.operations)
        if all(operation.needs.keys() <= set(order[:at]) for at, operation in enumerate(order))
    }
    assert costs[chosen] == min(costs.values())


def assert_no_cable_closes_a_loop(change):
    """A temporary cable is the only way between its ends for each network that it carries."""
    for cable in change.temporary_vlans:
        if not cable.needs_cable:
            continue
        network = cable.network
        others = [vlan for vlan in change.temporary_vlans if vlan is not cable]
        pairs = [set(vlan.switches) for vlan in others if vlan.network.name == network.name]
        for task in change.tasks:
            for link in switch_links(task.after):
                names = [carried.name for carried in link_networks(task.after, link)]
                if network.name in names:
                    pairs.append({link.a, link.b})
        reached = {cable.switches[0]}
        for _ in pairs:
            reached = reached.union(*(pair for pair in pairs if pair & reached))
        assert cable.switches[1] not in reached, cable
