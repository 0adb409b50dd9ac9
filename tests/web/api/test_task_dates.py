"""The dates of a project's offer in its tasks and documents."""

import json
from dataclasses import replace

import pytest
import time_machine

from planner.engine import plan_json
from planner.engine.change_plan import dated_tasks
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.offers.schema import Offer, Option
from planner.models import Guest, Membership
from planner.services.documents.exports import export_key
from planner.services.documents.production import revision_content
from planner.services.offers.storing import create_offer, save_offer
from planner.services.projects.project_dates import project_dates
from tests.change_plan.schedule.dated_work import SATURDAYS, migration
from tests.support.projects import a_running_project
from tests.support.released_proposals import release_offer
from tests.support.stored import now


@pytest.fixture
def option(team, alice):
    return a_running_project(team, alice, add_node)[1]


def offer_of(option):
    options = (Option(key="A", plan=str(option.code)),)
    return Offer(options=options, start_on="2090-03-06", currency="EUR", day_rate_cents=123_400)


def test_guest_gets_the_offers_dates_and_nothing_else(ask, option, alice, mallory):
    Guest.objects.create(plan=option, user=mallory, role=Membership.Role.VIEWER)
    before = ask(mallory, "GET", f"plans/{option.code}/changes/").json()

    create_offer(row=option, offer=offer_of(option), by=alice)

    after = ask(mallory, "GET", f"plans/{option.code}/changes/").json()
    assert after["tasks"][0]["starts_on"] == "2090-03-06"
    assert after["tasks"][-1]["starts_on"] > project_dates(option).delivery.isoformat()
    for task in after["tasks"]:
        task.update(starts_on=None, ends_on=None)
    assert after == before


def test_documents_follow_the_draft_until_a_proposal_is_published(option, alice):
    stored = create_offer(row=option, offer=offer_of(option), by=alice)
    key = export_key(option, option.version)

    def printed_start():
        _, info = revision_content(option, option.version)
        info = DocumentInfo(**json.loads(json.dumps(info.as_json())))
        return dated_tasks(now(option), info.dates).starts_on.isoformat()

    later = replace(offer_of(option), start_on="2090-04-03")
    save_offer(stored=stored, offer=later, version=stored.version, by=alice)
    assert printed_start() == "2090-04-03"
    assert export_key(option, option.version) != key

    stored.revisions.all().delete()  # The release below numbers its own revision.
    release_offer({"A": option}, {"A": now(option)}, alice, start_on="2090-05-08")
    assert printed_start() == "2090-05-08"


def test_unreadable_draft_leaves_the_tasks_undated(ask, option, alice):
    stored = create_offer(row=option, offer=offer_of(option), by=alice)
    type(stored).objects.filter(pk=stored.pk).update(document="{}")

    tasks = ask(alice, "GET", f"plans/{option.code}/changes/").json()["tasks"]

    assert {task["starts_on"] for task in tasks} == {None}


@time_machine.travel("2027-03-05 12:00Z")
def test_sent_plan_at_short_notice_is_not_prepared_in_the_past(ask, alice):
    plan = migration(window=replace(SATURDAYS, first_day="2027-03-06"))

    result = ask(alice, "POST", "tools/changes/", plan_json.dumps(plan)).json()

    assert result["tasks"][0]["starts_on"] == "2027-03-05"
    assert len(result["warnings"]) == 1
