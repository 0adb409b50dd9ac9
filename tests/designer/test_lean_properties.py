"""For any workload and growth, the suggested servers are large enough, but not absurdly large."""

import pytest

from planner.engine.analysis.placement import place_after_failure
from planner.engine.rules import check
from planner.engine.rules.report import GRAVE
from tests.support.clusters import seeded
from tests.support.generated import EXHAUSTIVE
from tests.support.lean_jobs import designed

pytestmark = pytest.mark.slow


def any_answers(random, growth):
    scale = random.choice((1, 2, 5, 10))
    rows = (
        f"{random.randint(3, 8 * scale)} x 2/{random.choice((2, 4, 8))}/100",
        f"{random.randint(1, 3 * scale)} x 4/{random.choice((8, 16, 24))}/200",
        f"{random.randint(1, scale)} x {random.choice((8, 12, 16))}/{random.choice((32, 64))}/500",
    )
    storage = random.choice(("iSCSI", "FC", "S2D"))
    return {"vms": "; ".join(rows), "growth": f"{growth}%", "storage": storage}


def sizes(plan):
    return [(node.processor.cores, node.memory_gib) for node in plan.nodes]


@pytest.mark.parametrize("growth", range(0, 31, 1 if EXHAUSTIVE else 3))
def test_suggestion_holds_all_vms_after_a_failure_without_absurd_memory(growth):
    plan = designed(any_answers(seeded(growth), growth))
    ((cores, memory_gib),) = set(sizes(plan))
    survivors = set(list(plan.node_by_name)[1:])
    factor = round((1 + growth / 100) ** 3, 2)
    needed_gib = factor * sum(vm.count * vm.memory_gib for vm in plan.vms) / len(survivors)
    needed_vcpus = factor * sum(vm.count * vm.vcpus for vm in plan.vms) / len(survivors)
    largest_gib = factor * max(vm.memory_gib for vm in plan.vms)

    assert len(place_after_failure(plan, survivors).hosts) == sum(vm.count for vm in plan.vms)
    assert needed_vcpus <= 4 * cores
    assert needed_gib <= 0.9 * memory_gib
    # Whole VMs, the host's reserve and the step to the next size explain no more than this.
    assert memory_gib <= 1.7 * (needed_gib + largest_gib)


@pytest.mark.parametrize("growth", [0, 10, 30])
@pytest.mark.parametrize("size", ["8/4000/100", "300/64/100"])
def test_vm_that_no_server_holds_gets_a_finding_and_no_hardware(size, growth):
    answers = any_answers(seeded(f"{size} {growth}"), growth)
    plan = designed(answers, vms=f"{answers['vms']}; Giant: 1 x {size}")

    assert sizes(plan) == sizes(designed(answers))
    findings = [finding for finding in check(plan).findings if finding.level in GRAVE]
    assert any("Giant" in finding.subject + finding.message for finding in findings)


@pytest.mark.parametrize(("memory_gib", "growth"), [(3000, 10), (2000, 30)])
def test_vm_that_outgrows_every_server_does_not_multiply_the_largest_one(memory_gib, growth):
    plan = designed({"vms": f"Giant: 1 x 8/{memory_gib}/100; 4 x 2/8/100", "growth": growth})

    assert len(plan.nodes) <= 3  # Two of the largest servers have enough memory after growth.
