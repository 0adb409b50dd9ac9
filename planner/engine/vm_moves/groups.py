"""Suggests which VMs in an export form an application and should be migrated together.

A *unit* is a single VM, or several that a *tie* makes inseparable: a shared disk or an affinity
rule. Groups are built from whole units. The VMs of an anti-affinity rule are divided into two
*halves*, 0 and 1, so that DC01 keeps running while DC02 migrates.
"""

import re
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from fnmatch import translate
from typing import NamedTuple

from planner.engine.analysis.waves import ORDER, MoveGroup
from planner.engine.core.grouping import by_key
from planner.engine.core.workload.appliance_names import BACKUP, VMWARE_OWN
from planner.engine.importers.application_list import ListedVm
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.schema import Application

MIN_PORT_GROUPS = 4  # a port group implies an application only if it has at most 1/4 of the VMs
Unit = list[SourceVm]  # VMs that must migrate together
Halves = frozenset[tuple[str, int]]
NAME_PREFIX = re.compile(r"[^\W\d_]+")
DATABASE = re.compile(r"sql|oracle|(?<![a-z])db(?![a-z])", re.IGNORECASE)


class Grouping(NamedTuple):
    """The units of each user-defined application, and of each suggested group with its name."""

    entered: list[tuple[Application, list[Unit]]]
    suggested: list[tuple[str, list[Unit]]]
    separation: Separation


def group_vms(
    vms: Sequence[SourceVm], max_vms: int, applications: Sequence[Application]
) -> Grouping:
    """Decide which VMs migrate together.

    VMs that share a disk or an affinity rule are never split, not even by the user-defined
    ``applications``. Other VMs are grouped if they share an application, vApp, folder, name prefix
    or dedicated port group. Suggested groups are limited to ``max_vms``, the size of a wave,
    because larger groups are meaningless. VMs that an anti-affinity rule separates share a group
    only if they are in the same user-defined application.
    """
    units = _group_inseparable_vms(vms)
    separation = Separation(vms)
    units_by_application = by_key(
        zip(_application_indexes(units, applications), units, strict=True)
    )
    unclaimed_units = units_by_application.pop(None, [])
    entered = [
        (application, units_by_application[index])
        for index, application in enumerate(applications)
        if index in units_by_application
    ]
    suggested = _suggest_groups(unclaimed_units, max_vms, separation, _port_groups(vms, max_vms))
    return Grouping(entered, suggested, separation)


def merge_applications(
    listed: Iterable[ListedVm], groups: Iterable[MoveGroup], applications: Sequence[Application]
) -> tuple[Application, ...]:
    """Return the user-defined ``applications``, updated from the imported rows in ``listed``.

    An imported application is only added or replaced if its VMs or criticality differ from the
    migration group of the same name in ``groups``. Otherwise that group stays as it is, whether it
    was suggested or entered by the user.
    """
    rows_by_application = by_key((row.application.casefold(), row) for row in listed)
    application_by_vm = {
        row.vm.casefold(): key for key, rows in rows_by_application.items() for row in rows
    }
    merged = {}
    for application in applications:
        key = application.name.casefold()
        # A VM stays in its application unless the list assigns it to another one.
        vms = [vm for vm in application.vms if application_by_vm.get(vm.casefold()) in (None, key)]
        if vms:
            merged[key] = replace(application, vms=tuple(vms))

    group_by_name = {group.name.casefold(): group for group in groups}
    for key, rows in rows_by_application.items():
        group = group_by_name.get(key)
        application = _read_application(rows, group)
        if group is None or _differs(application, group):
            merged[key] = application
    return tuple(merged.values())


def _read_application(rows: Sequence[ListedVm], group: MoveGroup | None) -> Application:
    """Build an application from its rows. What they omit comes from its current ``group``."""
    names = {row.vm.casefold(): row.vm for row in rows}
    default_level = group.criticality if group else "medium"
    level = next((row.criticality for row in rows if row.criticality), default_level)
    return Application(
        name=rows[0].application,
        vms=tuple(names.values()),
        criticality=next(criticality for criticality in ORDER if criticality == level),
        pilot=True if group and group.is_pilot else None,
    )


def _differs(application: Application, group: MoveGroup) -> bool:
    listed_names = {name.casefold() for name in application.vms}
    current_names = {name.casefold() for name in group.names}
    return listed_names != current_names or application.criticality != group.criticality


class Separation:
    """Splits each anti-affinity rule's VMs in half, so one half runs while the other migrates."""

    def __init__(self, vms: Iterable[SourceVm]) -> None:
        self._halves: dict[tuple[str, str], int] = {}
        members = Counter[str]()
        for vm in vms:
            for rule in _separating_rules(vm):
                self._halves[rule, vm.name] = members[rule] % 2
                members[rule] += 1

    def halves(self, unit: Iterable[SourceVm]) -> Halves:
        """Return an (anti-affinity rule, half) pair for each such rule of the VMs in ``unit``.

        Each rule's VMs are divided into two halves that migrate separately. ``half`` is 0 or 1, and
        says which half a VM is in.
        """
        rules = ((rule, vm.name) for vm in unit for rule in _separating_rules(vm))
        return frozenset((rule, self._halves[rule, name]) for rule, name in rules)

    def parts(self, units: Iterable[Unit]) -> list[list[Unit]]:
        """Put each unit into the first list that its anti-affinity rules allow, or a new one."""
        parts: list[tuple[set[tuple[str, int]], list[Unit]]] = []
        for unit in units:
            halves = self.halves(unit)
            opposite_halves = {(rule, 1 - half) for rule, half in halves}
            for part_halves, part_units in parts:
                if opposite_halves.isdisjoint(part_halves):
                    part_halves.update(halves)
                    part_units.append(unit)
                    break
            else:
                parts.append((set(halves), [unit]))
        return [part_units for _, part_units in parts]


def _separating_rules(vm: SourceVm) -> Iterator[str]:
    yield from {rule.casefold() for rule in (*vm.apart, vm.anti_affinity) if rule}


def _application_indexes(
    units: Iterable[Unit], applications: Sequence[Application]
) -> Iterator[int | None]:
    """Yield the index in ``applications`` of the application that each unit belongs to.

    A unit is a group of VMs that must migrate together. It belongs to the first application that
    lists any of its VMs, and gets None if none does. An exact VM name takes precedence over a
    wildcard pattern.
    """
    index_by_name: dict[str, int] = {}
    patterns = []
    for index, application in enumerate(applications):
        for name in map(str.casefold, application.vms):
            index_by_name.setdefault(name, index)
            if _has_wildcard(name):
                patterns.append((index, re.compile(translate(name))))
    for unit in units:
        names = [vm.name.casefold() for vm in unit]
        indexes = [index_by_name[name] for name in names if name in index_by_name]
        indexes = indexes or [
            index for index, pattern in patterns if any(map(pattern.match, names))
        ]
        yield min(indexes, default=None)


def matches_any(pattern: str, names: Collection[str]) -> bool:
    """Return whether an application's entry stands for any of these case-folded VM names."""
    key = pattern.casefold()
    if key in names:
        return True
    return _has_wildcard(key) and any(map(re.compile(translate(key)).match, names))


def _has_wildcard(pattern: str) -> bool:
    return "*" in pattern or "?" in pattern


def _port_groups(vms: Sequence[SourceVm], max_vms: int) -> Callable[[SourceVm], str]:
    """Return a function that gives the name of a VM's least-used VMware port group.

    A port group is ignored if more than ``max_vms`` VMs or a large share of all VMs use it. The
    function returns "" if that leaves the VM without a port group.
    """
    users = Counter(
        network for vm in vms for network in {nic.network for nic in vm.nics} if network
    )
    max_users = min(max_vms, len(vms) // MIN_PORT_GROUPS)

    def port_group(vm: SourceVm) -> str:
        networks = (nic.network for nic in vm.nics if 0 < users[nic.network] <= max_users)
        return min(networks, key=lambda network: (users[network], network), default="")

    return port_group


def _suggest_groups(
    units: list[Unit], max_vms: int, separation: Separation, port_group: Callable[[SourceVm], str]
) -> list[tuple[str, list[Unit]]]:
    """Group the units by folder, then those that are left by name prefix, then by port group."""
    groups = [(_name_of(unit), [unit]) for unit in units if moves_last(unit)]
    ungrouped = [unit for unit in units if not moves_last(unit)]
    for criterion in (_folder, _name_prefix, port_group):
        units_by_name = by_key((criterion(unit[0]), unit) for unit in ungrouped)
        ungrouped = []
        for name, related_units in units_by_name.items():
            parts = separation.parts(related_units)
            for number, part in enumerate(parts, 1):
                vm_count = sum(_count(unit) for unit in part)
                if name and len(part) > 1 and vm_count <= max_vms:
                    title = f"{name}, part {number}" if len(parts) > 1 else name
                    groups.append((title, part))
                else:
                    ungrouped += part
    groups += [(_name_of(unit), [unit]) for unit in ungrouped]
    return groups


def moves_last(unit: Unit) -> bool:
    """Return whether a group of VMs must be migrated last.

    That is the case if it contains a backup server or a VMware appliance such as vCenter.
    """
    return any(VMWARE_OWN.search(vm.name) or BACKUP.search(vm.name) for vm in unit)


def _group_inseparable_vms(vms: Sequence[SourceVm]) -> list[Unit]:
    """Group VMs that share a disk or an affinity rule, either directly or through other VMs.

    Each VM starts as its own unit. If two units share such a tie, the smaller joins the larger.
    """
    unit_by_tie: dict[str, Unit] = {}
    units: dict[int, Unit] = {}
    for vm in vms:
        unit: Unit = [vm]
        units[id(unit)] = unit
        for tie in vm.ties:
            tied_unit = unit_by_tie.get(tie, unit)
            if tied_unit is not unit:
                smaller, larger = sorted((tied_unit, unit), key=len)
                larger.extend(smaller)
                del units[id(smaller)]
                for member in smaller:
                    unit_by_tie.update(dict.fromkeys(member.ties, larger))
                unit = larger
            unit_by_tie[tie] = unit
    return list(units.values())


def _folder(vm: SourceVm) -> str:
    return vm.group


def _name_prefix(vm: SourceVm) -> str:
    """Return a VM name's prefix before any digit or punctuation: ``erp`` for ``ERP-APP01``."""
    match = NAME_PREFIX.match(vm.name.casefold())
    return match[0] if match else ""


def _name_of(unit: Unit) -> str:
    names = sorted(vm.name for vm in unit)
    return names[0] if len(names) == 1 else f"{names[0]} and {len(names) - 1} more"


def _count(unit: Unit) -> int:
    return sum(vm.count for vm in unit)
