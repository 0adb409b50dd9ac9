"""Tests that a published proposal keeps its tasks when Clusterwright would now plan others."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.schedule import dating
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.proposal.english import change_summary
from planner.engine.documents.proposal.preparation import prepare
from planner.services.offers.page_content import ProposalContent, load_released_proposal
from tests.documents.proposal.texts import INFO
from tests.support.offers import offer_for
from tests.support.projects import a_running_project
from tests.support.released_proposals import release_offer, store_release

pytestmark = pytest.mark.django_db


@pytest.fixture
def option(team, alice):
    return a_running_project(team, alice, add_node)[1]


def page_of(release):
    content = ProposalContent(load_released_proposal(release, release.plan.team_id))
    return content.lead, content.warnings, content.changes


def plan_differently(monkeypatch):
    def with_outage(plan):
        first, *others = change_plan(plan).tasks
        return replace(change_plan(plan), tasks=(replace(first, downtime="all"), *others))

    for module in (dating, change_summary):
        monkeypatch.setattr(module, "change_plan", with_outage)


def test_page_keeps_the_tasks_and_downtime_that_were_published(option, alice, monkeypatch):
    rows, plans = {"A": option}, {"A": option.document}
    release = release_offer(rows, plans, alice)
    sent = page_of(release)

    plan_differently(monkeypatch)

    assert page_of(release) == sent
    assert change_plan(plans["A"]).tasks[1].title in str(sent)
    later = release_offer(rows, {"A": replace(plans["A"])}, alice)  # without the cached tasks
    assert "All VMs stop" in str(page_of(later))


def test_version_without_stored_tasks_refers_to_its_pdf(option, alice, monkeypatch):
    plans = {"A": option.document}
    offer = prepare(offer_for(plans), plans, INFO).proposal.offer
    plan_differently(monkeypatch)

    lead, warnings, changes = page_of(store_release({"A": option}, offer, alice))

    assert "PDF" in warnings[0].text
    assert "downtime" not in str(lead)
    assert "All VMs stop" not in str(changes)
