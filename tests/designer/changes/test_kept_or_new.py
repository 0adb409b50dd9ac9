"""Tests for exchanging a change's kept devices for new ones, and back."""

import pytest

from planner.engine.comparison.planned_values import planned_values
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.references import reference_faults
from planner.engine.core.running.baseline import retired_devices, start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.kept_or_new import (
    new_devices_of,
    with_kept_devices,
    with_new_devices,
)
from planner.engine.designer.changes.planned_changes import replace_array, replace_servers
from planner.engine.schema import Node, StorageArray
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow


@for_any_cluster(60)
def test_devices_that_are_kept_after_all_leave_nothing_to_change(seed):
    today = start_change(any_cluster(seed, scenario="existing_cluster"))
    for devices in filter(
        None, (today.nodes, today.nodes[:1], today.storage.arrays, today.switches)
    ):
        replaced = with_new_devices(today, devices)
        assert retired_devices(replaced) == devices
        assert not reference_faults(replaced)

        kept = with_kept_devices(replaced, new_devices_of(replaced, type(devices[0])))

        assert planned_values(kept) == []
        assert set(assumed_places(kept)) == set(assumed_places(today))


@pytest.mark.parametrize("kind", [Node, StorageArray])
def test_keeping_one_kind_leaves_the_other_replacement(kind):
    today = running_cluster()
    plan = replace_array(replace_servers(today))

    plan = with_kept_devices(plan, new_devices_of(plan, kind))

    expected = replace_array(today) if kind is Node else replace_servers(today)
    assert retired_devices(plan) == retired_devices(expected)
    assert (plan.storage.volumes, plan.vms) == (expected.storage.volumes, expected.vms)


def test_returning_servers_get_the_hbas_that_the_change_needs():
    plan = replace_servers(running_cluster())
    plan = change_answers(plan, answers_of(plan).given(storage="fibre_channel"))

    plan = with_kept_devices(plan, plan.nodes)

    assert [(node.name, len(node.hbas)) for node in plan.nodes] == [("HD-HV1", 2), ("HD-HV2", 2)]
    assert [node.interfaces[0] for node in plan.nodes] == [
        node.interfaces[0] for node in plan.baseline.nodes
    ]
