"""A page offers only what belongs to the plan's job."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.saving import create_plan
from planner.sizing import quick_start
from tests.support.builders import example

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("scenario", ["new_cluster", "hyper_v_migration", "vmware_migration"])
def test_only_a_vmware_migration_is_compared_with_a_renewal(web, team, alice, scenario):
    row = create_plan(team=team, plan=replace(quick_start({}), scenario=scenario), by=alice)
    create_first_offer(row=row, by=alice)

    for route in ("plan-proposal", "plan-servers-choice"):
        page = web.get(reverse(route, args=[row.code]), follow=True).text
        assert ("Compare with VMware renewal" in page) == (scenario == "vmware_migration")


@pytest.mark.parametrize("scenario", ["new_cluster", "existing_cluster"])
def test_running_cluster_has_no_build_progress_or_waves(web, team, alice, scenario):
    row = create_plan(team=team, plan=replace(quick_start({}), scenario=scenario), by=alice)

    page = web.get(reverse("plan-documents", args=[row.code])).text

    for title in ("Build progress", "Migration waves"):
        assert (title in page) == (scenario == "new_cluster")


def test_plan_list_names_the_proposal_stage_only_with_a_proposal(web, team, alice):
    plan = example("iscsi-2node-2025")
    nodes = tuple(replace(node, update_level=None) for node in plan.nodes)
    row = create_plan(team=team, plan=replace(plan, nodes=nodes), by=alice)

    before = web.get("/", follow=True).text
    create_first_offer(row=row, by=alice)

    assert "Proposal stage" not in before
    assert "Proposal stage" in web.get("/", follow=True).text
