"""Today and its options: their roles, and how corrections travel between them."""

from collections import Counter
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.stored_baseline import starts_from
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.offers.purchases import purchases
from planner.engine.recommendation import recommend
from planner.engine.schema import Client, Requirement
from planner.models import Guest, Node, Role
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.options import CannotPlanError, add_option, options_of
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.baselines import StateError
from planner.services.plans.designing import is_committed
from planner.services.plans.merging import ConflictChoices
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import plan_with, snapshot
from planner.services.plans.today import (
    become_today,
    is_outdated,
    plan_change,
    update_option,
)
from planner.services.plans.undo import CannotUndoError, restore_revision, undo_save
from planner.services.projects.stages import options_to_accept
from planner.services.search import HardwareFilter, find_hardware
from tests.support.builders import a_node, a_plan
from tests.support.projects import a_running_project, accept, release, reloaded, save, with_node
from tests.support.running import running_cluster

MORE_MEMORY = with_node("HD-HV2", memory_gib=384)
SERIAL = with_node("HD-HV1", serial="CZ123")


def without_first_vms(plan):
    return replace(plan, vms=plan.vms[1:])


def outdated(option):
    option = reloaded(option)
    return is_outdated(option, option.project.first_plan)


def publish(row, by):
    create_first_offer(row=row, by=by)
    return release(reloaded(row), by)


@pytest.fixture
def project(team, alice):
    return a_running_project(team, alice, MORE_MEMORY, start_change)


@pytest.fixture
def stored(team, alice):
    """Return a running cluster as earlier versions stored it, without a role."""
    plan = a_plan(a_node("HD-HV2", memory_gib=128, owned=True), scenario="existing_cluster")
    return create_plan(team=team, plan=plan, by=alice)


def test_today_is_not_an_option(project, alice):
    today, first, second = project
    third = add_option(row=today, by=alice)

    assert [reloaded(row).letter for row in (*project, third)] == ["", "A", "B", "C"]
    assert [option.key for option in options_of(today)] == ["A", "B", "C"]
    assert options_to_accept(today, None) == [first, second, third]
    assert starts_from(third.document, today.document)
    assert reloaded(today).version == 1
    assert not is_committed(first)


def test_today_receives_only_client_title_and_requirements(project, alice):
    today, first, second = project
    details = {
        "title": "Upgrade",
        "client": Client(name="Harbor Dental", contact="Jane"),
        "requirements": (Requirement(name="No downtime"),),
    }
    save(first, alice, lambda plan: replace(without_first_vms(plan), **details))

    assert replace(snapshot(today), assumed=()) == replace(today.document, assumed=(), **details)
    assert snapshot(second).vms == snapshot(first).vms
    assert not outdated(first)
    assert not outdated(second)


@pytest.mark.parametrize("undone_in", [0, 1], ids=["Today", "option"])
def test_correction_reaches_options_and_is_undone_together(project, alice, undone_in):
    today, first, second = project
    save(today, alice, SERIAL)

    for option in (first, second):
        plan = snapshot(option)
        assert plan.nodes[0].serial == plan.baseline.nodes[0].serial == "CZ123"
    assert snapshot(first).nodes[1].memory_gib == 384
    assert first.revisions.first().summary.startswith("Corrected in Today: Serial")

    undo_save(row=reloaded(project[undone_in]), by=alice, number=2)
    assert [snapshot(row) for row in project] == [row.document for row in project]


def test_earlier_correction_is_undone_without_the_later_one(project, alice):
    today, first, _ = project
    save(today, alice, SERIAL)
    save(today, alice, with_node("HD-HV2", serial="CZ456"))
    undo_save(row=reloaded(first), by=alice, number=2)

    assert [node.serial for node in snapshot(first).nodes] == [None, "CZ456"]
    assert not outdated(first)


def test_correction_leaves_published_revision_alone(project, alice):
    today, first, _ = project
    published = publish(today, alice)
    save(today, alice, SERIAL)

    revision = first.revisions.get(number=published.plans["A"]["revision"])
    assert plan_with(revision.digests).baseline.nodes[0].serial is None
    assert snapshot(first).baseline.nodes[0].serial == "CZ123"


def test_clashing_correction_is_saved_and_outdates_only_that_option(project, alice):
    today, first, second = project
    save(today, alice, with_node("HD-HV2", memory_gib=192))

    assert [snapshot(row).nodes[1].memory_gib for row in project] == [192, 384, 192]
    assert outdated(first)
    assert not outdated(second)
    undo_save(row=reloaded(today), by=alice, number=2)
    assert not outdated(first)


def test_today_stays_editable_after_acceptance(project, alice):
    today, first, second = project
    accept(publish(today, alice), alice, "A: Memory")
    save(today, alice, SERIAL)

    assert [reloaded(row).version for row in project] == [2, 1, 1]
    assert outdated(first)
    assert not outdated(second)
    with pytest.raises(CannotPlanError, match="accepted"):
        plan_change(row=today, plan=today.document, by=alice)


def test_guests_correction_outdates_options_hidden_from_them(project, alice, mallory):
    today, first, second = project
    Guest.objects.create(plan=today, user=mallory, role=Role.EDITOR)
    today = save(today, mallory, without_first_vms)
    assert outdated(first)
    assert outdated(second)

    first = update_option(
        row=first, version=1, today=today, by=alice, choices=ConflictChoices(seen=2)
    )
    assert first.document.vms == today.document.vms
    assert not outdated(first)
    assert reloaded(second).version == 1


def test_restoring_option_from_before_correction_leaves_other_plans_alone(project, alice):
    today, first, second = project
    save(today, alice, without_first_vms)
    restore_revision(row=reloaded(first), number=1, version=2, by=alice)

    assert outdated(first)
    assert (reloaded(today).version, reloaded(second).version) == (2, 2)


def test_change_replaces_assessment_in_draft_proposal(team, alice):
    (today,) = a_running_project(team, alice)
    create_first_offer(row=today, by=alice)
    option = plan_change(row=today, plan=MORE_MEMORY(today.document), by=alice)

    offered = read_offer(current_offer(today)).options
    assert [(each.key, each.plan) for each in offered] == [("A", str(option.code))]
    assert reloaded(today).letter == ""


def test_stored_running_cluster_is_improved_in_place_until_change_is_planned(stored, alice):
    row = save(stored, alice, lambda plan: MORE_MEMORY(start_change(plan)))
    assert not row.document.is_change
    assert row.document.nodes[0].memory_gib == 384
    assert (1, "256\u202fGiB memory kit for HD-HV2") in purchases(row.document)
    assert not row.is_today
    assert is_committed(row)

    row = save(row, alice, with_node("HD-HV2", owned_memory_gib=None))  # It has been installed.
    option = plan_change(row=row, plan=row.document, by=alice)
    assert reloaded(row).is_today
    assert option.project_id == row.project_id
    assert not is_committed(reloaded(option))


def test_published_running_cluster_is_copied(stored, alice):
    accept(publish(stored, alice), alice, "A")
    option = plan_change(row=stored, plan=MORE_MEMORY(stored.document), by=alice)

    row = reloaded(stored)
    assert (row.is_today, row.letter, row.version, row.project.accepted) == (False, "A", 1, row)
    today = option.project.first_plan
    assert today.is_today
    assert today.document == row.document


def test_project_with_several_clusters_is_refused(stored, alice):
    stored.project.add_plan(stored, cluster="SQL")
    with pytest.raises(CannotPlanError, match="several clusters"):
        plan_change(row=stored, plan=stored.document, by=alice)


def test_role_follows_scenario_until_there_are_options(team, alice):
    (today,) = a_running_project(team, alice)
    assert not save(today, alice, lambda plan: replace(plan, scenario=None)).is_today
    assert undo_save(row=reloaded(today), by=alice, number=2).row.is_today

    add_option(row=reloaded(today), by=alice)
    with pytest.raises(StateError, match="Start a new plan"):
        save(today, alice, lambda plan: replace(plan, scenario=None))


def test_completed_option_becomes_today_and_remains_as_record(project, alice):
    today, first, second = project
    plan = become_today(row=first, version=1, by=alice).document
    assert plan.nodes == first.document.nodes
    assert plan.baseline is None

    save(today, alice, SERIAL)
    assert reloaded(first).version == 1
    assert not outdated(first)
    following = plan_change(row=today, plan=snapshot(today), by=alice)
    assert following.project_id != second.project_id
    assert starts_from(following.document, snapshot(today))


def test_becoming_today_can_be_undone(project, alice):
    today, first, _ = project
    undo_save(row=become_today(row=first, version=1, by=alice), by=alice, number=2)

    assert snapshot(today) == today.document
    assert reloaded(first).completed_in is None
    assert not outdated(first)


def test_outdated_option_cannot_overwrite_today(project, alice):
    today, first, _ = project
    save(today, alice, with_node("HD-HV2", memory_gib=192))
    with pytest.raises(CannotPlanError, match="Update the option"):
        become_today(row=first, version=1, by=alice)


def test_hardware_queries_skip_baseline(team, alice):
    _, option = a_running_project(team, alice, lambda plan: replace(plan, nodes=plan.nodes[:1]))

    assert [node.name for node in Node.objects.filter(plan=option)] == ["HD-HV1"]
    assert not [term for term in option.search_terms.values() if "hd-hv2" in str(term).lower()]


def test_inventory_lists_each_device_once(team, alice):
    today, larger, _ = a_running_project(team, alice, add_node, lambda plan: recommend(plan).plan)

    def inventory():
        return Counter(
            (row.plan.letter, row.kind) for row in find_hardware(alice, HardwareFilter())
        )

    unchanged = {("", "Storage array"): 1}
    added = {("A", "Server"): 1, ("A", "NIC"): 6, ("B", "NIC"): 4}
    assert inventory() == {("", "Server"): 2, ("", "NIC"): 12} | added | unchanged
    become_today(row=larger, version=1, by=alice)
    assert inventory() == {("", "Server"): 3, ("", "NIC"): 18} | unchanged
    assert purchases(reloaded(today).document) == ()


def test_undoing_the_ownership_of_today_is_refused_with_its_reason(team, alice):
    plan = replace(running_cluster(scenario=None, owned=None), scenario="existing_cluster")
    row = create_plan(team=team, plan=plan, by=alice)
    plan_change(row=row, plan=plan, by=alice)

    with pytest.raises(CannotUndoError, match="belongs to the client"):
        undo_save(row=reloaded(row), by=alice, number=2)


@pytest.mark.parametrize("is_published", [False, True])
def test_new_server_follows_a_correction_but_waits_once_published(web, team, alice, is_published):
    today, option = a_running_project(team, alice, add_node)
    if is_published:
        publish(today, alice)

    save(today, alice, with_node("HD-HV1", memory_gib=512))

    assert outdated(option) == is_published
    if is_published:
        assert snapshot(option).nodes[-1].memory_gib == 384
        url = reverse("plan-today-update", args=[option.code])
        assert len(web.get(url).context["resized"]) == 1
        versions = {"version": reloaded(option).version, "seen": reloaded(today).version}
        web.post(url, versions | {"resize": ""})
    assert snapshot(option).nodes[-1].memory_gib == 512
