"""Calculates an offer's schedule: the decision date, project phases and migration waves."""

import datetime
import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from planner.engine.core.dates.working_days import DAY, MONDAY_TO_FRIDAY
from planner.engine.core.plan import Plan
from planner.engine.offers.schema import MoveWave, Offer, Phase

WEEK = 7 * DAY
DAYS_PER_WEEK = 5  # working days
VALID_DAYS = 30
VMS_PER_WEEK = 20  # rule of thumb: one migration wave a week, of a size that one team can test
MAX_MIGRATION_WEEKS = 20  # larger migrations get larger waves


@dataclass(frozen=True, slots=True)
class PlannedPhase:
    """A project phase with its first and last working day."""

    phase: Phase
    start: datetime.date
    end: datetime.date


@dataclass(frozen=True, slots=True)
class Calendar:
    """All dates in an offer's schedule, from the client's decision to completion.

    ``move_from`` is the earliest day to migrate VMs, after the servers have been tested.
    ``move_until`` is the last day of that phase, or None if no phase is left for the migration.
    """

    decide_by: datetime.date
    start: datetime.date
    move_from: datetime.date
    move_until: datetime.date | None
    phases: tuple[PlannedPhase, ...]
    waves: tuple[MoveWave, ...]

    @property
    def periods(self) -> list[tuple[datetime.date, datetime.date]]:
        return [(phase.start, phase.end) for phase in self.phases]

    @property
    def delivery(self) -> PlannedPhase | None:
        """Return the hardware delivery phase, or None if there is none."""
        return next((planned for planned in self.phases if planned.phase.is_for("delivery")), None)

    @property
    def order_by(self) -> datetime.date | None:
        """Return the last day to order the hardware so that it arrives in the delivery phase."""
        delivery = self.delivery
        if delivery is None:
            return None
        before = self.phases[: self.phases.index(delivery)]
        if not before:
            return delivery.start
        if before[-1].end > delivery.start:  # Its tasks continue during the delivery.
            return MONDAY_TO_FRIDAY.on_or_before(delivery.start - DAY)
        return before[-1].end

    @property
    def migrated_by(self) -> datetime.date | None:
        """Return the last day of the migration, or None if the schedule does not include one."""
        if self.waves:
            return max(datetime.date.fromisoformat(wave.day) for wave in self.waves)
        ends = (planned.end for planned in self.phases if planned.phase.is_for("migration"))
        return max(ends, default=None)

    @property
    def end(self) -> datetime.date:
        waves = (datetime.date.fromisoformat(wave.day) for wave in self.waves)
        return max((self.start, *(planned.end for planned in self.phases), *waves))


def with_dates(offer: Offer, today: datetime.date) -> Offer:
    """Return the offer with its offer, expiration and start dates filled in.

    By default, the offer is valid for 30 days and work starts on the following Monday. An entered
    start always stays. It shortens the default validity, so that the schedule holds even if the
    client orders on the last day.
    """
    offered_on = _date(offer.offered_on) or today
    start_on = _date(offer.start_on)
    last_day = offered_on + VALID_DAYS * DAY
    if start_on and offered_on <= start_on <= last_day:
        last_day = max(offered_on, start_on - DAY)
    valid_until = _date(offer.valid_until) or last_day
    start_on = start_on or monday_after(valid_until)
    return replace(
        offer,
        offered_on=offered_on.isoformat(),
        valid_until=valid_until.isoformat(),
        start_on=start_on.isoformat(),
    )


def calendar(offer: Offer) -> Calendar:
    """Calculate the schedule of an offer whose dates were set by ``with_dates``.

    A prepared offer's phases have their dates. Offers that were published without them are dated
    here on every read, so this calculation must never change: Phases run in sequence and never
    begin or end on a weekend. The offer's own waves begin after the server testing phase, and the
    migration phase lasts until the old hosts can be retired.
    """
    phases = offer.phases or ()
    waves = offer.migration.waves if offer.migration and offer.has_own_waves else ()
    rollback_days = offer.migration.rollback_days if offer.migration else 0
    migration_index = migration_phase_index(phases)
    start = MONDAY_TO_FRIDAY.on_or_after(datetime.date.fromisoformat(offer.start_on or ""))
    planned: list[PlannedPhase] = []
    next_start = start
    for index, phase in enumerate(phases):
        if (starts_on := _date(phase.starts_on)) and (ends_on := _date(phase.ends_on)):
            planned.append(PlannedPhase(phase, starts_on, ends_on))
            next_start = ends_on + DAY
            continue
        first_day = MONDAY_TO_FRIDAY.on_or_after(next_start)
        duration = round(7 * weeks_of(phase)) * DAY
        if index == migration_index:
            waves = tuple(_postpone_waves(first_day, waves))
            duration = max(duration, _migration_weeks(first_day, waves, rollback_days) * WEEK)
        next_start = first_day + duration
        last_day = max(first_day, MONDAY_TO_FRIDAY.on_or_before(next_start - DAY))
        planned.append(PlannedPhase(phase, first_day, last_day))

    if migration_index < len(phases):
        move_from = planned[migration_index].start
        move_until = planned[migration_index].end
    else:
        move_from = MONDAY_TO_FRIDAY.on_or_after(next_start)
        move_until = None
        waves = tuple(_postpone_waves(move_from, waves))
    decide_by = datetime.date.fromisoformat(offer.valid_until or "")
    if offer.migration and offer.migration.follows_tasks:
        waves = offer.migration.waves
    start = planned[0].start if planned else start
    return Calendar(decide_by, start, move_from, move_until, tuple(planned), waves)


def without_phase_dates(offer: Offer) -> Offer:
    phases = tuple(replace(phase, starts_on=None, ends_on=None) for phase in offer.phases or ())
    return replace(offer, phases=offer.phases and phases)


def _migration_weeks(
    first_day: datetime.date, waves: Sequence[MoveWave], rollback_days: int
) -> int:
    last_day = max((datetime.date.fromisoformat(wave.day) for wave in waves), default=first_day)
    if waves and rollback_days:
        last_day = MONDAY_TO_FRIDAY.on_or_after(last_day + (rollback_days + 1) * DAY)
    return math.ceil((last_day + DAY - first_day) / WEEK)


def with_default_weeks(phases: Sequence[Phase], plan: Plan) -> tuple[Phase, ...]:
    """Estimate the length of the migration, unless the plan's tasks determine it."""
    return tuple(phases) if plan.has_tasks else scale_migration(phases, plan)


def scale_migration(phases: Sequence[Phase], plan: Plan) -> tuple[Phase, ...]:
    """Return default phases in which the migration lasts long enough for the plan's VMs.

    The duration stays unset if the phase's working days already take that long.
    """
    weeks = min(math.ceil(sum(vm.count for vm in plan.vms) / VMS_PER_WEEK), MAX_MIGRATION_WEEKS)

    def scale(phase: Phase) -> Phase:
        by_days = replace(phase, weeks=None)
        return by_days if weeks_of(by_days) >= weeks else replace(phase, weeks=weeks)

    return tuple(scale(phase) if phase.is_for("migration") else phase for phase in phases)


def weeks_of(phase: Phase) -> float:
    """Return a phase's duration in weeks, as entered or rounded up from its working days."""
    if phase.weeks is not None:
        return phase.weeks
    return max(1, math.ceil(max(phase.days.values(), default=0) / DAYS_PER_WEEK))


def migration_phase_index(phases: Sequence[Phase]) -> int:
    """Return the index of the phase in which VMs are migrated.

    This is the first migration phase after all testing phases, or else whichever phase follows the
    tests. If there is neither, return ``len(phases)``, which means after all phases.
    """
    test_indexes = [index for index, phase in enumerate(phases) if phase.is_for("testing")]
    first_after_tests = test_indexes[-1] + 1 if test_indexes else 0
    for index in range(first_after_tests, len(phases)):
        if phases[index].is_for("migration"):
            return index
    return first_after_tests if test_indexes else len(phases)


def _postpone_waves(first: datetime.date, waves: Sequence[MoveWave]) -> Iterator[MoveWave]:
    """Yield the waves, all postponed by enough whole weeks that none is before ``first``."""
    days = [datetime.date.fromisoformat(wave.day) for wave in waves]
    delay = max(0, math.ceil((first - min(days, default=first)) / WEEK)) * WEEK
    for wave, day in zip(waves, days, strict=True):
        yield replace(wave, day=(day + delay).isoformat())


def _date(text: str | None) -> datetime.date | None:
    return datetime.date.fromisoformat(text) if text else None


def monday_after(day: datetime.date) -> datetime.date:
    """Return the first Monday strictly after ``day``."""
    return day + (7 - day.weekday()) * DAY
