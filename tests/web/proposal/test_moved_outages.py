"""An outage that leaves the accepted days is reported on the Overview and beside the tasks."""

import json
from dataclasses import replace
from datetime import date

import pytest
from django.db.models import QuerySet
from django.urls import reverse

from planner.engine.change_plan.schedule.timetable import date_range
from planner.engine.core.text import formatting
from planner.engine.former_wording.task_days import read_days
from planner.engine.offers import offer_json
from planner.models import Release
from planner.services.offers.released import released_offer
from planner.services.plans.saving import save_plan
from tests.services.started_work import on, wave_days
from tests.support.projects import accept, reloaded
from tests.web.proposal.dates import Project

pytestmark = pytest.mark.usefixtures("stub_proposal_pdf")


@pytest.fixture
def project(team, alice):
    with on("2027-01-01"):
        project = Project(team, alice)
        project.publish()
        yield project


@pytest.fixture
def web(project, sign_in, alice):
    return sign_in(alice)


def warnings(web, row):
    overview = web.get(reverse("plan", args=[row.code]))
    step = web.get(reverse("plan-wizard-migration", args=[row.code]))
    assert overview.context["date_warnings"] == step.context["date_warnings"]
    warning = "".join(text for text in overview.context["date_warnings"] if "stop VMs" in text)
    assert warning in overview.text
    assert warning in step.text
    return warning


def postpone(row, user):
    plan = reloaded(row).document
    window = replace(plan.work.window, days=("sunday",))
    edited = replace(plan, work=replace(plan.work, window=window))
    save_plan(row=reloaded(row), plan=edited, version=reloaded(row).version, by=user)
    return reloaded(row)


def as_published_by_1_6(offer):
    data = json.loads(offer_json.dumps(offer))
    del data["published"]["work"]["A"]["outage_days"]
    document = offer_json.dumps(offer_json.loads(json.dumps(data)))
    assert json.loads(document) == data
    return document


@pytest.mark.parametrize("is_former", [False, True])
def test_both_days_of_a_moved_outage_are_shown(web, project, alice, is_former):
    accept(Release.objects.get(), alice, "A")
    if is_former:
        document = as_published_by_1_6(released_offer(project.row))
        QuerySet(Release).update(document=document)  # The model's own manager refuses this.
    agreed = wave_days(project.row)[0]
    assert warnings(web, project.row) == ""

    row = postpone(project.row, alice)

    days = (agreed, wave_days(row)[0])
    assert all(formatting.date(date.fromisoformat(day)) in warnings(web, row) for day in days)


def test_outage_is_not_reported_before_the_acceptance(web, project, alice):
    assert warnings(web, postpone(project.row, alice)) == ""


@pytest.mark.parametrize("last", ["2027-12-20", "2027-12-22", "2028-01-03"])
@pytest.mark.parametrize("first", ["2027-11-30", "2027-12-20"])
def test_published_date_ranges_are_read(first, last):
    days = date.fromisoformat(first), date.fromisoformat(last)

    assert read_days(date_range(*days)) == days
    assert read_days("to be agreed") is None
