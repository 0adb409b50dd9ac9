"""Reads VMs and their cluster settings from a cluster report into the plan.

The plan lists VM entries, each of which stands for one or more identical VMs. For example, the
entry WEB with a count of 3 stands for WEB-1 to WEB-3. If WEB-2 differs from the others on the
cluster, it is an outlier, and gets an entry of its own.
"""

import json
import statistics
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from copy import copy
from typing import Any, NamedTuple

from planner.engine.importers.cluster_report.guest_os import read_guest_os
from planner.engine.importers.cluster_report.placement import (
    Placement,
    lists_all_vms,
    read_placement,
    update_dependencies,
    vm_names,
)
from planner.engine.importers.cluster_report.reading import (
    Part,
    Reading,
    RemarkKind,
    gib,
)
from planner.engine.importers.cluster_report.report import Values
from planner.engine.importers.cluster_report.spread_vms import planned_by_name, undo_spreading
from planner.engine.importers.cluster_report.vm_devices import (
    ReportedVm,
    read_vm_disks,
    read_vm_hbas,
    read_vm_nics,
    vms_by_file,
)
from planner.engine.importers.vms.list_choices import read_choice

PRIORITIES = {3000: "high", 2000: "medium", 1000: "low", 0: "no_auto_start"}
NO_NAMES = "VMs were not compared because the report does not include VM names."


class _Entry(NamedTuple):
    """A VM entry, which stands for the identical VMs in ``names``, as planned and as reported."""

    planned: Part
    actual: Part | None  # None if all of its VMs were removed
    names: list[str]


def read_vms(reading: Reading) -> None:
    reading.section = "vms"
    if not reading.report.has_vm_names and not reading.is_new:
        advice = "Run the script again without the -NoVMNames parameter."
        reading.remark(RemarkKind.UNREAD, "vms", "names", NO_NAMES, "", advice)
        return
    reported_vms = _reported_vms(reading)
    if reading.report.has_vm_names:
        reading.vms_by_file = vms_by_file(reported_vms.values())
    placement = read_placement(reading)
    names_by_entry = vm_names(reading.plan["vms"])
    entries: list[_Entry] = []
    for vm in reading.plan["vms"]:
        names = names_by_entry[vm["name"]]
        entries += _reconcile_entry(reading, vm, names, reported_vms, placement)
    reading.planned_vms = [entry.planned for entry in entries]

    planned_names = {name.casefold() for names in names_by_entry.values() for name in names}
    new_vms = [vm for name, vm in reported_vms.items() if name not in planned_names]
    reading.plan["vms"] = list(_merge_new_vms(reading, entries, new_vms, placement))
    members = {entry.planned["name"]: entry.names for entry in entries}
    for entry_name, names in members.items():
        reading.vms |= {name.casefold(): entry_name for name in names}
    update_dependencies(reading, placement, members)
    _read_compatibility(reading, reported_vms.values())


def _reported_vms(reading: Reading) -> dict[str, ReportedVm]:
    """Return the VMs by casefolded name. If a name repeats, the clustered VM wins."""
    vms = {}
    for answers in reading.report.nodes:
        for values in answers.rows("Get-VM") or ():
            vm = ReportedVm(answers, values)
            if vm.name.casefold() not in vms or values.flag("IsClustered"):
                vms[vm.name.casefold()] = vm
    return vms


def _reconcile_entry(
    reading: Reading,
    vm: Part,
    names: list[str],
    reported_vms: Mapping[str, ReportedVm],
    placement: Placement,
) -> Iterator[_Entry]:
    """Compare the planned entry ``vm``, which stands for the VMs in ``names``, with the cluster.

    Yield one entry for the VMs that are still identical, and another for each VM that differs. A
    missing VM does not count as removed if it is still a cluster role or if some node's VMs could
    not be read.
    """
    present_names = [name for name in names if name.casefold() in reported_vms]
    missing_names = [name for name in names if name.casefold() not in reported_vms]
    removed_count = 0
    if lists_all_vms(reading):
        removed_count = sum(name.casefold() not in placement.roles for name in missing_names)
    if removed_count == len(names):
        yield _Entry(planned=vm, actual=None, names=names)
        return
    if not present_names:
        yield _Entry(planned=vm, actual=vm, names=names)
        return

    planned = planned_by_name(vm, present_names)
    actual = {
        name: _updated_entry(reading, planned[name], reported_vms[name.casefold()], placement)
        for name in present_names
    }
    common, outliers = _split_outliers(undo_spreading(vm, planned, actual))
    if not outliers and not removed_count:
        yield _Entry(planned=vm, actual=common, names=names)
        return
    identical_names = [name for name in names if name not in outliers]
    yield _Entry(
        planned=vm | {"count": len(identical_names)},
        actual=common | {"count": len(identical_names) - removed_count},
        names=identical_names,
    )
    for name in outliers:
        single_vm = {"name": name, "count": 1}
        yield _Entry(planned[name] | single_vm, actual[name] | single_vm, [name])


def _split_outliers(vms: dict[str, Part]) -> tuple[Part, list[str]]:
    """Return the most common configuration, and the names of the VMs that have another."""
    texts = {name: json.dumps(vm, sort_keys=True) for name, vm in vms.items()}
    common_text = statistics.mode(texts.values())
    common = next(vm for name, vm in vms.items() if texts[name] == common_text)
    return common, [name for name in vms if texts[name] != common_text]


def _new_entry(reading: Reading, reported: ReportedVm, placement: Placement) -> Part:
    vm = {"name": reported.name, "count": 1, "disks": [], "nics": [], "hbas": []}
    return _updated_entry(reading, vm, reported, placement)


def _merge_new_vms(
    reading: Reading, entries: list[_Entry], new_vms: list[ReportedVm], placement: Placement
) -> Iterator[Part]:
    """Yield the plan's VM entries that still exist on the cluster, followed by the new VMs.

    If exactly one missing VM and exactly one new VM have the same configuration, they count as one
    VM that was renamed.
    """
    new_entries = {vm.name: _new_entry(reading, vm, placement) for vm in new_vms}
    new_by_signature: dict[tuple[Any, ...], list[ReportedVm]] = {}
    for vm in new_vms:
        new_by_signature.setdefault(_signature(new_entries[vm.name]), []).append(vm)
    missing_counts = Counter(_signature(entry.planned) for entry in entries if entry.actual is None)
    for entry in entries:
        if entry.actual is not None:
            yield entry.actual
            continue
        signature = _signature(entry.planned)
        candidates = new_by_signature.get(signature, [])
        if missing_counts[signature] == 1 and len(candidates) == 1:
            vm = candidates[0]
            del new_entries[vm.name]
            yield _updated_entry(reading, entry.planned | {"name": vm.name}, vm, placement)
    yield from new_entries.values()


def _signature(vm: Part) -> tuple[Any, ...]:
    """Return the values by which a VM entry is recognized after it has been renamed.

    These are its count, vCPUs, memory, generation and disk sizes.
    """
    sizes = sorted(disk.get("size_gib") or 0 for disk in vm["disks"])
    return vm.get("count"), vm.get("vcpus"), vm.get("memory_gib"), vm.get("generation"), *sizes


def _updated_entry(reading: Reading, vm: Part, reported: ReportedVm, placement: Placement) -> Part:
    """Return a copy of the plan's VM entry ``vm``, updated from the reported VM ``reported``."""
    # VMs from one entry must not share lists, because dangling references are removed in place.
    vm = {field: copy(value) for field, value in vm.items()}
    values = reported.values
    role = placement.roles.get(reported.name.casefold())
    reading.put(vm, "vcpus", values.integer("ProcessorCount"))
    reading.put(vm, "memory_gib", gib(values.number("MemoryStartup")))
    is_dynamic = values.flag("DynamicMemoryEnabled")
    if is_dynamic:
        vm["dynamic_memory"] = _memory_limits(values, vm.get("dynamic_memory") or {})
    elif is_dynamic is False:
        vm["dynamic_memory"] = None
    reading.put(vm, "generation", values.integer("Generation"))
    version = read_choice("configuration_version", values.text("Version") or "")
    reading.put(vm, "configuration_version", version)
    if reading.cluster.rows("Get-ClusterGroup") is not None:
        reading.put(vm, "highly_available", role is not None)
    security = values.one("Get-VMSecurity")
    has_tpm = security and security.flag("TpmEnabled")
    if has_tpm or vm.get("virtual_tpm") is not None:
        reading.put(vm, "virtual_tpm", has_tpm)
    if role is not None:
        _read_role(reading, vm, reported, role, placement)
    read_guest_os(reading, vm, values)
    read_vm_disks(reading, vm, reported, placement)
    read_vm_nics(reading, vm, reported)
    read_vm_hbas(reading, vm, reported)
    return vm


def _memory_limits(values: Values, planned: Part) -> Part:
    """Return the reported Dynamic Memory limits that the plan sets, or both if it sets neither."""
    limits = {
        "minimum_gib": gib(values.number("MemoryMinimum")),
        "maximum_gib": gib(values.number("MemoryMaximum")),
    }
    return {key: value for key, value in limits.items() if planned.get(key) is not None} or limits


def _read_role(
    reading: Reading, vm: Part, reported: ReportedVm, role: Values, placement: Placement
) -> None:
    level = role.integer("Priority")
    priority = None if level is None else PRIORITIES.get(level)
    reading.put(vm, "priority", priority)
    if "PossibleOwners" in role:
        owners = {name.casefold() for name in role.texts("PossibleOwners")}
        node_names = [node["name"] for node in reading.plan["nodes"]]
        owner_names = [name for name in node_names if name.casefold() in owners]
        is_restricted = len(owner_names) < len(node_names)
        reading.put(vm, "owners", owner_names if is_restricted else [])
    vm["anti_affinity"] = placement.group_of(reported.name.casefold(), vm.get("anti_affinity"))


def _read_compatibility(reading: Reading, vms: Iterable[ReportedVm]) -> None:
    """Read the processor compatibility setting, if all VMs agree on it."""
    reading.section = "operation"
    settings = set()
    for vm in vms:
        if processor := vm.values.one("Get-VMProcessor"):
            settings.add(processor.flag("CompatibilityForMigrationEnabled"))
    settings.discard(None)
    if len(settings) == 1:
        reading.put(reading.plan["live_migration"], "processor_compatibility", settings.pop())
