"""After a project is closed with recorded work, a change first asks what became of that work."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.documents.proposal.failure_lines import (
    UNNOTICED,
    assumes_power_feeds,
    failure_lines,
)
from planner.engine.rules import check
from planner.models import Plan as PlanRow
from planner.services.projects.stages import set_closed
from tests.support.jobs import editing_guest, job_at, open_page
from tests.support.projects import current_status, reloaded, save
from tests.support.stages import go_live, submit
from tests.web.design.pages import Page
from tests.web.project.stories import closed_upgrade

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_option")]

OWN_DESIGN = {"planned": "other"}


@pytest.fixture(scope="module")
def module_option(module_team, module_stub_proposal_pdf):
    return closed_upgrade(*module_team)


@pytest.fixture
def option(module_option, db):
    """A memory upgrade that was sold, and closed after its first step."""
    return reloaded(module_option)


def post(web, route, row, data=None):
    data = {"version": reloaded(row).version, **(data or {})}
    return Page(web, web.post(reverse(route, args=[row.code]), data, follow=True))


def memory_before(page):
    return {node.memory_gib for node in page.row.document.baseline.nodes}


def is_question(page):
    return bool(page.tree.xpath("//button[@value='called-off']"))


@pytest.mark.everyday
@pytest.mark.parametrize("is_sold", [True, False])
def test_every_way_to_start_a_change_asks(web, team, alice, option, is_sold):
    if not is_sold:
        option = closed_upgrade(team, alice, is_sold=False)
    today, plan_count = option.running_plan, PlanRow.objects.count()

    pages = [
        open_page(web, "plan-change", today),
        post(web, "plan-change", option),
        post(web, "plan-change", today, OWN_DESIGN),
        post(web, "plan-changes", today, OWN_DESIGN),
        post(web, "plan-option-add", today),
    ]
    if not is_sold:
        pages.append(post(web, "plan-option-add", option))

    assert all(map(is_question, pages))
    assert PlanRow.objects.count() == plan_count
    assert current_status(option).closed_at


def test_work_that_was_carried_out_becomes_today_first(web, option):
    sign_off = submit(open_page(web, "plan-change", option.running_plan), "The work was carried")
    assert sign_off.path == reverse("plan-handover", args=[option.code])
    go_live(web, option)

    assert memory_before(post(web, "plan-change", option.running_plan, OWN_DESIGN)) == {512}


@pytest.mark.parametrize("starts_from_copy", [True, False])
def test_work_that_was_called_off_leaves_today_and_is_asked_about_once(
    web, option, starts_from_copy
):
    today = option.running_plan
    question = open_page(web, "plan-change", today)
    assert question.tree.xpath("//main//a[contains(@href, $code)]", code=str(today.code))

    later = submit(question, "The work was called off").row
    submit(question, "The work was called off")
    planned = post(web, "plan-changes", later if starts_from_copy else today, OWN_DESIGN)

    assert memory_before(planned) == {256}
    assert planned.row.project == later.project != option.project
    assert PlanRow.objects.count() == 4
    assert current_status(option).closed_at


def test_corrections_for_partly_done_work_reach_the_next_change(web, option, alice):
    today = option.running_plan

    def upgrade_one(plan):
        return replace(plan, nodes=(replace(plan.nodes[0], memory_gib=512), *plan.nodes[1:]))

    save(today, alice, upgrade_one)
    later = submit(open_page(web, "plan-change", today), "The work was called off").row

    assert memory_before(post(web, "plan-changes", later, OWN_DESIGN)) == {256, 512}


@pytest.mark.parametrize("copy_has", ["nothing", "an option", "an edit"])
def test_work_that_goes_live_after_all_reaches_the_next_change(web, option, alice, copy_has):
    later = submit(open_page(web, "plan-change", option.running_plan), "The work was called").row
    if copy_has == "an option":
        post(web, "plan-changes", later, OWN_DESIGN)
    elif copy_has == "an edit":
        save(later, alice, lambda plan: replace(plan, notes="Called off"))

    set_closed(row=option, is_closed=False, by=alice)
    go_live(web, option)

    start = open_page(web, "plan-change", option.running_plan).row.running_plan
    assert {node.memory_gib for node in start.document.nodes} == {512}
    assert (start == later) == (copy_has != "an edit")


@pytest.mark.parametrize("route", ["plan-change", "plan-changes"])
def test_closed_project_without_work_needs_no_answer(web, team, alice, route):
    option = closed_upgrade(team, alice, steps=0)

    assert memory_before(post(web, route, option.running_plan, OWN_DESIGN)) == {256}


def test_guest_cannot_answer(option):
    today = option.running_plan
    url = reverse("plan-change", args=[today.code])

    response = editing_guest(today).post(url, {"work": "called-off"})

    assert (response.status_code, PlanRow.objects.count()) == (404, 2)


def test_later_change_promises_nothing_about_power_until_it_is_confirmed(web, team, alice):
    built = job_at("operation", team, alice)
    assert assumes_power_feeds(built.document)

    change = post(web, "plan-change", built, OWN_DESIGN).row.document
    confirmed = replace(change, assumed=())

    assert power_outcome(change).is_open
    assert power_outcome(confirmed).effect == UNNOTICED
    assert check(change).verdict == check(confirmed).verdict


def power_outcome(plan):
    return next(line.outcome for line in failure_lines(plan) if "power" in line.subjects)
