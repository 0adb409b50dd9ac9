"""Benchmark of the failure matrix: ``.venv/bin/python -m bench.survival [--rounds N]``.

The VMs are placed before timing starts, because every page of a plan needs the placement anyway.
The matrix is cached on the plan, so each round uses a fresh copy.
"""

from __future__ import annotations

import argparse
import statistics
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

from bench.plans import plan_of
from planner import plan_json
from planner.analysis.failures import components_of, failure_matrix, simulate_failure
from planner.analysis.placement import place_all
from planner.core.plan import Plan

EXAMPLES = Path(__file__).resolve().parent.parent / "planner" / "examples"


def build_resilient_plan(nodes: int, vms: int) -> Plan:
    """Return a plan that has capacity for all VMs even with one node down."""
    plan = plan_of(nodes, vms)
    needed_gib = sum((vm.memory_gib or 0) * vm.count for vm in plan.vms)
    memory_gib = round(needed_gib / max(1, nodes - 2) * 1.15) + 64
    return replace(
        plan,
        nodes=tuple(replace(node, memory_gib=memory_gib) for node in plan.nodes),
        capacity=replace(plan.capacity, vcpus_per_core_limit=None),
    )


def milliseconds(plan: Plan, answer: Callable[[Plan], object], rounds: int) -> float:
    """Return the median CPU milliseconds that the analysis function ``answer`` takes.

    Each round passes it a fresh copy of the plan whose VMs are already placed.
    """
    taken = []
    for _ in range(rounds):
        fresh = replace(plan)
        place_all(fresh)
        start = time.process_time()
        answer(fresh)
        taken.append(1000 * (time.process_time() - start))
    return statistics.median(taken)


def main() -> None:
    """Print the time for the full failure matrix and for one node failure in each plan."""
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--rounds", type=int, default=7)
    rounds = options.parse_args().rounds
    example = plan_json.loads((EXAMPLES / "fc-8node-2025.json").read_bytes())
    plans = {
        "example with 8 nodes": example,
        "16/200": build_resilient_plan(16, 200),
        "64/8,000": build_resilient_plan(64, 8000),
    }
    for name, plan in plans.items():
        found = failure_matrix(plan)
        matrix_ms = milliseconds(plan, failure_matrix, rounds)
        single = milliseconds(
            plan, lambda fresh: simulate_failure(fresh, components_of(fresh)[:1]), rounds
        )
        rows = f"{len(found.singles)} + {len(found.pairs)} rows"
        print(f"{name}: matrix {matrix_ms:.0f} ms ({rows}), one node lost {single:.1f} ms")


if __name__ == "__main__":
    main()
