"""Entering the client's window, closed dates and holidays, and keeping a task in a window."""

from urllib.parse import urlencode

import pytest
import time_machine
from django import forms
from django.http import QueryDict
from django.urls import reverse

import clusterwright
from planner.engine.change_plan import change_plan
from planner.engine.schema import ClosedDates, OwnWork
from planner.services.offers.options import add_option
from planner.services.plans.today import create_project, plan_change
from planner.web.design.tasks.task_forms import OwnTaskForm, TaskEditForm
from planner.web.design.tasks.window_form import WindowForm
from tests.change_plan.own_work import with_work
from tests.change_plan.running_clusters import more_memory, sound
from tests.support.pages import form_data
from tests.web.design.pages import Page
from tests.web.design.tasks.editing import messages, open_form, press, save, stored

WINDOW = {"days": "sunday", "starts": "6:00", "hours": "4", "first_day": "2027-03-01"}


@pytest.fixture(scope="module")
def plan():
    return more_memory(sound())


def filled(form_class, plan, **typed):
    data = QueryDict(urlencode(typed, doseq=True))
    form = form_class(data, query=QueryDict(), plan=plan)
    form.seen_work = plan.work
    return form


def saved(form):
    assert form.is_valid(), form.errors
    return form.save_in(form.work)


@pytest.mark.parametrize(
    ("field", "text", "value"),
    [
        ("starts", "10 PM", "22:00"),
        ("starts", "12:30 a.m.", "00:30"),
        ("starts", "12pm", "12:00"),
        ("starts", "22.00", "22:00"),
        ("hours", "4 hours", 4),
        ("hours", "1,5h", 1.5),
        ("hours", "90 min", 1.5),
        ("hours", "2\u00a0h 30\u00a0min", 2.5),
        ("hours", "2:30", 2.5),
        ("hours", "2 days", 48),
    ],
)
def test_window_reads_times_and_units(plan, field, text, value):
    work = saved(filled(WindowForm, plan, **WINDOW | {field: text}))

    assert getattr(work.window, field) == value


@pytest.mark.parametrize("form_class", [TaskEditForm, OwnTaskForm, WindowForm])
def test_every_duration_field_reads_the_printed_form(plan, form_class):
    expected = {"minutes": 90, "hours": 1.5}
    fields = filled(form_class, plan, key="prepare").fields.values()
    durations = [field for field in fields if str(field.label).lower().split()[-1] in expected]

    assert durations
    for field in durations:
        assert field.clean("1 h 30 min") == expected[field.label.lower().split()[-1]]
        with pytest.raises(forms.ValidationError):
            field.clean("2 (days)")


@pytest.mark.parametrize(
    ("field", "text", "message"),
    [
        ("starts", "13 PM", "such as 22:00"),
        ("starts", "", "Enter"),
        ("hours", "long", "such as 4 "),
        ("hours", "1 h 2 h", "such as 4 "),
        ("holidays", "Bavaria", "Select a country"),
        ("holidays", "DE-XX", "Select a country"),
    ],
)
def test_bad_input_gets_a_message_at_its_field(plan, field, text, message):
    form = filled(WindowForm, plan, **WINDOW | {field: text})

    assert list(form.errors) == [field]
    assert message in form.errors[field][0]
    assert form[field].value() == text


@pytest.mark.parametrize(
    ("first", "last", "field_id", "message"),
    [
        ("2027-01-01", "2099-12-31", "", "no maintenance window"),
        ("2027-01-01", "9999-12-31", "id_period_1_closed_to", "Enter a year"),
        ("", "2027-03-05", "id_period_1_closed_from", "Enter the first day"),
        ("2027-02-30", "", "id_period_1_closed_from", "valid date"),
    ],
)
def test_impossible_closed_period_is_refused(plan, first, last, field_id, message):
    form = filled(WindowForm, plan, **WINDOW, closed_from=first, closed_to=last)

    assert not form.is_valid()
    assert list(dict(form.corrections)) == [field_id]
    assert message in dict(form.corrections)[field_id]


def test_closed_period_can_end_on_its_first_day(plan):
    form = filled(WindowForm, plan, closed_from="2027-03-01", closed_to="2027-03-01")

    assert [period.first_day for period in saved(form).closed] == ["2027-03-01"]


def test_closed_dates_need_no_window_and_are_shown_as_they_can_be_read(plan):
    columns = {
        "closed_from": ["2027-03-01", "", "2028-03-01", "2027-12-24"],
        "closed_to": ["2027-03-05", "", "", ""],
        "closed_reason": ["Audit", "", "Audit", ""],
    }

    work = saved(filled(WindowForm, plan, **columns, holidays="DE", holiday_region="DE-BY"))

    closed = (
        ClosedDates(name="Audit", first_day="2027-03-01", last_day="2027-03-05"),
        ClosedDates(name="Audit (2)", first_day="2028-03-01"),
        ClosedDates(name="Closed", first_day="2027-12-24"),
    )
    assert work == OwnWork(closed=closed, holidays="DE-BY")
    periods = filled(WindowForm, with_work(plan, closed=closed)).periods
    shown = {name: [period[name].value() for period in periods] for name in columns}
    assert saved(filled(WindowForm, plan, **shown)).closed == closed


def test_forms_keep_tasks_in_a_neighbors_window(plan):
    plan = with_work(plan, window=saved(filled(WindowForm, plan, **WINDOW)).window)
    test = {"title": "Test", "minutes": "30", "downtime": "none", "after": "visit_node.node-2"}
    additions = saved(filled(OwnTaskForm, plan, **test, window_of="previous")).additions
    edits = saved(filled(TaskEditForm, plan, key="prepare", window_of="next")).edits

    tasks = change_plan(with_work(plan, additions=additions, edits=edits)).tasks

    assert [bool(task.window) for task in tasks] == [True, True, True, True, False]


def test_saving_says_that_the_earliest_date_is_in_the_past(web, team, alice, plan):
    row = create_project(team=team, plan=plan, by=alice)

    page = press(open_form(web, row, "window"), "Save", **WINDOW | {"first_day": "2020-01-10"})

    assert "in the past" in messages(page, "warning")
    assert stored(row).work.window.first_day == "2020-01-10"
    with time_machine.travel("2027-03-01 12:00"):
        form = filled(WindowForm, plan, **WINDOW)
        assert form.is_valid()
        assert form.warning == ""


def test_team_region_reaches_new_changes_and_is_suggested_for_older_ones(web, team, alice, plan):
    older = create_project(team=team, plan=plan, by=alice)
    url = reverse("team-company", args=[team.pk])
    company = form_data(web.get(url))
    assert "holidays" in Page(web, web.post(url, company | {"holidays": "Zurich"})).errors
    web.post(url, company | {"holidays": "CH", "holiday_region": "CH-ZH"})

    first, second = (create_project(team=team, plan=plan.baseline, by=alice) for _ in range(2))

    assert stored(plan_change(row=first, plan=plan, by=alice)).work.holidays == "CH-ZH"
    assert stored(add_option(row=second, by=alice)).work.holidays == "CH-ZH"
    assert stored(older).work.holidays is None
    save(open_form(web, older, "window"), "Save")
    assert stored(older).work == OwnWork(holidays="CH-ZH")


@pytest.mark.parametrize(("typed", "value"), [({"holds_all_work": "on"}, True), ({}, None)])
def test_choice_of_all_work_is_stored_with_the_window(plan, typed, value):
    assert saved(filled(WindowForm, plan, **WINDOW | typed)).window.holds_all_work is value


def test_choice_of_all_work_needs_a_window_and_tasks(plan):
    window = saved(filled(WindowForm, plan, **WINDOW)).window
    new_cluster = clusterwright.quick_start({"nodes": 2})

    assert "days" in filled(WindowForm, plan, holds_all_work="on").errors
    for without_tasks in (new_cluster, with_work(new_cluster, window=window)):
        assert "holds_all_work" not in filled(WindowForm, without_tasks).fields
