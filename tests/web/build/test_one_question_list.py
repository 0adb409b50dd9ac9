"""Every page and the printed plan show the same open questions, and answering them reaches zero."""

import re

import pytest
from django.urls import reverse

from planner.core.assumptions import assumed_places
from planner.designer.answering import derive
from planner.designer.change_request import ChangeRequest
from planner.designer.questions.answers import default_answers
from planner.documents.open_questions import open_questions
from planner.recommendation import recommend
from planner.recommendation.requested_change import plan_request
from planner.rules import check
from planner.services.plans.today import create_project, plan_change
from tests.support.builders import example
from tests.support.pages import form_data
from tests.support.projects import reloaded
from tests.support.running import running_cluster

PAGES = ("plan", "plan-wizard-result", "plan-findings", "plan-questions", "plan-documents-print")
COUNTS = {"new": 10, "running": 7, "change": 10, "migration": 3}


@pytest.fixture
def create(team, alice):
    def create_job(job):
        if job == "new":
            plan = derive(default_answers())
        elif job == "invented":
            plan = derive(default_answers(scenario="existing_cluster"))
        else:
            plan = example("kept-host-2025") if job == "migration" else running_cluster()
        row = create_project(team=team, plan=plan, by=alice)
        if job != "change":
            return row
        change = plan_request(row.document, ChangeRequest(add_nodes=1), recommend, [], []).plan
        return plan_change(row=row, plan=change, by=alice, summary="Add a node")

    return create_job


def open_keys(row):
    return [question.key for question in open_questions(check(reloaded(row).document))]


def counts_on(page):
    return set(map(int, re.findall(r"(\d+)\s(?:open )?(?:question|assumption)", page.text)))


@pytest.mark.parametrize("job", COUNTS)
def test_pages_and_printed_plan_give_one_count(web, create, job):
    row = create(job)
    counts = {name: counts_on(web.get(reverse(name, args=[row.code]))) for name in PAGES}
    assert counts == {name: {COUNTS[job]} for name in PAGES}


def test_former_confirm_all_button_answers_no_question(web, create):
    row = create("invented")
    keys = open_keys(row)
    url = reverse("plan-questions-assumptions", args=[row.code])
    web.post(url, {"version": row.version, "confirm": "all"})
    plan = reloaded(row).document
    assert len(assumed_places(plan)) < len(assumed_places(row.document))
    assert set(open_keys(row)) == set(keys)
    assert check(plan, stage="proposal").verdict == "incomplete"


@pytest.mark.parametrize("name", ["plan", "plan-findings"])
def test_incomplete_verdict_links_to_the_missing_answer(web, create, name):
    row = create("invented")
    page = web.get(reverse(name, args=[row.code]))
    link = re.search(r'href="([^"]+)">How many cores does each server have\?', page.text)
    assert web.get(link[1]).url == reverse("plan-wizard", args=[row.code, "nodes"])


@pytest.mark.parametrize(
    ("step", "answer", "key"),
    [
        ("workload", {"growth": "10"}, "guess-growth"),
        ("addresses", {"domain_controllers": "outside"}, "guess-domain-controller"),
    ],
)
def test_choosing_the_assumed_value_in_the_wizard_answers_it(web, create, step, answer, key):
    row = create("new")
    url = reverse("plan-wizard", args=[row.code, step])
    web.post(url, form_data(web.get(url)))
    assert key in open_keys(row)
    web.post(url, form_data(web.get(url)) | answer)
    assert key not in open_keys(row)
