"""Which VMs stay down when the remaining nodes cannot run them all."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.placement import place_all
from tests.support.running import running_cluster


def lose_sql_node(sql, app, test):
    """Fail the node of SQL-1 in a cluster whose three kinds of VM have these priorities."""
    plan = running_cluster(
        servers=["Intel, 2 x 24 cores, 256 GB"] * 3,
        vms="SQL: 2 x 8/96/100, APP: 8 x 4/16/100, TEST: 22 x 2/8/100",
    )
    pairs = zip(plan.vms, (sql, app, test), strict=True)
    plan = replace(plan, vms=tuple(replace(vm, priority=priority) for vm, priority in pairs))
    return simulate_failure(plan, [Component("node", (place_all(plan).hosts["SQL-1"],))])


@pytest.mark.parametrize(
    ("priorities", "stopped"),
    [
        (("high", "high", "medium"), "TEST"),
        (("high", "medium", "low"), "TEST"),
        (("high", "low", "medium"), "APP"),
    ],
)
def test_large_vm_preempts_many_vms_of_the_lowest_priority(priorities, stopped):
    failure = lose_sql_node(*priorities)

    assert {name.partition("-")[0] for name in failure.stopped} == {stopped}


def test_choice_among_vms_of_one_priority_is_called_an_example():
    assert "Some VMs, for example SQL-1, cannot" in lose_sql_node("medium", "medium", "medium").why
    assert ". SQL-1 cannot run" in lose_sql_node("low", "medium", "medium").why
