"""Tests that advice which is based on an assumed port layout says so until it is confirmed."""

import pytest
from django.urls import reverse

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.recommendation import recommend
from planner.engine.rules import RULES, check
from planner.engine.rules.port_layout import CARD_RULES, TRAFFIC_RULES, depends_on_guessed_layout
from planner.web.links.plan_overview import plan_overview
from planner.web.parts.wizard_steps import passed_checks
from tests.documents.chapters.work.reading import text_of
from tests.documents.proposal import texts as proposal
from tests.support.running import running_cluster
from tests.web.design.pages import LAST, Page, open_step

CARDS = {"Intel X710": "2 x 10", "Intel X520": "2 x 10"}
PORTS = {"NIC1, NIC2": "management, VMs, heartbeat, live migration", "NIC3, NIC4": "iSCSI"}
CAVEAT = "based on an assumed port layout"


def test_listed_rules_exist():
    assert set(RULES) >= CARD_RULES | TRAFFIC_RULES


@pytest.mark.parametrize("cards", [CARDS, {"Card 1": "2 x 10", "Card 2": "2 x 10"}])
def test_assessment_leads_to_the_layout_until_it_is_confirmed(web, store, cards):
    row = store(running_cluster(cards=cards, ports=None))
    page = open_step(web, row, LAST.slug)
    link = "//a[@aria-describedby='question-guess-port-layout']/@href"
    (url,) = page.tree.xpath(link)

    Page(web, web.get(url, follow=True)).submit("Confirm this assumed layout").save()

    assert not open_step(web, row, LAST.slug).tree.xpath(link)


@pytest.mark.slow
@pytest.mark.parametrize("ports", [None, PORTS])
def test_documents_qualify_only_an_assumed_layout(ports):
    today = running_cluster(cards=CARDS, ports=ports)
    change = recommend(today).plan
    chapter = proposal.text_of(*proposal.sections(change)["Proposed changes"])

    assert (CAVEAT in chapter) == (ports is None)
    for plan in (today, change):
        assert ("for iSCSI-A;" in text_of(plan, "summary")) == (ports is None)


@pytest.mark.parametrize("ports", [None, PORTS])
@pytest.mark.parametrize(
    "route", [("plan-findings",), ("plan-failures",), ("plan-wizard", "networking")]
)
def test_pages_qualify_only_an_assumed_layout(web, store, route, ports):
    row = store(running_cluster(cards=CARDS, ports=ports))
    name, *arguments = route

    response = web.get(reverse(name, args=[row.code, *arguments]))

    assert (CAVEAT in Page(web, response).text) == (ports is None)


def test_finding_leads_to_the_layout(web, store):
    row = store(running_cluster(cards=CARDS, ports=None))
    url = reverse("plan-findings", args=[row.code])
    page = Page(web, web.get(url))

    page.follow("Confirm the port layout").submit("Confirm this assumed layout").save()

    assert CAVEAT not in Page(web, web.get(url)).text


@pytest.mark.parametrize("ports", [None, PORTS])
def test_shared_plan_qualifies_only_an_assumed_layout(ports):
    plan = running_cluster(cards=CARDS, ports=ports)

    overview = plan_overview(plan, check(plan), with_findings=False)

    assert any(CAVEAT in problem for problem in overview.worst) == (ports is None)


@pytest.mark.parametrize("passed", [passed_checks.of_networking, passed_checks.of_whole_plan])
def test_assumed_layout_is_never_a_pass(passed):
    cards = {"Card 1": "2 x 10", "Card 2": "2 x 10"}
    plan = running_cluster(cards=cards, ports=None, switches=2, vms="4 x 2/8/80")
    confirmed = confirm(plan, assumed_places(plan))

    assert not any(passed(check(plan).for_stage("proposal")))
    assert any(passed(check(confirmed).for_stage("proposal")))


def test_only_card_is_a_weakness_in_every_layout():
    plan = running_cluster(cards={"Onboard": "4 x 10"}, ports=None)
    findings = [finding for finding in check(plan).findings if finding.rule.id in CARD_RULES]

    assert findings
    assert not any(depends_on_guessed_layout(plan, finding) for finding in findings)
