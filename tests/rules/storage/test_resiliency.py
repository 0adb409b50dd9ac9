import pytest

from planner.engine.rules import Problem
from planner.engine.rules.checks.storage.resiliency import (
    fewer_copies_than_failures,
)
from planner.engine.schema import CapacityPolicy
from tests.support.builders import a_node, a_plan, a_volume, storage

CSV01 = "storage/volumes/CSV01"


def on_pool(*volumes, failures=1, **values):
    policy = CapacityPolicy(node_failures_to_tolerate=failures)
    plan = a_plan(a_node(), **{"capacity": policy, **values})
    return storage(plan, type="storage_spaces_direct", volumes=volumes)


@pytest.mark.parametrize(
    ("resiliency", "failures", "message_ending"),
    [
        ("two_way_mirror", 1, None),
        ("two_way_mirror", 2, "a two-way mirror, which can tolerate only 1"),
        ("nested_two_way_mirror", 2, "a nested two-way mirror, which can tolerate only 1"),
        ("three_way_mirror", 2, None),
        ("dual_parity", 2, None),
        ("mirror_accelerated_parity", 2, None),
        (None, 2, None),
    ],
)
def test_resiliency_tolerating_fewer_failures_than_planned_is_reported(
    resiliency, failures, message_ending
):
    plan = on_pool(a_volume(resiliency=resiliency), failures=failures)

    assert list(fewer_copies_than_failures(plan)) == [
        Problem(
            CSV01, f"The cluster must tolerate {failures} node failures, but CSV01 uses {each}."
        )
        for each in filter(None, [message_ending])
    ]


def test_s2d_plan_expecting_to_survive_three_node_failures_is_reported():
    plan = on_pool(a_volume(resiliency="two_way_mirror"), failures=3)

    assert list(fewer_copies_than_failures(plan)) == [
        Problem(
            "capacity",
            "The cluster must tolerate 3 node failures, but Storage Spaces Direct can tolerate "
            "no more than 2.",
        )
    ]
