"""Tests for the recommended changes to a cluster in two rooms."""

import pytest

from clusterwright import recommend
from planner.engine.designer.quick_start import quick_start

SHARE_IN_A_ROOM = {"witness": r"\\FS01\Witness", "witness_room": 1}
LARGE, SMALL = (f"Intel, 2 x 16 cores, {size} GB" for size in (512, 256))


@pytest.mark.parametrize("scenario", ["new_cluster", "existing_cluster"])
@pytest.mark.parametrize(
    ("answers", "key"),
    [
        ({"arrays": 1}, "mirror-array"),
        ({"arrays": 1, "storage": "FC"}, "mirror-array"),
        ({"switches": 1}, "switch"),
        ({"storage": "FC, 1 fabric"}, "fabric"),
        ({"routes": 1}, "route"),
        (SHARE_IN_A_ROOM, "witness"),
        ({**SHARE_IN_A_ROOM, "windows_server": "2012 R2"}, "witness"),
        ({"servers": [LARGE, LARGE, SMALL, SMALL], "node_rooms": [1, 1, 2, 2]}, "memory"),
    ],
)
def test_weakness_is_resolved_by_one_change(answers, key, scenario):
    plan = quick_start({"rooms": 2, "scenario": scenario, **answers})

    result = recommend(plan, decline=["windows-version"])

    assert [change.key for change in result.changes] == [key]
    rule_ids = {finding.rule.id for problem in result.remaining for finding in problem.findings}
    assert {rule_id for rule_id in rule_ids if not rule_id.startswith("lifecycle.")} == set()


@pytest.mark.parametrize(
    ("scenario", "nodes", "declined", "title"),
    [
        ("new_cluster", 3, [], "Add a node to Room 2"),
        ("new_cluster", 5, [], "out of the order"),
        ("existing_cluster", 5, [], "Add a node to Room 2"),
        ("existing_cluster", 5, ["nodes"], "from the cluster"),
    ],
)
def test_uneven_rooms_get_the_same_number_of_nodes(scenario, nodes, declined, title):
    answers = {"rooms": 2, "scenario": scenario, "servers": [LARGE] * nodes, "vms": "16 x 2/8/80"}

    result = recommend(quick_start(answers), decline=declined)

    (change,) = result.changes
    rooms = [node.site for node in result.plan.nodes]
    assert change.title.endswith(title)
    assert rooms.count("Room 1") == rooms.count("Room 2")
    assert not result.remaining
