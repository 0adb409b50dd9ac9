"""Works out a plan's migration fields from the export and the settings that are stored with it."""

import logging
import zlib
from dataclasses import replace
from typing import get_args

from django.core.exceptions import ObjectDoesNotExist
from django.db.models import QuerySet

from planner.engine import plan_json
from planner.engine.analysis.waves import MIB_PER_GIB
from planner.engine.change_plan.new_cluster.fixed_waves import edited_waves
from planner.engine.core.dates.maintenance_window import MAX_OPEN_MINUTES, MIN_HOURS, YEARS
from planner.engine.core.plan import Plan
from planner.engine.core.text.quantities import GB_PER_GIB
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.importers.vms.sources import with_sources
from planner.engine.offers.offer_json import InvalidOfferError
from planner.engine.offers.schema import Offer
from planner.engine.schema import MaintenanceWindow, MigrationChoices
from planner.engine.schema.migration import MAX_ROLLBACK_DAYS
from planner.engine.schema.work import MAX_COPY_RATE, Weekday
from planner.engine.vm_moves.former_migration import Conversion, FormerWave
from planner.engine.vmware.existing_vms import ExistingVms, existing_vms
from planner.models import ConvertedMove, Plan as PlanRow
from planner.models.plans import IS_UNCONVERTED
from planner.services.former_moves.schedule import THURSDAY
from planner.services.former_moves.settings import USUAL, WaveSettings, wave_settings
from planner.services.former_moves.waves import former_period, former_waves
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.designing import is_committed
from planner.services.plans.stored_plan import plan_with
from planner.services.workload.import_vms import imported_vms
from planner.services.workload.moves import stored_move

log = logging.getLogger(__name__)


def convert_former_moves(rows: QuerySet[PlanRow]) -> None:
    """Store the conversion of each plan that has such a migration and no conversion yet.

    A damaged plan is logged, because it must not keep the server from starting.
    """
    for row in rows.filter(IS_UNCONVERTED):
        try:
            revision = row.revisions.get(number=row.separate_move_until)
            conversion = _convert(row, plan_with(revision.digests))
        except ObjectDoesNotExist, zlib.error, ValueError:
            log.warning("Plan %s is damaged, so its migration was not converted.", row.code)
            continue
        content = zlib.compress(plan_json.compact(Conversion, conversion))
        ConvertedMove.objects.create(plan=row, version=revision.number, content=content)


def _convert(row: PlanRow, plan: Plan) -> Conversion:
    unchanged = Conversion(first_revision=row.client_since)
    if plan.is_change or plan.is_existing or plan.cluster.upgrade_from:
        return unchanged  # Its tasks never followed the Migration page.
    stored, settings, draft = stored_move(row), wave_settings(row), _draft(row)
    if not (stored.read_at or plan.is_migration):
        return unchanged
    existing = existing_vms(plan, stored.inventory, imported_vms(row, plan), stored.settings.count)
    imported = with_sources(plan, stored.inventory, _exported_rows(existing))

    waves: tuple[FormerWave, ...] = ()
    had_waves = stored.read_at or plan.is_vmware_migration
    if had_waves and _is_relied_on(row, plan, settings, draft):
        period = former_period(row, plan, stored, draft)
        waves = tuple(former_waves(plan, existing.counted, settings, stored, period))
    window = _window(settings)
    return replace(
        unchanged,
        sources={vm.name: vm.source for vm in imported.vms if vm.source},
        migration=_choices(imported, settings),
        window=window if waves or window != _window(USUAL) else None,
        copy_gb_per_hour=_measured_rate(settings),
        waves=waves,
    )


def _exported_rows(existing: ExistingVms) -> dict[str, SourceVm]:
    """Return the rows of the imported VMs, without the rules that their names only imply."""
    rows = {}
    for row in existing.counted[: len(existing.counted) - existing.added]:
        rows[row.name] = replace(row, apart=tuple(rule for rule in row.apart if rule in row.rules))
    return rows


def _draft(row: PlanRow) -> Offer | None:
    stored = current_offer(row)
    try:
        return read_offer(stored) if stored else None
    except InvalidOfferError:  # The proposal's pages report it. It must not hide the plan.
        return None


def _is_relied_on(row: PlanRow, plan: Plan, settings: WaveSettings, draft: Offer | None) -> bool:
    is_confirmed = draft is not None and bool(draft.confirmed_waves)
    has_own_interval = settings.days_between != USUAL.days_between
    return is_confirmed or has_own_interval or bool(edited_waves(plan.work)) or is_committed(row)


def _choices(plan: Plan, settings: WaveSettings) -> MigrationChoices | None:
    applications = tuple(stored.as_planned() for stored in settings.applications)
    rollback_days = min(settings.days_to_return, MAX_ROLLBACK_DAYS)
    choices = replace(
        plan.migration or MigrationChoices(),
        method=None if settings.method == USUAL.method else settings.method,
        applications=applications,
        max_vms_per_wave=settings.rules.most_vms,
        rollback_days=None if rollback_days == USUAL.days_to_return else rollback_days,
        vmware_ends_on=settings.vmware_ends.isoformat() if settings.vmware_ends else None,
    )
    return None if choices == MigrationChoices() else choices


def _window(settings: WaveSettings) -> MaintenanceWindow:
    day = settings.first_day
    return MaintenanceWindow(
        days=(get_args(Weekday)[day.weekday() if day else THURSDAY],),
        starts=f"{settings.start_hour:02}:00",
        hours=min(max(settings.rules.window_hours, MIN_HOURS), MAX_OPEN_MINUTES / 60),
        first_day=day.isoformat() if day and day.year in YEARS else None,
    )


def _measured_rate(settings: WaveSettings) -> int | None:
    rate = settings.rules.mib_per_second
    if rate == USUAL.rules.mib_per_second:
        return None
    return min(max(round(rate * 3600 / MIB_PER_GIB * GB_PER_GIB), 1), MAX_COPY_RATE)
