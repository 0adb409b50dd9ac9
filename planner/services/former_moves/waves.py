"""Reproduces the waves that earlier versions showed, with their names, VMs and dates."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import islice

from django.utils import timezone

from planner.engine.analysis.placement.model import instance_names
from planner.engine.analysis.waves import VMS_IN_WAVE, Wave
from planner.engine.change_plan.new_cluster.wave_names import PILOT, numbered_names
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.importers.vms.inventory import SourceVm
from planner.engine.importers.vms.scenario import is_from_hyper_v
from planner.engine.offers.schedule import calendar, scale_migration, with_dates
from planner.engine.offers.schema import Offer
from planner.engine.vm_moves.former_migration import FormerWave
from planner.engine.vmware.costs import cores_billed
from planner.models import Plan as PlanRow
from planner.services.former_moves.groups import propose_groups
from planner.services.former_moves.packing import plan_waves
from planner.services.former_moves.schedule import MovePeriod, wave_days
from planner.services.former_moves.settings import WaveSettings
from planner.services.offers.released import released_offer
from planner.services.workload.moves import StoredMove

MAX_NAMED = 2  # groups listed in a wave's name
COPIED_IN_ADVANCE = ("wac", "guest")


def former_waves(
    plan: Plan,
    vms: Sequence[SourceVm],
    settings: WaveSettings,
    stored: StoredMove,
    period: MovePeriod | None,
) -> Iterator[FormerWave]:
    rules = settings.rules.for_vms(sum(vm.count for vm in vms))
    groups = propose_groups(
        vms,
        min(rules.most_vms or VMS_IN_WAVE, VMS_IN_WAVE),
        applications=[application.as_planned() for application in settings.applications],
        changes_only=settings.method in COPIED_IN_ADVANCE,
    )
    waves = plan_waves(groups, rules)
    base_day = stored.read_at.date() if stored.read_at else timezone.localdate()
    try:
        days = wave_days(waves, settings, base_day, period)
    except OverflowError:  # No version has ever shown waves beyond the year 9999.
        return
    waiting_vms = {vm.name: iter(instance_names(vm)) for vm in plan.vms}
    for wave, name, day in zip(waves, _names(waves), days, strict=True):
        members = tuple(_take_members(wave, waiting_vms))
        yield FormerWave(name, members, day.isoformat(), wave.cutover_hours)


def _take_members(wave: Wave, waiting_vms: dict[str, Iterator[str]]) -> Iterator[str]:
    """Yield a wave's single VMs. A row of identical VMs can be spread over several waves."""
    for group in wave.groups:
        for piece in group.pieces or (group,):
            for name in piece.names:
                yield from islice(waiting_vms[name], piece.vms)


def _names(waves: Sequence[Wave]) -> Iterator[str]:
    """Yield the names that recorded progress refers to. A repeated one gets a number."""
    taken: set[str] = set()
    for index, wave in enumerate(waves):
        name = PILOT if index == 0 and not wave.is_blocked else _group_names(wave)
        if name.casefold() in taken:
            name = next(numbered_names(name, taken))
        taken.add(name.casefold())
        yield name


def _group_names(wave: Wave) -> str:
    names = [group.name for group in wave.groups]
    other_count = len(names) - MAX_NAMED
    labels = names if other_count <= 1 else [*names[:MAX_NAMED], f"{other_count} more groups"]
    text = and_list(labels)
    return text[:1].upper() + text[1:]


def former_period(
    row: PlanRow, plan: Plan, stored: StoredMove, draft: Offer | None
) -> MovePeriod | None:
    """Return the days that the published proposal, or else the draft, had for the migration."""
    offer = released_offer(row)
    dates = calendar(offer) if offer and offer.start_on and offer.valid_until else None
    if dates is None and draft is not None:
        if draft.phases is None:
            draft = replace(draft, phases=scale_migration(LANGUAGES["en"].texts.phases, plan))
        usual = with_dates(replace(draft, start_on=None), timezone.localdate())
        is_kept = (draft.start_on or "") > (usual.valid_until or "")  # 1.4.0 postponed any other.
        dates = calendar(replace(usual, start_on=draft.start_on) if is_kept else usual)
        if _was_listed_in_draft(plan, stored):
            return MovePeriod(dates.move_from)
    return MovePeriod(dates.move_from, dates.move_until, dates.end) if dates else None


def _was_listed_in_draft(plan: Plan, stored: StoredMove) -> bool:
    """Return whether the draft listed the waves, and therefore lasted as long as they did."""
    hosts = stored.settings.count.hosts_of(stored.inventory)
    cores = stored.settings.costs.vmware_cores or cores_billed(hosts)
    is_from_vmware = plan.is_vmware_migration and not is_from_hyper_v(stored.inventory)
    return bool(stored.read_at and (cores or is_from_vmware))
