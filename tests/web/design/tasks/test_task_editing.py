"""Moving, editing and adding tasks on the wizard's last step."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.schema import OwnTask, OwnWork, TaskEdit
from planner.engine.schema.work import MAX_ADDITIONS, MAX_TEXT_LENGTH
from planner.models import Membership, Review
from planner.services.approval import answer_review, approvals, request_review
from planner.services.plans.saving import save_plan
from planner.services.plans.today import create_project
from tests.change_plan.own_work import LARGE_NODE, SMALL_NODE, improved, with_work
from tests.change_plan.running_clusters import more_memory, sound
from tests.support.edits import edited
from tests.support.kept_hosts import fully_validated
from tests.web.design.pages import browser_of
from tests.web.design.tasks.editing import (
    OWN_TASK,
    TASK_CONTROLS,
    messages,
    open_form,
    press,
    save,
    select,
    stored,
)

WINDOW = {"days": ["sunday"], "starts": "6:00", "hours": "4", "first_day": "2027-03-01"}


@pytest.fixture
def store(team, alice):
    return lambda plan: create_project(team=team, plan=plan, by=alice)


@pytest.fixture
def row(store):
    return store(improved())


def test_move_that_stops_vms_is_reported_and_can_be_undone(web, row):
    page = press(select(web, row, SMALL_NODE), "Later")

    assert page.texts("//*[@class='board-title']") == ["During task 4: Upgrade HD-HV1"]
    assert "must stop during task 4" in messages(page, "warning")
    assert change_plan(stored(row)).downtime == "some"
    save(page, "Undo")
    assert stored(row).work == OwnWork()


def test_forbidden_move_names_its_prerequisite_and_saves_nothing(web, row):
    page = press(select(web, row, "add_switch.new-switch-1"), "Later")

    assert "must follow “Install the switch LAN-B.”" in messages(page, "danger")
    assert page.row.version == row.version


def test_reset_keeps_notes_and_own_tasks(web, row):
    save(open_form(web, row, "edit", key=LARGE_NODE), "Save task", note="Riser", minutes="45")
    save(open_form(web, row, "own", after="validate"), "Save task", **OWN_TASK)

    save(press(select(web, row, LARGE_NODE), "Earlier"), "Reset all tasks")

    *tasks, own = change_plan(stored(row)).tasks
    suggested = change_plan(improved()).tasks
    assert [(task.key, task.minutes) for task in tasks] == [
        (task.key, task.minutes) for task in suggested
    ]
    assert (tasks[4].note, own.title) == ("Riser", "Call the client")


def test_two_people_keep_their_edits_of_different_tasks(web, row, bob):
    colleague = browser_of(bob)
    forms = [
        (open_form(web, row, "edit", key=SMALL_NODE), {"note": "Mine"}),
        (open_form(colleague, row, "edit", key=LARGE_NODE), {"note": "Theirs"}),
        (open_form(web, row, "own", after="prepare"), OWN_TASK),
        (open_form(colleague, row, "own", after="validate"), OWN_TASK | {"title": "Tidy up"}),
    ]
    task_list = select(colleague, row, LARGE_NODE)

    for form, typed in forms:
        save(form, "Save task", **typed)
    save(task_list, "Earlier")

    tasks = change_plan(stored(row)).tasks
    assert [task.note for task in tasks if task.note] == ["Theirs", "Mine"]
    assert [task.title for task in tasks if task.is_own] == ["Call the client", "Tidy up"]


def test_conflicting_note_shows_both_texts(web, row, bob):
    mine = open_form(web, row, "edit", key=SMALL_NODE)
    save(open_form(browser_of(bob), row, "edit", key=SMALL_NODE), "Save task", note="Theirs")

    page = press(mine, "Save task", note="Mine")

    assert "Theirs" in " ".join(page.summary)
    save(page, "Overwrite with my changes")
    assert [edit.note for edit in stored(row).work.edits] == ["Mine"]


def test_viewer_reads_the_edits_but_cannot_change_them(store, bob):
    Membership.objects.filter(user=bob).update(role=Membership.Role.VIEWER)
    row = store(with_work(improved(), edits=(TaskEdit(name=LARGE_NODE, note="<b>Riser</b>"),)))
    web = browser_of(bob)
    data = {"version": row.version, "key": LARGE_NODE, "move": "earlier", "delete": ""}

    page = select(web, row, LARGE_NODE)

    assert ("Your note", "<b>Riser</b>") in page.checks
    assert page.texts(TASK_CONTROLS) == ["Dates"]
    for name in ("order", "edit", "own", "omit", "window"):
        assert web.post(reverse(f"plan-tasks-{name}", args=[row.code]), data).status_code == 404
    assert page.row.version == row.version


def test_edit_needs_a_new_approval(web, row, alice, bob):
    (review,) = request_review(row=row, by=bob, reviewers=[alice])
    answer_review(review=review, answer=Review.Answer.APPROVED, comment="", version=row.version)

    page = press(open_form(web, row, "edit", key=SMALL_NODE), "Save task", note="Riser")

    assert approvals(row.revisions.get(number=row.version)) == [review]
    assert approvals(row.revisions.get(number=page.row.version)) == []


def test_own_task_keeps_its_key_when_it_is_reworded_and_moved(web, row):
    page = press(select(web, row, SMALL_NODE).follow("Add a task"), "Save task", **OWN_TASK)
    key = change_plan(stored(row)).tasks[4].key

    save(page.follow("Edit"), "Save task", title="Call Dana", after="prepare")
    save(open_form(web, row, "own", after="validate"), "Save task", **OWN_TASK)

    change = change_plan(stored(row))
    assert (change.find(key).number, change.find(key).title) == (2, "Call Dana")
    assert change.tasks[-1].title == "Call the client"
    save(open_form(web, row, "own", key=key), "Delete task")
    assert [task.number for task in change_plan(stored(row)).tasks if task.is_own] == [7]


def test_window_groups_and_dates_the_tasks(web, row):
    dates = select(web, row, "").follow("Set the dates and the maintenance window")
    page = press(dates, "Save", **WINDOW).follow("Back to")

    assert page.texts("//h1") == ["Two Sundays, and no VM has to stop"]
    assert page.texts("//*[@class='task-period']")[2].startswith("Sunday 14 March 2027")
    save(page.follow("Change the dates"), "Remove window")
    assert stored(row).work == OwnWork()


def test_full_validation_is_left_out_only_with_a_reason(web, store):
    """The tasks have a checkbox with the usual reason, and this form takes any other."""
    row = store(fully_validated(add_node(sound())))
    assert select(web, row, "full_validation").tree.xpath("//input[@name='validates'][@checked]")
    form = open_form(web, row, "omit", key="full_validation")

    assert "reason" in press(form, "Leave out").errors
    page = press(form, "Leave out", reason="The plant never stops.")
    assert change_plan(stored(row)).downtime == "none"
    save(page.follow("Edit or restore"), "Restore the test")
    assert stored(row).work == OwnWork()


@pytest.mark.parametrize(
    ("name", "typed", "field"),
    [
        ("edit", {"note": "x" * (MAX_TEXT_LENGTH + 1)}, "note"),
        ("edit", {"note": "Kept", "minutes": "0"}, "minutes"),
        ("edit", {"note": "Kept", "key": "visit_node.node-9"}, "target"),
        ("own", OWN_TASK | {"text": "Kept", "after": "visit_node.node-9"}, "after"),
        ("window", WINDOW | {"hours": "0"}, "hours"),
        ("window", WINDOW | {"days": ["saturday", "sunday"], "hours": "30"}, "hours"),
        ("window", WINDOW | {"starts": "25:00"}, "starts"),
        ("window", WINDOW | {"first_day": "9999-12-31"}, "first_day"),
    ],
)
def test_bad_input_is_kept_and_its_field_is_named(web, row, name, typed, field):
    page = press(open_form(web, row, name, key=SMALL_NODE), "Save", **typed)

    assert list(page.errors) == [field]
    assert page.row.version == row.version
    for kept in typed.keys() & {"note", "text", "hours"}:
        assert page.tree.get_element_by_id(f"id_{kept}").value.strip() == typed[kept]


def test_task_beyond_the_limit_is_refused_and_its_text_is_kept(web, store):
    additions = tuple(OwnTask(name=f"Task {number}") for number in range(MAX_ADDITIONS))
    row = store(with_work(improved(), additions=additions))

    page = press(open_form(web, row, "own", after="prepare"), "Save task", **OWN_TASK, text="Kept")

    assert str(MAX_ADDITIONS) in page.summary[0]
    assert page.texts("//textarea") == ["Kept"]


def test_edit_whose_task_is_gone_is_listed_until_it_is_moved(web, store, alice):
    edit = TaskEdit(name=LARGE_NODE, title="Upgrade HD-HV1", note="Riser")
    row = store(with_work(more_memory(sound()), edits=(edit,)))
    plan = edited(stored(row), "nodes/HD-HV1", memory_gib=384)
    save_plan(row=row, plan=plan, version=row.version, by=alice)

    page = select(web, row, "")

    assert "Riser" in page.texts("//*[@id='stray-edits']")[0]
    page = press(page.follow("Move or delete"), "Save task", target=SMALL_NODE)
    assert page.texts("//*[@id='stray-edits']") == []
    assert change_plan(stored(row)).find(SMALL_NODE).note == "Riser"


def test_note_stays_with_its_server_when_another_new_one_is_dropped(store, alice):
    edits = tuple(TaskEdit(name=f"add_node.new-node-{n}", note=f"Rack {n}") for n in (1, 2))
    row = store(with_work(add_node(add_node(sound())), edits=edits))
    *running, _, second = stored(row).nodes

    plan = replace(stored(row), nodes=(*running, second))
    save_plan(row=row, plan=plan, version=row.version, by=alice)

    notes = {task.subject: task.note for task in change_plan(stored(row)).tasks if task.note}
    assert notes == {second.name: "Rack 2"}
    assert len(stored(row).work.edits) == 2


def test_new_note_stays_out_of_the_proposal_but_an_earlier_one_stays_in(web, store):
    row = store(with_work(improved(), edits=(TaskEdit(name=LARGE_NODE, note="Earlier"),)))

    def client_notes():
        return {task.client_note for task in change_plan(stored(row)).tasks if task.client_note}

    save(open_form(web, row, "edit", key=LARGE_NODE), "Save task", minutes="45")
    save(open_form(web, row, "edit", key=SMALL_NODE), "Save task", note="New")
    save(select(web, row, LARGE_NODE), "Reset all tasks")
    assert client_notes() == {"Earlier"}

    save(open_form(web, row, "edit", key=SMALL_NODE), "Save task", note_in="proposal")
    assert client_notes() == {"Earlier", "New"}
