"""Tests that a report can be compared with any plan that has the same node names."""

import json
import random
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.as_built import compare_with_cluster, take_over
from planner.engine.core.plan import at_least
from planner.engine.importers.cluster_report import read_cluster_report
from tests.designs import DESIGNS
from tests.support.cluster_reports import report_of
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow


def with_node_names(report, plan):
    text = json.dumps(report)
    for number, node in enumerate(report["nodes"]):
        text = text.replace(f'"{node["name"]}"', f'"node {number}"')
    for number, node in enumerate(plan.nodes):
        text = text.replace(f'"node {number}"', f'"{node.name}"')
    return read_cluster_report(text.encode())


@pytest.mark.parametrize("seed", range(count_cases(60)))
def test_report_of_unrelated_cluster_is_compared_and_any_differences_can_be_copied(seed):
    chance = random.Random(seed)  # noqa: S311 - no secret
    plans = (build() for build in chance.sample(list(DESIGNS.values()), len(DESIGNS)))
    plan = next(each for each in plans if each.nodes)
    built = next(each for each in plans if at_least(each.oldest_version, "2012r2"))
    report = with_node_names(report_of(replace(built, vms=built.vms[:3])), plan)

    deviations = compare_with_cluster(plan, report).deviations
    chosen = chance.sample(deviations, len(deviations) // 2)
    updated = take_over(plan, report, [value for each in chosen for value in each.values])

    assert deviations
    assert plan_json.loads(plan_json.dumps(updated)) == updated
