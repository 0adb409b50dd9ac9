"""Bar chart of the cluster's memory use with all nodes up and after the tolerated failures."""

from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.capacity.memory import MemorySum, memory_after_failures
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, pluralize
from planner.engine.core.text.labels import label
from planner.engine.core.text.subject_labels import field_at, subject_label
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import QuestionPlace

WIDTH = 200  # full length of a bar, in chart units


@dataclass(frozen=True, slots=True)
class MemoryBar:
    """A bar that compares the memory the VMs need with the memory the nodes provide.

    All bars use the same scale, on which the longest is ``WIDTH`` units. ``over`` is the length of
    the shortfall.
    """

    label: str
    text: str
    fits: bool
    supply: str
    used: str
    growth: str
    over_from: str
    over: str


@dataclass(frozen=True, slots=True)
class MemoryChart:
    """The bars of the memory chart, or the missing plan values that prevent drawing them."""

    bars: tuple[MemoryBar, ...]
    missing: tuple[QuestionPlace, ...]
    growth: str


def chart_memory(plan: Plan, links: PlanLinks) -> MemoryChart:
    """Return the plan's memory chart, which has no bars if a required value is missing."""
    memory = memory_after_failures(plan)
    growth = f"{memory.growth_percent:g}" if memory.growth_percent else ""
    if memory.undecided:
        return MemoryChart((), tuple(_missing_values(memory, links)), growth)
    return MemoryChart(tuple(_bars(memory)), (), growth)


def _missing_values(memory: MemorySum, links: PlanLinks) -> Iterator[QuestionPlace]:
    for subject, field in memory.undecided:
        field_label = label(*field_at(subject, field))
        field_label = field_label[:1].lower() + field_label[1:]
        place_label = f"{field_label} for {subject_label(subject)}" if subject else field_label
        yield QuestionPlace(place_label, subject, field, links)


def _bars(memory: MemorySum) -> Iterator[MemoryBar]:
    vms = memory.vms_gib or 0.0
    demand = memory.demand_gib or 0.0  # includes growth
    full_supply = memory.supply_all_gib or 0.0
    remaining_supply = memory.supply_left_gib or 0.0
    maximum = max(full_supply, demand) or 1.0
    yield _bar("All nodes up", full_supply, vms, demand, maximum)
    if memory.failures_to_tolerate:
        down = pluralize(memory.failures_to_tolerate, "node")
        yield _bar(f"{down} down", remaining_supply, vms, demand, maximum)


def _bar(bar_label: str, supply: float, vms: float, demand: float, maximum: float) -> MemoryBar:
    def length(value: float) -> float:
        return round(value / maximum * WIDTH, 2)

    fits = demand <= supply
    required = round(demand)
    usable = round(supply)
    if not fits:  # Rounding must not hide a shortfall, so show one of at least 1 GiB.
        required = max(required, 1)
        usable = min(usable, required - 1)
    spare = usable - required
    text = f"{gib(spare)} free" if fits else f"{gib(-spare)} shortfall"
    used_gib = min(vms, supply)
    return MemoryBar(
        label=bar_label,
        text=f"{gib(required)} required, {gib(usable)} usable ({text})",
        fits=fits,
        supply=str(length(supply)),
        used=str(length(used_gib)),
        growth=str(length(min(demand, supply) - used_gib)),
        over_from=str(length(supply)),
        over=str(length(max(0.0, demand - supply))),
    )
