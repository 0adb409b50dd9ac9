"""Sign-off lists what is open, and asks once before a cluster or a change goes into operation."""

import datetime
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.models import Membership
from planner.services.offers.options import add_option
from planner.services.plans.split import split_plan
from planner.services.projects.plan_stage import PlanStage, plan_stage
from planner.services.projects.stages import set_closed
from tests.support.jobs import complete_steps, editing_guest, job_at, main_text, open_page
from tests.support.projects import (
    a_running_project,
    current_status,
    plans_of,
    reloaded,
    save,
    with_node,
)
from tests.support.stages import (
    go_live,
    header_marks,
    marks,
    pass_tests,
    submit,
    two_clusters,
    upload_report,
)
from tests.web.design.pages import browser_of

pytestmark = pytest.mark.usefixtures("stub_proposal_pdf")
MARK = "Mark as in operation"
OPEN_WORK = "//ul[@aria-label='Open work']/li"


def stage_of(row):
    return plan_stage(reloaded(row))


def finish(row, by):
    complete_steps(row, by)
    pass_tests(row, by)
    upload_report(row, by)


@pytest.mark.everyday
def test_open_work_is_listed_and_confirmed_once(web, team, alice):
    row = job_at("ordered", team, alice)
    complete_steps(row, alice, slice(-2))

    question = submit(open_page(web, "plan-handover", row), MARK)

    assert stage_of(row) is PlanStage.BUILDING
    assert len(question.texts(OPEN_WORK)) == 3
    submit(question, MARK)
    assert stage_of(row) is PlanStage.OPERATION


def test_finished_cluster_goes_into_operation_without_a_question_or_a_proposal(web, team, alice):
    row = job_at("design", team, alice)
    finish(row, alice)

    page = submit(open_page(web, "plan-handover", row), MARK)

    assert marks(web, row)["handover"] == "done"
    submit(page, "Undo")
    assert stage_of(row) is PlanStage.BUILT


def test_failed_report_is_open_work(web, team, alice):
    row = job_at("design", team, alice)
    finish(row, alice)
    upload_report(row, alice, failed=True)

    question = submit(open_page(web, "plan-handover", row), MARK)

    assert len(question.texts(OPEN_WORK)) == 1


def test_day_may_precede_the_plan_if_no_proposal_was_accepted(web, team, alice):
    row = job_at("design", team, alice)
    day = timezone.localdate() - datetime.timedelta(days=400)

    page = go_live(web, row, day=day.isoformat())

    assert stage_of(row) is PlanStage.OPERATION
    assert current_status(row).in_operation_on == day
    assert str(day.year) in page.texts("//h1")[0]


def test_day_in_the_future_is_refused(web, team, alice):
    row = job_at("built", team, alice)
    tomorrow = (timezone.localdate() + datetime.timedelta(days=1)).isoformat()

    page = submit(open_page(web, "plan-handover", row), MARK, day=tomorrow)

    assert list(page.errors) == ["day"]
    assert page.tree.xpath("//input[@name='day']/@value") == [tomorrow]
    assert stage_of(row) is PlanStage.BUILT


def test_every_cluster_of_the_project_is_handed_over_together(web, team, alice):
    production, dmz = two_clusters(team, alice)
    finish(production, alice)

    question = submit(open_page(web, "plan-handover", production), MARK)

    assert [line.startswith("DMZ") for line in question.texts(OPEN_WORK)] == [True] * 3
    assert "both clusters" in main_text(question)
    submit(question, MARK)
    for row in (production, dmz):
        shown = header_marks(open_page(web, "plan", row))
        assert (shown["build"], shown["handover"]) == ("passed", "passed")


def test_guest_of_one_cluster_learns_nothing_about_the_other(team, alice):
    production, _ = two_clusters(team, alice)
    finish(production, alice)

    page = open_page(editing_guest(production), "plan-handover", production)

    assert "DMZ" not in page.text
    assert header_marks(page)["build"] == "done"


def test_option_in_operation_rules_out_the_others_until_that_is_undone(web, team, alice):
    first = job_at("design", team, alice)
    second = add_option(row=first, by=alice)

    page = go_live(web, second)

    assert (stage_of(first), stage_of(second)) == (PlanStage.NOT_CHOSEN, PlanStage.OPERATION)
    assert MARK not in main_text(open_page(web, "plan-handover", first))
    submit(page, "Undo")
    assert stage_of(first) is stage_of(second) is PlanStage.DESIGN


def test_change_uses_the_same_words_and_becomes_today(web, team, alice):
    today, change = a_running_project(team, alice, with_node("HD-HV1", memory_gib=768))
    day = timezone.localdate() - datetime.timedelta(days=3)

    go_live(web, change, day=day.isoformat())

    assert reloaded(today).document.nodes[0].memory_gib == 768
    assert current_status(change).in_operation_on == day


def test_change_that_was_edited_since_the_page_was_opened_does_not_become_today(web, team, alice):
    _, change = a_running_project(team, alice, with_node("HD-HV1", memory_gib=768))
    question = submit(open_page(web, "plan-handover", change), MARK)
    save(change, alice, with_node("HD-HV1", memory_gib=1024))

    submit(question, MARK)

    assert not reloaded(change).completed_in


def test_proposal_that_awaits_its_answer_needs_that_first(web, team, alice):
    row = job_at("sent", team, alice)
    page = open_page(web, "plan-handover", row)

    web.post(reverse("plan-handover", args=[row.code]), {"day": "2020-01-01", "confirmed": "on"})

    assert page.follow("Record a signed order")
    assert stage_of(row) is PlanStage.SENT


def test_closed_project_asks_for_nothing(web, team, alice):
    row = job_at("accepted", team, alice)
    set_closed(row=row, is_closed=True, by=alice)

    for route in ("plan-order", "plan-handover"):
        page = open_page(web, route, row)
        assert page.texts("//h1") == ["This project is closed"]
        assert not page.tree.xpath("//main//button")
    assert marks(web, row)["order"] == "passed"


@pytest.mark.everyday
def test_viewers_and_guests_cannot_mark_a_cluster(team, alice, bob):
    row = job_at("built", team, alice)
    team.memberships.filter(user=bob).update(role=Membership.Role.VIEWER)
    values = {"day": timezone.localdate(), "confirmed": "on", "version": row.version}

    for browser in (browser_of(bob), editing_guest(row)):
        assert not open_page(browser, "plan-handover", row).tree.xpath("//main//button")
        assert browser.post(reverse("plan-handover", args=[row.code]), values).status_code == 404
    assert stage_of(row) is PlanStage.BUILT


def test_plan_goes_into_operation_only_through_sign_off(web, team, alice):
    _, change = a_running_project(team, alice, with_node("HD-HV1", memory_gib=768))

    for row in (change, job_at("design", team, alice)):
        response = web.post(reverse("plan-stage", args=[row.code]), {"stage": "operation"})

        assert response.status_code == 404
        assert current_status(row).stage == "draft"


def test_former_clients_project_keeps_its_option_and_its_day(web, team, alice):
    first = job_at("design", team, alice)
    day = timezone.localdate() - datetime.timedelta(days=40)
    second = add_option(row=first, by=alice)
    go_live(web, second, day=day.isoformat())

    def for_wingtip(plan):
        return replace(plan, client=replace(plan.client, name="Wingtip"))

    save(second, alice, for_wingtip, client_change="different")
    former = split_plan(row=reloaded(first), by=alice)

    stages = {letter: stage_of(row) for letter, row in plans_of(former).items()}
    assert stages == {"A": PlanStage.NOT_CHOSEN, "B": PlanStage.OPERATION}
    assert current_status(former).in_operation_on == day
