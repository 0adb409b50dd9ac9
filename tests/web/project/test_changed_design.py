"""Tests for the notice that a design has changed since the client accepted it."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.models import Guest, Project
from planner.services.plans.saving import create_plan, save_plan
from planner.services.projects.design_changes import changed_designs
from planner.services.projects.stages import enter_stage
from planner.services.releases import release_plan
from tests.support.builders import example
from tests.support.projects import a_bare_project, a_project, accept, release

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    project = a_project(team, alice)
    accept(release(project["A"], alice), alice, "B")
    return project["B"]


def edit_node(row, by, **values):
    row.refresh_from_db()
    first, *others = row.document.nodes
    plan = replace(row.document, nodes=(replace(first, **values), *others))
    save_plan(row=row, plan=plan, version=row.version, by=by)


def changed():
    return [(each.row, each.editors) for each in changed_designs(Project.objects.all())]


def test_members_but_not_guests_are_led_to_the_changes_and_their_authors(
    sign_in, row, alice, bob, mallory
):
    url = reverse("plan-history-comparison", args=[row.code], query={"from": row.version})
    edit_node(row, bob, memory_gib=2048)
    edit_node(row, alice, serial="CZ9")
    Guest.objects.create(plan=row, user=mallory)
    pages = [reverse("plans"), *(reverse(e, args=[row.code]) for e in ("plan", "plan-access"))]

    for user, is_shown in ((mallory, False), (alice, True)):
        web = sign_in(user)
        assert {f'"{url}"' in web.get(each).text for each in pages} == {is_shown}
    assert [each.author for each, _ in web.get(url).context["saves"]] == [alice, bob]


def test_recording_details_of_the_build_is_not_a_change(row, bob):
    edit_node(row, bob, name="HOST1", serial="CZ9", model="R760", firmware="2.1")

    assert changed() == []


def test_notice_ends_when_the_change_is_reverted(row, bob):
    accepted = row.document.nodes[0].memory_gib

    edit_node(row, bob, memory_gib=2048)
    assert changed() == [(row, [str(bob)])]

    edit_node(row, bob, memory_gib=accepted)
    assert changed() == []


def test_change_while_the_client_considers_a_build_plan_counts_once_it_is_accepted(team, alice):
    row = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    release_plan(row=row, by=alice, status="approval")
    enter_stage(row=row, stage="sent", by=alice)
    edit_node(row, alice, memory_gib=2048)
    assert changed() == []

    enter_stage(row=row, stage="accepted", by=alice)
    assert changed() == [(row, [str(alice)])]


def test_every_cluster_of_an_accepted_proposal_is_compared(team, alice):
    first = a_bare_project(team, alice)["A"]
    second = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    first.project.add_plan(second, cluster="South")
    clusters = {"South": {"code": str(second.code), "revision": 1}}
    accept(release(first, alice, clusters=clusters), alice, "A")

    edit_node(second, alice, memory_gib=2048)

    assert changed() == [(second, [str(alice)])]


def test_options_and_order_do_not_present_a_changed_design_as_accepted(sign_in, row, bob):
    web = sign_in(bob)

    def marks():
        overview, order = (web.get(reverse(e, args=[row.code])) for e in ("plan", "plan-proposal"))
        options = [each.row for each in overview.context["options"] if each.is_changed]
        return options, order.context["is_changed"]

    assert marks() == ([], False)
    edit_node(row, bob, memory_gib=2048)
    assert marks() == ([row], True)
