"""Benchmark of VM placement speed and quality: ``.venv/bin/python -m bench.placement [rounds]``.

The baseline is a *first-fit pass* in plain Python: for each of 64 nodes, its VMs are placed,
largest first, on the first other node that has capacity. The VMs come in 12 or 114 sizes.

CP-SAT is also measured if it can be imported. It is not a dependency of the project, so install it
separately with ``python3 -m venv DIR && DIR/bin/pip install ortools`` and run the benchmark with
``PYTHONPATH=DIR/lib/python3.11/site-packages``.
"""

from __future__ import annotations

import sys
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from importlib.util import find_spec
from random import Random
from statistics import median
from typing import Any

from bench.plans import plan_of
from planner.analysis.placement import place_all
from planner.analysis.placement.after_failure import initial_occupancy
from planner.analysis.placement.failure_scenarios import failure_scenarios
from planner.analysis.placement.feasibility import reason_against
from planner.analysis.placement.model import NO_LIMIT, NodeRoom, VmKind, node_rooms, vm_instances
from planner.analysis.placement.node_capacity import NodeCapacity
from planner.analysis.placement.packing import pack_vms
from planner.core.plan import Plan
from tests.support.placement_faults import placement_faults

ROUNDS = 10
NODES = 64
MIXES = 1000
FILL = 0.9
RESERVE_GIB = 100
MEMORY_GIB = (2, 4, 6, 8, 12, 16, 24, 32, 48, 64)
VCPUS = (1, 2, 4, 8, 12, 16)


def build_mixed_plan(vms: int, menu: int) -> Plan:
    """Return a plan with ``vms`` VMs that fill 90% of the memory of 64 identical nodes.

    ``menu`` is the number of random VM sizes (memory and vCPUs) to choose from.
    """
    random = Random(menu)  # noqa: S311 - sizes, no secrets
    sizes = [(random.choice(MEMORY_GIB), random.choice(VCPUS)) for _ in range(menu)]
    plan = plan_of(NODES, vms)
    chosen = [random.choice(sizes) for _ in plan.vms]
    room_gib = round(sum(memory for memory, _ in chosen) / NODES / FILL)
    return replace(
        plan,
        vms=tuple(
            replace(vm, memory_gib=memory, vcpus=vcpus, anti_affinity=None)
            for vm, (memory, vcpus) in zip(plan.vms, chosen, strict=True)
        ),
        nodes=tuple(replace(node, memory_gib=room_gib + RESERVE_GIB) for node in plan.nodes),
        capacity=replace(
            plan.capacity, host_reserve_gib=RESERVE_GIB - 1, vcpus_per_core_limit=None
        ),
    )


def measure_cpu_ms(work: Callable[[], Any]) -> float:
    """Return the CPU time of one call to ``work`` in milliseconds."""
    start = time.process_time()
    work()
    return (time.process_time() - start) * 1000


def first_fit(plan: Plan) -> Callable[[], None]:
    """Return the baseline function, which moves each node's VMs to other nodes by first fit."""
    everyone = vm_instances(plan)
    kinds = [[everyone[name].kind for name in names] for names in initial_occupancy(plan).on_node]
    sizes = [sorted([(k.memory, k.vcpus) for k in there], reverse=True) for there in kinds]
    board = initial_occupancy(plan).capacity

    def work() -> None:
        for lost, leaving in enumerate(sizes):
            memory, vcpus = board.memory[:], board.vcpus[:]
            memory[lost] = -1
            for need, cores in leaving:
                for node, left in enumerate(memory):
                    if left >= need and vcpus[node] >= cores:
                        memory[node] = left - need
                        vcpus[node] -= cores
                        break

    return work


def speed(rounds: int, menu: int) -> None:
    """Print the time to place 8,000 VMs and to simulate single and double node failures.

    Each time is also given as a multiple of the ``first_fit`` baseline. ``menu`` is the number of
    VM sizes.
    """
    plan = build_mixed_plan(8000, menu)
    assert not placement_faults(plan, place_all(plan))
    took: dict[str, list[float]] = {"placement": [], "single failures": [], "pairs": []}
    passes = []
    for _ in range(rounds):
        fresh = replace(plan)
        took["placement"].append(measure_cpu_ms(lambda plan=fresh: place_all(plan)))
        initial_occupancy(fresh)
        passes.append(measure_cpu_ms(first_fit(fresh)))
        took["single failures"].append(
            measure_cpu_ms(lambda plan=fresh: list(failure_scenarios(plan, 1)))
        )
        took["pairs"].append(measure_cpu_ms(lambda plan=fresh: list(failure_scenarios(plan, 2))))
    print(f"{NODES} nodes, 8,000 machines of {menu} kinds; first-fit pass {median(passes):.1f} ms")
    for name, times in took.items():
        ratio = median(each / one for each, one in zip(times, passes, strict=True))
        print(f"  {name:16}{median(times):8.1f} ms, {ratio:5.2f} passes")


def against_solver(rounds: int) -> None:
    """Print how much longer CP-SAT takes to place 2,000 VMs, using two different models."""
    if find_spec("ortools") is None:
        print("CP-SAT is not installed")
        return
    plan = build_mixed_plan(2000, 12)
    ours = median(measure_cpu_ms(lambda: place_all(replace(plan))) for _ in range(rounds))
    print(f"{NODES} nodes, 2,000 machines of 12 kinds: {ours:.1f} ms")
    identical = Counter(vm.kind for vm in vm_instances(plan).values())
    each_alone = [(vm.kind, 1) for vm in vm_instances(plan).values()]
    models = {
        "a choice for each machine": each_alone,
        "a number for each kind": [*identical.items()],
    }
    for name, demand in models.items():
        built, solved = _solve(demand, node_rooms(plan)[0].memory)
        total = built + solved
        print(f"  CP-SAT, {name}: {total:.0f} ms ({built:.0f} to build), {total / ours:.0f} times")


def _solve(demand: list[tuple[VmKind, int]], room: int) -> tuple[float, float]:
    """Place VMs with CP-SAT; return the wall-clock milliseconds to build and solve the model.

    ``demand`` holds (VM kind, count) pairs, and ``room`` is each node's memory in millionths of a
    GiB.
    """
    from ortools.sat.python import cp_model

    start = time.perf_counter()
    model = cp_model.CpModel()
    counts = [[model.new_int_var(0, maximum, "") for _ in range(NODES)] for _, maximum in demand]
    for row, (_, number) in zip(counts, demand, strict=True):
        model.add(sum(row) == number)
    needs = [kind.memory // 1_000_000 for kind, _ in demand]
    for node in range(NODES):
        column = [row[node] for row in counts]
        model.add(cp_model.LinearExpr.weighted_sum(column, needs) <= room // 1_000_000)
    built = time.perf_counter()
    solver = cp_model.CpSolver()
    status = solver.solve(model)
    assert status in (cp_model.OPTIMAL, cp_model.FEASIBLE), solver.status_name(status)
    return (built - start) * 1000, (time.perf_counter() - built) * 1000


def measure_packing_quality(mixes: int) -> None:
    """Print how often VM placement needs no more nodes than the theoretical minimum.

    ``mixes`` is the number of random sets of VMs to try.
    """
    random = Random(1)  # noqa: S311 - sizes, no secrets
    more: Counter[int] = Counter()
    start = time.process_time()
    for _ in range(mixes):
        memory = random.choice((256, 384, 512, 768, 1024))
        vcpus = random.choice((NO_LIMIT, memory // 4, memory // 3))
        room = NodeRoom(memory * 1_000_000, vcpus, 1024)
        menu = random.sample([(gib, cores) for gib in MEMORY_GIB for cores in VCPUS], 12)
        demand: Counter[VmKind] = Counter()
        for _ in range(random.randint(50, 400)):
            gib, cores = random.choice(menu)
            demand[VmKind(gib * 1_000_000, cores, -1, 0)] += 1
        lower_bound = next(n for n in range(1, 1000) if not reason_against(_empty(room, n), demand))
        used = lower_bound
        while pack_vms(_empty(room, used), demand, 5_000).contents is None:
            used += 1
        more[used - lower_bound] += 1
    each_ms = (time.process_time() - start) * 1000 / mixes
    share = more[0] / mixes
    print(f"{mixes} mixes: {share:.1%} on as few nodes as the bound, {each_ms:.0f} ms each")


def _empty(room: NodeRoom, nodes: int) -> NodeCapacity:
    return NodeCapacity([room] * nodes, up=(1 << nodes) - 1)


def main(rounds: int) -> None:
    """Run the speed, solver and packing quality benchmarks and print their results."""
    for menu in (12, 114):
        speed(rounds, menu)
    against_solver(rounds)
    measure_packing_quality(MIXES)


if __name__ == "__main__":
    main(int(sys.argv[1]) if len(sys.argv) > 1 else ROUNDS)
