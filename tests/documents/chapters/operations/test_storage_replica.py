"""With Storage Replica, each site uses only its own array, and the documents say so."""

from dataclasses import replace

import pytest

from planner.engine.analysis.connections.storage_paths import paths
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.storage.storage_data import is_presented
from planner.engine.documents.chapters.operations.procedures import procedures
from planner.engine.documents.prerequisites.storage import storage as storage_prerequisites
from tests.support.builders import example, storage


def replicated_by(method):
    plan = example("fc-8node-2025")
    arrays = (
        replace(each, replicated_by=method, automatic_failover=True) for each in plan.storage.arrays
    )
    return storage(plan, arrays=tuple(arrays))


def steps_by_key(plan):
    return {step.key: step for phase in steps(plan) for step in phase.steps}


@pytest.mark.parametrize(("method", "crosses"), [("storage_replica", False), ("array", True)])
def test_nodes_reach_the_other_site_only_with_array_replication(method, crosses):
    plan = replicated_by(method)
    array = plan.storage.arrays[0]
    volume = next(each for each in plan.storage.volumes if each.array == array.name)
    near = next(node for node in plan.nodes if node.site == array.site)
    far = next(node for node in plan.nodes if node.site != array.site)

    assert paths(plan, near, array)
    assert bool(paths(plan, far, array)) == crosses
    assert is_presented(plan, replace(volume, presented_to=None), far) == crosses


@pytest.mark.parametrize(("method", "applies"), [("storage_replica", True), ("array", False)])
def test_instructions_for_storage_replica_are_printed_only_with_it(method, applies):
    plan = replicated_by(method)
    found = steps_by_key(plan)

    assert ("its own site" in found["check-luns"].how) == applies
    assert ("storage errors" in found["validate-configuration"].expected) == applies
    assert ("storage errors" in found["validate-cluster"].expected) == applies
    assert (not found["move-csvs"].script) == applies
    assert any("AllowVolumeResize" in duty.work for duty in procedures(plan)) == applies
    assert any("log LUN" in repr(each) for each in storage_prerequisites(plan)) == applies
