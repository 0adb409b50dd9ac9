"""Matches the rows of a client's VM export with the plan's VMs, and lists the excluded rows."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Self

from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.editing.renaming import remove_references
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.references import reference_faults
from planner.engine.core.workload.appliance_names import WITH_VMWARE, is_appliance
from planner.engine.core.workload.vm_origins import rows_of
from planner.engine.importers.vms.import_history import ImportedVm
from planner.engine.importers.vms.inventory import Inventory, SourceHost, SourceVm
from planner.engine.importers.vms.merge import MergeResult, merge_inventory, vm_keys
from planner.engine.importers.vms.old_hosts import without_vacated_hosts
from planner.engine.importers.vms.selection import RUNNING, ImportChoices, exclusion_check
from planner.engine.schema import Vm
from planner.engine.sizing.totals import rows_from_totals
from planner.engine.sizing.vms import POWERED_OFF
from planner.engine.vm_moves.appliances import retired_appliances, with_retired
from planner.engine.vm_moves.choices import choices_of
from planner.engine.vm_moves.rows import entered_row, implied_rules

OTHER_CLUSTER = "Cluster not selected"
REMOVED = "Removed from the plan"
BY_SWITCH = (WITH_VMWARE, POWERED_OFF)  # exclusions that the page's toggles control


@dataclass(frozen=True, slots=True)
class CountRules:
    """Rules for which rows of an export become VMs in the plan.

    ``with_off`` includes powered-off VMs, and ``without_own`` excludes VMware appliances.
    ``other_clusters`` are the export's clusters from which nothing was imported.
    """

    with_off: bool = False
    without_own: bool = False
    other_clusters: tuple[str, ...] = ()

    @property
    def choices(self) -> ImportChoices:
        return ImportChoices(power=None if self.with_off else RUNNING, one_disk=True, format="vhdx")

    def apply(self, inventory: Inventory) -> Inventory:
        """Return the export with the appliances and clusters that the rules exclude left out."""
        if not (self.without_own or self.other_clusters):
            return inventory
        return replace(inventory, machines=tuple(map(self._mark_if_excluded, inventory.machines)))

    def hosts_of(self, inventory: Inventory) -> tuple[SourceHost, ...]:
        """Return the export's hosts, apart from those of the clusters that were not imported."""
        return tuple(host for host in inventory.hosts if host.cluster not in self.other_clusters)

    def appliances_of(self, inventory: Inventory) -> list[SourceVm]:
        """Return the running VMware appliances in the clusters that were imported."""
        imported = (vm for vm in inventory.machines if vm.cluster not in self.other_clusters)
        return [vm for vm in imported if is_appliance(vm.name, vm.guest_os) and vm.power != "off"]

    def _mark_if_excluded(self, vm: SourceVm) -> SourceVm:
        is_standalone_server = "physical" in vm.traits and not vm.cluster
        if vm.cluster in self.other_clusters and not is_standalone_server:
            return replace(vm, left_out=vm.left_out or OTHER_CLUSTER)
        if self.without_own and is_appliance(vm.name, vm.guest_os):
            return replace(vm, left_out=vm.left_out or WITH_VMWARE)
        return vm

    def after_import(self, inventory: Inventory, import_history: Iterable[ImportedVm]) -> Self:
        """Return the rules that describe which of an export's VMs have been imported."""
        vms = inventory.machines
        keys = {imported_vm.key for imported_vm in import_history}
        imported_vms = [vm for key, vm in zip(vm_keys(vms), vms, strict=True) if key in keys]
        rules = self
        if any(vm.power == "off" for vm in vms):  # Otherwise, the import shows no preference.
            rules = replace(self, with_off=any(vm.power == "off" for vm in imported_vms))
        exclusion_reason = exclusion_check(rules.choices)
        eligible_clusters = {vm.cluster for vm in vms if not exclusion_reason(vm)}
        imported_clusters = {vm.cluster for vm in imported_vms}
        return replace(rules, other_clusters=tuple(sorted(eligible_clusters - imported_clusters)))


def with_counted_vms(
    plan: Plan, inventory: Inventory, rules: CountRules, import_history: Sequence[ImportedVm] = ()
) -> MergeResult:
    """Merge a VM export into the plan, adding or removing VMs as ``rules`` require.

    ``rules`` say whether powered-off VMs and VMware appliances belong in the plan. An excluded VM
    is kept if its size was edited in the plan. ``import_history`` holds the VMs as they were last
    imported, which identifies renamed VMs.
    """
    inventory = rules.apply(inventory)
    plan_name_by_key = {
        imported_vm.key: imported_vm.name.casefold() for imported_vm in import_history
    }
    exclusion_reason = exclusion_check(rules.choices)
    vm_by_name = {vm.name.casefold(): vm for vm in plan.vms}
    removed_names = {}
    for key, row in zip(vm_keys(inventory.machines), inventory.machines, strict=True):
        vm = vm_by_name.get(plan_name_by_key.get(key, row.name.casefold()))
        if vm and exclusion_reason(row) in BY_SWITCH and _size(vm) == _size(row):
            removed_names[key] = vm.name
    if appliances := set(removed_names.values()) & set(choices_of(plan).migrated_appliances):
        plan = with_retired(plan, appliances)
    plan = _without_vms(plan, set(removed_names.values()))
    remaining_imports = [
        imported_vm for imported_vm in import_history if imported_vm.key not in removed_names
    ]
    return with_powered_off(merge_inventory(plan, inventory, rules.choices, remaining_imports))


def without_other_vms(result: MergeResult, moved: Collection[str] = ()) -> MergeResult:
    """Return the result of an import, without the plan's other VMs.

    Named rows that were marked as physical or new stay, because no list of VMs has them. So do the
    ``moved`` VMs, whose sources are off or gone.
    """
    imported_names = {line.name for line in result.lines}
    kept = set(rows_of(result.plan, "physical", "new")) - set(rows_from_totals(result.plan))
    kept |= {vm for vm in result.plan.vms if any(name in moved for name in instance_names(vm))}
    others = {vm.name for vm in result.plan.vms if vm not in kept} - imported_names
    remaining_imports = tuple(
        imported_vm for imported_vm in result.import_history if imported_vm.name not in others
    )
    plan = without_vacated_hosts(result.plan, _without_vms(result.plan, others))
    exported_names = {line.machine.name for line in result.lines}
    retired = tuple(vm for vm in choices_of(plan).retired_vms if vm.name in exported_names)
    plan = with_migration(plan, replace(choices_of(plan), retired_vms=retired))
    return replace(result, plan=plan, import_history=remaining_imports, absent=())


def without_totals(plan: Plan) -> Plan:
    return _without_vms(plan, {vm.name for vm in rows_from_totals(plan)})


def _without_vms(plan: Plan, names: set[str]) -> Plan:
    if not names:
        return plan
    plan = replace(plan, vms=tuple(vm for vm in plan.vms if vm.name not in names))
    return remove_references(plan, tuple(fault.place for fault in reference_faults(plan)))


def with_powered_off(result: MergeResult) -> MergeResult:
    """Return the result of an import, with the powered-off VMs that it skips noted in its plan."""
    planned_names = {vm.name.casefold() for vm in result.plan.vms}
    skipped = (line.machine for line in result.lines if line.reason == POWERED_OFF)
    count = sum(vm.count for vm in skipped if vm.name.casefold() not in planned_names)
    if result.absent:  # the earlier count may come from another inventory
        count = max(count, result.plan.powered_off_vms or 0)
    return replace(result, plan=replace(result.plan, powered_off_vms=count or None))


def _size(vm: Vm | SourceVm) -> tuple[int | None, float | None]:
    return vm.vcpus, vm.memory_gib


@dataclass(frozen=True, slots=True)
class LeftOutRow:
    """An export row that is not a VM in the plan, with the reason."""

    vm: SourceVm
    why: str


@dataclass(frozen=True, slots=True)
class ExistingVms:
    """A plan's VMs with their source data from the export, and the excluded export rows.

    Names and sizes come from the plan. ``added`` counts the VMs that are not in any export.
    """

    counted: tuple[SourceVm, ...]
    left_out: tuple[LeftOutRow, ...] = ()
    added: int = 0
    off: tuple[SourceVm, ...] = field(default=())  # left out only because they are powered off


def existing_vms(
    plan: Plan,
    inventory: Inventory,
    import_history: Iterable[ImportedVm] = (),
    rules: CountRules = CountRules(),
) -> ExistingVms:
    """Match the rows of a VM export with the plan's VMs, and list the rows without a match.

    ``import_history`` holds the VMs as they were imported, so that a VM is found even if it has
    another name in the plan. ``rules`` supply the reason why a row was excluded.
    """
    plan_name_by_key = {
        imported_vm.key: imported_vm.name.casefold() for imported_vm in import_history
    }
    vm_by_name = {vm.name.casefold(): vm for vm in plan.vms}
    exclusion_reason = exclusion_check(rules.choices)
    row_by_name: dict[str, SourceVm] = {}
    left_out = []
    machines = rules.apply(inventory).machines
    for key, row in zip(vm_keys(machines), machines, strict=True):
        name = plan_name_by_key.get(key, row.name.casefold())
        vm = vm_by_name.get(name)
        why = exclusion_reason(row)
        is_duplicate = name in row_by_name
        if vm is not None and not (is_duplicate or row.template or row.left_out):
            row_by_name[name] = _as_planned(row, vm)
        elif row.name in retired_appliances(plan):
            left_out.append(LeftOutRow(row, why or WITH_VMWARE))
        else:
            left_out.append(LeftOutRow(row, why or REMOVED))
    added = [entered_row(vm) for name, vm in vm_by_name.items() if name not in row_by_name]
    off = (row.vm for row in left_out if row.vm.power == "off" and row.why == POWERED_OFF)
    return ExistingVms((*row_by_name.values(), *added), tuple(left_out), len(added), tuple(off))


def _as_planned(row: SourceVm, vm: Vm) -> SourceVm:
    return replace(
        row,
        name=vm.name,
        count=vm.count,
        vcpus=vm.vcpus,
        memory_gib=vm.memory_gib,
        guest_os=vm.guest_os or row.guest_os,
        anti_affinity=vm.anti_affinity or row.anti_affinity,
        apart=(*row.apart, *implied_rules(vm)),
    )
