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
    known, vms = vm_by_name(plan), []
    for vm in named_vms(answers.vms):
        if not any(each.volume for each in vm.disks):  # The designer chooses the type of new disks.
            is_listed = vm is known.get(vm.name.casefold())
            vm = (
                vm
                if is_listed
                else replace(vm, disks=tuple(replace(e, format=None, kind=None) for e in vm.disks))
            )
        was = known.get(vm.name.casefold(), vm)
        vm = _completed(vm, was)
        vms.append(copy_as(vm, vm.name) if vm.count > 1 == was.count else vm)  # no shared address
    new = confirm_edited(plan, without_broken_references(replace(plan, vms=tuple(vms)), plan))
    unnamed = [
        path("vms", vm.name, "name") for vm, e in zip(vms, answers.vms, strict=True) if not e.name
    ]
    return assume(new, {"vms/*/name": unnamed}) if unnamed else new


def _completed(part: Any, was: Any) -> Any:
    values = {}
    for name, inner in shape_of(type(part)).items() if part is not was else ():
        own, former = getattr(part, name), getattr(was, name)
        if own in UNSET or name == "highly_available":
            values[name] = former
        elif inner and inner[1]:
            values[name] = (*map(_completed, own, former), *own[len(former) :])
    return replace(part, **values) if values else part


def named_vms(vms: Sequence[Vm]) -> Iterator[Vm]:
    """Yield the rows, naming those without a name VM-A to VM-Z, then VM-AA and so on."""
    taken = {each.name.casefold() for each in vms}
    for row, vm in enumerate(vms):
        names = (f"VM-{_letters(number)}" for number in count(row, len(vms)))
        yield (
            vm if vm.name else replace(vm, name=next(e for e in names if e.casefold() not in taken))
        )


def _letters(number: int) -> str:
    rest, last = divmod(number, len(ascii_uppercase))
    return (_letters(rest - 1) if rest else "") + ascii_uppercase[last]
