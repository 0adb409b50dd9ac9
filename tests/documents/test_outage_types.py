"""Tests that the analysis classifies an outage, and that the proposal follows it."""

from dataclasses import replace

import pytest

from planner.analysis.failures import failure_matrix, simulate_failure
from planner.analysis.failures.effects import Outage
from planner.documents.proposal.failures import outcome_of
from tests.documents.conftest import example

PLAN = example("article-3nic-iscsi")
UNSIZED = replace(PLAN, vms=tuple(replace(vm, memory_gib=None) for vm in PLAN.vms))


def fail(plan, kind, name=None):
    parts = (row.parts[0] for row in failure_matrix(plan).singles)
    part = next(each for each in parts if each.kind == kind and name in (None, each.last))
    return simulate_failure(plan, [part])


@pytest.mark.parametrize("plan", [PLAN, UNSIZED], ids=["sized", "unsized"])
def test_vms_stop_without_storage_but_keep_running_without_the_lan(plan):
    array, switch = fail(plan, "array"), fail(plan, "switch", "SW-LAN")

    assert (array.outage, outcome_of(array).stops_vms) == (Outage.NO_STORAGE, True)
    assert (switch.outage, outcome_of(switch).stops_vms) == (Outage.UNREACHABLE, False)
    assert fail(plan, "node").outage is None
