"""Tests that a VM quantity far beyond any cluster's limit cannot exhaust the server's memory."""

from dataclasses import replace

from planner.engine.analysis.failures import failure_matrix
from planner.engine.analysis.placement.model import MAX_VMS, instance_names
from tests.documents.corpus import plan_named

PLAN = plan_named("design:switchless_2022")


def test_row_is_expanded_only_up_to_the_limit():
    assert len(instance_names(replace(PLAN.vms[0], count=2 * MAX_VMS))) == MAX_VMS


def test_failures_are_explained_when_a_huge_row_must_be_started_manually():
    row = replace(PLAN.vms[0], count=10**12, priority="no_auto_start")

    results = failure_matrix(replace(PLAN, vms=(row,))).singles

    assert results
    assert not any("started manually" in each.why for each in results)
