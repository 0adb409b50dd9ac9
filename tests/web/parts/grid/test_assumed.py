"""Tests for marking assumed values in plan forms and grids.

An assumed value is one that the app filled in and that no user has confirmed yet.
"""

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.designer.answering import derive
from planner.engine.schema import Assumption
from planner.models import Membership, Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import example
from tests.support.pages import form_data, tab_url

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=derive(THREE_NODES), by=alice)


def step(row, slug):
    return tab_url(row.code, slug)


def assumed(row):
    return assumed_places(snapshot(PlanRow.objects.get(pk=row.pk)))


def tag_of(page, name):
    return re.search(rf'<(?:input|select)[^>]* name="{name}"[^>]*>', page)[0]


def test_plan_without_assumptions_shows_no_assumed_markers(web, team, alice):
    plan = example("iscsi-6node-2022")
    row = create_plan(team=team, plan=plan, by=alice)

    for section in PLAN_SECTIONS:
        assert "ssumed" not in web.get(step(row, section.slug)).content.decode()


def test_assumed_value_shows_its_reason_in_form_field_and_a_marker_in_grid_cell(web, row):
    found = assumed(row)
    place = next(each for each in found if each.startswith("storage/mpio/"))
    page = web.get(step(row, "storage")).content.decode()

    assert 'name="confirm"' not in page
    assert f'{reverse("plan-questions", args=[row.code])}#assumptions">View the reasons' in page
    assert found[place].reason in page
    volumes = web.get(step(row, "storage/volumes")).content.decode()
    assert 'aria-description="Assumed' in tag_of(volumes, "volumes-0-name")


def test_field_does_not_show_an_outdated_stored_reason(web, team, alice):
    stored = Assumption(field="storage/mpio/policy", reason="An outdated reason", sort="client")
    row = create_plan(
        team=team, plan=replace(example("iscsi-6node-2022"), assumed=(stored,)), by=alice
    )

    page = web.get(step(row, "storage")).content.decode()

    assert "These settings suit most arrays" in page
    assert stored.reason not in page


@pytest.mark.parametrize(
    ("slug", "name"), [("vms", "vms-0-disks-volume"), ("adapters/interfaces", "meets-1-0-via")]
)
def test_cell_of_a_nested_list_is_marked_as_assumed(web, row, slug, name):
    assert "Assumed" in tag_of(web.get(step(row, slug)).text, name)


@pytest.mark.parametrize(
    ("title", "slug", "cell"),
    [
        ("NICs", "networks/nics", r"nics-0-\w+"),
        ("Memory", "servers", "div_id_all-nodes-memory_gib"),
        ("Server features", "servers/nodes/1", r"div_id_item-\w+"),
    ],
)
def test_change_link_of_assumption_on_questions_page_points_to_its_first_field(
    web, row, title, slug, cell
):
    questions = web.get(reverse("plan-questions", args=[row.code])).text
    link = re.search(rf'href="([^"]*)">Change<span class="visually-hidden">: {title}<', questions)[
        1
    ]

    address, _, anchor = link.partition("#")

    assert address == f"/plans/{row.code}/{slug}/"
    assert re.fullmatch(f"(id_)?{cell}", anchor)
    assert f'id="{anchor}"' in web.get(address).content.decode()


def test_edited_cell_with_invalid_value_is_not_marked_as_assumed(web, row):
    url = step(row, "storage/volumes")
    data = {**form_data(web.get(url)), "volumes-0-size_gib": "much", "stay": "1"}

    page = web.post(url, data).content.decode()

    assert "Assumed" not in tag_of(page, "volumes-0-size_gib")
    assert "Assumed" in tag_of(page, "volumes-1-size_gib")


def test_viewer_sees_assumed_markers_without_confirm_buttons(web, sign_in, row, team, bob):
    Membership.objects.filter(user=bob).update(role=Membership.Role.VIEWER)
    questions_url = reverse("plan-questions", args=[row.code])
    assert 'name="confirm"' in web.get(questions_url).text
    viewer = sign_in(bob)

    page = viewer.get(reverse("plan-item", args=[row.code, "servers", "nodes", 1]))
    questions = viewer.get(questions_url)

    assert '<span class="visually-hidden">Assumed: ' in page.content.decode()
    assert 'id="assumptions"' in questions.text
    assert 'name="confirm"' not in questions.text


def test_assumption_reason_is_html_escaped(web, team, alice):
    plan = derive(THREE_NODES)
    assumed = (Assumption(field="storage/type", sort="design", reason="<b>&"),)
    row = create_plan(team=team, plan=replace(plan, assumed=assumed), by=alice)

    assert "<b>&" not in web.get(step(row, "storage")).content.decode()
