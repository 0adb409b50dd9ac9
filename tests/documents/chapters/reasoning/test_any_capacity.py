"""Property tests that capacity calculations never raise an error for unusual plan values."""

import pytest
from hypothesis import strategies as st

from planner.engine.documents.chapters.reasoning import capacity, failures, growth, licenses, memory
from planner.engine.rules import check
from planner.web.checks.capacity_answer import capacity_answer
from tests.support.any_plan import BENT, INVENTED, for_any

pytestmark = pytest.mark.slow

SMALL = 40  # VMs; the placement has its own tests


def told(plan):
    """Run every capacity calculation that the Capacity page and the build plan display."""
    memory.memory(plan)
    licenses.by_failures(plan)
    licenses.by_node(plan)
    growth.growth_blocks(plan)
    capacity.volume_table(plan)
    capacity.array_table(plan)
    capacity.processor_table(plan)
    capacity.side_by_side(plan)
    list(capacity.undecided_fields(plan))
    for meter in capacity_answer(check(plan)).meters:
        assert not meter.is_known or all((*meter.shares, *meter.widths, *meter.amounts))
    if sum(vm.count for vm in plan.vms) <= SMALL:
        assert failures.restart_blocks(plan)


@for_any(st.tuples(BENT), few=25, many=600)
def test_capacity_calculation_handles_realistic_plans_modified_with_unusual_values(drawn):
    told(*drawn)


@for_any(st.tuples(INVENTED), few=15, many=400, sample=10)
def test_capacity_calculation_handles_any_generated_plan(drawn):
    told(*drawn)
