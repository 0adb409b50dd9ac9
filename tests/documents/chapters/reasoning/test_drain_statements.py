"""Tests that pages and documents agree with the drain analysis when the processors differ."""

from dataclasses import replace
from datetime import date

import pytest

from planner.engine.analysis.placement.drain import drain_node
from planner.engine.core.paths import replace_at
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.acceptance.conditions import maintenance_limit
from planner.engine.documents.chapters.reasoning.node_drain import (
    drain_answer,
    drain_one_by_one,
    round_answer,
)
from planner.engine.documents.proposal.facts import Facts
from planner.engine.rules import check
from tests.analysis.sample_clusters import AMD, INTEL, NEW_XEON, OLD_XEON, cluster
from tests.documents.chapters.reading import summary_of

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("vendor", "model", "compatibility", "limit"),
    [
        ("intel", "Xeon Gold 6430", False, None),
        ("intel", "Xeon Gold 6526Y", True, None),
        ("intel", "Xeon Gold 6526Y", False, "processors"),
        ("amd", "EPYC 9354", True, "processors"),
        ("intel", None, False, "unknown"),
    ],
)
def test_maintenance_without_downtime_is_promised_only_for_compatible_processors(
    vendor, model, compatibility, limit
):
    plan = quick_start({"nodes": 3, "server": "2 x Intel Xeon Gold 6430 (32 cores), 1024 GB"})
    processor = replace(plan.nodes[1].processor, vendor=vendor, model=model)
    plan = replace_at(plan, ("nodes", 1, "processor"), processor)
    plan = replace_at(plan, ("live_migration", "processor_compatibility"), compatibility)
    today = date(2026, 12, 1)

    assert Facts(plan, check(plan), today, today).can_be_maintained is (limit is None)
    assert ("without VM downtime" in summary_of(plan)) is (limit is None)
    assert maintenance_limit(plan) == limit


@pytest.mark.parametrize(
    ("processors", "reason"),
    [((INTEL, AMD), "vendor"), ((NEW_XEON, OLD_XEON), "compatibility mode")],
)
def test_answers_blame_the_processors_instead_of_the_capacity(processors, reason):
    plan = cluster(*processors)

    answer = drain_answer(plan, drain_node(plan, plan.nodes[0]))

    assert reason in answer
    assert "do not fit" not in answer
    assert "processors" in round_answer(plan, drain_one_by_one(plan, plan.nodes))
