"""Tests that a failure's result gives the real reason why VMs do not run."""

from dataclasses import replace

import pytest

from planner.analysis.placement import place_after_failure
from planner.sizing import quick_start

PLAN = quick_start({"client": "Fabrikam", "nodes": 3, "storage": "iSCSI", "vms": "9 x 2/64/80"})


@pytest.mark.parametrize(("owners", "limit"), [((), "memory"), (("HV02", "HV03"), "owners")])
def test_possible_owners_are_blamed_only_if_the_vms_have_any(owners, limit):
    plan = replace(PLAN, vms=tuple(replace(vm, owners=owners) for vm in PLAN.vms))

    placement = place_after_failure(plan, plan.node_by_name, allowed=lambda _, node: node == "hv03")

    assert placement.not_placed
    assert placement.limiting == limit
