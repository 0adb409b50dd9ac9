"""Estimates disaster recovery for groups of VMs: method, data loss, downtime and bandwidth.

The recovery times of the methods are typical for about a hundred VMs. Only a test gives the real
figures.
"""

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple

from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.quantities import GB_PER_GIB
from planner.engine.core.workload.applications import applications_of
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.schema import RecoveryGroup, Vm
from planner.engine.schema.fields import Version, same_name

HOUR, DAY, YEAR = 60, 24 * 60, 365 * 24 * 60  # in minutes
USABLE = 0.7  # the share of a link's bandwidth that replication may use
# The share of a day's changes that falls within the busy hours, and the number of those hours.
BUSY_SHARE, BUSY_HOURS = 0.6, 8


@dataclass(frozen=True, slots=True, kw_only=True)
class Method:
    """A disaster recovery method, with its possible data loss and typical recovery time.

    ``hours`` is the usual range of time until the VMs run again. ``minutes`` lists the maximum data
    loss for each available setting, smallest first. ``by_itself`` means that failover is automatic.
    ``copies_disks`` means that disks are replicated over a link, starting with a full initial copy.
    """

    minutes: tuple[float, ...]
    hours: tuple[int, int]
    since: Version = "2008r2"
    by_itself: bool = False
    copies_disks: bool = True


METHODS: Mapping[str, Method] = {
    "application": Method(minutes=(0,), hours=(0, 1), by_itself=True, copies_disks=False),
    "stretched_cluster": Method(minutes=(0,), hours=(0, 1), by_itself=True),  # REC-17, REC-18
    "storage_replica": Method(minutes=(0, 5), hours=(1, 4), since="2016"),
    "hyper_v_replica": Method(minutes=(0.5, 5, 15), hours=(1, 4), since="2012"),  # REC-01
    "array": Method(minutes=(0, 5), hours=(1, 4)),
    "azure": Method(minutes=(5,), hours=(2, 8), since="2012r2"),  # REC-25
    "backup": Method(minutes=(DAY,), hours=(4, 72)),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class GroupRecovery:
    """The recovery method, data loss and replication bandwidth of one recovery group.

    ``key`` identifies the method and is None if it cannot be determined. ``is_suggested`` is true
    if the plan does not set the method. ``minutes`` is the maximum data loss. ``gib`` is the size
    of the initial copy, ``copy_hours`` is its transfer time, and ``needed_mbps`` is the bandwidth
    for the changes during busy hours. These three are None if a value is missing or nothing is
    copied.
    """

    group: RecoveryGroup
    vms: tuple[Vm, ...]
    key: str | None
    is_suggested: bool
    minutes: float | None
    gib: float | None
    line_mbps: float | None
    needed_mbps: float | None
    copy_hours: float | None

    @property
    def method(self) -> Method | None:
        return METHODS[self.key] if self.key else None

    @property
    def quantity(self) -> int:
        return sum(vm.count for vm in self.vms)

    @property
    def site_key(self) -> str:
        """Return a key that is equal for the groups that share a link."""
        return (self.group.target or "").casefold()

    @property
    def may_miss_rto(self) -> bool:
        if self.group.down_hours is None or self.method is None:
            return False
        _, max_hours = self.method.hours
        return self.group.down_hours < max_hours


class SlowLink(NamedTuple):
    groups: list[GroupRecovery]
    needed_mbps: float
    mbps: float


def duration(minutes: float) -> str:
    """Format minutes as a rough duration, such as ``30 seconds`` or ``51 hours``."""
    if minutes < 1:
        return pluralize(round(minutes * 60), "second")
    if minutes < HOUR:
        return pluralize(round(minutes), "minute")
    if minutes < 3 * DAY and minutes != DAY:
        return pluralize(round(minutes / HOUR), "hour")
    return pluralize(round(minutes / DAY), "day") if minutes <= YEAR else "more than a year"


@once_per_plan
def vms_without_group(plan: Plan) -> tuple[Vm, ...]:
    """Return the VMs that are in no recovery group, or () if the plan has no groups."""
    if not plan.recovery:
        return ()
    protected = {vm.name: vm.count for vm in vms_in(plan, recovery_groups(plan))}
    rows = (_first(vm, vm.count - protected.get(vm.name, 0)) for vm in plan.vms)
    return tuple(vm for vm in rows if vm.count or vm.name not in protected)


def unprotected_dependencies(plan: Plan) -> tuple[Vm, ...]:
    """Return the VMs in no recovery group that a VM needs after it is recovered elsewhere."""
    groups = (group for group in recovery_groups(plan) if group.key != "stretched_cluster")
    protected = (vm for group in groups for vm in group.vms)
    needed = {name.casefold() for vm in protected for name in vm.depends_on}
    return tuple(vm for vm in vms_without_group(plan) if vm.name.casefold() in needed)


@once_per_plan
def recovery_groups(plan: Plan) -> tuple[GroupRecovery, ...]:
    """Return the plan's recovery groups, each with its VMs, method and required bandwidth."""
    by_name = vm_by_name(plan)
    ungrouped = dict(by_name)
    members: dict[int, tuple[Vm, ...]] = {}
    # A group that lists no VMs chooses among those that the other groups leave.
    for index, group in sorted(enumerate(plan.recovery), key=lambda pair: _turn(pair[1])):
        rows = list(ungrouped.values())
        if group.vms:  # Between two waves, some of the VMs are on the other cluster.
            rows = [by_name[name] for name in map(str.casefold, group.vms) if name in by_name]
        members[index] = tuple(_largest(rows, group.vm_count) if group.vm_count else rows)
        for vm in members[index] if group.vms or group.vm_count else ():
            name = vm.name.casefold()
            row = ungrouped.pop(name, vm)
            if row.count > vm.count:
                ungrouped[name] = _first(row, row.count - vm.count)
    return tuple(
        _estimate_recovery(plan, group, members[index]) for index, group in enumerate(plan.recovery)
    )


def _turn(group: RecoveryGroup) -> tuple[bool, bool]:
    return not group.vms, not group.vm_count


def _largest(rows: Iterable[Vm], count: int) -> Iterator[Vm]:
    def size(vm: Vm) -> tuple[float, ...]:
        return vm.memory_gib or 0, vm.vcpus or 0, sum(disk.size_gib or 0 for disk in vm.disks)

    for row in sorted(rows, key=size, reverse=True):
        if count > 0:
            yield _first(row, count)
        count -= row.count


def replica_groups(plan: Plan) -> list[GroupRecovery]:
    """Return the groups that use Hyper-V Replica, if the cluster's version has it."""
    if not plan.recovery or not at_least(plan.oldest_version, METHODS["hyper_v_replica"].since):
        return []
    return [recovery for recovery in recovery_groups(plan) if recovery.key == "hyper_v_replica"]


def replicated_vms(plan: Plan) -> list[Vm]:
    return vms_in(plan, replica_groups(plan))


def vms_in(plan: Plan, groups: Iterable[GroupRecovery]) -> list[Vm]:
    """Return each row that the groups have VMs of, with the number of those VMs."""
    counts: Counter[str] = Counter()
    for recovery in groups:
        counts.update({vm.name.casefold(): vm.count for vm in recovery.vms})
    rows = vm_by_name(plan)
    return [_first(rows[name], count) for name, count in counts.items()]


def _first(row: Vm, count: int) -> Vm:
    return row if count >= row.count else replace(row, count=count)


def first_copy_hours(plan: Plan) -> float | None:
    """Return the duration of the initial replication, in which groups share the link to a site."""
    hours_by_site: dict[str, float] = {}
    for recovery in replica_groups(plan):
        if recovery.copy_hours is None:
            return None
        site = recovery.site_key
        hours_by_site[site] = hours_by_site.get(site, 0) + recovery.copy_hours
    return max(hours_by_site.values(), default=None)


def shared_mbps(groups: Iterable[GroupRecovery]) -> float:
    """Return the bandwidth for groups on one link, which is rounded only once."""
    return replication_mbps(sum(member.group.changed_gib_per_day or 0 for member in groups))


def slow_links(plan: Plan) -> Iterator[SlowLink]:
    """Yield each link that cannot carry the changes of all groups with its target."""
    groups_by_target: dict[str, list[GroupRecovery]] = {}
    for recovery in recovery_groups(plan):
        if recovery.needed_mbps is not None and recovery.line_mbps:
            groups_by_target.setdefault(recovery.site_key, []).append(recovery)
    for groups in groups_by_target.values():
        needed_mbps = shared_mbps(groups)
        link_mbps = max(recovery.line_mbps or 0 for recovery in groups)
        if needed_mbps > link_mbps:
            yield SlowLink(groups, needed_mbps, link_mbps)


def _estimate_recovery(plan: Plan, group: RecoveryGroup, vms: tuple[Vm, ...]) -> GroupRecovery:
    key = group.method or _suggest_method(plan, group, vms)
    method = METHODS[key] if key else None
    copies = method is not None and method.copies_disks
    gib = _disks_gib(vms) if copies else None
    line_mbps = group.line_mbps or _bandwidth_to(plan, group.target)
    changed_gib = group.changed_gib_per_day if copies else None
    return GroupRecovery(
        group=group,
        vms=vms,
        key=key,
        is_suggested=group.method is None,
        minutes=None if key is None else _data_loss_minutes(plan, group, key),
        gib=gib,
        line_mbps=line_mbps,
        needed_mbps=None if changed_gib is None else replication_mbps(changed_gib),
        copy_hours=None if gib is None or not line_mbps else hours_to_copy(gib, line_mbps),
    )


def _suggest_method(plan: Plan, group: RecoveryGroup, vms: tuple[Vm, ...]) -> str | None:
    """Return the simplest recovery method that stays within the group's allowed data loss."""
    if vms and all(_replicates_itself(plan, vm) for vm in vms):
        return "application"
    if group.lost_minutes is None:
        return None
    if group.lost_minutes >= _data_loss_minutes(plan, group, "backup"):
        return "backup"
    min_minutes = METHODS["hyper_v_replica"].minutes[0]
    return "hyper_v_replica" if group.lost_minutes >= min_minutes else "stretched_cluster"


def _replicates_itself(plan: Plan, vm: Vm) -> bool:
    return any(application.copies_itself for application in applications_of(plan, vm))


def _data_loss_minutes(plan: Plan, group: RecoveryGroup, key: str) -> float:
    """Return the minutes of data that a group of VMs can lose with the recovery method ``key``.

    This is the method's longest replication interval that stays within the group's allowed data
    loss. If every interval is too long, it is the shortest interval.
    """
    if key == "backup" and plan.operations.backup_interval_days:
        return plan.operations.backup_interval_days * DAY
    choices = METHODS[key].minutes
    if key == "hyper_v_replica" and not at_least(plan.oldest_version, "2012r2"):
        choices = (5,)
    is_running = plan.is_existing or plan.is_change
    if key == "hyper_v_replica" and is_running and group.lost_minutes is None:
        return choices[-1]  # Nobody has said which interval the cluster uses.
    allowed = [choice for choice in choices if choice <= (group.lost_minutes or 0)]
    return max(allowed, default=choices[0])


def _disks_gib(vms: tuple[Vm, ...]) -> float | None:
    """Return the total full size of the VMs' disks in GiB, or None if a size is missing."""
    sizes = [(disk.size_gib, vm.count) for vm in vms for disk in vm.disks]
    if not sizes or any(size is None for size, _ in sizes):
        return None
    return sum((size or 0) * count for size, count in sizes)


def _bandwidth_to(plan: Plan, target: str | None) -> float | None:
    """Return the bandwidth in Mbit/s of the slowest link to the site named ``target``.

    Return None if no link to that site has a bandwidth set.
    """
    speeds = [
        link.bandwidth_mbps
        for link in plan.site_links
        if target and any(end and same_name(end, target) for end in (link.a, link.b))
    ]
    return min(filter(None, speeds), default=None)


def replication_mbps(changed_gib_per_day: float) -> float:
    """Return the whole Mbit/s that replicate busy-hour changes, with room for other traffic."""
    megabits = changed_gib_per_day * GB_PER_GIB * 8000
    return math.ceil(megabits * BUSY_SHARE / (BUSY_HOURS * 3600) / USABLE)


def hours_to_copy(gib: float, mbps: float) -> float:
    return gib * GB_PER_GIB * 8000 / (mbps * USABLE) / 3600
