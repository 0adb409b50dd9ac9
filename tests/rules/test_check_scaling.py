"""Tests that the time to check a plan grows linearly with its number of VMs.

No rule may compare VMs in pairs. The tests count executed lines of Python instead of seconds, so
that a busy computer does not affect them.
"""

import sys
from dataclasses import replace

import pytest

from planner.engine.rules import RULES, check
from tests.support.builders import example

pytestmark = pytest.mark.slow

FEW = 60
EXAMPLE_NAMES = ("iscsi-6node-2022", "s2d-4node-2022", "half-done-2019", "broken-everything")


@pytest.fixture(autouse=True)
def _without_searches(monkeypatch):
    """Disable the rules that search for VM placements.

    The search stops after a fixed number of steps, regardless of the number of VMs.
    """
    for rule_id in [each for each in RULES if each.startswith(("fitting.", "licensing."))]:
        monkeypatch.delitem(RULES, rule_id)


def grown(name, vms):
    """Return the example plan ``name`` with its VMs repeated up to ``vms`` uniquely named VMs."""
    plan = example(name)
    return replace(
        plan,
        vms=tuple(
            replace(plan.vms[index % len(plan.vms)], name=f"VM{index:04}", owners=(), depends_on=())
            for index in range(vms)
        ),
    )


def steps(plan):
    """Return how many lines of Python run when the plan is checked, counting each loop pass."""
    check(plan)  # values cached for the life of the process are not counted
    fresh = replace(plan)  # a copy has no cached indexes
    count = 0

    def trace(_frame, event, _argument):
        nonlocal count
        count += event == "line"
        return trace

    before = sys.gettrace()
    sys.settrace(trace)
    try:
        check(fresh)
    finally:
        sys.settrace(before)
    return count


@pytest.mark.parametrize("windows_server", ["2008r2", "2022"])
@pytest.mark.parametrize("name", EXAMPLE_NAMES)
def test_check_cost_grows_linearly_with_vm_count(name, windows_server):
    few, twice, four_times = (
        steps(replace(grown(name, number), windows_server=windows_server))
        for number in (FEW, 2 * FEW, 4 * FEW)
    )

    added, added_next = twice - few, four_times - twice
    assert added > FEW
    assert added_next <= 2.1 * added
