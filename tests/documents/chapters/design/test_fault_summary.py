"""Tests that the documents of a cluster with faults agree with themselves."""

from planner.engine.documents.chapters.design.summary_failures import failures_by_kind
from planner.engine.recommendation.headline import assessment_headline
from planner.engine.rules import check
from tests.support.builders import example
from tests.support.faults import WITNESS, cluster_with, fault

LOST_PATH = fault("path_lost", "nodes/HV02")


def test_failures_are_not_called_repaired_if_they_include_a_fault():
    assert "after the repairs" in failures_by_kind(cluster_with(LOST_PATH)).caption
    assert "repairs" not in failures_by_kind(cluster_with(LOST_PATH, WITNESS)).caption


def test_headline_gives_the_effect_of_an_offline_witness_only_if_it_has_one():
    two_nodes = cluster_with(LOST_PATH, WITNESS)
    six_nodes = cluster_with(WITNESS, plan=example("iscsi-6node-2022"))

    assert assessment_headline(check(two_nodes)).startswith("One failed node could stop every VM")
    assert assessment_headline(check(six_nodes)).startswith("The witness was offline")
