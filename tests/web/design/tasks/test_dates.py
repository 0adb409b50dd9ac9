"""The Dates page: picked regions and closed periods, and the calendar that shows their effect."""

from datetime import date

import pytest
from django.urls import reverse

from planner.engine.schema import ClosedDates, OwnWork
from planner.services.plans.saving import create_plan
from planner.web.design.tasks.work_calendar import WorkCalendar
from tests.support.kept_hosts import one_kept_host
from tests.support.pages import form_data
from tests.support.stored import now
from tests.web.design.pages import Page

pytestmark = pytest.mark.django_db

MONDAYS = {"days": ["monday"], "starts": "18:00", "hours": "8", "first_day": "2033-04-18"}  # Easter
ENGLAND = {"holidays": "GB", "holiday_region": "GB-ENG"}
AUDIT = ("2033-04-25", "2033-04-27", "Audit")
STOCKTAKE = ("2033-05-09", "", "Stocktake")


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=one_kept_host(), by=alice)


@pytest.fixture
def send(web, row):
    """Post the form as it was when the test began."""
    url = reverse("plan-tasks-window", args=[row.code])
    shown = form_data(web.get(url))

    def post(*periods, headers=None, **typed):
        columns = zip(
            ("closed_from", "closed_to", "closed_reason"), zip(*periods, strict=True), strict=False
        )
        data = {**shown, **dict(columns), **typed}
        return Page(web, web.post(url, data, follow=True, headers=headers))

    return post


def days(page, kind):
    return page.tree.xpath(f"//td[@class='is-{kind}']/time/@datetime")


def test_calendar_names_what_moves_a_window_before_and_after_saving(send, row):
    preview = send(AUDIT, **MONDAYS, **ENGLAND, headers={"HX-Request": "true"})
    assert now(row).work.window is None

    saved = send(AUDIT, **MONDAYS, **ENGLAND)

    assert now(row).work.holidays == "GB-ENG"
    assert days(preview, "window") == days(saved, "window")
    assert days(saved, "window")[0] == "2033-05-09"  # after Easter, the audit and May Day
    assert {"2033-04-18", "2033-04-26"} <= set(days(saved, "closed"))
    assert "Easter Monday" in dict(saved.checks)["Skipped"]
    assert "England" in saved.follow("Back to").texts("//*[@class='lede']")[0]


def test_calendar_has_at_most_six_months(send):
    page = send(("2033-04-20", "2034-02-01", ""), **MONDAYS)

    assert len(page.tree.xpath("//table[caption]")) == 6


def test_closed_days_are_listed_while_the_work_has_no_dates(send):
    page = send(AUDIT)

    assert days(page, "closed") == []
    assert "2033" in dict(page.checks)["Closed"]


@pytest.mark.parametrize(
    ("country", "region", "stored"),
    [("US", "", "US"), ("DE", "US-TX", "DE"), ("DE", "DE-BY", "DE-BY"), ("CA", "", None)],
)
def test_region_is_required_only_where_holidays_are_regional(send, row, country, region, stored):
    page = send(holidays=country, holiday_region=region)

    assert now(row).work.holidays == stored
    assert list(page.errors) == ([] if stored else ["holiday_region"])


def test_reversed_period_is_refused_at_its_field_and_nothing_is_lost(send, row):
    page = send(AUDIT, ("2033-06-10", "2033-06-01", "Freeze"), **MONDAYS)

    assert list(page.errors) == ["period_2_closed_to"]
    assert page.tree.xpath("//*[@name='closed_reason']/@value") == ["Audit", "Freeze"]
    assert now(row).work.closed == ()


def test_adding_and_removing_a_row_saves_nothing(send, row):
    added = send(AUDIT, add_period="")
    removed = send(AUDIT, STOCKTAKE, remove_period="1")

    assert len(added.tree.xpath("//*[@name='closed_from']")) == 2
    assert removed.tree.xpath("//*[@name='closed_reason']/@value") == ["Stocktake"]
    assert now(row).work.closed == ()


def test_periods_of_two_people_are_both_kept_once(send, row):
    send(AUDIT)
    send(("2033-05-09", "", ""))
    send(("2033-05-09", "", ""))

    assert set(now(row).work.closed) == {
        ClosedDates(name="Audit", first_day="2033-04-25", last_day="2033-04-27"),
        ClosedDates(name="Closed", first_day="2033-05-09"),
    }


def test_removing_the_window_saves_the_rest_of_the_form(send, row):
    send(**MONDAYS)

    send(AUDIT, **MONDAYS, **ENGLAND, version=2, delete="")

    work = now(row).work
    assert (work.window, work.holidays, len(work.closed)) == (None, "GB-ENG", 1)


def test_two_edits_of_one_period_are_a_conflict(send, row):
    send(STOCKTAKE)
    send(("2033-05-16", "", "Stocktake"), version=2)

    page = send(("2033-05-23", "", "Stocktake"), version=2)

    assert page.summary
    assert page.tree.xpath("//*[@name='closed_from']/@value") == ["2033-05-23", "2033-05-16"]
    assert [period.first_day for period in now(row).work.closed] == ["2033-05-16"]


def test_periods_without_a_reason_get_none(send):
    page = send(("2033-05-09", "", ""), ("2033-05-16", "", ""))

    assert page.tree.xpath("//*[@name='closed_reason']/@value") == []


def test_period_that_delays_the_start_counts_as_skipped():
    freeze = ClosedDates(name="Freeze", first_day="2033-04-01", last_day="2033-04-22")
    calendar = WorkCalendar(OwnWork(closed=(freeze,)), today=date(2033, 3, 1))

    calendar.add_work(date(2033, 4, 25), date(2033, 4, 29))

    assert (len(calendar.skipped), calendar.other_periods) == (1, [])


def test_closed_day_at_the_end_of_a_published_phase_has_no_work():
    audit = ClosedDates(name="Audit", first_day="2033-04-29")
    calendar = WorkCalendar(OwnWork(closed=(audit,)), today=date(2033, 3, 1))

    calendar.add_work(date(2033, 4, 28), date(2033, 4, 29))

    assert calendar.workdays == {date(2033, 4, 28)}
