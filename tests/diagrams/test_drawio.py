"""Tests for the draw.io export: connectors attach to shapes, and text from the plan is escaped."""

import base64
from dataclasses import replace
from xml.etree import ElementTree

import pytest
from django.urls import reverse

from planner.engine.core.hardware.similar_nodes import group_similar_nodes
from planner.engine.diagrams.cluster import draw_cluster, standalone_svg
from planner.engine.diagrams.drawio import drawio_file
from planner.engine.diagrams.ethernet import ethernet_diagram
from planner.engine.diagrams.host import host_diagram
from planner.engine.diagrams.network import network_diagram
from planner.engine.diagrams.storage import storage_diagram
from planner.engine.diagrams.svg import EDGE
from planner.services.plans.saving import create_plan
from tests.designs import DESIGNS
from tests.designs.windows_2019 import set_with_iscsi


def pages(diagrams):
    file = ElementTree.fromstring(drawio_file(diagrams))  # noqa: S314 - our own
    return {page.get("name"): list(page.iter("mxCell")) for page in file.iter("diagram")}


@pytest.mark.parametrize("name", ["set_with_iscsi", "fibre_channel_2016", "converged_direct_2025"])
def test_drawio_cables_attach_to_shapes_at_both_ends(name):
    plan = DESIGNS[name]()
    host = host_diagram(plan, group_similar_nodes(plan)[0])
    drawn = [network_diagram(plan), ethernet_diagram(plan), storage_diagram(plan), host]
    found = pages((str(index), each) for index, each in enumerate(drawn) if each)
    for cells in found.values():
        shapes = {cell.get("id") for cell in cells if cell.get("vertex")}
        edges = [cell for cell in cells if cell.get("edge")]
        # skip dividers inside boxes
        lines = [cell for cell in edges if EDGE not in cell.get("style")]
        assert lines
        for line in lines:
            assert {line.get("source"), line.get("target")} <= shapes
        assert len({cell.get("id") for cell in cells}) == len(cells)


def test_drawio_page_of_the_cluster_drawing_holds_it_as_a_vector_image():
    drawing = draw_cluster(set_with_iscsi())

    *_, cell = pages([("A", drawing)])["A"]

    style = dict(each.split("=", 1) for each in cell.get("style").split(";"))
    svg = base64.b64decode(style["image"].removeprefix("data:image/svg+xml,"))
    assert svg.decode() == standalone_svg(drawing, key=False)


def test_drawio_export_escapes_html_in_node_names():
    plan = set_with_iscsi()
    first = replace(plan.nodes[0], name="<img src=x>&")
    plan = replace(plan, nodes=(first, *plan.nodes[1:]))
    values = [cell.get("value") or "" for cell in pages([("A", network_diagram(plan))])["A"]]
    assert any("&lt;img src=x&gt;&amp;" in value for value in values)
    assert not any("<img" in value for value in values)


@pytest.mark.django_db
def test_drawio_download_has_one_page_per_diagram(sign_in, alice, team):
    row = create_plan(team=team, plan=set_with_iscsi(), by=alice)
    web = sign_in(alice)
    answer = web.get(reverse("plan-diagrams-drawio", args=[row.code]))
    titles = [title for _, title in web.get(reverse("plan", args=[row.code])).context["diagrams"]]
    file = ElementTree.fromstring(answer.content)  # noqa: S314 - our own
    assert [page.get("name") for page in file.iter("diagram")] == titles
    assert "diagrams-revision-1.drawio" in answer["Content-Disposition"]


def test_drawio_export_preserves_legend_dots_and_font_sizes():
    diagram = network_diagram(set_with_iscsi())
    cells = pages([("A", diagram)])["A"]
    in_legend = [dot for group in diagram.groups if group.kind == "legend" for dot in group.dots]
    assert sum("ellipse" in (cell.get("style") or "") for cell in cells) == len(in_legend) > 0
    sizes = {label.face.size for group in diagram.groups for label in group.labels}
    values = " ".join(cell.get("value") or "" for cell in cells)
    assert all(f"font-size: {size:g}px" in values for size in sizes)
