"""A share link shows prices and open questions only if somebody selected them under Content."""

from itertools import product

import pytest
from django.test import Client
from django.urls import reverse
from lxml import html

from planner.engine.designer.quick_start import quick_start
from planner.models import ShareLink
from planner.services.links.sharing import link_token
from planner.services.plans.saving import create_plan
from planner.services.releases import release_plan
from planner.web.links.forms import IS_PLAN_VERSION, IS_PROPOSAL_VERSION
from tests.support.released_proposals import release_offer
from tests.web.design.pages import visit

pytestmark = pytest.mark.everyday

SERVER_PRICE = "12,345.50"


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({"nodes": 2, "vms": "2 x 2/4/60"}), by=alice)


@pytest.fixture
def publish(row, alice):
    return lambda: release_offer({"A": row}, {"A": row.document}, alice)


def open_form(web, row, **query):
    page = web.get(reverse("plan-access", args=[row.code], query=query))
    return html.fromstring(page.text).get_element_by_id("new-link").find(".//form")


def submit(web, form, **values):
    return web.post(form.action, dict(form.form_values()) | {"label": "Contractor", **values})


def has_prices(link):
    page = Client().get(f"/s/{link_token(link)}/")
    assert page.status_code == 200
    return SERVER_PRICE in page.text or "EUR" in page.text


def test_no_other_content_shows_a_price_before_or_after_publishing(web, row, alice, publish):
    def try_every_choice():
        form = open_form(web, row)
        contents = set(form.inputs["shows"].value_options) - {"proposal"}
        for shows, shown in product(contents, form.inputs["shown"].value_options):
            submit(web, form, shows=shows, shown=shown)
        submit(web, form)
        assert not any(map(has_prices, ShareLink.objects.all()))

    release_plan(row=row, by=alice, status="construction")
    try_every_choice()
    publish()
    try_every_choice()

    assert ShareLink.objects.count() == 2 * (3 * 4 + 1)


@pytest.mark.parametrize(("choice", "is_priced"), [({}, True), ({"shows": "design"}, False)])
def test_send_page_preselects_the_proposal_until_other_content_is_chosen(
    web, row, publish, choice, is_priced
):
    publish()

    submit(web, open_form(web, row, shown="proposal"), **choice)

    assert has_prices(ShareLink.objects.get()) is is_priced
    page = visit(web, reverse("plan-access", args=[row.code]))
    (link,) = page.texts("//*[@id='links']//li[.//a='Contractor']")
    assert ("with prices" in link) is is_priced


@pytest.mark.parametrize(
    ("shows", "shown"), [("design", "proposal"), ("all", "proposal-1"), ("proposal", "1")]
)
def test_version_of_other_content_gets_a_message(web, row, publish, shows, shown):
    publish()

    form = submit(web, open_form(web, row), shows=shows, shown=shown).context["link_form"]

    assert form.errors["shown"] == [IS_PLAN_VERSION if shows == "proposal" else IS_PROPOSAL_VERSION]
    assert form["label"].value() == "Contractor"
    assert not ShareLink.objects.exists()


def test_overview_has_the_table_of_open_questions_only_with_the_findings(web, row):
    def share(shows):
        submit(web, open_form(web, row), shows=shows)
        return visit(Client(), f"/s/{link_token(ShareLink.objects.get(shows=shows))}/")

    own_page = visit(web, reverse("plan-questions", args=[row.code]))
    questions = own_page.texts("//*[@id='open-questions']//li//p[1]")
    rows = "//*[@aria-label='Open questions']//tbody/tr"

    page = share("all")

    assert "10 open questions" in page.texts("//h3")
    numbered = [f"{number}. {text}" for number, text in enumerate(questions, 1)]
    assert page.texts(f"{rows}/th") == numbered
    assert page.texts(f"{rows}/td[1]") == own_page.texts("//*[@id='open-questions']//li//p[2]")
    assert page.texts(f"{rows}/td[2]") == ["Proposal"] * 2 + ["Order"] * 4 + ["Build"] * 4
    assert share("design").texts(rows) == []
