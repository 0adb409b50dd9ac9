"""The drawings of existing hosts beside the nodes that they become."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.kept_hosts.drawing import sides_drawing
from planner.engine.diagrams.cluster.model import Vm
from planner.engine.diagrams.cluster.old_hosts import host_server
from planner.engine.diagrams.cluster.options import DrawingOptions
from planner.engine.diagrams.cluster.panels import Panel, draw_panels
from planner.engine.diagrams.cluster.shapes import Rect, Text, walk
from planner.engine.diagrams.cluster.today_and_afterward import draw_today_and_afterward
from planner.engine.schema import OldHost
from tests.support.kept_hosts import one_kept_host


def labels(drawing):
    return {shape.text for shape in walk(drawing.shapes) if isinstance(shape, Text)}


def test_each_server_is_drawn_under_the_name_that_it_has_in_a_task():
    plan = one_kept_host()
    drawn = {task.kind: labels(sides_drawing(plan, task)) for task in change_plan(plan).tasks}
    names = {"HOST1", "HV01", "HV02"}

    assert drawn["prepare"] & names == {"HOST1"}
    assert drawn["add_node"] >= {"HOST1", "Becomes HV02", "HV01", "12 VMs without failover"}
    assert drawn["validate"] & names == {"HV01", "HV02"}
    assert "12 VMs with failover" in drawn["validate"]
    assert labels(draw_today_and_afterward(plan)) >= names


@pytest.mark.parametrize("narrow", [False, True])
@pytest.mark.parametrize("counts", [(1, 1), (16,), (14, 1, 1), (7, 1, 8)])
def test_servers_stay_legible_and_inside_the_drawing(counts, narrow):
    vms = [Vm(f"VM{number}", 8, "running") for number in range(63)]
    server = host_server(OldHost(name="production-esx-leeds-01", memory_gib=1024), vms)
    panels = [Panel("Hosts", "1,000 VMs without failover", [server] * count) for count in counts]

    drawing = draw_panels("Hosts", panels, DrawingOptions(narrow=narrow))

    boxes = [shape for shape in walk(drawing.shapes) if isinstance(shape, Rect)]
    assert all(0 <= box.x < box.right <= drawing.width for box in boxes)
    assert all(0 <= box.y < box.bottom <= drawing.height for box in boxes)
    assert min(box.width for box in boxes if box.style == "d-chassis") >= 100
