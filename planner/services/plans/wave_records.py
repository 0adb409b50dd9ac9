"""Reads and maintains the VMs with which each wave's steps were recorded."""

from collections.abc import Collection
from itertools import pairwise

from django.db import transaction
from django.db.models import QuerySet

from planner.engine.change_plan.new_cluster.fixed_waves import (
    vm_renamer,
    vms_by_wave,
    wave_in_key,
    waves_in_keys,
)
from planner.engine.change_plan.new_cluster.moved_vms import with_vms_kept
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.workload.vm_origins import with_vm_edits_recorded
from planner.models import Plan as PlanRow, StepRecord, User
from planner.models.build_records import IS_FOR_WAVE
from planner.models.plans import IS_UNCONVERTED
from planner.services.build.build_records import is_for_other_vms, records_of, vms_of_step
from planner.services.plans.revisions import plan_as_of
from planner.services.teams import audit


def _records(row: PlanRow) -> QuerySet[StepRecord]:
    return records_of(row).filter(IS_FOR_WAVE)


def started_waves(row: PlanRow) -> set[str]:
    return waves_in_keys(_records(row).values_list("key", flat=True))


def recorded_vms(row: PlanRow) -> dict[str, frozenset[str]]:
    """Return the VMs in the record that was added last for each wave."""
    records = _records(row).filter(vms__isnull=False).order_by("pk").values_list("key", "vms")
    return {wave_in_key(key): frozenset(vms or ()) for key, vms in records}


def started_vms(row: PlanRow, plan: Plan) -> set[str]:
    """Return the VMs of the waves that have started, which must stay in ``plan``."""
    names = started_waves(row) if plan.has_tasks else ()
    return {vm for name in names for vm in vms_by_wave(plan).get(name, ())}


def with_started_vms(row: PlanRow, old: Plan, new: Plan) -> Plan:
    """Return the edited plan ``new`` with any VMs of started waves that it has dropped."""
    if _has_same_vms(old, new) or old.is_change != new.is_change:
        return new
    moved = started_vms(row, old)
    return with_vms_kept(old, new, moved) if moved else new


def without_guessed_renames(row: PlanRow, old: Plan, earlier: Plan) -> Plan:
    """Keep a VM that an undo or a restore brings back from passing for a migrated one."""
    if old.is_change or old.vms == earlier.vms or not started_waves(row):
        return earlier
    return with_vm_edits_recorded(old, earlier, renames={})


def with_vms_of_options(today: PlanRow, old: Plan, new: Plan) -> Plan:
    """Return an edit of Today with any VMs that it has dropped while an option is moving them."""
    if old.vms == new.vms:
        return new
    options = PlanRow.objects.of_project(today).filter(completed_in=None, deleted_at=None)
    moved: set[str] = set()
    for option in options.filter(pk__in=StepRecord.objects.filter(IS_FOR_WAVE).values("plan")):
        if not option.is_closed:
            moved |= started_vms(option, option.document)
    return with_vms_kept(old, new, moved) if moved else new


def _has_same_vms(old: Plan, new: Plan) -> bool:
    old_running, new_running = old.baseline or old, new.baseline or new
    return old.vms == new.vms and old_running.vms == new_running.vms


def follow_renamed_vms(row: PlanRow, old: Plan, new: Plan) -> None:
    if not old.has_tasks or _has_same_vms(old, new):
        return
    records = list(_records(row).filter(vms__isnull=False))
    if records:
        rename = vm_renamer(old, new)
        for record in records:
            _store_vms(row, record, list(map(rename, record.vms or ())))


def _store_vms(row: PlanRow, record: StepRecord, vms: Collection[str]) -> None:
    if sorted(vms) != record.vms:
        row.step_records.filter(pk=record.pk).update(vms=sorted(vms))


def add_moved_vms(*, row: PlanRow, wave: str, vms: Collection[str], by: User) -> None:
    """Record that further VMs moved with a finished wave. Call this before they join it."""
    for record in _records(row).filter(vms__isnull=False):
        if wave_in_key(record.key) == wave and not is_for_other_vms(record, row.document):
            _store_vms(row, record, {*(record.vms or ()), *vms})
    text = f"recorded that {join_names(vms)} moved with a finished wave"
    audit.record(team=row.team, kind="evidence.corrected", text=text, by=by, plan=row)


def fill_earlier_records(unfilled: QuerySet[StepRecord]) -> None:
    """Store the VMs of the waves that version 1.9.0 or earlier recorded without them."""
    rows = PlanRow.objects.filter(pk__in=unfilled.values("plan"))
    for row in rows.exclude(IS_UNCONVERTED):  # Only a damaged plan is still unconverted.
        with transaction.atomic():
            _fill_records(row, list(unfilled.filter(plan=row)))


def _fill_records(row: PlanRow, records: list[StepRecord]) -> None:
    """Calculate each record's VMs from its revision, and follow them to the current one."""
    first = max(min(record.plan_version for record in records), row.history_from)
    numbers = range(first, row.version + 1)
    plans = (plan_as_of(row, number, row.document) for number in (first, *numbers))
    vms: dict[StepRecord, list[str]] = {}
    for number, (previous, plan) in zip(numbers, pairwise(plans), strict=True):
        if not _has_same_vms(previous, plan):
            rename = vm_renamer(previous, plan)
            vms = {record: list(map(rename, names)) for record, names in vms.items()}
        for record in records:
            if max(record.plan_version, first) == number:
                vms[record] = vms_of_step(plan, record.key) or []
    for record, names in vms.items():
        _store_vms(row, record, names)
