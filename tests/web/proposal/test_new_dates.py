"""A late delivery is a date. The client gets the new schedule, and the order stands."""

import datetime
import io
import re
from dataclasses import replace

import pypdf
import pytest
from django.urls import reverse

from planner.engine.change_plan import dated_tasks
from planner.engine.change_plan.schedule import dating, scheduler
from planner.engine.core.dates.working_days import DAY
from planner.engine.core.paths import with_value
from planner.engine.core.text.formatting import date
from planner.engine.documents.proposal.english import migration_work
from planner.engine.offers.offer_json import dumps
from planner.engine.offers.phases import ASSESSMENT_PHASES
from planner.engine.schema import TaskEdit
from planner.models import Plan as PlanRow, ShareLink
from planner.services.background.worker import run_batch
from planner.services.offers.accepted import accepted_order
from planner.services.offers.new_dates import dates_notice
from planner.services.offers.options import save_as_option
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project, plan_change
from planner.services.projects.project_schedule import project_schedule
from planner.services.projects.stages import enter_stage, set_closed
from planner.web.parts.public_links import get_share_link_url
from tests.change_plan.own_work import with_work
from tests.change_plan.replicas import replaced
from tests.change_plan.schedule.dated_work import SATURDAYS, migration
from tests.documents.chapters.work.sold_work import added_node, designed
from tests.documents.replacements import SOUND, replacement
from tests.second_week.person import Person
from tests.services.started_work import on
from tests.support.orders import WEEK, Order
from tests.support.pages import form_data
from tests.support.progress import open_progress
from tests.support.projects import reloaded, save
from tests.support.running import running_cluster
from tests.web.proposal.dates import tasks

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

DELIVERY = datetime.date(2027, 3, 26)  # as offered
LATE = DELIVERY + 3 * WEEK


@pytest.fixture(autouse=True)
def _january():
    with on("2027-01-04"):
        yield


@pytest.fixture
def draft(team, alice):
    return Order(create_plan(team=team, plan=migration(window=SATURDAYS), by=alice), alice)


@pytest.fixture
def order(draft):
    return draft.accept()


def what_was_signed(order):
    accepted, version = accepted_order(reloaded(order.row)), order.version
    return version.pk, bytes(version.pdf), dumps(accepted.offer), accepted.key, accepted.acceptance


def client_page(order):
    link = ShareLink.objects.open().get()
    web = order.web
    return web.get(get_share_link_url(web.get("/").wsgi_request, link), follow=True)


def differences(order, overview=None):
    on_home = (overview or order.get("plan")).context["marks"]["Proposal"].remark
    on_send = order.get("plan-proposal-send").context["differences"]
    assert on_home.startswith("Draft: ") == bool(on_send)
    return on_send


def assert_is_settled(order):
    overview = order.get("plan")
    warnings = overview.context["date_warnings"]
    assert (order.moves, warnings, differences(order, overview)) == ({}, [], ())


def expect_delivery(order, day):
    """Store the supplier's date, for tests that are not about the Dates step."""
    order.revise(delivery_on=str(day))


def test_order_is_settled_until_something_moves(order):
    assert order.milestones["Delivery due"] == date(DELIVERY)
    assert_is_settled(order)

    order.enter(delivery_on=DELIVERY)

    assert_is_settled(order)


def test_suppliers_date_moves_the_plan_at_once_and_is_sent_without_a_new_order(order):
    signed, ordered_tasks, handover = what_was_signed(order), tasks(order), order.milestones

    order.enter(delivery_on=LATE)

    assert order.milestones["Delivery due"] == date(LATE)
    assert order.milestones["Handover"] != handover["Handover"]
    for before, after in zip(ordered_tasks, tasks(order), strict=True):
        assert after.starts_on == before.starts_on + 3 * WEEK * before.needs_delivery
    assert len(order.warnings) == 2
    moves = order.moves
    waves = [task for task in tasks(order) if task.kind == "move_vms"]
    assert [move.after for move in moves.values() if move.outage] == [wave.when for wave in waves]
    shown = order.milestones

    order.send("The array is on back order.")

    assert_is_settled(order)
    assert (what_was_signed(order), order.milestones) == (signed, shown)
    page = client_page(order)
    assert page.context["new_dates"].moves == tuple(moves.values())
    assert "The array is on back order." in page.text
    assert LATE in [step.day for step in page.context["steps"]]


def test_second_delay_is_measured_from_the_sent_dates_and_can_be_taken_back(order):
    expect_delivery(order, LATE)
    first = order.moves["Handover"]
    order.send()

    expect_delivery(order, LATE + WEEK)
    second = order.moves["Handover"]
    assert second.before == first.after
    assert "the client was told" in order.warnings[-1]
    order.send()
    on_link = {move.name: move for move in client_page(order).context["new_dates"].moves}
    assert (on_link["Handover"].before, on_link["Handover"].after) == (first.before, second.after)

    order.enter(delivery_on="")
    assert order.moves["Handover"].after == first.before
    assert not differences(order)  # The supplier's date does not revise the order.
    order.send()
    assert_is_settled(order)


def test_new_cluster_has_dates_that_follow_the_delivery(team, alice):
    order = Order(create_plan(team=team, plan=designed(), by=alice), alice).accept()
    before = order.milestones
    assert {
        "Hardware order deadline",
        "Delivery due",
        "Build and test",
        "Handover",
    } <= before.keys()

    order.enter(delivery_on=LATE)

    after = order.milestones
    assert [title for title in after if after[title] == before[title]] == [
        "Hardware order deadline"
    ]
    enter_stage(row=reloaded(order.row), stage="ordered", by=alice)
    assert order.moves["Handover"].after == after["Handover"]
    order.send()
    assert_is_settled(order)


def test_suppliers_date_reaches_the_overview(order, alice):
    expect_delivery(order, LATE)

    assert date(LATE) in order.get("plan").context["next"].text


def test_only_the_accepted_option_is_sent(team, alice):
    plan = migration(window=SATURDAYS)
    first = create_plan(team=team, plan=plan, by=alice)
    sundays = with_work(plan, window=replace(SATURDAYS, days=("sunday",)))
    second = save_as_option(row=first, plan=sundays, version=1, by=alice, summary="")
    order = Order(second, alice).accept()
    signed = what_was_signed(order)
    assert_is_settled(order)

    order.enter(delivery_on=LATE)

    waves = [task.when for task in tasks(order) if task.kind == "move_vms"]
    assert [move.after for move in order.moves.values() if move.outage] == waves
    order.send()
    assert_is_settled(order)
    assert what_was_signed(order) == signed


def test_every_cluster_moves(team, alice):
    plan = migration(window=SATURDAYS)
    first, other = (create_plan(team=team, plan=plan, by=alice) for _ in range(2))
    PlanRow.objects.filter(pk=first.pk).update(cluster="Production")
    first.project.add_plan(other, cluster="DMZ")
    order = Order(first, alice)
    signed = what_was_signed(order.accept())
    assert_is_settled(order)

    order.enter(delivery_on=LATE)

    second = Order(other, alice)
    waves = [task.when for each in (order, second) for task in tasks(each) if task.stops_vms]
    assert [move.after for move in order.moves.values() if move.outage] == waves
    assert second.milestones == order.milestones
    order.send()
    assert_is_settled(order)
    assert (second.warnings, what_was_signed(order)) == ([], signed)


@pytest.mark.usefixtures("print_here")
def test_paper_order_gets_one_page_and_no_link(draft):
    order = draft.publish()
    paper = {"number": "1", "signed_on": "2027-01-04", "name": "Dana Roy"}
    order.web.post(order.url("plan-proposal-paper-order"), paper)
    signed = what_was_signed(order)
    expect_delivery(order, LATE)
    moves = order.moves

    order.send("The array is on back order.")

    order.web.post(order.url("plan-order-dates-pdf"))
    run_batch()
    response = order.web.post(order.url("plan-order-dates-pdf"), follow=True)
    (page,) = pypdf.PdfReader(io.BytesIO(response.content)).pages
    text = " ".join(page.extract_text().split())
    assert "The array is on back order." in text
    assert all(move.after in text for move in moves.values())
    assert "EUR" not in text
    assert (what_was_signed(order), ShareLink.objects.count()) == (signed, 0)


def test_late_work_is_sent_as_the_plan_shows_it(order):
    preparation, *installation = (task for task in tasks(order) if task.kind != "move_vms")
    with on(preparation.starts_on + WEEK):
        order.finish(preparation.key)
        assert_is_settled(order)  # Nothing had to wait for it.

    with on(installation[-2].ends_on + 2 * WEEK):
        order.finish(*(task.key for task in installation[:-1]))
        waves = [task.when for task in tasks(order) if task.kind == "move_vms"]
        assert [move.after for move in order.moves.values() if move.outage] == waves
        assert order.warnings
        assert not any("Install" in name for name in order.moves)  # That is done.
        shown = order.milestones
        order.send()
        assert_is_settled(order)
        assert order.milestones == shown


def test_outage_that_an_upgrade_moves_to_a_friday_can_be_sent(team, alice, monkeypatch):
    plan = migration(edits=(TaskEdit(name="move_vms.wave-2", minutes=900),))
    with monkeypatch.context() as former_release:
        former_release.setattr(scheduler, "MAX_OVERNIGHT_MINUTES", 10_000)
        order = Order(create_plan(team=team, plan=plan, by=alice), alice).accept()
    dating._results(reloaded(order.row).document).clear()

    assert "may stop VMs" in order.warnings[0]
    assert any(move.outage for move in order.moves.values())
    assert differences(order) == ()
    order.send()
    assert_is_settled(order)


def test_new_window_is_sent_at_the_accepted_price(team, alice):
    weekdays = replace(SATURDAYS, days=("tuesday",), starts="09:00")
    row = create_plan(team=team, plan=migration(window=weekdays), by=alice)
    order = Order(row, alice, after_hours_rate_cents=200_000).accept()
    signed = what_was_signed(order)

    save(row, alice, lambda plan: with_work(plan, window=SATURDAYS))

    (option,) = order.get("plan-proposal-send").context["options"]
    assert "more than the accepted" in option.difference
    order.send()
    assert_is_settled(order)
    assert what_was_signed(order) == signed


def test_window_that_moves_no_day_is_still_a_difference(order, alice):
    save(order.row, alice, lambda plan: with_value(plan, "work/window/starts", "09:00"))

    assert order.moves == {}
    assert differences(order)


def test_other_edits_stay_in_the_draft(order):
    order.revise(discount_percent=10)
    order.enter(delivery_on=LATE)
    signed = what_was_signed(order)

    order.send()

    assert order.moves == {}
    assert "pricing" in differences(order)
    assert what_was_signed(order) == signed


def test_other_work_needs_a_new_version(order, alice):
    expect_delivery(order, LATE)
    edits = (TaskEdit(name="move_vms.wave-2", minutes=300),)

    save(order.row, alice, lambda plan: with_work(plan, edits=edits))

    assert order.moves == {}


def test_new_start_and_durations_apply_once_they_are_sent(order):
    before = order.milestones
    order.enter(start_on="2027-03-01", **{"weeks-1": 2})
    handover = order.moves["Handover"].after
    assert order.milestones == before

    order.send()

    assert order.milestones["Handover"] == handover != before["Handover"]
    assert_is_settled(order)


def test_stale_form_and_second_click_send_nothing(order):
    expect_delivery(order, LATE)
    web, url = order.web, order.url("plan-order-dates")
    stale = form_data(order.get("plan-order"), "new-dates")
    expect_delivery(order, LATE + WEEK)

    page = web.post(url, stale | {"note": "Back order"}, follow=True)

    assert order.version.new_dates.count() == 0
    form = form_data(page, "new-dates")
    assert form["note"] == ["Back order"]
    for _ in range(2):
        web.post(url, form)
    assert order.version.new_dates.count() == 1


def test_progress_since_the_page_was_opened_makes_it_stale(order):
    expect_delivery(order, LATE)
    form = form_data(order.get("plan-order"), "new-dates")
    with on("2027-06-01"):
        order.finish(*(task.key for task in tasks(order)[:2]))

        order.web.post(order.url("plan-order-dates"), form)

    assert order.version.new_dates.count() == 0


def test_expired_link_is_replaced_and_lasts_until_the_end(order):
    with on("2027-03-15"):
        assert not ShareLink.objects.open()
        expect_delivery(order, LATE)
        order.send()

        assert ShareLink.objects.open().get().expires_at.date() > tasks(order)[-1].ends_on


def test_closed_project_takes_no_dates_and_shows_no_warning(order, alice):
    order.revise(delivery_on=str(LATE), finish_by=str(LATE))
    form = form_data(order.get("plan-order"), "new-dates")
    set_closed(row=reloaded(order.row), is_closed=True, by=alice)

    order.web.post(order.url("plan-order-dates"), form)

    assert (order.version.new_dates.count(), order.moves, order.warnings) == (0, {}, [])
    set_closed(row=reloaded(order.row), is_closed=False, by=alice)
    assert order.moves
    order.finish(tasks(order)[1].key)
    enter_stage(row=reloaded(order.row), stage="operation", by=alice)
    assert (order.moves, order.warnings) == ({}, [])


def test_rest_sends_the_dates_once(order, alice):
    script, path = Person(alice), f"plans/{order.row.code}/offer/"
    etag = script.call("GET", path)["ETag"]
    assert script.call("POST", f"{path}dates/", "{}", etag).status_code == 409
    saved = script.call("PATCH", path, f'{{"delivery_on": "{LATE}"}}', etag)["ETag"]

    statuses = [
        script.call("POST", f"{path}dates/", '{"note": "Back order"}', tag).status_code
        for tag in (etag, saved, saved)
    ]

    assert statuses == [412, 204, 409]
    assert order.version.new_dates.get().note == "Back order"


@pytest.mark.parametrize("field", ["delivery_on", "finish_by"])
def test_impossible_date_is_refused_beside_its_field(draft, field):
    web, url = draft.web, draft.url("plan-proposal-edit-dates")
    sent = form_data(web.get(url)) | {"title": "Kept"}

    for text in ("2027-02-30", "1999-12-31", "2100-01-01", "9999-12-31"):
        page = web.post(url, sent | {field: text})

        assert page.status_code == 200, text
        assert list(page.context["form"].errors) == [field]
        assert form_data(page)["title"] == ["Kept"]
        assert getattr(read_offer(current_offer(draft.row)), field) is None


def remarks(order):
    return order.get("plan-proposal-send").context["schedule_remarks"]


def test_date_that_cannot_be_used_gets_a_remark(draft):
    draft.enter(delivery_on="2026-12-01", checked_day="2026-12-01")
    assert draft.milestones["Delivery due"] == "15 February 2027"
    assert "precedes the order" in remarks(draft)[0]

    phases = read_offer(current_offer(draft.row)).phases
    draft.revise(phases=tuple(phase for phase in phases if not phase.is_for("delivery")))
    assert "no effect" in remarks(draft)[0]


def test_duration_of_the_delivery_is_hidden_but_kept_while_it_has_a_date(draft):
    draft.enter(**{"weeks-1": 8})
    draft.enter(delivery_on=LATE)
    assert "weeks-1" not in form_data(draft.get("plan-proposal-edit-dates"))

    draft.enter(delivery_on="")

    assert form_data(draft.get("plan-proposal-edit-dates"))["weeks-1"] == ["8"]


def test_end_after_the_clients_last_day_is_reported_wherever_the_tasks_are(draft):
    end = project_schedule(reloaded(draft.row)).phases.end
    draft.enter(finish_by=end)
    assert (remarks(draft), draft.warnings) == ([], [])

    draft.enter(finish_by=end - datetime.timedelta(days=1))

    (warning,) = draft.warnings
    assert date(end) in warning
    assert date(end) in remarks(draft)[0]
    for route in ("plan-wizard-migration", "plan-waves"):
        assert draft.get(route).context["date_warnings"] == [warning]


def test_guest_gets_the_milestones_but_nothing_else_of_the_proposal(order, bob):
    phases = read_offer(current_offer(order.row)).phases
    order.revise(phases=(*phases[:-1], replace(phases[-1], name="Secret party")))
    order.revise(delivery_on=str(LATE), finish_by=str(LATE))
    order.row.team.memberships.filter(user=bob).delete()
    order.row.guests.create(user=bob, role="viewer")
    guest = Person(bob).browser

    for route in ("plan", "plan-waves", "plan-steps", "plan-waves-calendar"):
        text = guest.get(reverse(route, args=[order.row.code])).text
        assert "Secret party" not in text
        assert "last day" not in text
    assert date(LATE) in guest.get(order.url("plan-steps")).text


def test_handover_on_its_own_date_delays_nothing(team, alice):
    order = Order(
        create_project(team=team, plan=replacement("new_array"), by=alice), alice
    ).accept()
    for task in tasks(order):
        with on(task.ends_on):
            progress = open_progress(order.web, order.row)
            steps = [each for each in progress.steps if each.number.startswith(f"{task.number}.")]
            progress.tick(*(each.number for each in steps if not each.step.is_handover))
    (handover,) = (task for task in progress.steps if task.step and task.step.is_handover)

    with on(project_schedule(reloaded(order.row)).phases.end):
        open_progress(order.web, order.row).tick(handover.number)

        assert (order.moves, order.warnings) == ({}, [])


def test_change_after_an_accepted_assessment_has_the_dates_of_its_own_draft(team, alice):
    today = create_project(team=team, plan=running_cluster(**SOUND), by=alice)
    assessment = Order(today, alice)
    assessment.revise(phases=tuple(replace(phase, days={"A": 1}) for phase in ASSESSMENT_PHASES))
    assessment.accept()

    with on("2027-05-03"):
        change = Order(plan_change(row=reloaded(today), plan=added_node(), by=alice), alice)
        change.revise(delivery_on="2027-09-01")

        assert change.milestones["Delivery due"] == "1 September 2027"


def test_time_that_was_offered_for_a_longer_option_absorbs_a_late_delivery(team, alice, order):
    plan = migration(window=SATURDAYS)
    first = create_plan(team=team, plan=plan, by=alice)
    longer = with_work(plan, edits=(TaskEdit(name="build_cluster", minutes=9600),))
    save_as_option(row=first, plan=longer, version=1, by=alice, summary="")
    with_options = Order(first, alice).accept()

    def periods(order):
        phases = project_schedule(reloaded(order.row)).phases.phases
        return [(phase.start, phase.end) for phase in phases]

    offered = periods(with_options)
    expect_delivery(with_options, DELIVERY + WEEK)
    assert periods(with_options)[-1] == offered[-1]

    for each in (order, with_options):
        expect_delivery(each, DELIVERY + 10 * WEEK)
    assert periods(with_options)[-1] == periods(order)[-1] > offered[-1]

    with_options.send()
    with_options.enter(delivery_on="")
    assert periods(with_options) == offered

    with_options.enter(**{"weeks-0": 3})
    with_options.send()
    assert periods(with_options)[0] != offered[0]
    assert periods(with_options)[-1] == offered[-1]

    *_, migration_period, (handover_start, handover_end) = periods(with_options)
    for weeks, added_days in ((2, 7), (0.5, -3)):
        with_options.enter(**{f"weeks-{len(offered) - 1}": weeks})
        with_options.send()
        handover = (handover_start, handover_end + added_days * DAY)
        assert periods(with_options)[-2:] == [migration_period, handover]


def test_unsent_draft_gives_no_milestones_once_the_work_has_begun(draft):
    assert draft.milestones

    draft.finish("prepare")

    assert not draft.milestones


def test_undoing_the_acceptance_keeps_the_dates_that_the_client_has(draft, alice):
    order = draft.publish()
    for stage in ("sent", "accepted"):
        enter_stage(row=reloaded(order.row), stage=stage, by=alice)
    expect_delivery(order, LATE)
    order.send()

    enter_stage(row=reloaded(order.row), stage="accepted", by=alice, undo=True)

    assert order.get("plan-proposal-send").context["differences"]
    assert order.version.new_dates.exists()


def test_waves_that_are_listed_by_month_can_be_sent(draft, monkeypatch):
    monkeypatch.setattr(migration_work, "MAX_LISTED_WAVES", 1)
    order = draft.accept()

    expect_delivery(order, LATE - WEEK)

    assert any(move.outage for move in order.moves.values())


def test_notice_restates_how_long_the_client_needs_vmware(order):
    expect_delivery(order, LATE)
    order.send()

    retired_on = dated_tasks(reloaded(order.row).document, order.dates).retirement.ends_on
    sentence = f"Keep your VMware licenses active until {date(retired_on)}."
    assert sentence in dates_notice(order.version.new_dates.first()).text
    assert sentence in client_page(order).text


def test_notice_restates_the_time_without_security_updates_only_if_it_has_changed(team, alice):
    today = create_project(team=team, plan=running_cluster(windows_server="2016"), by=alice)
    change = plan_change(row=today, plan=replaced(today.document), by=alice)
    order = Order(change, alice).accept()
    offered = order.dates.delivery

    def weeks_after_sending(delivery_on):
        expect_delivery(order, delivery_on)
        order.send()
        text = dates_notice(order.version.new_dates.first()).text
        return re.findall(r"security updates for about (\d+) weeks", text)

    three_weeks_late = weeks_after_sending(offered + 3 * WEEK)
    five_weeks_late = weeks_after_sending(offered + 5 * WEEK)

    assert int(five_weeks_late[0]) - int(three_weeks_late[0]) == 2
    assert weeks_after_sending(offered) == []
