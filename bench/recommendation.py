"""Benchmark of the recommended changes: ``.venv/bin/python -m bench.recommendation [designs]``.

It measures the CPU time for two clusters that lack a switch, a card, memory and a witness, and
whose VMs all differ. It then counts how many generated production designs end without a fault. The
seeds are not those of the tests. The exit code is 1 if a goal is missed.
"""

import sys
import time
from collections import Counter
from dataclasses import replace
from statistics import median

from planner.engine.core.plan import Plan
from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend
from tests.recommendation.designs import faults
from tests.support.clusters import any_cluster

ROUNDS = 5
SIZES = ((4, 200, 256, 1.0), (16, 2000, 512, 5.0))  # nodes, VMs, GiB per node, limit in seconds
FIRST_SEED, DESIGNS, GOAL = 10_000, 200, 0.9


def weak_cluster(nodes: int, vms: int, memory_gib: int) -> Plan:
    return quick_start(
        {
            "nodes": nodes,
            "server": f"2 x 48 cores, {memory_gib} GB",
            "vms": "; ".join(
                f"VM{n}: 1 x {1 + n % 2}/{2 + n % 5}/{40 + n % 97}" for n in range(vms)
            ),
            "cards": {"Onboard": "4 x 1", "Slot 1": "2 x 10"},
            "switches": 1,
            "witness": "none",
        }
    )


def is_fast(nodes: int, vms: int, memory_gib: int, limit_s: float) -> bool:
    plan, times = weak_cluster(nodes, vms, memory_gib), []
    for _ in range(ROUNDS):
        start = time.process_time()
        found = recommend(replace(plan))  # a copy without cached results
        times.append(time.process_time() - start)
    print(
        f"{nodes} nodes, {len(plan.vms)} VMs: median {median(times):.2f} s, "
        f"slowest {max(times):.2f} s, "
        f"{len(found.changes)} changes, {len(found.remaining)} problems left"
    )
    return median(times) <= limit_s


def faulty_rules(plan: Plan) -> set[str]:
    """Return the rules with a risk or worse, apart from the age of the chosen Windows Server."""
    return {rule for rule, _, _ in faults(plan) if not rule.startswith("lifecycle.")}


def resolves_enough(count: int) -> bool:
    plans = map(any_cluster, range(FIRST_SEED, FIRST_SEED + count))
    left = [faulty_rules(recommend(each).plan) for each in plans if faulty_rules(each)]
    print(f"{left.count(set())} of {len(left)} faulty designs end without a fault.")
    for rule, number in Counter(rule for each in left for rule in each).most_common():
        print(f"{number:5} {rule}")
    return left.count(set()) >= GOAL * len(left)


if __name__ == "__main__":
    results = [
        *(is_fast(*each) for each in SIZES),
        resolves_enough(int(sys.argv[1]) if sys.argv[1:] else DESIGNS),
    ]
    sys.exit(not all(results))
