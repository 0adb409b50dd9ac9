"""Tests for adding notes and own steps on Steps."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.documents.build_progress import all_tasks
from planner.engine.schema import Client, OwnStep, OwnWork, StepNote
from planner.engine.schema.work import MAX_ADDITIONS, MAX_TEXT_LENGTH
from planner.services.plans.saving import create_plan
from planner.web.project.templates import TemplateForm
from tests.support.builders import example
from tests.support.progress import open_progress
from tests.support.stored import now

pytestmark = pytest.mark.django_db

PLAN = example("iscsi-2node-2025")
AGENT = OwnStep(name="agent", title="Install the agent", after="install-drivers")
NOTE = StepNote(name="install-drivers", title="Install the drivers", note="Use the March bundle.")


@pytest.fixture
def store(alice, team):
    return lambda **work: create_plan(team=team, plan=replace(PLAN, work=OwnWork(**work)), by=alice)


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


def post(web, row, page, **values):
    values = {"version": row.version, "step": "install-drivers", **values}
    route = {"note": "plan-steps-note", "step": "plan-steps-own"}[page]
    return web.post(reverse(route, args=[row.code]), values)


def progress(web, row):
    return web.get(reverse("plan-steps", args=[row.code]))


def test_note_is_saved_and_shown_as_text(web, store):
    row = store()

    page = web.get(post(web, row, "note", note="Ask <b>first</b>.").url)

    assert [note.note for note in now(row).work.step_notes] == ["Ask <b>first</b>."]
    assert "Ask &lt;b&gt;first&lt;/b&gt;." in page.text
    assert [group.title for group in page.context["groups"] if group.is_open] == ["Install"]


def test_own_step_keeps_its_progress_when_it_is_reworded_and_moved(web, store):
    row = store(steps=(AGENT,))
    number = next(task.number for task in all_tasks(now(row)) if task.title == AGENT.title)
    open_progress(web, row).tick(number)

    post(web, row, "step", name="agent", title="Add monitoring", step=all_tasks(PLAN)[0].key)

    tasks = open_progress(web, row).steps
    assert [(task.number, task.title) for task in tasks if task.is_done] == [
        ("1.1a", "Add monitoring")
    ]


def test_steps_added_to_the_same_revision_are_both_kept(web, store):
    row = store()

    post(web, row, "step", title="First")
    post(web, row, "step", title="Second")

    assert [step.title for step in now(row).work.steps] == ["First", "Second"]


def test_conflicting_note_shows_both_texts_and_can_be_saved_again(web, store):
    row = store(step_notes=(NOTE,))
    post(web, row, "note", name=NOTE.name, note="Their text")

    page = post(web, row, "note", name=NOTE.name, note="My text")

    assert "Their text" in page.text
    assert page.context["form"]["note"].value() == "My text"
    post(web, row, "note", name=NOTE.name, note="My text", version=page.context["version"])
    assert now(row).work.step_notes[0].note == "My text"


@pytest.mark.parametrize(
    ("existing", "values", "field"),
    [
        (0, {"text": "x" * (MAX_TEXT_LENGTH + 1)}, "text"),
        (0, {"text": "Typed text", "step": "unknown"}, "step"),
        (MAX_ADDITIONS, {"text": "Typed text"}, "__all__"),
    ],
)
def test_refused_step_keeps_its_text(web, store, existing, values, field):
    row = store(steps=tuple(replace(AGENT, name=str(number)) for number in range(existing)))

    page = post(web, row, "step", title="One more", **values)

    assert list(page.context["form"].errors) == [field]
    assert values["text"] in page.text
    assert len(now(row).work.steps) == existing


def test_entries_without_their_step_are_listed_until_moved_or_deleted(web, store):
    row = store(steps=(replace(AGENT, after="gone"),), step_notes=(replace(NOTE, name="gone"),))
    assert len(progress(web, row).context["misplaced_entries"]) == 2

    post(web, row, "note", name="gone", note=NOTE.note)
    post(web, row, "step", name="agent", step="", delete="")

    assert progress(web, row).context["misplaced_entries"] == []
    assert [note.name for note in now(row).work.step_notes] == [NOTE.name]
    assert now(row).work.steps == ()


@pytest.mark.parametrize("keeps_steps", [True, False])
def test_template_keeps_own_steps_on_request_but_never_notes(team, alice, keeps_steps):
    work = OwnWork(steps=(replace(AGENT, text="Call Fabrikam."),), step_notes=(NOTE,))
    values = {"what": "plan", "name": "Standard", "keeps_steps": keeps_steps}
    plan = replace(PLAN, work=work, client=Client(name="Fabrikam"))
    form = TemplateForm(values, row=create_plan(team=team, plan=plan, by=alice))
    assert form.is_valid()

    _, template = form.piece()

    kept = (replace(AGENT, text="Call NEW."),) if keeps_steps else ()
    assert template.work == OwnWork(steps=kept)
