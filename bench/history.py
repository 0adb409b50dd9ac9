"""Benchmark of comparing two revisions: ``.venv/bin/python -m bench.history``.

Reports CPU time and the number of queries. The plan caches are cleared first, so each time includes
reading, checking and comparing both revisions and producing the text of the differences.
"""

from __future__ import annotations

import statistics
import time
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from bench.memory import in_memory
from bench.plans import plan_of
from planner.core.plan import Plan

SIZES = ((2, 10), (16, 200), (64, 1000), (64, 2000), (64, 4000), (64, 8000))
ROUNDS = 5


def change_few_values(plan: Plan) -> Plan:
    """Return the plan with one VLAN changed and more memory in each node."""
    first, *rest = plan.networks
    nodes = tuple(replace(node, memory_gib=2048) for node in plan.nodes)
    return replace(plan, networks=(replace(first, vlan=7), *rest), nodes=nodes)


def change_every_vm(plan: Plan) -> Plan:
    """Return the plan with a unique memory size for every VM and every third VM renamed."""
    vms = tuple(
        replace(vm, memory_gib=1 + index / 8, name=f"{vm.name}-NEW" if index % 3 == 0 else vm.name)
        for index, vm in enumerate(plan.vms)
    )
    return replace(plan, vms=vms)


def replace_all_vms(plan: Plan) -> Plan:
    """Return the plan with its VMs replaced by VMs with different names and vCPU counts."""
    return replace(plan, vms=tuple(replace(vm, name=f"N{vm.name}", vcpus=3) for vm in plan.vms[1:]))


CHANGES: dict[str, Callable[[Plan], Plan]] = {
    "few values": change_few_values,
    "every machine": change_every_vm,
    "other machines": replace_all_vms,
}


def main() -> None:
    """Print the comparison time for each plan size and type of change."""
    team, user = in_memory()
    from planner.services.plans.saving import create_plan, save_plan

    for nodes, vms in SIZES:
        plan = plan_of(nodes, vms)
        for name, change in CHANGES.items():
            row = create_plan(team=team, plan=plan, by=user)
            row = save_plan(row=row, plan=change(plan), version=1, by=user)
            print(f"{nodes:3} nodes {vms:5} VMs, {name:14} {_measure_comparison(row)}", flush=True)


def _measure_comparison(row: Any) -> str:
    from django.db import connection
    from django.test.utils import CaptureQueriesContext

    from planner.models.rule_reports import report_on
    from planner.services.plans import stored_plan
    from planner.services.plans.comparison import compare_revisions

    took: list[float] = []
    for _ in range(ROUNDS):
        stored_plan.plan_of.cache_clear()
        report_on.cache_clear()
        with CaptureQueriesContext(connection) as queries:
            start = time.process_time()
            found = compare_revisions(row, 1, 2)
            texts = [(each.what, each.where, each.before, each.after) for each in found.lines]
            took.append((time.process_time() - start) * 1000)
    return f"{statistics.median(took):6.0f} ms in {len(queries)} queries, {len(texts):5} lines"


if __name__ == "__main__":
    main()
