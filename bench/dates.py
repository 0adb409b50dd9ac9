"""Benchmark of dating 1,000 tasks: ``.venv/bin/python -m bench.dates``.

The tasks are those of a migration with one VM in each wave, closed dates and public holidays. Each
figure is taken in a new process, so it includes loading the holidays. The exit code is 1 if one
misses its goal, or if tasks without a region load that package, which would slow down commands.
"""

import sys
import time
import tracemalloc
from dataclasses import replace
from datetime import date
from multiprocessing import get_context

import clusterwright
from planner.change_plan import ProjectDates, change_plan
from planner.change_plan.windows import dated
from planner.schema import ClosedDates, FixedWave, MaintenanceWindow, OwnWork

TASKS, MAX_SECONDS, MAX_MIB = 1_000, 0.2, 20
DATES = ProjectDates(date(2027, 3, 1), delivery=date(2027, 4, 16))
SATURDAYS = MaintenanceWindow(days=("saturday",), starts="20:00", hours=8, first_day="2027-05-01")
CLOSED = tuple(
    ClosedDates(name=f"Summer {year}", first_day=f"{year}-08-01", last_day=f"{year}-08-21")
    for year in range(2027, 2047)
)
CASES = {
    "With a window and an offer": (SATURDAYS, DATES),
    "With a window alone": (SATURDAYS, None),
    "With an offer alone": (None, DATES),
}


def measure(case: str, unit: str) -> float:
    """Return the processor time in seconds, or the peak of new memory in MiB."""
    window, dates = CASES[case]
    answers = {"scenario": "vmware_migration", "vms": f"App: {TASKS} x 1/2/40"}
    waves = tuple(
        FixedWave(name=f"wave-{number}", vms=(f"App-{number}",)) for number in range(1, TASKS + 1)
    )
    plan = replace(clusterwright.quick_start(answers), work=OwnWork(waves=waves))
    change = change_plan(plan)
    if "holidays" in sys.modules:
        raise RuntimeError("The holidays were loaded for a plan without a region.")
    plan = replace(plan, work=OwnWork(waves=waves, window=window, closed=CLOSED, holidays="DE-BY"))

    if unit == "MiB":
        tracemalloc.start()
    start = time.process_time()
    change = dated(change, plan, dates)
    seconds = time.process_time() - start
    if len(change.tasks) < TASKS or change.ends_on is None:
        raise RuntimeError(f"Fewer than {TASKS:,} tasks were dated.")
    return tracemalloc.get_traced_memory()[1] / 2**20 if unit == "MiB" else seconds


def main() -> bool:
    meets_goals = True
    with get_context("spawn").Pool(1, maxtasksperchild=1) as pool:
        for case in CASES:
            seconds, mib = (pool.apply(measure, (case, unit)) for unit in ("s", "MiB"))
            print(f"{case}: {seconds:.3f} s, {mib:.1f} MiB (goal: {MAX_SECONDS} s, {MAX_MIB} MiB)")
            meets_goals &= seconds <= MAX_SECONDS and mib <= MAX_MIB
    return meets_goals


if __name__ == "__main__":
    sys.exit(not main())
