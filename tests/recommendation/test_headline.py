"""The line that sums up the assessment of a running cluster."""

import pytest

from planner.engine.recommendation.headline import assessment_headline
from planner.engine.rules import check
from tests.support.builders import example
from tests.support.running import running_cluster

SUGGESTED_NETWORK = {"switches": 2, "cards": None, "ports": None}


@pytest.mark.parametrize(
    ("answers", "headline"),
    [
        ({}, "One failed switch would stop this cluster"),
        ({"switches": 2}, "One failed card could cut off every VM"),
        (SUGGESTED_NETWORK, "This cluster has too little failover capacity"),
        ({**SUGGESTED_NETWORK, "vms": "4 x 2/8/120"}, "This assessment needs more answers"),
        ({"certification": "server not certified"}, "This cluster is not supported as it is"),
    ],
)
def test_headline_states_the_worst_problem(answers, headline):
    assert assessment_headline(check(running_cluster(**answers))) == headline


def test_sound_cluster_is_said_to_have_no_risks():
    assert "no risks" in assessment_headline(check(example("s2d-4node-2022")))
