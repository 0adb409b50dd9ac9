"""A second opinion on the dated tasks of a migration with kept hosts.

It carries out each task's work itself, and compares the result with what the task states. Each
check yields the name of an invariant and a description of the breach.
"""

from calendar import SATURDAY
from dataclasses import dataclass, replace
from datetime import timedelta
from itertools import pairwise
from math import ceil

from tests.change_plan.kept_hosts.site_facts import VCENTER, homes, names

USUAL_ROLLBACK_DAYS = 7
CORES_BY_PACK = {"2-core license pack": 2, "16-core license pack": 16}


@dataclass(frozen=True)
class State:
    """``waiting`` has the host of each VM that has not been migrated."""

    hosts: set
    waiting: dict
    nodes: set
    migrated: set


def erased_hosts(task):
    if task.kind in ("empty_host", "add_node"):
        return {task.work.host.name}
    return set(task.work.hosts) if task.kind == "retire_cluster" else set()


def host_moves(task):
    return task.work.moves if task.kind in ("empty_host", "add_node") else ()


def replay(site, change):
    """Return each task with the states before and after it."""
    waiting = homes(change.tasks[0].sides.existing)
    waiting |= {name: vm.source.host for name, vm in site.vms.items() if vm.source}
    before = State(set(site.hosts), waiting, set(), set())
    history = []
    for task in change.tasks:
        wave = set(task.work.vms) if task.kind == "move_vms" else set()
        gone = wave | ({VCENTER} & set(task.retired_vms))
        waiting = {vm: host for vm, host in before.waiting.items() if vm not in gone}
        waiting |= {move.vm: move.target for move in host_moves(task)}
        after = State(
            before.hosts - erased_hosts(task), waiting, before.nodes, before.migrated | wave
        )
        if task.kind == "build_cluster":
            after = replace(after, nodes={node.name for node in task.work.cluster.nodes})
        elif task.kind == "add_node":
            after = replace(after, nodes=before.nodes | {task.work.node.name})
        history.append((task, before, after))
        before = after
    return history


def task_objections(site, change):
    history = replay(site, change)
    for task, before, after in history:
        for check in (check_places, check_erasure, check_quorum, check_live_moves):
            for invariant, breach in check(site, task, before, after):
                yield invariant, f"{task.key}: {breach}"
        yield from check_capacity(site, change, task)
    _, _, end = history[-1]
    if end.hosts or end.nodes != set(site.nodes) or end.migrated != set(site.vms) - {VCENTER}:
        yield "places", "the tasks do not lead to the planned cluster"
    for earlier, later in pairwise(change.tasks):
        if later.starts_on < earlier.ends_on:
            yield "places", f"{later.key} starts before {earlier.key} ends"
    yield from check_space(site, change)
    yield from check_services(site, history)
    yield from check_domain(site, history)
    yield from check_rollback(site, change, history)


def check_places(site, task, before, after):
    existing, cluster = task.sides.existing, task.sides.cluster
    nodes = before.nodes if task.kind == "add_node" else after.nodes
    if (names(existing), names(cluster)) != (after.hosts, nodes):
        yield "places", "a server is shown on the wrong side"
    if (homes(existing), set(homes(cluster))) != (after.waiting, after.migrated):
        yield "places", "a VM is shown where it does not run"
    shown = [vm for server in (*existing.servers, *cluster.servers) for vm in server.vms]
    if len(shown) != len(set(shown)):
        yield "places", "a VM runs twice"
    if task.kind == "move_vms" and not before.waiting.keys() >= set(task.work.vms):
        yield "places", "a VM is migrated twice"


def check_capacity(site, change, task):
    for name in ("existing", "cluster"):
        side = getattr(task.sides, name)
        vms = set(homes(side))
        if not vms:
            continue
        for server in side.servers:
            if not site.may_hold([server.name], server.vms):
                yield "capacity", f"{task.key} overloads {server.name}"
        survivors = site.without_largest(names(side)) if name == "cluster" or site.is_vmware else []
        if side.has_failover:
            if not site.may_hold(survivors, vms):
                yield "capacity", f"{task.key} promises failover on the {name} side"
        elif site.surely_holds(survivors, vms):
            yield "capacity", f"{task.key} denies failover on the {name} side"
        elif not any(
            period.side == name
            and vms <= set(period.vms)
            and period.starts_on <= task.starts_on <= task.ends_on <= period.ends_on
            for period in change.periods_without_failover
        ):
            yield "capacity", f"{task.key} is in no stated period without failover"


def check_erasure(site, task, before, after):
    for vm, host in after.waiting.items():
        if host not in after.hosts:
            yield "erasure", f"{host} is erased with {vm} on it"
    for host in after.hosts:
        if site.kept.get(host) in after.nodes:
            yield "erasure", f"{host} is installed as a node while it is still a host"


def check_space(site, change):
    (array,) = site.plan.storage.arrays
    if site.lacks_space():
        yield "space", "the new volumes do not fit beside the existing data"
    is_asked = any(check.key == "array-free-space" for check in change.confirmations)
    if array.owned and array.free_gib is None and not is_asked:
        yield "space", "unknown free space counts as enough"


def check_quorum(site, task, before, after):
    if before.nodes == after.nodes:
        return
    cluster = task.work.cluster if task.kind == "build_cluster" else task.work.setup
    if len(after.nodes) == 2 and cluster.quorum.witness.type in (None, "none"):
        yield "quorum", "two nodes have no witness"
    addresses = [each.address for node in cluster.nodes for each in node.interfaces]
    addresses += [each.address for each in cluster.cluster.addresses]
    in_use = [*addresses, *after.hosts, *after.nodes, cluster.cluster.name]
    if len(in_use) != len(set(in_use)):
        yield "quorum", "a name or an address is in use twice"


def check_live_moves(site, task, before, after):
    targets = {move.vm: move.target for move in host_moves(task)}
    converted = set()
    if task.kind == "move_vms":
        targets = {
            vm: node for vm, node in homes(task.sides.cluster).items() if vm in task.work.vms
        }
        converted = {
            vm.name for vm in task.work.members if site.is_vmware or vm.method != "hyper_v"
        }
    if task.stopped_vms and not (task.needs_window and task.downtime in ("some", "all")):
        yield "outages", "VMs stop outside a stated outage"
    for vm, target in targets.items():
        if vm in task.stopped_vms or vm not in before.waiting:
            continue
        if vm in converted:
            yield "live moves", f"{vm} is converted while it runs"
        elif not site.is_vmware:  # The vMotion license and EVC are checked on site.
            yield from _check_live_migration(site, task, before.waiting[vm], target)


def _check_live_migration(site, task, source, target):
    memberships = [site.hosts[name].in_domain for name in (source, target) if name in site.hosts]
    if False in memberships or (None in memberships and task.downtime == "none"):
        yield "live moves", f"{source} and {target} may share no domain"
    if site.version(target) < site.version(source):
        yield "live moves", f"{target} runs an older version than {source}"


def check_services(site, history):
    has_other_controller = site.plan.directory.domain_controllers_outside_cluster
    compatible, copies_end_on = set(), []
    for task, before, _ in history:
        has_other_controller |= type(task.work).__name__ == "AddTemporaryController"
        if task.kind == "change_settings":  # It restarts the VMs one at a time.
            compatible.update(task.stopped_vms)
            continue
        yield from _check_processors(site, task, before, compatible)
        stops_domain = not has_other_controller and site.controllers <= set(task.stopped_vms)
        # The full validation is only offered, with the condition that a controller runs elsewhere.
        if stops_domain and not (task.kind == "full_validation" and task.domain_outage):
            yield "services", f"{task.key} stops every domain controller"
        if task.kind == "move_vms":
            if VCENTER in site.vms and VCENTER not in before.waiting:
                yield "services", f"{task.key} has no vCenter"
            if task.starts_at and task.work.background_copy_minutes:
                minutes = task.minutes + task.work.background_copy_minutes
                copies_end_on.append((task.starts_at + timedelta(minutes=minutes)).date())
        elif erased_hosts(task) and any(task.starts_on < day for day in copies_end_on):
            yield "services", f"{task.key} starts while VMs still run from their backup"


def _check_processors(site, task, before, compatible):
    if site.is_vmware or task.downtime == "unknown":  # No live migration is promised.
        return
    for vm, target in homes(task.sides.existing, task.sides.cluster).items():
        is_at_risk = vm in before.waiting and vm not in (*compatible, *task.stopped_vms)
        if is_at_risk and site.generation(target) < site.generation(before.waiting[vm]):
            yield "live moves", f"{task.key} moves {vm} to older processors while it runs"


def tasks_with_domain_on_one_node(site, history):
    """Yield the tasks during which VMs on the hosts depend on the only node for their domain."""
    if site.plan.directory.domain_controllers_outside_cluster or len(site.controllers) < 2:
        return
    for task, before, after in history:
        if len(before.nodes) == 1 and after.waiting and site.controllers <= after.migrated:
            yield task


def check_domain(site, history):
    """One domain controller stays with the VMs on the hosts until a second node has joined."""
    for task in tasks_with_domain_on_one_node(site, history):
        if task.kind in ("move_vms", "add_node") and "domain and DNS" not in task.risk:
            yield "domain risk", f"{task.key} does not say that the domain depends on one node"
        # Waves that somebody chose, or that an earlier version planned, stay as they are.
        work = site.plan.work
        is_suggested = work.even_waves and not (work.waves or work.order)
        if is_suggested and _controller_could_stay(site, history):
            yield "domain", f"{task.key} has every domain controller on the only node"


def _controller_could_stay(site, history):
    """Return whether other VMs stay until the second node joins, and leave room for one more."""
    joined = next(after for _, _, after in history if len(after.nodes) > 1)
    return bool(joined.waiting) and any(
        site.surely_holds(joined.hosts, {*joined.waiting, name}) for name in site.controllers
    )


def _earliest_rollback_end(site, change, wave):
    """Only a Hyper-V host whose waves all move live may be erased after the shorter wait."""
    choices, end = site.plan.migration, change.rollback_end(wave)
    if choices.rollback_days is not None:
        return wave.ends_on + timedelta(choices.rollback_days)
    waves = [other for other in change.waves if change.rollback_end(other) is end]
    is_live = not site.is_vmware and not any(other.work.needs_shutdown for other in waves)
    if choices.kept_host_wait_days is None or not (is_live and erased_hosts(end)):
        return wave.ends_on + timedelta(USUAL_ROLLBACK_DAYS)
    day, days_left = wave.ends_on + timedelta(1), choices.kept_host_wait_days
    while days_left:
        days_left -= day.weekday() < SATURDAY
        day += timedelta(1)
    return day


def check_rollback(site, change, history):
    promises = []  # each wave with the hosts that its VMs came from
    can_all_return = True
    for task, before, after in history:
        can_all_return &= task is not change.point_of_no_return
        if task.kind == "move_vms":
            promises.append((task, {vm: before.waiting.get(vm) for vm in task.work.vms}))
            deadline = change.rollback_deadline(task)
            if deadline is None or deadline < _earliest_rollback_end(site, change, task):
                yield "rollback", f"{task.key} does not get its rollback period"
        promises = [(wave, vms) for wave, vms in promises if change.rollback_end(wave) is not task]
        returning = {vm: host for _, sources in promises for vm, host in sources.items()}
        if can_all_return and returning.keys() != after.migrated:
            yield "rollback", f"{task.key} ends a rollback before the point of no return"
        if returning and not _can_run(site, after.hosts, after.waiting | returning):
            yield "rollback", f"after {task.key}, a promised rollback has no host"


def license_objections(site, change, order_lines, deadlines):
    """Compare the ordered licenses and the stated ``deadlines`` with what the tasks need."""
    last_day = site.plan.migration.vmware_ends_on
    rollbacks = filter(None, map(change.rollback_deadline, change.waves))
    is_too_short = last_day and any(day.isoformat() > last_day for day in rollbacks)
    if is_too_short and not any(deadline.kind == "vmware" for deadline in deadlines):
        yield "rollback", "a rollback outlasts the VMware subscription without a warning"
    sets = dict.fromkeys(site.nodes, 1)
    for task in change.tasks:
        servers = task.sides.cluster.servers
        # The finished cluster can spread its VMs to suit its licenses.
        if site.plan.edition == "standard" and len(servers) < len(site.nodes):
            for server in servers:
                sets[server.name] = max(sets[server.name], ceil(len(server.vms) / 2))
    cores = sum(count * site.nodes[name].processor.cores for name, count in sets.items())
    packs = [line for line in order_lines if line.specification in CORES_BY_PACK]
    if sum(line.quantity * CORES_BY_PACK[line.specification] for line in packs) < cores:
        yield "licenses", f"the nodes need licenses for {cores} cores"


def _can_run(site, hosts, host_by_vm):
    """Return whether VMs can start from their source disks, which only ESXi hosts share."""
    if site.is_vmware:
        return site.may_hold(hosts, host_by_vm)
    return all(
        host in hosts and site.may_hold([host], [vm for vm in host_by_vm if host_by_vm[vm] == host])
        for host in set(host_by_vm.values())
    )
