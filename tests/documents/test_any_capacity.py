"""Property tests that capacity calculations never raise an error for unusual plan values."""

from hypothesis import strategies as st

from planner.analysis.capacity.what_if import WhatIf, apply_what_if
from planner.documents.chapters import capacity, failures, growth, licences, memory
from planner.documents.chapters.capacity_comparison import compare_capacity
from tests.support.any_plan import BENT, INVENTED, for_any

SMALL = 40  # VMs; the placement has its own tests


def told(plan):
    """Run every capacity calculation that the Capacity page and the build plan display."""
    after = apply_what_if(
        plan, WhatIf(nodes=2, more_vms=1, vm_memory_gib=8, vm_vcpus=2, vm_disk_gib=9)
    )
    compare_capacity(plan, after, (12.5, 80))
    for each in (plan, after):
        memory.memory(each)
        licences.by_failures(each)
        licences.by_node(each)
        growth.growth_blocks(each)
        capacity.volume_table(each)
        capacity.array_table(each)
        capacity.processor_table(each)
        capacity.side_by_side(each)
        assert capacity.capacity_answer(each)
        list(capacity.undecided_fields(each))
    if sum(vm.count for vm in plan.vms) <= SMALL:
        assert failures.restart_blocks(plan)


@for_any(st.tuples(BENT), few=25, many=600)
def test_capacity_calculation_handles_realistic_plans_modified_with_unusual_values(drawn):
    told(*drawn)


@for_any(st.tuples(INVENTED), few=15, many=400)
def test_capacity_calculation_handles_any_generated_plan(drawn):
    told(*drawn)
