"""Calculates how many years the capacity lasts at a yearly growth rate.

Demand that grows by p percent a year is ``today * (1 + p / 100) ** years``, so it reaches the
capacity after ``ln(capacity / today) / ln(1 + p / 100)`` years. The plan's growth reserve is not
added to today's demand, because this growth is what consumes it.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.capacity.memory import memory_after_failures
from planner.engine.analysis.capacity.processors import processors_with_nodes_down
from planner.engine.analysis.capacity.volume_space import spaces_to_check
from planner.engine.analysis.plan_field import PlanField
from planner.engine.core.plan import Plan

MAX_EXPONENT = 300  # caps the exponent, or a mistyped growth rate would overflow a float


@dataclass(frozen=True, slots=True)
class ResourceEnd:
    """A forecast of how many years remain until one resource runs out.

    ``resource`` is ``memory`` (GiB), ``vcpus`` or ``volume`` (GiB). ``today`` is the current
    demand, ``room`` is the capacity, and ``percent`` is the yearly growth rate. ``years`` is None
    if the resource never runs out.
    """

    resource: str
    name: str
    today: float
    room: float
    percent: float
    years: float | None

    @property
    def is_short(self) -> bool:
        return self.today > self.room + 1e-6

    def after(self, years: float) -> float:
        return self.today * math.exp(min(MAX_EXPONENT, years * math.log1p(self.percent / 100)))


@dataclass(frozen=True, slots=True)
class Runway:
    """A forecast of when a plan's memory, vCPUs and volume space run out.

    ``ends`` holds the forecasts, soonest first, and includes only the volume that fills up first.
    It is empty if the yearly growth rate ``percent`` is not set. ``open_resources`` names the
    resources that cannot be forecast yet, and ``undecided`` lists the missing values as (object
    path, field) pairs.
    """

    percent: float | None
    ends: tuple[ResourceEnd, ...]
    open_resources: tuple[str, ...]
    undecided: tuple[PlanField, ...]


def runway(plan: Plan) -> Runway:
    """Calculate when each resource runs out, with the tolerated number of nodes down."""
    percent = plan.capacity.growth_percent_per_year
    memory = memory_after_failures(plan)
    processors = processors_with_nodes_down(plan, plan.capacity.node_failures_to_tolerate)
    missing: list[PlanField] = [*memory.undecided, *processors.undecided]
    if percent is None:
        return Runway(None, (), (), (("capacity", "growth_percent_per_year"),))
    resources = (
        ("memory", memory.vms_gib, memory.supply_left_gib),
        ("vcpus", processors.vcpus, processors.room),
    )
    ends = [
        _forecast(name, "", today, capacity, percent)
        for name, today, capacity in resources
        if today is not None and capacity is not None
    ]
    open_resources = [
        name for name, today, capacity in resources if today is None or capacity is None
    ]
    volumes = sorted(_forecast_volumes(plan, percent), key=_by_years)
    return Runway(
        percent,
        tuple(sorted([*ends, *volumes[:1]], key=_by_years)),
        tuple(open_resources),
        tuple(dict.fromkeys(missing)),
    )


def _forecast_volumes(plan: Plan, percent: float) -> Iterator[ResourceEnd]:
    for space in spaces_to_check(plan):
        if space.room_gib is not None and space.taken_gib:
            yield _forecast("volume", space.volume.name, space.taken_gib, space.room_gib, percent)


def _forecast(
    resource: str, name: str, today: float, capacity: float, percent: float
) -> ResourceEnd:
    rate = math.log1p(percent / 100)
    years = None
    if today > capacity:
        years = 0.0
    elif today and rate:
        years = math.log(capacity / today) / rate
    return ResourceEnd(resource, name, today, capacity, percent, years)


def _by_years(end: ResourceEnd) -> float:
    """Return a sort key that orders resources by how soon they run out.

    Resources that are already short are ordered by the largest relative shortfall.
    """
    if end.years is None:
        return math.inf
    if end.years == 0:
        return -end.today / max(end.room, 1e-9)
    return end.years
