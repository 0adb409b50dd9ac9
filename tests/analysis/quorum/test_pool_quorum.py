"""Tests of pool quorum against Microsoft's "Understanding cluster and pool quorum" examples."""

import pytest

from planner.engine.analysis.quorum.pool_quorum import has_majority, tolerated_server_failures
from planner.engine.schema import Drive
from tests.support.builders import a_node, a_plan


def with_drives(*counts):
    return a_plan(
        *(
            a_node(f"HV{index}", drives=(Drive(name="D", media="ssd", count=count),))
            for index, count in enumerate(counts, 1)
        )
    )


@pytest.mark.parametrize(
    ("drives", "survives"),
    [
        ((4, 4), 1),
        ((4, 4, 4), 1),
        ((4, 4, 4, 4), 2),
        ((4, 4, 4, 4, 4), 2),
        ((None, None, None), 1),
        ((4, 4, 8, 8), 1),
    ],
    ids=["2 servers", "3", "4", "5", "drives are open", "not symmetrical"],
)
def test_tolerated_server_failures_depend_on_drive_counts(drives, survives):
    assert tolerated_server_failures(with_drives(*drives)) == survives


def test_asymmetric_pool_majority_depends_on_which_servers_fail():
    plan = with_drives(4, 4, 8, 8)

    assert has_majority(plan, {"hv1", "hv2"}) is False
    assert has_majority(plan, {"hv1", "hv3"}) is True
