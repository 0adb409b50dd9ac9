"""Completes a plan from version 1.4.0 or earlier with the migration that was stored beside it."""

import zlib
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import cast

from planner.engine import plan_json
from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.plan import Plan
from planner.engine.schema import FixedWave, MaintenanceWindow, MigrationChoices, VmSource
from planner.engine.vm_moves.choices import chosen_method

CACHE_KEY = f"{__name__}.cache"  # Its dot keeps it from hiding an attribute of the plan.
MAX_CACHED_CONVERSIONS = 4


@dataclass(frozen=True, slots=True)
class FormerWave:
    name: str
    vms: tuple[str, ...]
    day: str
    downtime_hours: float


@dataclass(frozen=True, slots=True, kw_only=True)
class Conversion:
    """What the revisions from ``first_revision`` on lack. Earlier ones were for another client.

    ``waves`` is empty unless somebody relies on them.
    """

    first_revision: int
    sources: Mapping[str, VmSource] = field(default_factory=dict)
    migration: MigrationChoices | None = None
    window: MaintenanceWindow | None = None
    copy_gb_per_hour: int | None = None
    waves: tuple[FormerWave, ...] = ()


@lru_cache(maxsize=MAX_CACHED_CONVERSIONS)
def unpack_conversion(content: bytes) -> Conversion:
    return plan_json.part_from_text(Conversion, zlib.decompress(content))


def lacks_migration(plan: Plan) -> bool:
    return not (plan.is_change or plan.migration or plan.work.waves or has_sources(plan))


def has_sources(plan: Plan) -> bool:
    return any(vm.source for vm in plan.vms)


def completed_plan(plan: Plan, number: int, conversion: Conversion) -> Plan:
    """Return the same object for the same ``plan``, so that its analyses stay cached."""
    if number < conversion.first_revision:
        return plan
    used_conversion, completed = vars(plan).get(CACHE_KEY, (None, plan))
    if used_conversion is not conversion:
        completed = _completed(plan, conversion)
        vars(plan)[CACHE_KEY] = conversion, completed
    return cast(Plan, completed)


def _completed(plan: Plan, conversion: Conversion) -> Plan:
    if not lacks_migration(plan):
        return plan
    names = {name for vm in plan.vms for name in instance_names(vm)}
    waves = []
    for wave in conversion.waves:
        if members := tuple(name for name in wave.vms if name in names):
            waves.append(
                FixedWave(name=wave.name, vms=members, not_before=wave.day, keeps_date=True)
            )
    work = replace(
        plan.work,
        window=plan.work.window or conversion.window,
        copy_gb_per_hour=plan.work.copy_gb_per_hour or conversion.copy_gb_per_hour,
        waves=tuple(waves),
    )
    vms = tuple(replace(vm, source=conversion.sources.get(vm.name)) for vm in plan.vms)
    completed = replace(plan, vms=vms, migration=conversion.migration, work=work)
    if conversion.window and not plan.work.window and chosen_method(completed) == "hyper_v":
        # In version 1.4.0, even a wave that stops no VM took the window.
        window = replace(conversion.window, holds_waves=True)
        completed = replace(completed, work=replace(work, window=window))
    return plan if completed == plan else completed
