"""The turns of a migration with kept hosts, in the consultant's order if that is possible."""

from collections.abc import Sequence
from dataclasses import dataclass

from planner.engine.change_plan.edits.own_order import rearranged
from planner.engine.change_plan.kept_hosts.course import Course, ImpossibleTurnError
from planner.engine.change_plan.kept_hosts.refusals import (
    dead_end_reason,
    late_server_reason,
    open_question,
)
from planner.engine.change_plan.kept_hosts.search import DeadEnd, Order, Wave, find_order
from planner.engine.change_plan.kept_hosts.site import Site
from planner.engine.change_plan.kept_hosts.work import ReuseHost
from planner.engine.change_plan.new_cluster.copying import copy_rate
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.moves import wave_of
from planner.engine.change_plan.new_cluster.waves import with_dates_and_pilot
from planner.engine.change_plan.order_reasons import PILOT_FIRST
from planner.engine.core.caching import once_per_plan, shared_by_revisions
from planner.engine.core.plan import Plan
from planner.engine.core.same_work import without_labels

HAS_STARTED = "The work on the hosts has started, so the tasks up to that point keep their order."


@dataclass(frozen=True)
class Turns:
    """Either a ``course`` or an ``obstacle``. The ``waves`` are in their suggested order."""

    course: Course | None = None
    obstacle: str = ""
    waves: tuple[MoveVms, ...] = ()
    suggested_order: tuple[str, ...] = ()
    order_refusal: str = ""
    order_adds_downtime: bool = False


@once_per_plan
def planned_turns(plan: Plan) -> Turns:
    if obstacle := late_server_reason(plan) or open_question(plan):
        return Turns(obstacle=obstacle)
    order = _order_or_obstacle(plan)
    if isinstance(order, str):
        return Turns(obstacle=order)
    site = _site(plan)
    rate = copy_rate(None, plan)
    packed = [wave_of(*turn, rate) for turn in order.turns if isinstance(turn, Wave)]
    waves = {wave.name: wave for wave in with_dates_and_pilot(plan, packed)}
    suggested: dict[str, MoveVms | str] = {}
    for turn in order.turns:
        if isinstance(turn, Wave):
            suggested[waves[turn.name].key] = waves[turn.name]
        else:
            suggested[site.key_of(turn)] = turn

    course = usual = Course(site, order.first_hosts, list(suggested.values()))
    wanted = rearranged({key: key for key in suggested}, plan.work.order)
    refusal = _fixed_place(plan, list(suggested), wanted, [wave.key for wave in packed])
    if not refusal and wanted != list(suggested):
        try:
            course = Course(site, order.first_hosts, [suggested[key] for key in wanted])
        except ImpossibleTurnError as error:
            refusal = str(error)
    return Turns(
        course=course,
        waves=tuple(turn.work for turn in usual.turns if isinstance(turn.work, MoveVms)),
        suggested_order=tuple(suggested),
        order_refusal=refusal,
        order_adds_downtime=_shutdown_count(course) > _shutdown_count(usual),
    )


@shared_by_revisions(without_labels)
def _order_or_obstacle(plan: Plan) -> Order | str:
    order = find_order(_site(plan))
    return dead_end_reason(order) if isinstance(order, DeadEnd) else order


@once_per_plan
def _site(plan: Plan) -> Site:
    return Site(plan)


def _fixed_place(
    plan: Plan, suggested: Sequence[str], wanted: Sequence[str], wave_keys: Sequence[str]
) -> str:
    """Return the reason if the wanted order moves a started turn, or a wave before the pilot."""
    started = {turn.name for turn in plan.work.turns}
    if any(key in started and key != other for key, other in zip(suggested, wanted, strict=True)):
        return HAS_STARTED
    first_wave = next(key for key in wanted if key in wave_keys)
    return "" if first_wave == wave_keys[0] else PILOT_FIRST


def _shutdown_count(course: Course) -> int:
    reuses = [turn.work for turn in course.turns if isinstance(turn.work, ReuseHost)]
    return sum(bool(move.cause) for work in reuses for move in work.moves)
