"""What happens to a project, its proposal and later changes once an option is carried out."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.schema import Client
from planner.services.links import sharing
from planner.services.links.client_replies import ReplyError
from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.recycle_bin import move_to_recycle_bin
from planner.services.plans.today import become_today, is_outdated, plan_change
from planner.services.plans.undo import restore_revision, undo_save
from planner.services.projects.stages import options_to_accept
from tests.support.projects import a_running_project, accept, release, reloaded, save, with_node


@pytest.fixture
def project(team, alice):
    edits = (with_node("HD-HV2", memory_gib=size) for size in (384, 512))
    return a_running_project(team, alice, *edits)


@pytest.fixture
def today(project, alice):
    """Return Today, which took over option A in revision 2."""
    return become_today(row=project[1], version=1, by=alice)


def restore(row, number, by):
    return restore_revision(row=reloaded(row), number=number, version=reloaded(row).version, by=by)


def undo(row, number, by):
    return undo_save(row=reloaded(row), number=number, by=by)


def next_change(row, by):
    return plan_change(row=row, plan=row.document, by=by)


@pytest.mark.parametrize(
    ("steps", "is_completed"),
    [
        ([(restore, 1)], False),
        ([(restore, 1), (undo, 4)], True),
        ([(restore, 2)], True),
        ([(restore, 1), (restore, 2)], True),
        ([(restore, 1), (restore, 2), (restore, 4)], False),
        ([(undo, 3)], True),
        ([(undo, 2), (undo, 4)], True),
    ],
)
def test_completion_follows_the_history_of_today(project, today, alice, steps, is_completed):
    save(today, alice, lambda plan: replace(plan, notes="The old modules are in the safe."))
    for step, number in steps:
        step(today, number, alice)

    option = reloaded(project[1])
    assert option.completed_in == (2 if is_completed else None)
    assert bool(option.project.in_operation_at) == is_completed
    assert option.document == project[1].document
    assert not is_outdated(option, reloaded(today))


def test_completion_closes_the_proposal_until_it_is_undone(project, alice, client):
    today, first, second = project
    create_first_offer(row=today, by=alice)
    accept(release(today, alice), alice, "A")
    revision = release(today, alice)
    shown = {"shows": "proposal", "follows_releases": True}
    _, token = sharing.create_link(row=today, by=alice, label="Client", days=1, **shown)
    become_today(row=first, version=1, by=alice)

    with pytest.raises(ReplyError, match="Option A has already been ordered"):
        accept(revision, alice, "B")
    assert list(client.get(reverse("shared", args=[token])).context["reply"]["forms"]) == [
        "question"
    ]
    assert options_to_accept(today, None) == [first]

    undo(today, 2, alice)
    accept(revision, alice, "B")
    assert reloaded(today).project.accepted == second


def test_later_changes_share_one_new_project(today, alice):
    first, second = next_change(today, alice), next_change(today, alice)

    assert first.project_id == second.project_id != today.project_id
    assert (first.letter, second.letter) == ("A", "B")
    assert not is_outdated(second, second.project.first_plan)


def test_change_that_lacks_a_later_correction_is_outdated(today, alice):
    today = save(today, alice, lambda plan: replace(plan, notes="Ask for the rack key."))
    copy = next_change(today, alice).project.first_plan
    copy = save(copy, alice, with_node("HD-HV1", memory_gib=256))
    copy = save(copy, alice, lambda plan: replace(plan, title="Second round", notes=None))

    option = next_change(today, alice)

    assert (option.project_id, option.title) == (copy.project_id, "Second round")
    assert option.document.notes is None
    assert is_outdated(option, copy)


@pytest.mark.parametrize("fate", ["deleted", "other client", "accepted", "completed"])
def test_change_does_not_join_a_project_that_is_no_longer_open(today, alice, fate):
    first = next_change(today, alice)
    copy = first.project.first_plan
    if fate == "deleted":
        move_to_recycle_bin(row=copy, by=alice)
    elif fate == "other client":
        save(copy, alice, lambda plan: replace(plan, client=Client(name="Contoso")))
    elif fate == "accepted":
        create_first_offer(row=copy, by=alice)
        accept(release(copy, alice), alice, "A")
    else:
        become_today(row=first, version=1, by=alice)

    assert next_change(today, alice).project_id not in (first.project_id, today.project_id)
