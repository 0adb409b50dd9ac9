"""The totals and rows that the VM importer shows before anything is saved."""

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from django.core.paginator import Paginator

from planner.engine.comparison.change_lines import change_lines, item_name
from planner.engine.comparison.changed_values import REMOVED, changed_value
from planner.engine.comparison.changes import changes
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import NARROW, gib, number, storage_size, value_text
from planner.engine.core.text.labels import label
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.importers.vms.matching import KeptValue
from planner.engine.importers.vms.merge import ImportRow, MergeResult, RowOutcome
from planner.engine.importers.vms.selection import POWER
from planner.engine.schema import Vm
from planner.engine.sizing.vms import is_sized

LINES_PER_PAGE = 40
MAX_REASONS = 8
# The filters that are offered in addition to the outcomes
WITH_REMARKS = "told"
INCOMPLETE = "incomplete"
LABELS: dict[str, str] = {
    RowOutcome.NEW: "New",
    RowOutcome.CHANGED: "Changed",
    RowOutcome.SAME: "Unchanged",
    RowOutcome.OUT: "Skipped",
    WITH_REMARKS: "With notes",
    INCOMPLETE: "Incomplete",
}


@dataclass(frozen=True, slots=True)
class ShownRow:
    """A row of the import preview, with the VM's values, the import outcome and any remarks."""

    row: int
    name: str
    outcome: RowOutcome
    outcome_label: str
    facts: str
    remarks: tuple[str, ...]


def build_preview_context(
    before: Plan, merge: MergeResult, only: str, page: str | None
) -> dict[str, Any]:
    """Return the template context for one page of the VM import preview.

    ``before`` is the current plan, and ``merge`` is the result of merging the imported VMs into
    it. The context counts the rows for each outcome, such as new or changed. ``only`` limits the
    rows to one outcome, and an empty string shows all rows.
    """
    # A line has a name in the plan only if its VM is selected for the import.
    selected_lines = [line for line in merge.lines if line.name]
    lines_by_filter: dict[str, list[ImportRow]] = {outcome: [] for outcome in RowOutcome}
    for line in merge.lines:
        lines_by_filter[line.outcome].append(line)
    lines_by_filter[WITH_REMARKS] = [line for line in selected_lines if _has_remarks(line)]
    lines_by_filter[INCOMPLETE] = [line for line in selected_lines if _is_incomplete(line)]
    skipped_lines = lines_by_filter[RowOutcome.OUT]
    filtered_lines = lines_by_filter.get(only, selected_lines + skipped_lines)
    current_page = Paginator(filtered_lines, LINES_PER_PAGE).get_page(page)

    # The plan's VMs that are not among the selected lines are either kept or removed.
    matched_names = {line.old_name for line in selected_lines}
    unmatched_vms = [vm for vm in before.vms if vm.name not in matched_names]
    remaining_names = {vm.name for vm in merge.plan.vms}
    skipped_rows_by_reason = Counter[str]()
    for line in skipped_lines:
        skipped_rows_by_reason[line.reason] += 1 + len(line.machine.disk_rows)
    return {
        "page": current_page,
        "lines": list(_present_rows(before, merge.plan, list(current_page))),
        "counts": [
            (key, LABELS[key], len(lines)) for key, lines in lines_by_filter.items() if lines
        ],
        "only": only,
        "total": len(merge.lines),
        "coming": count_vms(merge, RowOutcome.NEW, RowOutcome.CHANGED),
        "figures": _figures([line.machine for line in selected_lines]),
        "vm_rows": len(selected_lines),
        "disk_rows": sum(len(line.machine.disk_rows) for line in selected_lines),
        "skipped_rows": skipped_rows_by_reason.total(),
        "incomplete": sum(line.machine.count for line in lines_by_filter[INCOMPLETE]),
        "kept": sum(vm.count for vm in unmatched_vms if vm.name in remaining_names),
        "removed": sum(vm.count for vm in unmatched_vms if vm.name not in remaining_names),
        "reasons": skipped_rows_by_reason.most_common(MAX_REASONS),
        "absent": merge.absent,
    }


def _has_remarks(line: ImportRow) -> bool:
    """Return whether the row is an imported VM with notes to show in the import preview.

    A note may say, for example, that the plan keeps a value that differs from the file.
    """
    return bool(line.name and (line.kept_values or line.remarks or line.machine.remarks))


def count_vms(merge: MergeResult, *outcomes: RowOutcome) -> int:
    """Return the number of VMs in the rows with these outcomes. A row can have a quantity."""
    return sum(line.machine.count for line in merge.lines if line.outcome in outcomes)


def _is_incomplete(line: ImportRow) -> bool:
    vm = line.machine
    has_disks = vm.disk_gib and all(disk.size_gib for disk in vm.disks)
    return line.outcome is RowOutcome.NEW and not (is_sized(vm) and has_disks)


def _figures(vms: Sequence[SourceVm]) -> dict[str, str]:
    return {
        "VMs selected": number(sum(vm.count for vm in vms)),
        "vCPUs": number(sum(vm.count * (vm.vcpus or 0) for vm in vms)),
        "Memory": gib(round(sum(vm.count * (vm.memory_gib or 0) for vm in vms), 1)),
        "Virtual disks": storage_size(sum(vm.count * vm.disk_gib for vm in vms)),
    }


def _present_rows(before: Plan, after: Plan, lines: Sequence[ImportRow]) -> Iterator[ShownRow]:
    changed = [line for line in lines if line.outcome is RowOutcome.CHANGED]
    old_vms = _index_vms_by_name(before, {line.old_name for line in changed})
    new_vms = _index_vms_by_name(after, {line.name for line in changed})
    for line in lines:
        remarks = [line.reason] if line.reason else []
        if line.outcome is RowOutcome.NEW and line.name != line.machine.name:
            remarks.append(f"Renamed to {line.name} because another VM has the same name")
        if line.outcome is RowOutcome.CHANGED:
            remarks += _describe_changes(before, old_vms[line.old_name], new_vms[line.name])
        remarks += map(_describe_kept_value, line.kept_values)
        if line.outcome is not RowOutcome.OUT:
            remarks += [*line.remarks, *line.machine.remarks]
        yield ShownRow(
            row=line.machine.row,
            name=line.machine.name,
            outcome=line.outcome,
            outcome_label=LABELS[line.outcome],
            facts=_facts(line),
            remarks=tuple(remarks),
        )


def _index_vms_by_name(plan: Plan, names: set[str]) -> dict[str, Vm]:
    return {vm.name: vm for vm in plan.vms if vm.name in names}


def _describe_changes(plan: Plan, old_vm: Vm, new_vm: Vm) -> Iterator[str]:
    old_plan = replace(plan, vms=(old_vm,))
    new_plan = replace(plan, vms=(new_vm,))
    for line in change_lines(changes(old_plan, new_plan)):
        if line.is_bookkeeping:
            continue
        value = changed_value(line)
        if line.before is None:
            yield value.after
        elif line.after is None:
            yield f"{REMOVED}: {value.before}"
        else:
            parts_in_vm = line.change.location.items[1:]  # such as a disk
            part_names = " / ".join(item_name(part) for part in parts_in_vm)
            suffix = f" ({part_names})" if part_names else ""
            yield f"{value.label}{suffix} changed from {value.before} to {value.after}"


def _describe_kept_value(value: KeptValue) -> str:
    """Return a remark that a value in the plan is kept although the imported file differs."""
    in_plan = value_text(value.part, value.field, value.plan)
    in_file = value_text(value.part, value.field, value.source)
    suffix = f" ({value.name})" if value.name else ""
    name = label(value.part.__name__, value.field)
    return (
        f"{name}{suffix}: the plan's value ({in_plan}) is kept instead of the value in the file "
        f"({in_file})"
    )


def _facts(line: ImportRow) -> str:
    """Return a short summary of a VM's sizes, VLANs and power state."""
    vm = line.machine
    if vm.left_out:
        return ""
    facts = []
    if vm.vcpus is not None:
        facts.append(f"{vm.vcpus}{NARROW}vCPU{'s' if vm.vcpus != 1 else ''}")
    if vm.memory_gib is not None:
        facts.append(f"{number(vm.memory_gib)}{NARROW}GiB")
    sizes = [disk.size_gib for disk in vm.disks if disk.size_gib is not None]
    if vm.together_gib and not sizes:
        facts.append(f"{number(vm.together_gib)}{NARROW}GiB of disk space")
    if sizes:
        disks = "1 disk of" if len(sizes) == 1 else f"{len(sizes)} disks totaling"
        facts.append(f"{disks} {number(sum(sizes))}{NARROW}GiB")
    if vm.use and vm.use.cpu_percent is not None:
        facts.append(f"{number(vm.use.cpu_percent)}% average CPU")
    vlans = sorted({nic.vlan for nic in vm.nics if nic.vlan is not None})
    if vlans:
        facts.append(f"VLAN {', '.join(map(str, vlans))}")
    if vm.power not in ("", "on"):
        facts.append(POWER[vm.power])
    if "physical" in vm.traits:
        facts.append("physical server")
    return ", ".join(facts) or "No size information"
