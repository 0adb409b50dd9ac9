"""A form for tasks or steps saves only what its user changed, for the work that it showed."""

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.edits.keys import own_key
from planner.engine.schema import MaintenanceWindow, OwnStep, OwnTask, OwnWork, TaskEdit
from planner.services.plans.today import create_project
from tests.change_plan.new_cluster.moves import with_new_array
from tests.change_plan.own_work import with_work
from tests.support.stored import now
from tests.web.build.progress import (
    correct_today,
    regroup_waves,
    reversed_nodes,
    three_upgrades,
    without_first_node,
)
from tests.web.design.pages import visit
from tests.web.design.tasks.editing import OWN_TASK, messages, open_form, press, save, select

pytestmark = pytest.mark.django_db
FIRST, SECOND, THIRD = (f"visit_node.node-{number}" for number in (1, 2, 3))
CALL = OwnTask(name="Call Dana", after="prepare", minutes=5, downtime="none", text="One\nTwo")
LABEL = OwnStep(name="label", title="Label the parts", after=f"fit-parts:{FIRST}")
WORK = {
    "additions": (CALL,),
    "steps": (LABEL,),
    "edits": (TaskEdit(name=FIRST, note="Riser"),),
    "window": MaintenanceWindow(days=("sunday",), starts="06:00", hours=4),
}


@pytest.fixture
def store(team, alice):
    return lambda **work: create_project(
        team=team, plan=with_work(three_upgrades(), **work), by=alice
    )


def open_page(web, row, route, **query):
    return visit(web, reverse(f"plan-{route}", args=[row.code]), **query)


def notes(row):
    return {task.subject: task.note for task in change_plan(now(row)).tasks if task.note}


@pytest.mark.parametrize(
    ("route", "query", "theirs", "mine"),
    [
        (
            "tasks-edit",
            {"key": SECOND},
            {"minutes": 120, "note": "Stop the shop", "downtime": "all", "done_by": "Dana"},
            {"minutes": 90},
        ),
        (
            "tasks-own",
            {"key": own_key(CALL)},
            {"minutes": 9, "after": THIRD, "text": ""},
            {"minutes": 7},
        ),
        (
            "tasks-window",
            {},
            {"hours": 6, "days": "friday", "first_day": "2027-03-01"},
            {"hours": 8},
        ),
        ("tasks-rate", {}, {"rate": 300}, {"rate": 500}),
        (
            "steps-own",
            {"name": "label"},
            {"text": "Red", "on_each_node": "on"},
            {"text": "Blue"},
        ),
    ],
)
def test_overwriting_replaces_only_the_conflicting_value(web, store, route, query, theirs, mine):
    row = store(**WORK)
    form = open_page(web, row, route, **query)
    save(form, "Save", **theirs)
    their_work = now(row).work

    page = press(press(form, "Save", **mine), "Save")

    assert page.summary
    assert now(row).work == their_work
    save(page, "Overwrite with my changes")
    (saved,) = open_page(web, row, route, **query).tree.xpath("//main//form[.//@name='version']")
    values = dict(saved.form_values())
    for name, value in (theirs | mine).items():
        assert values[name].strip() == str(value)


def test_entry_that_was_changed_meanwhile_is_not_deleted_unseen(web, store):
    row = store(**WORK)
    form = open_form(web, row, "edit", key=FIRST)
    save(form, "Save", note="Two risers")

    page = press(form, "Reset task")

    assert page.texts("//textarea") == ["Two risers"]
    page = press(page, "Save")
    assert notes(row) == {"HD-HV1": "Two risers"}
    save(press(page, "Reset task"), "Reset task anyway")
    assert notes(row) == {}


def test_entry_that_was_deleted_meanwhile_returns_only_on_request(web, store):
    row = store(**WORK)
    form = open_form(web, row, "own", key=own_key(CALL))
    save(form, "Delete task")

    page = press(form, "Save", minutes="7")

    assert now(row).work.additions == ()
    save(page, "Overwrite with my changes")
    assert [(task.text, task.minutes) for task in now(row).work.additions] == [(CALL.text, 7)]


def test_forms_and_links_follow_their_node_when_today_is_sorted(web, bob, store):
    row = store()
    task_list = select(web, row, FIRST)
    forms = [
        (open_form(web, row, "edit", key=FIRST), {"note": "Riser"}),
        (open_form(web, row, "own", after=FIRST), OWN_TASK),
        (open_page(web, row, "steps-note", step=LABEL.after), {"note": "Slot 4"}),
        (open_page(web, row, "steps-own", step=LABEL.after), {"title": "Label it"}),
    ]
    correct_today(row, bob, reversed_nodes)

    for form, typed in forms:
        save(form, "Save", **typed)

    work = now(row).work
    assert notes(row) == {"HD-HV1": "Riser"}
    assert work.additions[0].after == THIRD
    assert work.step_notes[0].name == work.steps[0].after == f"fit-parts:{THIRD}"
    assert task_list.follow("Edit").texts("//textarea") == ["Riser"]


def test_task_is_not_moved_past_another_neighbor_than_the_one_shown(web, bob, store):
    row = store()
    task_list = select(web, row, SECOND)
    correct_today(row, bob, without_first_node)

    assert messages(press(task_list, "Earlier"), "danger")
    assert now(row).work == OwnWork()
    save(task_list, "Later")
    assert [task.subject for task in change_plan(now(row)).tasks[1:3]] == ["HD-HV3", "HD-HV2"]


def test_edit_for_a_removed_node_comes_back_and_can_go_to_another_task(web, bob, store):
    row = store()
    form = open_form(web, row, "edit", key=FIRST)
    correct_today(row, bob, without_first_node)

    page = press(form, "Save", note="Riser", downtime="all")

    assert now(row).work == OwnWork()
    save(page, "Save", target=SECOND)
    assert notes(row) == {"HD-HV3": "Riser"}
    assert now(row).work.edits[0].downtime == "all"


def test_note_does_not_land_on_a_wave_whose_vms_have_changed(web, alice, bob, team):
    row = create_project(team=team, plan=with_new_array(), by=alice)
    waves = [task for task in change_plan(row.document).tasks if task.kind == "move_vms"]
    forms = {task.key: open_form(web, row, "edit", key=task.key) for task in waves}
    wave = regroup_waves(row, bob)

    page = press(forms[wave.key], "Save", note="Stop the jobs")

    assert "other VMs" in page.summary[0]
    assert page.texts("//textarea") == ["Stop the jobs"]
    assert now(row).work.edits == ()


@pytest.mark.parametrize(
    ("route", "query", "typed"),
    [
        ("steps-own", {"step": LABEL.after}, {"title": "Label it"}),
        ("tasks-own", {"after": FIRST}, OWN_TASK),
    ],
)
def test_form_that_is_sent_twice_adds_one_entry(web, store, route, query, typed):
    row = store()
    form = open_page(web, row, route, **query)

    for text in ("Red", "Red", "Blue", "Blue"):
        assert not press(form, "Save", **typed, text=text).summary

    work = now(row).work
    assert sorted(entry.text for entry in (*work.steps, *work.additions)) == ["Blue", "Red"]
