"""Tests that the build scripts create the nested volumes of a derived two-node plan."""

import pytest

from planner.engine.designer.quick_start import quick_start
from tests.build.kits import ANSWERS
from tests.build.printed_build import left_the_plan


@pytest.mark.very_slow
def test_scripts_build_derived_nested_volumes_on_version_without_predefined_tiers(delivered):
    pool = {"windows_server": "2019", "storage": "S2D", "nics": "2 x 10, 2 x 25 iWARP"}
    plan = quick_start(ANSWERS | pool)
    cluster = delivered(plan)

    assert cluster.finish() == []

    assert {each.resiliency for each in plan.storage.volumes} == {"nested_two_way_mirror"}
    assert left_the_plan(cluster) == []
