"""Matches an imported VM's disks, NICs and values with the same VM in the plan."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from typing import Any

from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.schema import Vm, VmDisk, VmNic

COMPARED_FIELDS: dict[type, tuple[str, ...]] = {
    Vm: (
        "count",
        "vcpus",
        "memory_gib",
        "generation",
        "configuration_version",
        "priority",
        "anti_affinity",
        "guest_os",
    ),
    VmDisk: ("size_gib", "kind", "volume"),
    VmNic: ("virtual_switch", "vlan", "address"),
}
FILLABLE_FIELDS = tuple(field.name for field in fields(Vm) if field.name not in ("name", "count"))


def match_names(converted: Vm, vm: SourceVm, last_import: Vm | None, current: Vm) -> Vm:
    """Return an imported VM with its disks and NICs named as they already are in the plan.

    ``vm`` is the VM in the export, and ``converted`` is its conversion to a plan VM.
    ``last_import`` is the VM from the last import, if any, and ``current`` is the VM in the plan.

    Disks and NICs are matched by position if they have no names or the VM was not imported before.
    They keep their volume, format and virtual switch from the plan unless the export specifies one,
    so the defaults that the user chose for the import only fill gaps.
    """
    disks = converted.disks
    nics = converted.nics
    if last_import is None or not all(disk.name for disk in vm.disks):
        disks = _rename_by_position(disks, current.disks)
    if last_import is None or not all(nic.name for nic in vm.nics):
        nics = _rename_by_position(nics, current.nics)
    disk_values: dict[str, Sequence[Any]] = {
        "volume": [disk.volume for disk in vm.disks],
        "format": [disk.format for disk in vm.disks],
    }
    nic_values = {"virtual_switch": [nic.virtual_switch for nic in vm.nics]}
    return replace(
        converted,
        disks=_keep_plan_values(disks, current.disks, disk_values),
        more_volumes=current.more_volumes,  # no export has them
        nics=_keep_plan_values(nics, current.nics, nic_values),
    )


def fill_from_last_import(converted: Vm, last_import: Vm | None) -> Vm:
    """Return a newly imported VM with its missing values taken from ``last_import``.

    ``last_import`` is the same VM from the previous import, or None if there was none.
    """
    if last_import is None:
        return converted
    earlier_values = {
        name: getattr(last_import, name)
        for name in FILLABLE_FIELDS
        if getattr(converted, name) in (None, ())
    }
    return replace(converted, **earlier_values) if any(earlier_values.values()) else converted


@dataclass(frozen=True, slots=True)
class KeptValue:
    """A value that the plan keeps although the export has a different one.

    ``part`` is the class that defines ``field``. ``name`` is the name of the disk or NIC, or "" for
    a field of the VM itself.
    """

    part: type
    name: str
    field: str
    plan: Any
    source: Any


def kept_values(source: Vm, plan: Vm) -> Iterator[KeptValue]:
    """Yield each difference between a VM in an export, ``source``, and that VM in the plan.

    The VM's disks and NICs are compared too. Values that the export does not set are ignored.
    """
    disks = {disk.name.casefold(): disk for disk in plan.disks}
    nics = {nic.name.casefold(): nic for nic in plan.nics}
    yield from _compare_fields("", source, plan)
    for disk in source.disks:
        if disk.name.casefold() in disks:
            yield from _compare_fields(disk.name, disk, disks[disk.name.casefold()])
    for nic in source.nics:
        if nic.name.casefold() in nics:
            yield from _compare_fields(nic.name, nic, nics[nic.name.casefold()])


def _compare_fields(name: str, source: Any, plan: Any) -> Iterator[KeptValue]:
    kind = type(source)
    for field in COMPARED_FIELDS[kind]:
        source_value = getattr(source, field)
        plan_value = getattr(plan, field)
        if source_value is not None and source_value != plan_value:
            yield KeptValue(kind, name, field, plan_value, source_value)


def _rename_by_position[Part: (VmDisk, VmNic)](
    parts: tuple[Part, ...], names: Sequence[Part]
) -> tuple[Part, ...]:
    """Give each disk or NIC the name of the item at the same position in ``names``, if any."""
    pairs = zip(parts, names, strict=False)
    renamed = tuple(replace(part, name=other.name) for part, other in pairs)
    return renamed + parts[len(renamed) :]


def _keep_plan_values[Part: (VmDisk, VmNic)](
    parts: tuple[Part, ...], current: Sequence[Part], export_values: Mapping[str, Sequence[Any]]
) -> tuple[Part, ...]:
    """Return the imported disks or NICs ``parts``, with plan values where the export has none.

    ``current`` holds the VM's disks or NICs in the plan. ``export_values`` maps the name of each
    field to consider to the export's values, in the same order as ``parts``.
    """
    planned_by_name = {part.name.casefold(): part for part in current}
    kept_parts = []
    for index, part in enumerate(parts):
        planned_part = planned_by_name.get(part.name.casefold())
        plan_values: dict[str, Any] = {}
        for field, values in export_values.items():
            value = getattr(planned_part, field, None)
            export_value = index < len(values) and values[index]
            if value is not None and not export_value and value != getattr(part, field):
                plan_values[field] = value
        kept_parts.append(replace(part, **plan_values) if plan_values else part)
    return tuple(kept_parts)
