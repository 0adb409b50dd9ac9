"""A step shows its question, its drawing and one way to more options."""

import pytest
from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.services.plans.saving import create_plan
from planner.web.parts.navigation import DETAILS
from tests.support.jobs import open_page, three_nic_plan
from tests.web.design.pages import browser_of, open_step, text_of

pytestmark = pytest.mark.django_db

SETTLED = {
    "client": "Fabrikam",
    "vms": "9 x 2/8/80",
    "growth": "5%",
    "domain_controllers": "outside",
}


@pytest.fixture
def web(alice):
    return browser_of(alice)


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({"client": "Fabrikam"}), by=alice)


@pytest.mark.parametrize("step", [*DETAILS, "build-plan"])
def test_links_to_the_details_are_among_the_more_options(web, row, step):
    page = open_page(web, "plan-wizard", row, step)

    (details,) = page.tree.xpath("//nav[@aria-label='Details']")
    summaries = details.xpath("ancestor::details[not(@open)]/summary")
    assert [text_of(each) for each in summaries] == ["More options"]
    assert details.xpath("a")


def test_nodes_has_one_control_for_their_number_and_no_partial_prices(web, row):
    page = open_step(web, row, "nodes")

    assert page.tree.xpath("//*[@id='div_id_nodes']//input[@name='nodes_other']")
    assert "USD" not in page.text
    assert "license" not in page.texts("//*[@id='div_id_nodes']")[0]
    assert len(page.apply(nodes_other=7).row.document.nodes) == 7


@pytest.mark.parametrize(
    ("plan", "route"),
    [
        (three_nic_plan(), "plan-findings"),
        (quick_start({"client": "Fabrikam"}), "plan-questions"),
        (quick_start(SETTLED), "plan-proposal-create"),
    ],
    ids=["a risk", "a due question", "nothing open"],
)
def test_last_step_leads_to_checks_only_while_something_is_open(team, alice, web, plan, route):
    row = create_plan(team=team, plan=plan, by=alice)

    page = open_page(web, "plan-wizard-result", row)

    (bar,) = page.tree.xpath("//*[@class='step-nav is-pinned']")
    _back, forward = bar.xpath("a[contains(@class, 'btn')]/@href | form/@action")
    assert forward == reverse(route, args=[row.code])
    assert not page.tree.xpath("//*[starts-with(@id, 'question-')]")
