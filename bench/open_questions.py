"""Benchmark of the list of open questions: ``.venv/bin/python -m bench.open_questions``.

It measures the CPU time and the peak allocated memory that the list adds after the rules, for
4 nodes and 200 VMs. The exit code is 1 if a limit is exceeded.
"""

import gc
import sys
import time
import tracemalloc
from collections.abc import Iterator
from statistics import median

from bench.wizard import THREE_SIZES, imported
from planner import plan_json
from planner.core.plan import Plan
from planner.designer.answering import answers_of, change_answers, derive
from planner.designer.change_request import ChangeRequest
from planner.designer.questions.answers import default_answers
from planner.documents.open_questions import open_questions
from planner.recommendation import recommend
from planner.recommendation.requested_change import plan_request
from planner.rules import Report, check

ROUNDS = 15
MAX_MS, MAX_MIB = 70, 5


def plans() -> Iterator[tuple[str, Plan]]:
    for name, vms in (("three VM sizes", THREE_SIZES), ("200 VM sizes", imported(200))):
        plan = derive(default_answers(vms=vms, nodes=4))
        yield f"New cluster, {name}", plan
        answers = answers_of(plan).given(scenario="existing_cluster", switches=2)
        today = change_answers(plan, answers)
        change = plan_request(today, ChangeRequest(add_nodes=1), recommend, [], [])
        yield f"Added node, {name}", change.plan


def fresh_report(stored: str) -> Report:
    """Load the plan again, because results are cached on the plan object."""
    report = check(plan_json.loads(stored))
    gc.collect()
    return report


def cpu_ms(report: Report) -> float:
    start = time.process_time()
    open_questions(report)
    return 1000 * (time.process_time() - start)


def peak_mib(report: Report) -> float:
    tracemalloc.start()
    open_questions(report)
    _, peak = tracemalloc.get_traced_memory()
    tracemalloc.stop()
    return peak / 2**20


def main() -> bool:
    print(f"Limits: {MAX_MS} ms and {MAX_MIB} MiB")
    is_within = True
    for name, plan in plans():
        stored = plan_json.dumps(plan)
        count = len(open_questions(fresh_report(stored)))  # also loads the modules and tables
        ms = median(cpu_ms(fresh_report(stored)) for _ in range(ROUNDS))
        mib = peak_mib(fresh_report(stored))
        print(f"{name}: {count} questions, {ms:.0f} ms, {mib:.1f} MiB")
        is_within &= ms <= MAX_MS and mib <= MAX_MIB
    return is_within


if __name__ == "__main__":
    sys.exit(not main())
