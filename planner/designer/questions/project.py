"""Reads and writes the answers about the project and its workload."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import count
from string import ascii_uppercase
from typing import TYPE_CHECKING, Any

from planner.core.assumptions import confirm_edited
from planner.core.copies import copy_as
from planner.core.derived_values import YEARS_OF_GROWTH, default_title, total_growth_percent
from planner.core.paths import path
from planner.core.plan import Plan
from planner.core.renaming import without_broken_references
from planner.core.structure import UNSET, shape_of
from planner.core.vms import vm_by_name
from planner.designer.assumptions import assume
from planner.schema import Vm

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers


def with_title(plan: Plan, answers: Answers) -> Plan:
    return replace(plan, title=answers.title or default_title(plan.client.name))


def growth(plan: Plan) -> float:
    """Return the growth per year, which a plan may state only as a total."""
    if plan.capacity.growth_percent_per_year is not None:
        return plan.capacity.growth_percent_per_year
    each_year: float = (1 + plan.capacity.growth_percent / 100) ** (1 / YEARS_OF_GROWTH)
    return round(100 * (each_year - 1), 2)


def with_growth(plan: Plan, answers: Answers) -> Plan:
    rate, total = answers.growth_percent, total_growth_percent(answers.growth_percent)
    return replace(
        plan, capacity=replace(plan.capacity, growth_percent_per_year=rate, growth_percent=total)
    )


def with_vms(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with the answered rows. A known VM keeps the values that its row lacks."""
    old_vms, vms = vm_by_name(plan), []
    for vm in named_vms(answers.vms):
        if not any(disk.volume for disk in vm.disks):  # The designer chooses the type of new disks.
            is_listed = vm is old_vms.get(vm.name.casefold())
            vm = (
                vm
                if is_listed
                else replace(
                    vm, disks=tuple(replace(disk, format=None, kind=None) for disk in vm.disks)
                )
            )
        old_vm = old_vms.get(vm.name.casefold(), vm)
        vm = _completed(vm, old_vm)
        vms.append(
            copy_as(vm, vm.name) if vm.count > 1 == old_vm.count else vm
        )  # no shared address
    new = confirm_edited(plan, without_broken_references(replace(plan, vms=tuple(vms)), plan))
    unnamed = [
        path("vms", vm.name, "name")
        for vm, row in zip(vms, answers.vms, strict=True)
        if not row.name
    ]
    return assume(new, {"vms/*/name": unnamed}) if unnamed else new


def _completed(part: Any, old_part: Any) -> Any:
    values = {}
    for name, nested in shape_of(type(part)).items() if part is not old_part else ():
        value, former = getattr(part, name), getattr(old_part, name)
        if value in UNSET or name == "highly_available":
            values[name] = former
        elif nested and nested[1]:
            values[name] = (*map(_completed, value, former), *value[len(former) :])
    return replace(part, **values) if values else part


def named_vms(vms: Sequence[Vm]) -> Iterator[Vm]:
    """Yield the rows, naming those without a name VM-A to VM-Z, then VM-AA and so on."""
    used_names = {vm.name.casefold() for vm in vms}
    for row, vm in enumerate(vms):
        names = (f"VM-{_letters(number)}" for number in count(row, len(vms)))
        yield (
            vm
            if vm.name
            else replace(vm, name=next(name for name in names if name.casefold() not in used_names))
        )


def _letters(number: int) -> str:
    leading, last = divmod(number, len(ascii_uppercase))
    return (_letters(leading - 1) if leading else "") + ascii_uppercase[last]
