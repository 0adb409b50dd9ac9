"""An entered or accepted start stays while time passes, and when the proposal is revised."""

from datetime import date

import pytest
from django.urls import reverse

from planner.models import Release
from planner.services.background.worker import run_batch
from planner.services.links.proposal_links import versions_of
from planner.services.links.sharing import create_link
from planner.services.offers.released import offer_in, released_offer
from planner.services.projects.stages import enter_stage
from tests.second_week.person import Person
from tests.services.started_work import on, tick, wave_days
from tests.support.projects import accept
from tests.web.proposal.dates import Project

pytestmark = pytest.mark.usefixtures("stub_proposal_pdf")


@pytest.fixture
def project(team, alice):
    with on("2027-01-01"):
        yield Project(team, alice)


@pytest.mark.parametrize("is_online", [True, False])
def test_revisions_keep_the_accepted_start_until_another_is_entered(project, alice, is_online):
    project.publish()
    if is_online:
        accept(Release.objects.get(), alice, "A")
    else:
        enter_stage(row=project.row, stage="accepted", by=alice)
    accepted = wave_days(project.row)

    for day, valid_until in (("2027-01-30", "2027-01-31"), ("2027-03-30", "2027-04-29")):
        with on(day):
            project.revise(title=f"Revised on {day}")
            project.publish()
            offer = offer_in(versions_of(project.row).open)
            assert (offer.start_on, offer.valid_until) == ("2027-02-01", valid_until)
            assert wave_days(project.row) == accepted

    with on("2027-03-31"):
        project.revise(start_on="2027-06-07")
        project.publish()
        assert wave_days(project.row) == accepted
        accept(versions_of(project.row).open, alice, "A")
    assert wave_days(project.row)[0] > "2027-06-07"


def test_reviewer_sees_the_revision_instead_of_the_accepted_version(project, team, alice, bob, web):
    team.memberships.get_or_create(user=bob, defaults={"role": "editor"})
    project.publish()
    accept(Release.objects.get(), alice, "A")
    url = reverse("plan-proposal-send", args=[project.row.code])
    accepted_price = web.get(url).context["options"][0].price
    project.revise(discount_percent=50)

    Person(bob).post(url, {"reviewers": alice.pk})

    shown = web.get(url).context
    assert shown["offer"].discount_percent == 50
    assert shown["options"][0].price != accepted_price


def test_entered_start_stays_and_shortens_the_default_validity(project):
    project.revise(start_on="2027-01-18")
    calendar = project.draft.prepared.proposal.calendar
    assert (calendar.decide_by, calendar.start) == (date(2027, 1, 17), date(2027, 1, 18))
    entered = wave_days(project.row)

    with on("2027-02-10"):
        assert wave_days(project.row) == entered


def test_default_start_stays_once_the_work_has_begun(project):
    before = wave_days(project.row)
    tick(project.row, "prepare-migration")

    with on("2027-03-10"):
        assert wave_days(project.row) == before
        project.publish()
        assert released_offer(project.row).start_on == "2027-02-01"


def test_publishing_asks_for_a_new_start_if_the_entered_one_has_passed(project, alice):
    project.revise(start_on="2027-02-08")

    with on("2027-02-10"):
        assert project.publish().has_warning
        assert not Release.objects.exists()
        page = Person(alice).open(reverse("plan-proposal-send", args=[project.row.code]))
        assert not page.xpath("//*[@id='publish']")


def test_program_still_publishes_after_the_start_but_is_warned(project, alice):
    project.revise(start_on="2027-02-08")

    with on("2027-02-10"):
        path = f"plans/{project.row.code}/offer/release/"
        assert "Warning" in Person(alice).call("POST", path, "{}", '"2"')
        run_batch()
        accept(Release.objects.get(), alice, "A")

        assert released_offer(project.row).start_on == "2027-03-15"
        assert project.draft.prepared.proposal.offer.start_on == "2027-03-15"


def test_proposal_that_was_accepted_on_paper_does_not_expire_for_the_client(project, alice, client):
    project.publish()
    _, token = create_link(row=project.row, by=alice, label="Client", days=90, shows="proposal")

    with on("2027-02-10"):
        assert "This proposal expired" in client.get(f"/s/{token}/").text
        enter_stage(row=project.row, stage="accepted", by=alice)
        assert "This proposal expired" not in client.get(f"/s/{token}/").text


def test_program_is_told_how_to_keep_an_outdated_opening(project, alice):
    project.revise(opening="We offer two servers.", replaced_opening="An earlier suggestion.")

    reply = Person(alice).call("POST", f"plans/{project.row.code}/offer/release/", "{}", '"2"')

    assert reply.status_code == 409
    assert "replaced_opening" in reply.text
