"""Tests for what a client must know before the VMs leave standalone Hyper-V hosts."""

import pytest

import clusterwright
from planner.engine.documents.printing import build_plan_document
from planner.engine.documents.work import work_stages
from tests.documents.conftest import INFO
from tests.documents.corpus import texts_of


def design(scenario="hyper_v_migration", **answers):
    return clusterwright.quick_start({"scenario": scenario, "vms": "6 x 2/8/100", **answers})


@pytest.mark.parametrize(("place", "stays"), [("outside", True), ("inside", False)])
def test_migration_leaves_a_domain_controller_outside_if_the_design_relies_on_one(place, stays):
    stages = work_stages(design(domain_controllers=place))
    steps = {step.title: step for stage in stages for step in stage.steps}

    for title in ("Prepare the VMs", "Decommission the existing hosts"):
        assert ("outside the cluster" in steps[title].how) is stays


@pytest.mark.parametrize(
    ("scenario", "is_told"), [("hyper_v_migration", True), ("new_cluster", False)]
)
def test_approver_learns_the_conditions_before_the_order(scenario, is_told):
    text = " ".join(texts_of(build_plan_document(design(scenario), INFO, "design")))

    assert ("must stay outside" in text) is is_told
    assert ("every VM must shut down" in text) is is_told
