"""Tests for the header, the option switcher and the notice on an option that was not chosen."""

import re
from dataclasses import replace

import pytest
from django.db.models import QuerySet
from django.urls import reverse
from lxml import html

from planner.engine.offers import offer_json
from planner.models import Guest, Plan as PlanRow, Role
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan
from tests.support.pages import markup
from tests.support.projects import a_bare_project, accept, plans_of, release

pytestmark = pytest.mark.django_db

MENU = '<ul class="option-menu".*?</ul>'


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


@pytest.fixture
def options(team, alice):
    return a_bare_project(team, alice)


@pytest.fixture
def decided(options, alice):
    """Return the options of a project in which the client accepted B."""
    accept(release(options["A"], alice), alice, "B")
    return plans_of(options["A"])


def url(route, row, *args):
    return reverse(route, args=[row.code, *args])


def part(page, pattern):
    found = re.search(pattern, page, re.DOTALL)
    return found[0] if found else ""


def switcher(page):
    """Return the text of each link in the switcher by its URL."""
    links = re.findall(r'<a href="(.*?)".*?>(.*?)</a>', part(page, MENU), re.S)
    return {href: " ".join(re.sub("<.*?>", "", text).split()) for href, text in links}


@pytest.mark.parametrize("route", ["plan-proposal", "plan-proposal-send"])
def test_proposal_pages_stay_in_the_option_they_were_opened_from(web, options, route):
    page = web.get(url(route, options["B"])).text

    bar = part(page, '<header class="plan-header.*?</header>')
    assert f'href="{url("plan-documents", options["B"])}"' in bar
    assert f'action="{url("plan-proposal-files", options["B"])}"' in bar
    assert "<b>Option B</b>" in part(bar, "<button.*?</button>")


@pytest.mark.parametrize(
    ("route", "args"), [("plan-cluster-tab", ["quorum"]), ("plan-wizard", ["storage"])]
)
def test_switcher_leads_to_the_same_page_of_each_option(web, options, route, args):
    page = web.get(url(route, options["B"], *args)).text

    assert list(switcher(page)) == [url(route, each, *args) for each in map(options.get, "AB")]


def test_switcher_leads_to_the_same_subpage_of_a_rejected_option(web, decided):
    page = web.get(url("plan-order", decided["B"])).text

    assert list(switcher(page)) == [url("plan-order", decided[key]) for key in "AB"]


def test_switcher_leaves_a_record_of_one_option_behind(web, options):
    page = web.get(url("plan-documents-release", options["B"], 1), follow=True).text

    assert list(switcher(page)) == [url("plan-documents", options[key]) for key in "AB"]


def test_switcher_shows_the_names_from_the_proposal_and_the_decision(web, decided):
    stored = current_offer(decided["A"])
    offer = read_offer(stored)
    named = (replace(offer.options[0], name="Economy"), replace(offer.options[1], name=""))
    stored.document = offer_json.dumps(replace(offer, options=named))
    stored.save()

    first, second = switcher(web.get(url("plan-history", decided["B"])).text).values()

    assert first == "Option A Not chosen Economy"
    assert second.startswith("Option B Accepted 1 node")


def test_switcher_lists_the_clusters_of_a_project_without_a_decision(web, decided):
    for key, name in (("A", "Production"), ("B", "Test")):
        PlanRow.objects.filter(pk=decided[key].pk).update(letter="", cluster=name)

    page = web.get(url("plan-history", decided["A"])).text

    assert [each.split()[0] for each in switcher(page).values()] == ["Production", "Test"]
    assert "Not chosen" not in page
    assert "not-chosen" not in page
    assert "client-decision" not in page


def test_plan_without_options_has_no_switcher(web, team, alice):
    row = create_plan(team=team, plan=a_plan(), by=alice)

    assert "option-button" not in web.get(url("plan", row)).text


def test_guest_is_warned_but_sees_no_other_option(sign_in, mallory, decided):
    Guest.objects.create(plan=decided["A"], user=mallory, role=Role.EDITOR)

    page = markup(sign_in(mallory).get(url("plan-documents", decided["A"])))

    assert "Another option was chosen.</strong> Option A is read-only" in page
    assert str(decided["B"].code) not in page
    assert "option b" not in page.lower()


def tab_titles(page):
    """Return the titles of an area's pages, a step's details or the proposal's required steps."""
    tabs = "//nav[contains(@aria-label, ' pages') or @aria-label='Details']//a"
    steps = "//nav[@aria-label='Proposal steps']//a[@id!='stop-costs']/b"
    links = html.fromstring(page).xpath(f"{tabs}|{steps}")
    return [link.text_content().strip() for link in links]


@pytest.mark.parametrize(
    "paths",
    [
        ("history/", "comments/", "duplicate/"),
        ("requirements/", "requirements/recovery/", "cluster/operation/"),
        ("proposal/prices/", "proposal/text/", "proposal/costs/"),
    ],
)
def test_tabs_are_the_same_on_every_page_of_a_section(web, decided, paths):
    first, *others = (tab_titles(web.get(url("plan", decided["B"]) + e).text) for e in paths)

    assert len(first) > 2
    assert others == [first] * len(others)


def test_client_page_shows_the_accepted_option_with_its_stage(web, team, decided):
    QuerySet(PlanRow).update(client_name="Contoso")
    clients = web.get(reverse("team-clients", args=[team.pk])).text

    page = web.get(re.search(r'href="([^"]+/clients/\w+/)"', clients)[1])

    ((_, _, (line,)),) = page.context["groups"]
    assert (line.row.chosen_option, line.status.stage) == (decided["B"], "accepted")
    assert line.stage == "Accepted"
    assert "option B</small>" in markup(page)
