"""Saves imported VMs to a plan, and records what each import set."""

import zlib
from collections.abc import Iterator, Sequence
from dataclasses import replace

from django.db import transaction

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.designer.design import as_entered
from planner.engine.designer.stages.vms import without_placeholders
from planner.engine.importers.vms.import_history import ImportedVm, follow_renames
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.importers.vms.physical_servers import with_physical_servers
from planner.engine.vmware.existing_vms import CountRules, with_counted_vms
from planner.models import ImportedVmValues, Plan as PlanRow, User, VmImport
from planner.services.clients.client_change import present_revisions
from planner.services.plans.designing import design_for_saving, note_held_back
from planner.services.plans.merging import plan_to_store
from planner.services.plans.revisions import digests_of, pack_changed_sections, plan_as_of
from planner.services.plans.saving import Saved, store
from planner.services.plans.shared_changes import lock_project, open_options
from planner.services.plans.stored_plan import plan_with
from planner.services.plans.wave_records import with_started_vms
from planner.services.workload import moves
from planner.services.workload.vm_uploads import inventory_of_import


def imported_vms(row: PlanRow, plan: Plan) -> tuple[ImportedVm, ...]:
    """Return the values that the plan's VMs had when they were last imported.

    Undone imports are ignored. VMs that were renamed since the import have their current names from
    ``plan``.
    """
    version = _last_import_revision(row, row.version)
    return () if version is None else _values_imported_at(row, version, plan)


def copy_imported_vms(row: PlanRow, revision: int, copy: PlanRow) -> None:
    """Record in the copy of a revision what was imported, unless that was for a former client."""
    version = _last_import_revision(row, revision)
    if version and present_revisions(row).filter(number=version).exists():
        imported = _values_imported_at(row, version, copy.document)
        finish_import(row=copy, vm_import=None, import_history=imported)


def _values_imported_at(row: PlanRow, version: int, plan: Plan) -> tuple[ImportedVm, ...]:
    content = ImportedVmValues.objects.values_list("content", flat=True).get(
        plan=row, version=version
    )
    imported = plan_json.part_from_text(tuple[ImportedVm, ...], zlib.decompress(content))
    plan_at_import = plan if version == row.version else plan_with(digests_of(row, version))
    return follow_renames(imported, plan_at_import.vms, plan.vms)


def _last_import_revision(row: PlanRow, number: int) -> int | None:
    """Return the revision of the newest import in effect at revision ``number``, or None."""
    imports = set(ImportedVmValues.objects.filter(plan=row).values_list("version", flat=True))
    if not imports:
        return None
    for effective_number in _revisions_in_effect(row, newest=number, oldest=min(imports)):
        if effective_number in imports:
            return effective_number
    return None


def _revisions_in_effect(row: PlanRow, *, newest: int, oldest: int) -> Iterator[int]:
    """Yield the numbers of the revisions that contribute to revision ``newest``, newest first.

    For example, if 7 undid 6, and 5 restored 2, then 7 consists of 7, 5, 2 and 1.
    """
    reversals = row.revisions.exclude(undoes=None, restores=None).filter(number__gt=oldest)
    reversal_by_number = {
        revision.number: revision for revision in reversals.only("number", "undoes", "restores")
    }
    undone_numbers = set()
    number = newest
    while number >= oldest:
        next_number = number - 1
        if number not in undone_numbers:
            yield number
            reversal = reversal_by_number.get(number)
            if reversal and reversal.restores:
                next_number = reversal.restores
            elif reversal and reversal.undoes:
                undone_numbers.add(reversal.undoes)
        number = next_number


def finish_import(
    *, row: PlanRow, vm_import: VmImport | None, import_history: Sequence[ImportedVm]
) -> None:
    """Record the VMs' values as imported (``import_history``), and delete the upload ``vm_import``.

    The values are stored for the plan's current revision.
    """
    _record_import([row], vm_import, _compress_imported_vms(import_history))


def _compress_imported_vms(import_history: Sequence[ImportedVm]) -> bytes:
    return zlib.compress(plan_json.compact(tuple[ImportedVm, ...], tuple(import_history)), 6)


@transaction.atomic
def _record_import(rows: Sequence[PlanRow], vm_import: VmImport | None, content: bytes) -> None:
    for row in rows:
        ImportedVmValues.objects.update_or_create(
            plan=row, version=row.version, defaults={"content": content}
        )
        if vm_import is not None:
            moves.store_vm_export(row, bytes(vm_import.content), vm_import.file_name)
    if vm_import is not None:
        vm_import.delete()


def save_import(
    *,
    row: PlanRow,
    plan: Plan,
    version: int,
    by: User,
    summary: str,
    vm_import: VmImport | None,
    import_history: Sequence[ImportedVm],
) -> Saved:
    """Save a plan with newly imported VMs as one revision.

    ``version`` is the revision that ``plan`` is based on. ``import_history``, the VMs' values as
    imported, is recorded with the new revision, and ``vm_import`` is the upload that they came
    from. Both are stored for every open option that gets the VMs. The VMs replace the example VMs.

    Tens of thousands of VMs take a long time to process, so the database is only locked while the
    result is written. Raise the same errors as ``save_plan``.
    """
    content = _compress_imported_vms(import_history)
    base_plan = plan_as_of(row, version, row.document)
    plan = as_entered(base_plan, plan)
    if len(plan.vms) > len(base_plan.vms):
        plan = without_placeholders(plan)
    while True:
        current = row.document
        merged = with_started_vms(row, current, plan_to_store(row, current, plan, version))
        new, has_updates_to_review = design_for_saving(row, current, merged, by)
        changed_sections = pack_changed_sections(current, new)
        with transaction.atomic():
            lock_project(row)
            rows = PlanRow.objects.select_related("team").select_for_update(of=("self",))
            locked_row = rows.get(pk=row.pk)
            if locked_row.version != row.version:  # Somebody saved meanwhile, so merge again.
                row = locked_row
                continue
            if changed_sections:
                store(
                    row=locked_row,
                    old=current,
                    new=new,
                    by=by,
                    summary=summary,
                    designs=True,
                    texts=changed_sections,
                )
            if has_updates_to_review:
                note_held_back(locked_row)
            _record_import(open_options(locked_row, by) or [locked_row], vm_import, content)
            return Saved(locked_row, new, made_revision=bool(changed_sections))


def import_selection(
    *,
    row: PlanRow,
    plan: Plan,
    version: int,
    by: User,
    summary: str,
    upload: VmImport,
    import_history: Sequence[ImportedVm],
) -> Saved:
    """Save the VMs that were selected from an upload, and keep the others out of the plan's scope.

    The arguments and errors are those of ``save_import``.
    """
    inventory = inventory_of_import(upload)
    if inventory.lists:  # The raw lists include cells from ignored columns, so do not store them.
        upload.content = moves.pack_inventory(replace(inventory, lists=()))
    rules = moves.stored_move(row).settings.count.after_import(inventory, import_history)
    saved = save_import(
        row=row,
        plan=plan,
        version=version,
        by=by,
        summary=summary,
        vm_import=upload,
        import_history=import_history,
    )
    _store_rules(saved.row, by, rules)
    return saved


def _store_rules(row: PlanRow, by: User, rules: CountRules) -> None:
    for option in open_options(row, by) or [row]:
        moves.change_settings(option, lambda settings: replace(settings, count=rules))


@transaction.atomic
def add_physical_servers(
    *,
    row: PlanRow,
    plan: Plan,
    version: int,
    by: User,
    summary: str,
    servers: Sequence[SourceVm],
) -> PlanRow:
    """Add physical servers to the stored VM export, and add them to the plan as VMs.

    ``plan`` is the plan as of revision ``version``. Raise the same errors as ``save_plan``.
    """
    stored = moves.stored_move(row)
    inventory = with_physical_servers(stored.inventory, servers)
    for option in open_options(row, by) or [row]:
        moves.store_vm_export(option, moves.pack_inventory(inventory), stored.file_name)
    rules = stored.settings.count
    return count_vms(row=row, plan=plan, version=version, by=by, rules=rules, summary=summary)


def count_vms(
    *,
    row: PlanRow,
    plan: Plan,
    version: int,
    by: User,
    rules: CountRules,
    summary: str = "",
) -> PlanRow:
    """Update the plan's VMs from its VM export according to ``rules``, and return the plan row.

    ``rules`` say which exported VMs belong in the plan, for example whether powered-off VMs do.
    Those VMs are added, and exported VMs that the rules exclude are removed.

    ``plan`` is the plan as of revision ``version``. Raise the same errors as ``save_plan``.
    """
    inventory = moves.stored_move(row).inventory
    selection = with_counted_vms(plan, inventory, rules, imported_vms(row, plan))
    vms = sum(vm.count for vm in without_placeholders(selection.plan).vms)
    saved = save_import(
        row=row,
        plan=selection.plan,
        version=version,
        by=by,
        summary=summary or f"Included {pluralize(vms, 'VM')} in the plan",
        vm_import=None,
        import_history=selection.import_history,
    )
    _store_rules(saved.row, by, rules)
    return saved.row
