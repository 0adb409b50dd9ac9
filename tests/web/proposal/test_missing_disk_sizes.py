"""Tests that storage is not offered without a warning while disk sizes are missing."""

import pytest
from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.engine.designer.quick_start import quick_start
from planner.services.offers.options import options_of
from planner.services.offers.storing import create_offer
from planner.services.plans.saving import create_plan
from tests.support.offers import offer_for


@pytest.mark.parametrize("has_disks", [True, False])
def test_send_page_warns_only_while_disk_sizes_are_missing(web, team, alice, has_disks):
    plan = quick_start({"vms": "App: 3 x 2/8/100"})
    if not has_disks:
        plan = with_value(plan, "vms/*/disks", ())
    row = create_plan(team=team, plan=plan, by=alice)
    create_offer(row=row, offer=offer_for({"A": plan}, options=options_of(row)), by=alice)

    page = web.get(reverse("plan-proposal-send", args=[row.code]))

    warnings = [point.text for point in page.context["mismatches"] if "3 VMs" in point.text]
    assert len(warnings) == (0 if has_disks else 1)
