"""The growth forecast, which shows how many years the capacity lasts as the VMs grow."""

import math
from collections.abc import Callable

from planner.engine.analysis.capacity.growth import ResourceEnd, runway
from planner.engine.core.editing.derived_values import (
    MAX_GROWTH_PERCENT_PER_YEAR,
    YEARS_OF_GROWTH,
    total_growth_percent,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, gib, pluralize, windows_size
from planner.engine.documents.content.blocks import Column, Table, Text, table

YEARS = (1, 3, 5)
MIN_YEARS = 0.1
MAX_YEARS = 20  # maximum number of years to show
RESOURCE_NAMES = {"memory": "memory", "vcpus": "CPU capacity"}


def growth_blocks(plan: Plan) -> tuple[Text | Table, ...]:
    """Return the growth forecast table, preceded by a summary sentence if one is available."""
    answer = growth_answer(plan)
    return (Text(answer), years(plan)) if answer else (years(plan),)


def years(plan: Plan) -> Table:
    """Return a table of each resource's demand in future years, and when the resource runs out."""
    growth = runway(plan)
    columns: tuple[Column[ResourceEnd], ...] = (
        Column("Resource", 22, _resource),
        Column("Today", 12, lambda end: _amount(end, end.today), "number"),
        *(
            Column(f"In {pluralize(year, 'year')}", 12, _demand_in_year(plan, year), "number")
            for year in YEARS
        ),
        Column("Available", 13, lambda end: _amount(end, end.room), "number"),
        Column("Time until full", 14, lasts_for, "number"),
    )
    empty = "The annual growth rate is not set."
    if growth.percent is None:
        return table("Growth forecast", (), columns, empty=empty)
    note = (
        f"The forecast assumes {format_rounded(growth.percent)}% annual growth with the planned "
        "number of nodes down."
    )
    return table("Growth forecast", growth.ends, columns, note=note)


def _demand_in_year(plan: Plan, year: int) -> Callable[[ResourceEnd], str]:
    return lambda end: _amount(end, _demand(plan, end, year))


def _demand(plan: Plan, end: ResourceEnd, year: int) -> float:
    """Return the demand for a resource in a future year.

    The year that the plan is sized for uses the plan's total growth, which is rounded to whole
    percent. The annual rate would give a slightly different figure than every other page shows.
    """
    growth = plan.capacity.growth
    total = {"memory": growth.memory, "vcpus": growth.vcpus}.get(end.resource, growth.disks)
    is_sizing_year = year == YEARS_OF_GROWTH and end.percent <= MAX_GROWTH_PERCENT_PER_YEAR
    # The total applies only if it agrees with the annual rate.
    if is_sizing_year and total == total_growth_percent(end.percent):
        return end.today * (1 + total / 100)
    return end.after(year)


def _amount(end: ResourceEnd, value: float) -> str:
    if end.resource == "vcpus":
        return f"{value:,.0f}"
    if end.resource == "memory":
        return gib(round(value, 0))
    return windows_size(value, unit_of_gib=end.room)


def _resource(end: ResourceEnd) -> str:
    return {"memory": "Memory", "vcpus": "vCPUs"}.get(end.resource, f"Space on {end.name}")


def lasts_for(end: ResourceEnd) -> str:
    if end.years is None:
        return "no limit"
    return "already exceeded" if end.is_short else format_years(end.years)


def format_years(years: float) -> str:
    """Format a number of years with one decimal place, capped at "over 20 years"."""
    if years < MIN_YEARS:
        return "less than 0.1 years"
    if years > MAX_YEARS:
        return "over 20 years"
    text = format_rounded(math.floor(years * 10) / 10)
    return "1 year" if text == "1" else f"{text} years"


def growth_answer(plan: Plan) -> str:
    """Return a sentence on how many years the cluster's capacity lasts as the VMs grow.

    Return "" if no growth forecast is available.
    """
    growth = runway(plan)
    if growth.percent is None or not growth.ends:
        return ""
    first = growth.ends[0]
    grows = f"At {format_rounded(growth.percent)}% annual growth,"
    if first.years is None:
        return "Capacity will not run out because no growth is expected."
    resource = RESOURCE_NAMES.get(first.resource, f"space on {first.name}")
    if first.is_short:
        return f"There is already a shortage of {resource}."
    down = plan.capacity.node_failures_to_tolerate
    fits = f"all VMs will fit with {pluralize(down, 'node')} down" if down else "all VMs will fit"
    caveat = ", based on the values entered so far" if growth.open_resources else ""
    return (
        f"{grows} {fits} for {format_years(first.years)}{caveat}. The first resource to run out "
        f"will be {resource}."
    )
