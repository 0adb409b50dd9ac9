import json
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import assumed_places, confirm, confirm_edited
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.plan import Plan
from planner.engine.schema import Assumption, Node

MEMORY = Assumption(field="nodes/*/memory_gib", reason="The smallest that fits", sort="order")
EDITION = Assumption(field="edition", reason="More than two Windows guests", sort="order")


def plan(*sizes):
    nodes = tuple(
        Node(name=f"HV{number:02}", memory_gib=size) for number, size in enumerate(sizes, 1)
    )
    return Plan(
        title="A plan",
        environment="lab",
        windows_server="2022",
        edition="datacenter",
        nodes=nodes,
        assumed=(MEMORY, EDITION),
    )


def test_wildcard_path_marks_values_as_assumed_only_if_they_are_set():
    assert set(assumed_places(plan(64, None, 64))) == {
        "nodes/HV01/memory_gib",
        "nodes/HV03/memory_gib",
        "edition",
    }


def test_editing_assumed_value_confirms_it_and_leaves_other_values_assumed():
    before = plan(64, 64)
    after = replace(before, nodes=plan(64, 128).nodes)

    found = confirm_edited(before, after)

    assert set(assumed_places(found)) == {"nodes/HV01/memory_gib", "edition"}


def test_assumption_is_removed_when_all_its_values_are_confirmed():
    found = confirm(plan(64, 64), ["nodes/HV01/memory_gib", "nodes/HV02/memory_gib"])

    assert found.assumed == (EDITION,)


def test_values_of_renamed_node_stay_marked_as_assumed_or_confirmed():
    before = confirm(plan(64, 64), ["nodes/HV02/memory_gib"])
    after = apply_renames(before, ("nodes",), "nodes", {"HV01": "SRV01", "HV02": "SRV02"})

    found = confirm_edited(before, after)

    assert set(assumed_places(found)) == {"nodes/SRV01/memory_gib", "edition"}


def test_plan_json_has_assumed_key_only_when_plan_has_assumed_values():
    bare = replace(plan(64), assumed=())

    assert "assumed" not in plan_json.dumps(bare)
    assert plan_json.loads(plan_json.dumps(plan(64))) == plan(64)


@pytest.mark.parametrize(
    "field", ["nodes", "nodes/*", "nodes/*/colour", "nodes/memory_gib", "title/x", "foo/*", ""]
)
def test_assumption_with_invalid_field_path_is_rejected(field):
    document = plan_json.document(plan(64))
    document["assumed"][1]["field"] = field or "/"

    with pytest.raises(plan_json.InvalidPlanError, match=r"assumed\[1\]\.field: "):
        plan_json.loads(json.dumps(document))
