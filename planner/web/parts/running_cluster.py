"""Opens a cluster that is in operation as it runs, to plan a change without storing anything."""

from functools import cached_property

from planner.engine.rules import Report
from planner.services.plans.built_clusters import running_cluster
from planner.web.parts.plan_access import OpenedPlan


class RunningCluster(OpenedPlan):
    """``plan`` is what Today will be, once the first change has created it from ``row``."""

    @cached_property
    def report(self) -> Report:
        return self.check(self.plan)


def as_running(opened: OpenedPlan) -> RunningCluster:
    row = opened.row
    return RunningCluster(row, running_cluster(row), opened.may, opened.others, opened.is_closed)


def for_advice(opened: OpenedPlan) -> OpenedPlan:
    """Return the plan to recommend changes for, which in operation is the running cluster."""
    return as_running(opened) if opened.stage.is_in_operation else opened
