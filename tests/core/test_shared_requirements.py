from dataclasses import replace

from planner.engine.core.workload.shared_requirements import follow_requirements
from planner.engine.schema import Requirement
from tests.support.builders import a_plan

NIGHT, AUDIT = Requirement(name="Runs at night", said_by="Ann"), Requirement(name="Audit")
TESTED = replace(NIGHT, met=True, evidence="Test 4")
ALWAYS = replace(NIGHT, name="Runs always")


def followed(*own, new):
    """Return a plan's requirements after a requirement was edited in another plan of its project.

    The plans of a project are alternatives for one client and share their requirements. This plan
    starts with the requirements ``own``. In the other plan, the requirement ``TESTED`` is changed
    to ``new``.
    """
    old, new = a_plan(requirements=(TESTED,)), a_plan(requirements=(new,))
    return follow_requirements(a_plan(requirements=own), old, new).requirements


def test_renamed_requirement_keeps_evidence_of_each_plan():
    failed = replace(NIGHT, met=False, evidence="Test 5")

    assert followed(failed, new=replace(TESTED, name="Runs always")) == (
        replace(ALWAYS, met=False, evidence="Test 5"),
    )


def test_syncing_different_requirement_lists_keeps_all_entries():
    """The alternative plans in one project can have different lists of requirements.

    This happens if a plan was saved by an older Clusterwright version or was added to the project
    later.
    """
    assert followed(AUDIT, new=replace(TESTED, name="Runs always")) == (ALWAYS, AUDIT)


def test_evidence_text_of_undecided_requirement_is_copied_to_other_plans_in_project():
    waits = Requirement(name="Restore", evidence="Test at the handover")

    assert followed(NIGHT, new=waits) == (waits,)
