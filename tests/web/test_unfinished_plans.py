"""Every page opens for a plan that has VMs, but no nodes yet."""

import pytest
from django.urls import reverse

from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.options import add_option
from planner.services.plans.saving import create_plan
from planner.web.design.project.from_export import NewPlanForm
from tests.support.policy import ROUTES
from tests.support.projects import reloaded
from tests.support.waves import import_export
from tests.support.world import wanted
from tests.web.design.pages import STEPS

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]


@pytest.fixture
def row(web, team, alice):
    form = NewPlanForm({}, teams=alice.teams.all())
    form.cleaned_data = {"client": "Contoso"}
    row = create_plan(team=team, plan=form.plan(), by=alice)
    import_export(web, row, [f"App{number}" for number in range(30)])
    return row


def test_findings_open_before_the_nodes_are_chosen(web, row):
    assert web.get(reverse("plan-findings", args=[row.code])).status_code == 200


@pytest.mark.slow
def test_every_page_opens_before_the_nodes_are_chosen(web, row, alice):
    add_option(row=reloaded(row), by=alice)
    create_first_offer(row=reloaded(row), by=alice)
    routes = [
        name for name, route in ROUTES.items() if route.get and list(wanted(name)) == ["code"]
    ]
    urls = [reverse(name, args=[row.code]) for name in routes]
    urls += [reverse("plan-wizard", args=[row.code, step]) for step in STEPS]
    web.raise_request_exception = False

    failing = [url for url in urls if web.get(url).status_code >= 500]

    assert len(urls) > 50
    assert failing == []
