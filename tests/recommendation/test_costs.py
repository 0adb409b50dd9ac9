"""The advice is the cheapest whole solution."""

import heapq
import random
from dataclasses import replace
from itertools import product

import pytest

from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.assumptions import assume
from planner.engine.designer.node_copies import with_node_count
from planner.engine.designer.quick_start import quick_start
from planner.engine.recommendation import recommend, solutions
from planner.engine.recommendation.costs import COSTS, cost
from planner.engine.sizing.node_size import CORES_PER_SOCKET, MEMORY_GIB
from tests.recommendation.designs import ENTERED, client_cluster, faults
from tests.support.generated import count_cases
from tests.support.running import running_cluster


def overloaded_cluster(seed):
    rng = random.Random(seed)  # noqa: S311
    nodes, cores, memory_gib = rng.randint(2, 4), rng.choice((8, 12, 16)), rng.choice((128, 256))
    vcpus, vm_gib = rng.choice((2, 4, 8)), rng.choice((6, 16, 48))
    fitting_vms = (nodes - 1) * min(8 * cores / vcpus, memory_gib / vm_gib)
    answers = {
        "nodes": nodes,
        "server": f"Intel, 2 x {cores} cores, {memory_gib} GB",
        "vms": f"{1 + int(fitting_vms * rng.uniform(0.9, 1.8))} x {vcpus}/{vm_gib}/40",
    }
    return quick_start(answers | ENTERED | ({"scenario": "existing_cluster"} if seed % 2 else {}))


def enlargements_by_cost(plan):
    """Return all clusters of equal nodes with standard sizes and up to six more nodes.

    The cheapest comes first. Another node always costs more, so a cluster is priced only after the
    one with a node fewer was rejected.
    """
    node = plan.nodes[0]
    fewest_cores = node.processor.cores_per_socket
    most_cores = 2 * fewest_cores if plan.is_existing else CORES_PER_SOCKET[-1]
    grown = [with_node_count(plan, len(plan.nodes) + added, ()) for added in range(7)]

    def of_size(cores, memory_gib):
        for cluster in grown:
            sized = with_value(cluster, "nodes/*/memory_gib", memory_gib)
            yield with_value(sized, "nodes/*/processor/cores_per_socket", cores)

    series = [
        of_size(cores, memory_gib)
        for cores, memory_gib in product(CORES_PER_SOCKET, MEMORY_GIB)
        if fewest_cores <= cores <= most_cores and node.memory_gib <= memory_gib <= 1536
    ]
    return heapq.merge(*series, key=cost)


def lacks_capacity(plan):
    return any(
        rule.startswith(("capacity.", "processors.", "fitting.")) for rule, *_ in faults(plan)
    )


@pytest.mark.parametrize("seed", range(count_cases(16, sample=6)))
def test_advice_costs_little_more_than_the_best_of_an_exhaustive_search(seed):
    plan = overloaded_cluster(seed)
    start = start_change(plan) if plan.is_existing else plan
    best = next(other for other in enlargements_by_cost(start) if not lacks_capacity(other))

    advised = recommend(plan).plan

    assert lacks_capacity(plan)
    assert not lacks_capacity(advised)
    extra = cost(best) - cost(start)
    assert cost(advised) - cost(start) <= extra + 0.15 * abs(extra)


def test_larger_processors_cost_their_licenses_too():
    change = start_change(replace(running_cluster(), edition="datacenter"))

    upgraded = with_value(change, "nodes/*/processor/cores_per_socket", 24)

    processor = COSTS["processor"] + 24 * COSTS["core"] + COSTS["retrofit"]
    assert (cost(change), cost(upgraded)) == (
        0,
        4 * processor + 32 * COSTS["Datacenter core license"],
    )


def test_one_node_replaces_two_upgrades():
    answers = {"scenario": "existing_cluster", "nodes": 6, "server": "AMD, 1 x 16 cores, 256 GB"}
    answers |= {"storage": "S2D, 12 x 1.92 TB NVMe"}

    plan = quick_start(answers | ENTERED | {"vms": "58 x 2/16/100"})
    with_full_pool = with_value(plan, "storage/volumes/*/size_gib", 7500)

    assert [change.key for change in recommend(plan).changes] == ["memory"]
    assert [change.key for change in recommend(with_full_pool).changes] == ["nodes"]


def test_less_downtime_breaks_a_tie(monkeypatch):
    answers = {
        "nodes": 3,
        "server": "AMD, 1 x 16 cores, 128 GB",
        "vms": "30 x 1/8/40",
        "growth": "0%",
    }
    plan = quick_start(answers | {"scenario": "existing_cluster"})
    assert [change.key for change in recommend(plan).changes] == ["memory"]

    monkeypatch.setattr(solutions, "TIE", 10)

    assert [change.key for change in recommend(plan).changes] == ["nodes"]


@pytest.mark.parametrize(("small_vms", "edition"), [(4, "standard"), (20, "datacenter")])
def test_change_buys_its_licenses_in_the_cheaper_edition(small_vms, edition):
    vms = f"2 x 8/384/200; {small_vms} x 1/8/100"
    plan = client_cluster(scenario=None, nodes=4, windows_server="2025 standard", vms=vms)
    plan = assume(plan, {"edition": ["edition"]})

    advice = recommend(plan)

    (change,) = advice.changes
    (packs,) = [line for line in change.purchases if "license" in line.item]
    assert advice.plan.edition == edition
    assert edition in packs.item.lower()
    assert ("Use Datacenter" in " ".join(change.actions)) == (edition == "datacenter")


def test_change_that_needs_no_licenses_keeps_the_edition():
    plan = client_cluster(
        scenario=None, windows_server="2025 standard", vms="50 x 1/4/40", switches=1
    )

    advice = recommend(plan)

    assert (len(advice.changes), advice.plan.edition) == (1, "standard")


def test_entered_edition_stays_and_the_cheaper_one_is_pointed_out():
    vms = "2 x 8/384/200; 20 x 1/8/100"

    advice = recommend(
        client_cluster(nodes=4, windows_server="2025 standard", vms=vms, scenario=None)
    )

    assert advice.plan.edition == "standard"
    assert advice.considerations[0].title == "Datacenter edition would cost less"


def test_replacement_says_when_its_licenses_can_be_saved():
    (change,) = recommend(client_cluster(certification="server not certified")).changes

    assert "reassign them" in change.purchase_notes[0]
