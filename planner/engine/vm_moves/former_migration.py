"""Stores a plan's conversion, and completes its earlier revisions with it."""

import zlib
from dataclasses import replace
from functools import lru_cache
from typing import cast

from django.db import transaction

from planner.engine import plan_json
from planner.engine.analysis.placement.model import instance_names
from planner.engine.core.plan import Plan
from planner.engine.schema import FixedWave
from planner.engine.vm_moves.choices import chosen_method
from planner.models import ConvertedMove, Plan as PlanRow
from planner.models.sections import MAX_CACHED_PLANS, content_key, plan_of
from planner.services.former_moves.conversion import Conversion, convert
from planner.services.outages import if_possible
from planner.services.plans.former_files import lacks_migration

CACHE_KEY = f"{__name__}.cache"  # on a row or a plan. Its dot keeps it from hiding an attribute.


def completed_plan(row: PlanRow, plan: Plan, number: int) -> Plan:
    """Return the same object for the same ``plan``, so that its analyses stay cached."""
    conversion = conversion_of(row)
    if number < conversion.first_revision:
        return plan
    used_conversion, completed = vars(plan).get(CACHE_KEY, (None, plan))
    if used_conversion is not conversion:
        completed = _completed(plan, conversion)
        vars(plan)[CACHE_KEY] = conversion, completed
    return cast(Plan, completed)


def conversion_of(row: PlanRow) -> Conversion:
    if CACHE_KEY not in vars(row):
        record = ConvertedMove.objects.filter(plan=row).first() or _store_conversion(row)
        vars(row)[CACHE_KEY] = bytes(record.content)
    return _unpack(vars(row)[CACHE_KEY])


def _store_conversion(row: PlanRow) -> ConvertedMove:
    revision = row.revisions.get(number=row.separate_move_until)
    conversion = convert(row, plan_of(content_key(revision.digests)))
    content = zlib.compress(plan_json.compact(Conversion, conversion))
    record = ConvertedMove(plan=row, version=revision.number, content=content)
    with if_possible(), transaction.atomic():  # Another request may just have stored the same.
        ConvertedMove.objects.bulk_create([record], ignore_conflicts=True)
    return record


@lru_cache(maxsize=MAX_CACHED_PLANS)
def _unpack(content: bytes) -> Conversion:
    return plan_json.part_from_text(Conversion, zlib.decompress(content))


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
