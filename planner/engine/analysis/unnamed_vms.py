"""Refers to existing VMs without passing off the plan's own names for them as the client's."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from statistics import mean

from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, gib, pluralize
from planner.engine.core.text.name_ranges import list_items, natural_sorted
from planner.engine.core.workload.vms import is_average_vm
from planner.engine.schema import Vm

PLURAL_NAME = re.compile(r"(?<!Window)(?<!s)s$")  # "File servers", but not "Windows" or "Access"


def has_invented_name(plan: Plan, row: Vm) -> bool:
    return is_average_vm(row) or is_assumed(plan, "vms", row.name, "name")


def is_unnamed(plan: Plan, row: Vm) -> bool:
    """Return whether the real names are unknown. A row of several VMs names only their group."""
    return row.count > 1 or has_invented_name(plan, row)


@once_per_plan
def unnamed_vms(plan: Plan) -> dict[str, Vm]:
    """Map the plan's own name for each unnamed VM to its row."""
    return {name: row for row in plan.vms if is_unnamed(plan, row) for name in instance_names(row)}


def describe_vms(plan: Plan, names: Iterable[str], max_items: int | None = None) -> str:
    """Name or count VMs, as in "DC01, 2 SQL VMs and 5 VMs with 8 GiB of memory each"."""
    real_names, nameless = [], []
    groups: Counter[str] = Counter()
    for name in natural_sorted(names):
        row = unnamed_vms(plan).get(name)
        if row is None:
            real_names.append(name)
        elif has_invented_name(plan, row):
            nameless.append(row)
        else:
            groups[row.name] += 1
    items = list_items(real_names)
    for group, count in groups.items():
        if PLURAL_NAME.search(group):
            items.append(f"{pluralize(count, 'VM')} ({group})")
        else:
            items.append(pluralize(count, f"{group} VM"))
    items += _count_by_size(nameless)
    if max_items and len(items) > max_items:
        items[max_items:] = ["others"]
    return and_list(items)


def _count_by_size(vms: Sequence[Vm]) -> Iterator[str]:
    sizes = Counter(vm.memory_gib for vm in vms if not is_average_vm(vm))
    for memory_gib, count in sizes.items():
        yield _with_memory(count, gib(memory_gib) if memory_gib else "")
    if shares := [vm.memory_gib or 0 for vm in vms if is_average_vm(vm)]:
        average_gib = round(mean(shares))
        yield _with_memory(len(shares), f"about {gib(average_gib)}" if average_gib else "")


def _with_memory(count: int, memory: str) -> str:
    vms = pluralize(count, "VM")
    each = " each" if count > 1 else ""
    return f"{vms} with {memory} of memory{each}" if memory else vms
