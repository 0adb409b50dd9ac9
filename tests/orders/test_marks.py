"""Marking an option as ordered or in operation chooses it, with or without a proposal."""

import datetime
from dataclasses import replace

import pytest
from django.urls import reverse
from django.utils import timezone

from planner.engine.core.text.formatting import date
from planner.models import Team
from planner.services.plans.transfer import move_plan
from tests.orders.deal import Deal, change, with_memory
from tests.support.jobs import complete_steps
from tests.support.projects import current_status, save
from tests.support.stages import publish_plan, upload_report
from tests.web.design.pages import visit

pytestmark = pytest.mark.slow

DAY = datetime.timedelta(days=1)


@pytest.fixture
def upgrade(team, alice):
    """Return a running cluster whose only option raises the memory from 256 to 512 GiB."""
    return Deal(change(team, alice, sizes=[512]), alice)


def memory(row):
    return row.document.nodes[0].memory_gib


@pytest.mark.parametrize("blocked", ["A", "B"])
def test_plans_shows_the_verdict_of_the_ordered_option(deal, team, blocked):
    save(deal.option(blocked), deal.user, lambda plan: with_memory(plan, 4))
    deal.mark_ordered("B")

    web = deal.person.browser
    deal.page("plan")  # checks both options
    filtered = visit(web, reverse("plans"), verdict=deal.option(blocked).verdict).tree.xpath(
        "//tbody/tr[th/a]"
    )
    clients = visit(web, reverse("team-clients", args=[team.pk])).texts("//main")[0]
    shown = ["Blocked" in deal.line("B"), bool(filtered), "Blocked" in clients]
    assert shown == [blocked == "B"] * 3


@pytest.mark.parametrize("key", ["A", "B"])
def test_documents_of_the_ordered_option_advance_the_job(deal, key):
    deal.mark_ordered(key)

    publish_plan(deal.option(key), deal.user)
    upload_report(deal.option(key), deal.user)

    status = current_status(deal.first)
    assert (status.stage, status.purpose) == ("built", "construction")


def test_option_that_was_not_chosen_is_read_only(deal):
    deal.mark_ordered("B")
    deal.go_live("B")
    vms, other = deal.option("B").document.vms, deal.option("A")

    patch = f'{{"vms": {{"{vms[0].name}": {{"count": 200}}}}}}'
    response = deal.person.call("PATCH", f"plans/{other.code}/", patch, f'"{other.version}"')
    deal.post("plan-option-add", "B")

    assert response.status_code == 409
    assert deal.option("B").document.vms == vms
    assert deal.first.project.plans.count() == 2


def test_undoing_the_last_mark_opens_the_other_options_again(deal):
    deal.mark_ordered("B")
    deal.go_live("B")

    deal.undo("operation", "B")
    assert deal.option("A").is_closed
    deal.undo("ordered", "B")
    assert not deal.option("A").is_closed


@pytest.fixture
def called_off(upgrade):
    """The upgrade was begun, closed and called off, and then completed after all."""
    upgrade.mark_ordered("A")
    complete_steps(upgrade.option("A"), upgrade.user, slice(1))
    upgrade.post("plan-close")
    upgrade.post("plan-change", work="called-off")
    upgrade.post("plan-reopen")
    upgrade.go_live("A")
    assert memory(upgrade.first) == memory(upgrade.later_today()) == 512
    return upgrade


def test_later_today_follows_an_undo_and_its_redo(called_off):
    called_off.undo("operation", "A")
    assert memory(called_off.first) == memory(called_off.later_today()) == 256

    called_off.post("plan-undo", version=called_off.first.version)
    assert memory(called_off.first) == memory(called_off.later_today()) == 512


def test_edited_later_today_is_not_overwritten_by_an_undo(called_off):
    later = save(called_off.later_today(), called_off.user, lambda plan: replace(plan, notes="Own"))

    called_off.undo("operation", "A")

    later.refresh_from_db()
    assert (later.document.notes, called_off.later_today()) == ("Own", None)


def test_publishing_reopens_a_project_with_its_order(upgrade):
    upgrade.price().mark_ordered("A")
    upgrade.post("plan-close")
    upgrade.publish()

    upgrade.post("plan-option-add")

    project = upgrade.first.project
    assert (project.plans.count(), project.closed_at) == (2, None)
    assert current_status(upgrade.first).stage == "ordered"


def test_no_option_is_added_from_a_page_that_was_open_before_the_mark(deal):
    deal.mark_ordered("B")

    deal.post("plan-option-add", "B")
    response = deal.person.call("POST", f"plans/{deal.option('B').code}/options/")

    assert "marked as ordered" in deal.page("plan", "B").text
    assert (response.status_code, deal.first.project.plans.count()) == (409, 2)
    assert "marked as ordered" in response.json()["detail"]


def test_api_adds_no_option_while_the_work_of_a_closed_project_is_unconfirmed(upgrade):
    complete_steps(upgrade.option("A"), upgrade.user)
    upgrade.post("plan-close")

    response = upgrade.person.call("POST", f"plans/{upgrade.code}/options/")

    assert (response.status_code, upgrade.first.project.plans.count()) == (409, 2)


@pytest.mark.parametrize("is_change", [False, True])
def test_operation_cannot_begin_before_the_first_acceptance(request, clock, is_change):
    deal = request.getfixturevalue("upgrade" if is_change else "deal")
    deal.price().publish().accept(1, "A")
    accepted_on = timezone.localdate()
    clock.shift(10 * DAY)
    deal.person.browser.force_login(deal.user)
    deal.price(day_rate=1100).publish().accept(2, "A")
    deal.mark_ordered("A")

    refusal = deal.go_live("A", accepted_on - DAY).text + deal.page("plan-handover", "A").text
    assert f"The client ordered on {date(accepted_on)}" in refusal
    assert deal.first.project.in_operation_at is None
    deal.go_live("A", accepted_on)
    assert deal.first.project.in_operation_on == accepted_on


def test_revision_cannot_be_signed_before_the_order_that_it_replaces(deal):
    deal.price().publish().accept(1, "A")
    deal.price(day_rate=1100).publish()

    assert deal.sign(2, "A", day=timezone.localdate() - DAY).status_code == 200
    assert deal.sign(2, "A").status_code == 302
    assert deal.options()["A"]["price_cents"] == deal.total(2, "A")


def test_history_keeps_its_stages_in_another_team(deal, team, alice):
    other_team = Team.objects.create(name="Operations")
    other_team.memberships.create(user=alice, role="owner")
    deal.go_live("B")
    deal.post("plan-access", "B", email="gus@example.org", role="viewer")
    assert "gus@example.org" in deal.text("plan-history", "B")

    move_plan(row=deal.first, to=other_team, by=alice, keep_guests=False)

    history = deal.text("plan-history", "B")
    assert "Marked the plan as in operation" in history
    assert "gus@example.org" not in history


def test_redoing_a_finished_change_keeps_its_day(upgrade):
    day = timezone.localdate() - 9 * DAY
    upgrade.go_live("A", day)
    upgrade.undo("operation", "A")

    upgrade.post("plan-undo", version=upgrade.first.version)

    assert current_status(upgrade.first).in_operation_on == day


def test_api_creates_no_first_proposal_for_a_cluster_in_operation(deal):
    deal.go_live("B")

    assert deal.person.call("POST", f"plans/{deal.code}/offer/").status_code == 409
    assert current_status(deal.first).stage == "operation"
