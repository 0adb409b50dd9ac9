"""Merges the VMs of an export into a plan, adding new VMs and updating existing ones.

Values that a user edited in the plan are kept. A value counts as edited if it differs from the last
import, or if no import ever set it.

The import history holds each VM as it was last imported, under a key that identifies it across
exports. A ``machine`` is a VM as the export lists it, before its conversion for the plan.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from planner.engine.core.editing.merge import merge
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.plan import Plan
from planner.engine.importers.vms.conversion import PlanContext, as_vm, open_fields
from planner.engine.importers.vms.import_history import ImportedVm
from planner.engine.importers.vms.inventory import Inventory, SourceVm
from planner.engine.importers.vms.matching import (
    KeptValue,
    fill_from_last_import,
    kept_values,
    match_names,
)
from planner.engine.importers.vms.scenario import is_from_hyper_v, scenario_after_import
from planner.engine.importers.vms.selection import ImportChoices, exclusion_check
from planner.engine.importers.vms.shared_disks import (
    holders_among,
    with_known_sharing,
    without_disks_of_others,
)
from planner.engine.importers.vms.sources import describes_source, with_sources
from planner.engine.schema import Vm

NUMBERED = re.compile(r" \(\d+\)$")
REMOVED = "Removed from the plan after an earlier import"


class RowOutcome(StrEnum):
    NEW = "new"
    CHANGED = "changed"
    SAME = "same"
    OUT = "out"


@dataclass(frozen=True, slots=True)
class ImportRow:
    """One row of a VM export, and whether the import adds, updates or skips its VM.

    ``old_name`` and ``name`` are the VM's names in the plan before and after the import. ``reason``
    says why the row is skipped. ``kept_values`` lists plan values that are kept although the export
    differs, and ``remarks`` describe values that could not be imported.
    """

    machine: SourceVm
    outcome: RowOutcome
    old_name: str = ""
    name: str = ""
    reason: str = ""
    kept_values: tuple[KeptValue, ...] = ()
    remarks: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class MergeResult:
    """The result of a VM import: the new plan, each row's outcome and the import history.

    ``absent`` names the previously imported VMs that are still in the plan but not in this export.
    """

    plan: Plan
    lines: tuple[ImportRow, ...]
    import_history: tuple[ImportedVm, ...]
    absent: tuple[str, ...]


def merge_inventory(
    plan: Plan,
    inventory: Inventory,
    choices: ImportChoices,
    import_history: Sequence[ImportedVm] = (),
) -> MergeResult:
    """Merge an export's VMs into a plan, and return the new plan with each row's outcome.

    ``choices`` holds the user's import options, including which VMs to import. ``import_history``
    holds the values that earlier imports set for each VM.
    """
    merger = _Merger(plan, inventory, choices, import_history)
    counted_files = {file for vm in plan.vms if vm.source for file in vm.source.counted_files}
    machines = (with_known_sharing(vm, counted_files) for vm in inventory.machines)
    rows_by_key = dict(zip(merger.keys, machines, strict=True))
    holders = merger.find_holders(rows_by_key)
    for key, vm in rows_by_key.items():
        merger.import_row(key, without_disks_of_others(vm, holders))
    result = merger.build_result()
    # A plan that is started with "Migrate from VMware" can still turn out to come from Hyper-V.
    is_mistaken = plan.is_vmware_migration and not plan.vms and is_from_hyper_v(inventory)
    scenario = None if is_mistaken else scenario_after_import(plan.scenario, inventory)
    rows = {}
    for line in result.lines:
        if line.outcome is RowOutcome.NEW or (
            line.name and describes_source(line.machine, inventory)
        ):
            rows[line.name] = line.machine
    merged = with_sources(result.plan, inventory, rows)
    return replace(result, plan=replace(merged, scenario=scenario))


@dataclass(frozen=True, slots=True)
class _Match:
    """The versions of one VM that the three-way merge compares.

    ``exported`` is from this export and ``current`` is from the plan. ``completed`` is ``exported``
    with missing values filled in from ``last_import``.
    """

    last_import: Vm | None
    exported: Vm
    completed: Vm
    current: Vm


class _Merger:
    """Collects the outcome of each row. VMs are looked up by key or by casefolded name."""

    def __init__(
        self,
        plan: Plan,
        inventory: Inventory,
        choices: ImportChoices,
        import_history: Iterable[ImportedVm],
    ) -> None:
        self.plan = plan
        self.choices = choices
        self.reason_to_skip = exclusion_check(choices)
        self.context = PlanContext.of(plan, choices)
        self.keys = tuple(vm_keys(inventory.machines))
        self.export_keys = frozenset(self.keys)
        self.history = {imported_vm.key: imported_vm for imported_vm in import_history}
        self.key_by_name = {
            imported_vm.name.casefold(): imported_vm.key for imported_vm in self.history.values()
        }
        self.planned_vms = {vm.name.casefold(): vm for vm in plan.vms}
        self.used_names = set(self.planned_vms)
        self.repeats = Counter[str]()
        self.lines: list[ImportRow] = []
        self.added: list[Vm] = []
        self.matches: dict[int, _Match] = {}  # keyed by index in self.lines
        self.renamed: dict[str, str] = {}

    def find_holders(self, rows_by_key: Mapping[str, SourceVm]) -> dict[str, SourceVm]:
        """Return the VM that each shared disk counts with. A disk in the plan stays with its VM."""
        imported_rows = {
            key: row
            for key, row in rows_by_key.items()
            if row.shared_files and not self._skip_reason(key, row)
        }
        # A user may have removed the disk from all but one of its VMs.
        complete_rows = [
            row
            for row in imported_rows.values()
            if (vm := self.planned_vms.get(row.name.casefold())) and len(vm.disks) >= len(row.disks)
        ]
        holders = holders_among(imported_rows.values()) | holders_among(complete_rows)
        keys_by_name = {row.name.casefold(): key for key, row in rows_by_key.items()}
        keys_by_name |= self.key_by_name
        for vm in self.plan.vms:
            for file in vm.source.counted_files if vm.source else ():
                key = keys_by_name.get(vm.name.casefold(), "")
                row = rows_by_key.get(key)
                if row is None or self._skip_reason(key, row):
                    holders[file] = SourceVm(0, vm.name)
                elif file in row.shared_files:
                    holders[file] = row
        return holders

    def _skip_reason(self, key: str, machine: SourceVm) -> str:
        last_import = self._find_last_import(key, machine)
        is_removed = last_import and last_import.name.casefold() not in self.planned_vms
        return self.reason_to_skip(machine) or (
            REMOVED if is_removed and not self.choices.again else ""
        )

    def import_row(self, key: str, machine: SourceVm) -> None:
        """Decide whether to skip, add or update one VM from the export, and record the outcome.

        ``key`` identifies the VM in the history of earlier imports.
        """
        if reason := self._skip_reason(key, machine):
            self.lines.append(ImportRow(machine, RowOutcome.OUT, reason=reason))
            return

        last_import = self._find_last_import(key, machine)
        name = last_import.name if last_import else machine.name
        current = self.planned_vms.get(name.casefold())
        is_name_of_other_vm = self.key_by_name.get(name.casefold(), key) != key
        if current is None or is_name_of_other_vm:
            vm = self._add_vm(machine)
        else:
            vm = self._match_vm(machine, last_import, current)
        self.key_by_name[vm.name.casefold()] = key
        if last_import and last_import.called:  # A user renamed the VM, so remember both names.
            self.history[key] = ImportedVm(key, _with_name(vm, last_import.vm.name), called=vm.name)
        else:
            self.history[key] = ImportedVm(key, vm)

    def _add_vm(self, machine: SourceVm) -> Vm:
        vm = as_vm(machine, self._reserve_name(machine.name), self.context)
        if self.plan.has_storage("fibre_channel"):  # Other plans do not need this value.
            vm = replace(vm, virtual_fibre_channel=False)
        self.added.append(vm)
        remarks = tuple(open_fields(machine, self.context))
        self.lines.append(ImportRow(machine, RowOutcome.NEW, name=vm.name, remarks=remarks))
        return vm

    def _match_vm(self, machine: SourceVm, last_import: ImportedVm | None, current: Vm) -> Vm:
        """Queue an existing VM for the merge in ``build_result``. Return its imported values.

        The row counts as unchanged until that merge decides its outcome.
        """
        name = self._name_after_import(machine, last_import, current)
        last_vm = _with_name(last_import.vm, name) if last_import else None
        exported = match_names(as_vm(machine, name, self.context), machine, last_vm, current)
        completed = fill_from_last_import(exported, last_vm)
        match = _Match(last_vm, exported, completed, _with_name(current, name))
        self.matches[len(self.lines)] = match
        remarks = tuple(open_fields(machine, self.context))
        self.lines.append(
            ImportRow(machine, RowOutcome.SAME, old_name=current.name, name=name, remarks=remarks)
        )
        return completed

    def _find_last_import(self, key: str, vm: SourceVm) -> ImportedVm | None:
        """Return the VM's entry in the import history, or None if it was never imported.

        ``key`` is the VM's ID in the export. If the history lacks that ID, an entry with the same
        VM name is moved to it, provided that the entry's old ID is no longer in the export.
        """
        if key not in self.history:
            old_key = self.key_by_name.get(vm.name.casefold())
            if old_key is None or old_key in self.export_keys:
                return None
            self.history[key] = replace(self.history.pop(old_key), key=key)
            self.key_by_name[vm.name.casefold()] = key
        return self.history[key]

    def _name_after_import(self, vm: SourceVm, last_import: ImportedVm | None, current: Vm) -> str:
        """Return the name that an existing VM will have in the plan after this import.

        If the VM was renamed on the source platform, it takes the export's name, unless a user has
        also renamed it in the plan or the name is already in use.
        """
        name = current.name
        source = vm.name.casefold()
        if last_import is None or last_import.called or source in self.used_names:
            return name
        if NUMBERED.sub("", name).casefold() == source:  # "web (2)" is still "web" in the export
            return name
        self.used_names.add(vm.name.casefold())
        self.renamed[name] = vm.name
        return vm.name

    def _reserve_name(self, name: str) -> str:
        """Reserve and return a unique VM name, appending a number to ``name`` if needed."""
        candidate = name
        while candidate.casefold() in self.used_names:
            self.repeats[name] += 1
            candidate = f"{name} ({self.repeats[name] + 1})"  # in the format of NUMBERED
        self.used_names.add(candidate.casefold())
        return candidate

    def build_result(self) -> MergeResult:
        merged = self._merge_existing_vms()
        for index, match in self.matches.items():
            line = self.lines[index]
            name = match.current.name.casefold()
            is_unchanged = merged[name] == match.current and line.old_name == line.name
            self.lines[index] = replace(
                line,
                outcome=RowOutcome.SAME if is_unchanged else RowOutcome.CHANGED,
                kept_values=tuple(kept_values(match.exported, merged[name])),
            )
        plan = (
            apply_renames(self.plan, ("vms",), "vms", self.renamed) if self.renamed else self.plan
        )
        existing_vms = tuple(merged.get(vm.name.casefold(), vm) for vm in plan.vms)
        absent = (
            imported_vm.name
            for key, imported_vm in self.history.items()
            if key not in self.export_keys
        )
        return MergeResult(
            plan=replace(plan, vms=(*existing_vms, *self.added)),
            lines=tuple(self.lines),
            import_history=tuple(self.history.values()),
            absent=tuple(name for name in absent if name.casefold() in self.planned_vms),
        )

    def _merge_existing_vms(self) -> dict[str, Vm]:
        """Return the matched VMs, updated from the export and keyed by casefolded name."""
        matches = self.matches.values()
        last_imports = tuple(match.last_import for match in matches if match.last_import)
        base = replace(self.plan, vms=last_imports)
        export_plan = replace(self.plan, vms=tuple(match.completed for match in matches))
        current_plan = replace(self.plan, vms=tuple(match.current for match in matches))
        merged = merge(base, export_plan, current_plan)
        if self.choices.prefer_source:  # "mine" selects the export's side of a conflict.
            merged = merge(
                base,
                export_plan,
                current_plan,
                {conflict.key: "mine" for conflict in merged.clashes},
            )
        return {vm.name.casefold(): vm for vm in merged.plan.vms}


def _with_name(vm: Vm, name: str) -> Vm:
    return vm if vm.name == name else replace(vm, name=name)


def vm_keys(vms: Iterable[SourceVm]) -> Iterator[str]:
    """Yield a unique key for each VM, appending a number to any key that repeats."""
    seen = set[str]()
    repeats = Counter[str]()
    for vm in vms:
        first = key = vm.key or f"name:{vm.name.casefold()}"
        while key in seen:
            repeats[first] += 1
            key = f"{first}#{repeats[first] + 1}"
        seen.add(key)
        yield key
