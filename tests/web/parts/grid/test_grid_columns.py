"""Tests for grid columns: default and optional columns, and values that all rows share."""

import re

import pytest

from planner.engine.schema import Processor
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.support.builders import a_node, a_plan
from tests.support.pages import form_data, tab_url

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]
GRIDS = [spec for section in PLAN_SECTIONS for spec in section.grids]


@pytest.fixture
def row(team, alice):
    nodes = [
        a_node(name, serial=f"S-{name}", memory_gib=512, processor=Processor(slat=True))
        for name in ("A", "B")
    ]
    return create_plan(team=team, plan=a_plan(*nodes), by=alice)


def nodes_page(row):
    return tab_url(row.code, "nodes")


@pytest.mark.parametrize("spec", GRIDS, ids=lambda spec: spec.name)
def test_grid_has_at_most_seven_default_columns(spec):
    usual = [column for column in spec.columns if not column.optional and column.when is None]

    assert len(usual) <= 7


def nodes(row):
    return snapshot(PlanRow.objects.get(pk=row.pk)).nodes


def test_value_shared_by_all_grid_rows_is_shown_and_edited_in_single_field(web, row):
    page = web.get(nodes_page(row))
    data = form_data(page)

    assert data["all-nodes-memory_gib"] == ["512"]
    assert "nodes-0-processor_slat" not in data
    web.post(nodes_page(row), {**data, "all-nodes-memory_gib": "768", "stay": "1"})
    assert [node.memory_gib for node in nodes(row)] == [768, 768]
    assert [(node.serial, node.processor.slat) for node in nodes(row)] == [
        ("S-A", True),
        ("S-B", True),
    ]


def test_node_grid_leads_with_the_hardware_and_leaves_out_empty_site_columns(web, row):
    ((shown, _, _),) = web.get(nodes_page(row)).context["grids"]

    assert [column.key for column in shown.columns] == [
        *("name", "model", "memory_gib", "processor_model", "processor_sockets"),
        *("processor_cores_per_socket", "certification_status", "serial"),
    ]


@pytest.mark.parametrize("detour", [{}, {"columns-nodes": "more"}], ids=["save", "more columns"])
def test_value_entered_in_a_cell_takes_precedence_over_the_shared_value(web, row, detour):
    url = nodes_page(row)
    data = form_data(web.post(url, {**form_data(web.get(url)), "add-nodes": "1"}))
    data |= {"all-nodes-memory_gib": "768", "nodes-1-memory_gib": "256"}
    data |= {"nodes-2-name": "C", "nodes-2-model": "R660"}
    if detour:
        data = form_data(web.post(url, data | detour))

    web.post(url, {**data, "stay": "1"})

    saved = [(node.memory_gib, node.model) for node in nodes(row)]
    assert saved == [(768, None), (256, None), (768, "R660")]


def test_power_feeds_are_entered_on_one_line(web, row):
    url = nodes_page(row)

    web.post(url, {**form_data(web.get(url)), "nodes-0-power_feeds": "A, B", "stay": "1"})

    assert nodes(row)[0].power_feeds == ("A", "B")
    assert '<input id="id_nodes-0-power_feeds" name="nodes-0-power_feeds" value="A, B"' in (
        web.get(url).text
    )


def test_invalid_value_in_field_shared_by_all_rows_shows_error_at_that_field(web, row):
    data = form_data(web.get(nodes_page(row)))

    page = web.post(nodes_page(row), {**data, "all-nodes-memory_gib": "lots", "stay": "1"}).text

    assert (
        '<a href="#div_id_all-nodes-memory_gib">Memory must be a number that is 0 or greater'
        in page
    )
    assert re.search('name="all-nodes-memory_gib"[^>]* aria-invalid="true"', page)
    assert re.search('<details class="common"[^>]* open>', page)


def test_new_row_inherits_values_shared_by_all_rows(web, row):
    more = web.post(nodes_page(row), {**form_data(web.get(nodes_page(row))), "add-nodes": "1"})

    web.post(nodes_page(row), {**form_data(more), "nodes-2-name": "C", "stay": "1"})

    assert [(node.name, node.memory_gib, node.serial) for node in nodes(row)][2] == ("C", 512, None)


def test_more_columns_toggle_persists_and_keeps_unsaved_input(web, row):
    data = {**form_data(web.get(nodes_page(row))), "nodes-0-serial": "X"}

    answer = web.post(nodes_page(row), {**data, "columns-nodes": "more"})

    every = form_data(answer)
    assert every["nodes-0-serial"] == ["X"]
    assert every["nodes-1-memory_gib"] == ["512"]
    assert nodes(row)[0].serial == "S-A"
    assert "nodes-1-memory_gib" in form_data(web.get(nodes_page(row)))
    web.post(nodes_page(row), {**every, "nodes-1-memory_gib": "256", "stay": "1"})
    assert [node.memory_gib for node in nodes(row)] == [512, 256]
    web.post(nodes_page(row), {**data, "columns-nodes": "fewer"})
    assert "nodes-1-processor_slat" not in form_data(web.get(nodes_page(row)))


def test_hidden_column_is_shown_when_cell_has_error(web, row):
    web.post(nodes_page(row), {**form_data(web.get(nodes_page(row))), "columns-nodes": "more"})
    every = form_data(web.get(nodes_page(row)))
    web.post(nodes_page(row), {**every, "columns-nodes": "fewer"})

    refused = web.post(nodes_page(row), {**every, "nodes-1-processor_sockets": "two", "stay": "1"})

    assert "nodes-1-processor_sockets" in form_data(refused)
    assert "nodes-1-processor_slat" not in form_data(refused)


def test_questions_below_grid_link_to_existing_fields(web, row):
    page = web.get(nodes_page(row))
    linked = {question.first.url for question in page.context["questions"]}
    anchors = [url.removeprefix("#") for url in linked if url.startswith("#")]

    assert anchors
    assert [each for each in anchors if f'id="{each}"' not in page.text] == []
