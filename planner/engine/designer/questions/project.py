"""Reads and writes the answers about the project and its workload."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import count
from string import ascii_uppercase
from typing import TYPE_CHECKING, Any

from planner.engine.core.editing.assumptions import confirm_edited
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.derived_values import (
    YEARS_OF_GROWTH,
    default_title,
    total_growth_percent,
)
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.structure import UNSET, shape_of
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.designer.assumptions import assume
from planner.engine.designer.changes.running_cluster import without_client_hardware
from planner.engine.designer.questions.backup import with_backup
from planner.engine.schema import Vm

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers


def with_title(plan: Plan, answers: Answers) -> Plan:
    return replace(plan, title=answers.title or default_title(plan.client.name))


def with_scenario(plan: Plan, answers: Answers) -> Plan:
    if answers.scenario == "existing_cluster" and not plan.is_existing:
        plan = with_backup(plan, replace(answers, backup=None))  # It was never installed.
    plan = replace(plan, scenario=answers.scenario)
    return plan if plan.is_existing else without_client_hardware(plan)


def growth(plan: Plan) -> float:
    """Return the growth per year, which a plan may state only as a total."""
    if plan.capacity.growth_percent_per_year is not None:
        return plan.capacity.growth_percent_per_year
    annual_factor: float = (1 + plan.capacity.growth_percent / 100) ** (1 / YEARS_OF_GROWTH)
    return round(100 * (annual_factor - 1), 2)


def with_growth(plan: Plan, answers: Answers) -> Plan:
    capacity = replace(
        plan.capacity,
        growth_percent_per_year=answers.growth_percent,
        growth_percent=total_growth_percent(answers.growth_percent),
    )
    return replace(plan, capacity=capacity)


def with_vms(plan: Plan, answers: Answers) -> Plan:
    """Replace the plan's VMs with the answer's rows. A row without a name gets an assumed one."""
    old_vms = vm_by_name(plan)
    vms = tuple(
        _vm_from_row(row, old_vms.get(row.name.casefold())) for row in named_vms(answers.vms)
    )
    new_plan = without_broken_references(replace(plan, vms=vms), plan)
    new_plan = confirm_edited(plan, new_plan)
    assumed_names = [
        path("vms", vm.name, "name")
        for vm, row in zip(vms, answers.vms, strict=True)
        if not row.name
    ]
    return assume(new_plan, {"vms/*/name": assumed_names}) if assumed_names else new_plan


def _vm_from_row(row: Vm, old_vm: Vm | None) -> Vm:
    """Return a row's VM. If the plan already has that VM, it keeps what the row leaves empty."""
    if row is old_vm:
        return row
    if not any(disk.volume for disk in row.disks):  # The designer chooses the type of new disks.
        disks = tuple(replace(disk, format=None, kind=None) for disk in row.disks)
        row = replace(row, disks=disks)
    if old_vm is None:
        return row
    vm: Vm = _fill_empty_values(row, old_vm)
    if row.origin or row.former_name:  # Each of them replaces the other.
        vm = replace(vm, origin=row.origin, former_name=row.former_name)
    if old_vm.count == 1 and vm.count > 1:
        return copy_as(vm, vm.name)  # This drops what several VMs cannot share, such as an address.
    return vm


def _fill_empty_values(part: Any, old_part: Any) -> Any:
    """Fill in a part's empty fields from ``old_part``, pairing the items of lists by position."""
    if part is old_part:
        return part
    values = {}
    for field, nested in shape_of(type(part)).items():
        value, old_value = getattr(part, field), getattr(old_part, field)
        # ``highly_available`` is never empty, so a row would reset it to its default.
        if value in UNSET or field == "highly_available":
            values[field] = old_value
        elif nested and isinstance(value, tuple):
            existing_items = map(_fill_empty_values, value, old_value, strict=False)
            added_items = value[len(old_value) :]
            values[field] = (*existing_items, *added_items)
    return replace(part, **values) if values else part


def named_vms(vms: Sequence[Vm]) -> Iterator[Vm]:
    """Yield the rows, naming those without a name VM-A to VM-Z, then VM-AA and so on."""
    used_names = {vm.name.casefold() for vm in vms}
    for row, vm in enumerate(vms):
        if vm.name:
            yield vm
            continue
        # With this step, no two rows have a candidate in common.
        candidates = (f"VM-{_letters(number)}" for number in count(row, step=len(vms)))
        name = next(name for name in candidates if name.casefold() not in used_names)
        yield replace(vm, name=name)


def _letters(number: int) -> str:
    """Return A for 0, Z for 25 and AA for 26, like the columns of a spreadsheet."""
    leading, last = divmod(number, len(ascii_uppercase))
    prefix = _letters(leading - 1) if leading else ""
    return prefix + ascii_uppercase[last]
