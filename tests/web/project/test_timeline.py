"""History lists a job's events between its revisions, as far as the reader may see them."""

import pytest

from planner.models import Event, Membership
from planner.services.plans.undo import undo_save
from planner.services.teams import audit
from planner.web.project import history
from tests.support.jobs import editing_guest, job_at, open_page
from tests.support.orders import WEEK, Order
from tests.support.projects import a_running_project, reloaded, save, with_node
from tests.support.stages import go_live, mark_as_ordered, publish_plan, submit, upload_report
from tests.web.design.pages import browser_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("module_row")]


def kinds(web, row, **query):
    """Return the kinds of the entries, oldest first."""
    return open_page(web, "plan-history", row, **query).tree.xpath("//tr/@data-kind")[::-1]


def invite(row, by):
    audit.record(team=row.team, kind="invitation.made", text="invited gus@x.org", by=by, plan=row)


@pytest.fixture(scope="module")
def module_row(module_team, module_stub_proposal_pdf):
    team, alice = module_team
    web = browser_of(alice)
    row = job_at("ordered", team, alice)
    page = open_page(web, "plan-order", row)
    late = page.response.context["delivery"].end + 3 * WEEK
    submit(submit(page, "Save date", delivery_on=late.isoformat()), "Publish the new dates")
    invite(row, alice)
    save(row, alice, with_node("HV01", serial="CZ1"))
    publish_plan(row, alice)
    upload_report(row, alice)
    go_live(web, row)
    return row


@pytest.fixture
def row(module_row, db):
    return reloaded(module_row)


def test_history_is_one_timeline(web, row):
    shown = [kind for kind in kinds(web, row) if kind != "sharing"]

    assert shown == [
        *("revision", "proposal-edit", "proposal", "reply", "stage", "proposal-edit"),
        *("new-dates", "invitation", "revision", "release", "report", "stage"),
    ]


@pytest.mark.everyday
def test_guest_sees_only_the_design_and_its_documents(row):
    assert kinds(editing_guest(row), row) == ["revision", "revision", "release", "report"]


def test_only_owners_see_invitations(team, bob, row):
    team.memberships.filter(user=bob).update(role=Membership.Role.EDITOR)

    shown = kinds(browser_of(bob), row)

    assert "stage" in shown
    assert "invitation" not in shown


def test_erased_event_is_left_out(web, alice, row):
    audit.erase_events(events=Event.objects.filter(kind="invitation.made"), by=alice)

    assert "invitation" not in kinds(web, row)


def test_each_event_is_on_exactly_one_page(web, row, monkeypatch):
    whole = kinds(web, row)
    monkeypatch.setattr(history, "PER_PAGE", 1)

    assert kinds(web, row, page=2) + kinds(web, row, page=1) == whole


def test_edit_of_the_proposal_names_its_price_changes(web, team, alice):
    row = job_at("sent", team, alice)
    Order(row, alice).revise(discount_percent=5)

    newest = open_page(web, "plan-history", row).texts("//tr[@data-kind='proposal-edit']")[0]

    assert "Discount" in newest
    assert "5%" in newest


def test_entries_name_the_option_and_record_an_undo(web, team, alice):
    edits = (with_node("HD-HV1", memory_gib=size) for size in (768, 1024))
    today, _, second = a_running_project(team, alice, *edits)
    mark_as_ordered(open_page(web, "plan-order", second))
    go_live(web, second)
    undo_save(row=reloaded(today), by=alice, number=reloaded(today).version)

    entries = open_page(web, "plan-history", second).texts("//tr[@data-kind='stage']")

    assert ["option B" in entry for entry in entries] == [True] * 3
    assert "Undid" in entries[0]
