"""Tests who has to act once a build has begun, an approval is due or a project is handed over."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import step_progress
from planner.engine.offers.schema import Contact
from planner.models import Membership, OutgoingEmail, StepRecord
from planner.services import approval
from planner.services.build.build_records import mark_tasks_complete
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from planner.services.teams.members import remove_member
from tests.support.builders import example
from tests.support.jobs import job_at
from tests.support.projects import a_project, accept, current_status, release, reloaded
from tests.support.stages import mark_as_ordered, submit
from tests.web.design.pages import browser_of, visit

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({"client": "Elm Clinic", "nodes": 2}), by=alice)


@pytest.fixture
def accepted(team, alice):
    """Return option B of a project, which the client has accepted."""
    options = a_project(team, alice)
    accept(release(options["A"], alice), alice, "B")
    return reloaded(options["B"])


@pytest.fixture
def ordered(accepted, alice):
    enter_stage(row=accepted, stage="ordered", by=alice)
    return reloaded(accepted)


def complete_steps(row, by, count=None):
    tasks = [task for group in step_progress(row.document, ()) for task in group.tasks][:count]
    done = [(task, place) for task in tasks for place in task.places]
    mark_tasks_complete(row=row, done=done, by=by)


def groups(web):
    return [text.partition(" (")[0] for text in plans(web).texts("//tr[@class='group']/th")]


def plans(web):
    return visit(web, reverse("plans"))


def inbox(web):
    return plans(web).texts("//*[@class='inbox-kind']")


@pytest.mark.usefixtures("stub_proposal_pdf")
def test_first_build_step_ends_the_wait_for_the_supplier(web, team, alice):
    ordered = job_at("ordered", team, alice, example("iscsi-2node-2025"))
    assert groups(web) == ["Waiting on others"]
    assert "Waiting on the supplier" in visit(web, ordered.get_absolute_url()).text

    complete_steps(ordered, alice, count=1)

    page = visit(web, ordered.get_absolute_url())
    assert groups(web) == ["Action required"]
    assert "supplier" not in page.text
    assert page.follow("Continue with the steps").path.endswith("/progress/")
    StepRecord.objects.all().delete()
    assert groups(web) == ["Waiting on others"]


def test_last_build_step_leads_to_operation(web, ordered, alice):
    assert "Open the sign-off" not in visit(web, ordered.get_absolute_url()).text

    complete_steps(ordered, alice)

    sign_off = visit(web, ordered.get_absolute_url()).follow("Open the sign-off")
    page = submit(submit(sign_off, "Mark as in operation"), "Mark as in operation")
    assert current_status(ordered).stage == "operation"
    assert "Plan a change" in page.text


def test_build_without_a_recorded_order_asks_to_mark_it(web, accepted, alice):
    url, reminder = accepted.get_absolute_url(), "Order the hardware, or mark it as ordered"
    assert reminder not in visit(web, url).text

    complete_steps(accepted, alice)

    assert reminder in plans(web).text
    page = visit(web, url)
    assert page.texts("//h1") == [reminder]
    assert page.follow("Answer questions").path == reverse("plan-questions", args=[accepted.code])
    mark_as_ordered(page.follow("Open the order"))
    assert visit(web, url).texts("//h1") == ["Upload the validation report"]


def test_project_that_awaits_my_approval_requires_my_action(web, row, alice, bob):
    approval.request_review(row=row, reviewers=[alice], by=bob)

    assert (inbox(web), groups(web)) == (["Approval"], ["Action required"])
    assert groups(browser_of(bob)) == ["Other projects"]


def test_new_owner_is_told_until_they_open_the_project(web, row, bob):
    url = reverse("plan-access-owner", args=[row.code])
    bobs = browser_of(bob)

    web.post(url, {"owner": bob.pk})
    web.post(url, {"owner": bob.pk})
    visit(web, row.get_absolute_url())

    assert [email.to for email in OutgoingEmail.objects.all()] == [bob.email]
    assert (inbox(web), inbox(bobs)) == ([], ["Handover"])
    assert plans(bobs).follow("Alice made you").row == row
    assert inbox(bobs) == []


def test_taking_a_project_oneself_tells_nobody(row, bob):
    bobs = browser_of(bob)

    bobs.post(reverse("plan-access-owner", args=[row.code]), {"owner": bob.pk})

    assert (inbox(bobs), OutgoingEmail.objects.count()) == ([], 0)


def test_heir_of_a_removed_member_gets_one_email(web, team, alice, bob, mallory):
    Membership.objects.create(team=team, user=mallory, role="editor")
    for _ in range(2):
        create_plan(team=team, plan=quick_start({}), by=bob)
    membership = team.memberships.get(user=bob)

    web.post(reverse("team-remove", args=[team.pk, membership.pk]), {"heir": mallory.pk})

    assert [email.to for email in OutgoingEmail.objects.all()] == [mallory.email]
    assert inbox(browser_of(mallory)) == ["Handover", "Handover"]


def test_send_warns_only_about_a_contact_who_has_left_the_team(web, row, alice, bob, mallory):
    stored = create_first_offer(row=row, by=bob)
    offer = read_offer(stored)
    others = (
        Contact(name="Sales", email="sales@example.org"),
        Contact(name="M", email=mallory.email),
    )
    provider = replace(offer.provider, contacts=(*offer.provider.contacts, *others))
    save_offer(
        stored=stored, offer=replace(offer, provider=provider), version=stored.version, by=alice
    )

    def warnings():
        page = visit(web, reverse("plan-proposal-send", args=[row.code]))
        return page.texts("//ul[@aria-label='What to check']/li/span[a[.='Edit contacts']]")

    assert warnings() == []
    remove_member(membership=row.team.memberships.get(user=bob), by=alice)
    (warning,) = warnings()
    assert warning.startswith("Bob ")
