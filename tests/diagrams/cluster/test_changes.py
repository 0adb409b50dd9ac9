"""A drawing of a change marks what is new."""

import pytest

from planner.engine.diagrams.cluster import DrawingOptions, draw_cluster, standalone_svg
from planner.engine.diagrams.cluster.reading import read_cluster
from planner.engine.documents.content.drawn import cluster_panels, fitted_drawings
from tests.documents.change_steps.changes import change

MARKED = DrawingOptions(compact=True, changes=True)


def test_new_node_never_hides_in_a_stack_of_old_ones():
    servers = read_cluster(change("pool_node"), MARKED, 1).servers

    assert [(server.count, server.change) for server in servers] == [(3, ""), (1, "new")]


@pytest.mark.parametrize(
    ("name", "description"),
    [
        ("upgrade", "Upgraded: HD-HV1 and HD-HV2."),
        ("drawn", "New: LAN-B."),
        ("new_array", "New: SAN02."),
    ],
)
def test_only_what_changes_is_marked(name, description):
    plan = change(name)
    drawing = draw_cluster(plan, MARKED)

    assert description in drawing.description
    assert f">{description.partition(':')[0]}" in standalone_svg(drawing)
    assert description not in draw_cluster(plan.baseline, MARKED).description


@pytest.mark.parametrize(("name", "count"), [("array_addresses", 1), ("upgrade", 2)])
def test_two_states_that_look_the_same_are_drawn_once(name, count):
    states = {"Today": change(name).baseline, "Afterward": change(name)}

    for block in (*fitted_drawings(states, 200), cluster_panels(states, 60, DrawingOptions())):
        assert len({panel.body for panel in block.panels}) == len(block.panels) == count
