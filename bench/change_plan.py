"""Benchmark of a change plan's tasks: ``.venv/bin/python -m bench.change_plan``.

It measures the CPU time, including the check for blockers, for five changes to each of two
clusters whose VMs all differ. The exit code is 1 if a goal is missed.
"""

import resource
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from statistics import median

from bench.recommendation import weak_cluster
from planner.engine.change_plan import change_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import start_change, with_baseline
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.change_request import ChangeRequest, apply_request
from planner.engine.designer.changes.planned_changes import replace_servers
from planner.engine.recommendation import recommend

ROUNDS = 3
SIZES = ((4, 200, 256, 0.3), (16, 2000, 512, 3.0))  # nodes, VMs, GiB per node, limit in seconds
MAX_MIB = 300


def changes(today: Plan) -> Iterator[tuple[str, Plan]]:
    yield "recommended changes", recommend(today).plan
    yield "new servers", replace_servers(today)
    # Every drain then stops VMs, so the search for a better order runs to its limit.
    nodes = tuple(replace(node, memory_gib=(node.memory_gib or 0) + 1) for node in today.nodes)
    yield "too little memory", replace(start_change(today), nodes=nodes)
    replacement = ChangeRequest(frozenset({"servers", "array"}))
    for version in ("2016", "2012r2"):  # The VMs of 2012 R2 stop, which takes many more waves.
        old = change_answers(today, answers_of(today).given(windows_server=version))
        yield f"new cluster beside {version}", apply_request(old, replacement)


def is_fast(name: str, today: Plan, plan: Plan, limit_s: float) -> bool:
    times = []
    for _ in range(ROUNDS):
        uncached = with_baseline(plan, replace(plan.baseline or today))
        start = time.process_time()
        task_count = len(change_plan(uncached).tasks)
        times.append(time.process_time() - start)
    print(
        f"{len(today.nodes)} nodes, {len(today.vms)} VMs, {name}: {task_count} tasks, "
        f"median {median(times):.2f} s, slowest {max(times):.2f} s (goal: {limit_s} s)"
    )
    return task_count > 0 and median(times) <= limit_s


def main() -> bool:
    results = []
    for nodes, vms, memory_gib, limit_s in SIZES:
        today = replace(weak_cluster(nodes, vms, memory_gib), scenario="existing_cluster")
        results += [is_fast(name, today, plan, limit_s) for name, plan in changes(today)]
    peak_mib = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024
    print(f"Peak memory: {peak_mib:.0f} MiB (goal: {MAX_MIB} MiB)")
    return all(results) and peak_mib <= MAX_MIB


if __name__ == "__main__":
    sys.exit(not main())
