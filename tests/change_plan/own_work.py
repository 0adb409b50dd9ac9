"""A change for the tests of the consultant's edits. Its small node must be upgraded first."""

from dataclasses import replace
from functools import cache

from planner.engine.recommendation import recommend
from tests.support.running import running_cluster

LARGE_NODE, SMALL_NODE = "visit_node.node-1", "visit_node.node-2"


@cache
def improved():
    return recommend(running_cluster()).plan


def with_work(plan, **values):
    return replace(plan, work=replace(plan.work, **values))
