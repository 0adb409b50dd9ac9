"""The assessment leaves a change without a procedure for the user to select."""

from django.urls import reverse

from planner.engine.recommendation.procedures import NO_PROCEDURE
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import create_project
from tests.recommendation.running_clusters import with_two_faults
from tests.web.design.pages import Page, open_step


def test_change_without_a_procedure_is_cleared_but_can_be_planned(web, team, alice):
    row = create_project(team=team, plan=with_two_faults(), by=alice)

    page = open_step(web, row, "build-plan")
    (cleared,) = page.texts("//label[input[@name='change'][not(@checked)]]")
    data = {"version": row.version, "change": "dhcp-off"}
    planned = Page(web, web.post(reverse("plan-changes", args=[row.code]), data, follow=True))

    assert NO_PROCEDURE in cleared
    assert page.texts("//label[input[@value='ntfs'][@checked]]")
    assert not all(network.dhcp for network in snapshot(planned.row).networks)
