"""Tests for the build plan section that predicts the results of Microsoft's cluster validation."""

import pytest

from planner.engine.documents.chapters.reasoning.annex import forecast_blocks
from planner.engine.rules import check
from planner.engine.validation.forecast import forecast
from tests.support.builders import example


@pytest.mark.parametrize("name", ["article-fc", "broken-everything", "half-done-2019"])
def test_predicted_validation_results_list_every_validation_test_exactly_once(name):
    plan = example(name)
    report = check(plan)

    _, told, others = forecast_blocks(plan, report)

    named = [row[0].text for row in told.rows]
    named += [each for row in others.rows for each in row[1].text.split("; ")]
    assert sorted(named) == sorted(line.name for line in forecast(plan, report).lines)


def test_predicted_validation_results_say_which_tests_will_warn_once_cluster_is_built():
    plan = example("broken-everything")

    _, told, _ = forecast_blocks(plan, check(plan))

    (row,) = (row for row in told.rows if row[0].text == "Validate Quorum Configuration")
    assert row[1].text == "will warn (after the cluster is built)"
    assert row[2].text.startswith("Quorum: The 4-node cluster has no quorum witness")
