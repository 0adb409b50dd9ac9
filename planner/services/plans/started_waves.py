"""Keeps a save from regrouping the waves on which somebody has already worked."""

from django.db.models import Q

from planner.change_plan.new_cluster.dropped_vms import with_retirement_decided
from planner.change_plan.new_cluster.fixed_waves import (
    WAVE_IN_STEP_KEY,
    edited_waves,
    wave_contents,
    waves_in_keys,
    with_waves_kept,
)
from planner.change_plan.new_cluster.wave_names import MIGRATION_STEP
from planner.core.plan import Plan
from planner.models import Plan as PlanRow
from planner.services.clients.client_change import since_client_change
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.stored_plan import load_stored_plan


def started_waves(row: PlanRow) -> set[str]:
    is_for_wave = Q(key__contains=WAVE_IN_STEP_KEY) | Q(key__startswith=MIGRATION_STEP)
    records = since_client_change(row.step_records.filter(is_for_wave), row)
    return waves_in_keys(records.values_list("key", flat=True))


def with_started_waves(row: PlanRow, old: Plan, new: Plan, *, is_restored: bool = False) -> Plan:
    """Return the plan to store, in which the waves with progress or edits keep their VMs.

    Edits do not overrule a wave that ``new`` fixes itself, or the waves of a restored revision,
    which brings its own edits. Progress does, because it is not part of any revision.
    """
    if new == old:
        return new
    new = with_retirement_decided(new)
    if not old.has_tasks or old.is_change != new.is_change:
        return new
    names = started_waves(row)
    if not is_restored:
        edited = edited_waves(old.work) & edited_waves(new.work)
        names |= edited - {wave.name for wave in new.work.waves}
    return with_waves_kept(old, new, names)


def was_regrouped(row: PlanRow, plan: Plan | None = None) -> bool:
    """Return whether the latest save has changed any waves beside the fixed ones."""
    plan = plan or load_stored_plan(row)
    if not plan.work.waves or row.version <= row.history_from:
        return False
    before, after = wave_contents(plan_as_of(row, row.version - 1, plan)), wave_contents(plan)
    free_names = (before.keys() | after.keys()) - {wave.name for wave in plan.work.waves}
    return any(before.get(name) != after.get(name) for name in free_names)


def has_waves_to_free(row: PlanRow, plan: Plan) -> bool:
    """Return whether any fixed wave has neither progress nor edits."""
    unedited = {wave.name for wave in plan.work.waves} - edited_waves(plan.work)
    return bool(unedited and unedited - started_waves(row))
