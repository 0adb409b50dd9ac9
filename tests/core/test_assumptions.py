import json
from dataclasses import replace

import pytest

from planner import plan_json
from planner.core.assumptions import assumed_places, confirm, confirm_edited
from planner.core.plan import Plan
from planner.core.rename_detection import apply_renames
from planner.schema import Assumption, Node

MEMORY = Assumption(field="nodes/*/memory_gib", reason="The smallest that fits", sort="order")
EDITION = Assumption(field="edition", reason="More than two Windows guests", sort="order")


def plan(*sizes):
    nodes = tuple(Node(name=f"HV{at:02}", memory_gib=size) for at, size in enumerate(sizes, 1))
    return Plan(
        title="A plan",
        environment="lab",
        windows_server="2022",
        edition="datacenter",
        nodes=nodes,
        assumed=(MEMORY, EDITION),
    )


def test_every_decided_value_of_a_kind_is_assumed():
    assert set(assumed_places(plan(64, None, 64))) == {
        "nodes/HV01/memory_gib",
        "nodes/HV03/memory_gib",
        "edition",
    }


def test_an_edited_value_is_no_longer_assumed_and_others_still_are():
    before = plan(64, 64)
    after = replace(before, nodes=plan(64, 128).nodes)

    found = confirm_edited(before, after)

    assert set(assumed_places(found)) == {"nodes/HV01/memory_gib", "edition"}


def test_an_assumption_is_gone_once_each_of_its_values_is_confirmed():
    found = confirm(plan(64, 64), ["nodes/HV01/memory_gib", "nodes/HV02/memory_gib"])

    assert found.assumed == (EDITION,)


def test_a_renamed_node_keeps_its_assumed_values_and_its_confirmed_ones():
    before = confirm(plan(64, 64), ["nodes/HV02/memory_gib"])
    after = apply_renames(before, ("nodes",), "nodes", {"HV01": "SRV01", "HV02": "SRV02"})

    found = confirm_edited(before, after)

    assert set(assumed_places(found)) == {"nodes/SRV01/memory_gib", "edition"}


def test_a_plan_without_assumptions_keeps_its_text():
    bare = replace(plan(64), assumed=())

    assert "assumed" not in plan_json.dumps(bare)
    assert plan_json.loads(plan_json.dumps(plan(64))) == plan(64)


@pytest.mark.parametrize(
    "field", ["nodes", "nodes/*", "nodes/*/colour", "nodes/memory_gib", "title/x", "foo/*", ""]
)
def test_an_assumption_about_no_field_is_refused_with_its_place(field):
    document = plan_json.document(plan(64))
    document["assumed"][1]["field"] = field or "/"

    with pytest.raises(plan_json.InvalidPlanError, match=r"assumed\[1\]\.field: "):
        plan_json.loads(json.dumps(document))
