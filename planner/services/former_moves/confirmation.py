"""Decides whether a confirmation from an earlier version still covers a proposal's waves."""

import hashlib
from collections.abc import Sequence

from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import hours
from planner.engine.documents.proposal.dated_work import OptionWork
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.documents.proposal.wave_summary import planned_waves_of
from planner.engine.vm_moves.choices import chosen_method
from planner.engine.vm_moves.former_migration import Conversion, unpack_conversion
from planner.engine.vm_moves.methods import METHODS
from planner.models import Plan as PlanRow
from planner.services.former_moves.settings import USUAL


def is_still_confirmed(proposal: Proposal, clusters: Sequence[PlanRow]) -> bool:
    """Return whether every option moves the confirmed VMs on the confirmed days, in the same way.

    Downtime is estimated differently now, so it only has to stay within the agreed window.
    """
    if not all(row.separate_move_until >= row.client_since for row in clusters):
        return False
    conversions = [unpack_conversion(bytes(row.converted_move.content)) for row in clusters]
    if proposal.offer.confirmed_waves != _former_digest(conversions):
        return False
    return all(_keeps_waves(work, conversions) for work in proposal.work.values())


def _keeps_waves(work: OptionWork, conversions: Sequence[Conversion]) -> bool:
    confirmed = {}
    for conversion in conversions:
        for former in conversion.waves:
            confirmed[former.day, frozenset(former.vms)] = former, conversion
    for cluster, task, wave in planned_waves_of(work):
        key = (str(task.starts_on), frozenset(wave.vms))
        if key not in confirmed or task.downtime_minutes is None:
            return False
        former, conversion = confirmed.pop(key)
        window_hours = conversion.window.hours if conversion.window else None
        is_in_time = task.downtime_minutes <= 60 * max(former.downtime_hours, window_hours or 0)
        if not (is_in_time and _is_copied_alike(cluster.plan, wave, conversion)):
            return False
    return not confirmed


def _is_copied_alike(plan: Plan, wave: MoveVms, conversion: Conversion) -> bool:
    """Let a single VM fall back to another tool, as long as that copies at the same stage."""
    method = _method(conversion)
    if chosen_method(plan) != method or plan.work.copy_gb_per_hour != conversion.copy_gb_per_hour:
        return False
    return all(METHODS[key].copies == METHODS[method].copies for key in wave.methods)


def _method(conversion: Conversion) -> str:
    method = conversion.migration.method if conversion.migration else None
    return method or USUAL.method


def _former_digest(conversions: Sequence[Conversion]) -> str:
    waves = [wave for conversion in conversions for wave in conversion.waves]
    waves.sort(key=lambda wave: wave.day)
    promised = [(wave.day, len(wave.vms), f"up to {hours(wave.downtime_hours)}") for wave in waves]
    return hashlib.sha256(repr((_method(conversions[0]), promised)).encode()).hexdigest()[:16]
