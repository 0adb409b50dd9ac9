"""Tests for the steps that recable or add an array while the nodes run VMs."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.designer.changes.planned_changes import replace_array
from planner.engine.documents.change_steps import task_steps
from tests.documents.change_steps.changes import change, sound
from tests.documents.change_steps.reading import actions, first_task, steps_of, text_of

pytestmark = pytest.mark.slow


def test_no_node_connects_to_a_port_on_a_subnet_that_it_has_not_joined():
    plan = change("second_subnet")
    steps = task_steps(plan, first_task(plan, "cable_array"))
    first, second = (task for task in change_plan(plan).tasks if task.kind == "visit_node")

    assert "connect-iscsi" not in actions(steps)
    assert f"A1 stay down until tasks {first.number} and {second.number}" in text_of(steps)
    assert "Afterward: LAN-B port 5, VLAN 13." in text_of(steps)
    assert "connect-iscsi" in actions(task_steps(plan, first))


def test_fibre_channel_array_is_claimed_on_a_drained_node_before_it_is_zoned():
    steps = steps_of(replace_array(sound(storage="Fibre Channel, 12 TB")), "add_array")
    order = actions(steps)
    commands = "\n".join(steps[order.index("claim-disks")].commands)
    phrases = ("-Drain", "throw", "New-MSDSMSupportedHW", "Update-MPIOClaimedHW", "Resume-")
    positions = [commands.index(phrase) for phrase in phrases]

    assert positions == sorted(positions)
    assert order.index("claim-disks") < order.index("zone")
