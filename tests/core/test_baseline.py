import json
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.renaming import rename_all_references
from planner.engine.core.references import reference_faults
from planner.engine.core.running.baseline import (
    existing_device,
    renamed_baseline,
    retired_devices,
    start_change,
    with_renames_recorded,
    without_baseline,
)
from tests.support.running import running_cluster


@pytest.fixture(scope="module")
def today():
    return running_cluster()


def edit_first_node(plan, **values):
    old, *others = plan.nodes
    new = replace(old, **values)
    edited = replace(plan, nodes=(new, *others))
    return with_renames_recorded(plan, rename_all_references(edited, "nodes", {old.name: new.name}))


def test_change_survives_the_json_format(today):
    change = edit_first_node(start_change(today), name="NORTH")
    loaded = plan_json.loads(plan_json.dumps(change))
    assert (loaded, loaded.baseline) == (change, today)


def test_plan_without_a_baseline_has_no_new_keys(today):
    document = plan_json.document(today)
    assert {"baseline", "former_name", "replacement"}.isdisjoint({*document, *document["nodes"][0]})


@pytest.mark.parametrize(
    ("values", "place"),
    [
        ({"nodes": "two"}, "baseline.nodes"),
        ({"format": "cluster-plan/2"}, "baseline.format"),
        ({"switches": []}, "baseline.nodes[0].nics[0].switch"),
        (
            {"baseline": {"title": "Older", "environment": "lab", "windows_server": "2019"}},
            "baseline.baseline",
        ),
    ],
)
def test_faulty_baseline_is_refused_with_its_place(today, values, place):
    document = plan_json.document(start_change(today))
    document["baseline"] |= values
    with pytest.raises(plan_json.InvalidPlanError) as refusal:
        plan_json.loads(json.dumps(document))
    assert refusal.value.errors[0].place == place


def test_renamed_and_upgraded_server_is_kept(today):
    change = edit_first_node(start_change(today), name="NORTH", memory_gib=512)
    change = edit_first_node(change, name="SOUTH")
    assert existing_device(change, change.nodes[0]) == today.nodes[0]
    assert retired_devices(change) == ()
    assert [node.name for node in renamed_baseline(change).nodes] == ["SOUTH", "HD-HV2"]
    assert edit_first_node(change, name="HD-HV1").nodes[0].former_name is None
    assert without_baseline(change).nodes[0].former_name is None


@pytest.mark.parametrize("values", [{"replacement": True}, {"model": "R3"}])
def test_replacement_with_the_same_name_is_new(today, values):
    change = edit_first_node(start_change(today), **values)
    assert existing_device(change, change.nodes[0]) is None
    assert retired_devices(change) == today.nodes[:1]


def test_other_model_name_is_kept_if_the_plan_says_so(today):
    change = edit_first_node(start_change(today), model="R2 SFF", replacement=False)
    assert retired_devices(change) == ()


def test_copy_under_the_former_name_is_new(today):
    change = edit_first_node(start_change(today), name="NORTH")
    change = replace(change, nodes=(copy_as(change.nodes[0], "HD-HV1"), *change.nodes))
    assert [existing_device(change, node) for node in change.nodes] == [None, *today.nodes]


def test_server_can_take_the_name_of_a_retired_one(today):
    change = edit_first_node(replace(start_change(today), nodes=today.nodes[1:]), name="HD-HV1")
    assert existing_device(change, change.nodes[0]) == today.nodes[1]
    assert reference_faults(renamed_baseline(change)) == ()
