"""Every standard objective and duty of a proposal has a step, a test or an item on a sheet."""

import re

import pytest

from planner.engine.documents.build_progress import build_state, step_progress
from planner.engine.documents.build_steps.added_steps import EDITION
from planner.engine.documents.content.document_info import Attempt
from planner.engine.offers.clauses import Clause
from planner.engine.offers.stored_texts import clause_of
from tests.support.builders import example
from tests.support.printed_jobs import (
    FC,
    HOSTS,
    all_steps,
    changed,
    migration,
    new_cluster,
    replacement,
    step_text,
)
from tests.support.requests import plan_text, prepared

JOBS = {
    "new cluster": new_cluster,
    "new cluster on the client's hardware": lambda: new_cluster(owned="servers, switches, storage"),
    "new cluster on S2D": lambda: new_cluster("S2D"),
    "Hyper-V migration": lambda: migration(hosts=HOSTS),
    "VMware migration": lambda: migration("vmware_migration", FC),
    "kept host": lambda: example("kept-host-2025"),
    "replacement": lambda: replacement(FC),
    "added node": lambda: changed(add_nodes=1),
    "new array": lambda: changed("array"),
    "upgrade": lambda: changed(windows_server="2019"),
}
DELIVERY = r"bill of materials have been (delivered|purchased)|Have these purchases"
HANDOVER = r"Hold the handover session.*Sign-off"
TESTER = r"will test and accept the VMs"
BACKUP = r"restore (a|one) VM|test restore"
# What the plan says where it keeps each promise
EVIDENCE = {
    Clause.FAILOVER: r"unplug all of its power cords.*Witnessed by",
    Clause.MAINTENANCE: r"[Dd]rain, restart and resume",
    Clause.PATCHING: r"each node's updates",
    Clause.GROWTH: r"remaining capacity",
    Clause.SUPPLIES: DELIVERY,
    Clause.SUPPLIES_THE_REST: DELIVERY,
    Clause.SUPPLIES_LICENSES: DELIVERY,
    Clause.BUILDS: r"Create the cluster.*Run the acceptance tests",
    Clause.MIGRATES: r"Move .* VM|Wave 1|[Pp]ilot",
    Clause.MIGRATES_TO_CLUSTER: r"Move .* VM|Wave 1|[Pp]ilot",
    Clause.DEPLOYS: r"Create the VMs",
    Clause.DEPLOYS_ON_CLUSTER: r"Create the VMs",
    Clause.HANDS_OVER: r"build kit's scripts.*" + HANDOVER,
    Clause.CHANGES: r"Order of work.*Check the cluster",
    Clause.UPDATES_DOCUMENTATION: r"Get-ClusterReport\.ps1.*" + HANDOVER,
    Clause.APPOINTS: r"decision-maker and a deputy",
    Clause.PREPARES_ROOM: r"Rack space, power and cooling are available",
    Clause.PREPARES_HARDWARE: r"on site and available.*Back up the server's VMs and data",
    Clause.TESTS_MIGRATED_VMS: TESTER,
    Clause.TESTS_NEW_VMS: TESTER,
    Clause.CONFIRMS_VMS: r"list of VMs is confirmed",
    Clause.BACKS_UP: BACKUP,
    Clause.BACKS_UP_BEFORE_WORK: BACKUP,
    Clause.SETS_UP_NETWORK: r"For the network team",
    Clause.SETS_UP_STORAGE: r"For the storage team",
    Clause.GRANTS_ACCESS: r"access to the servers, switches and storage",
    Clause.TESTS_APPLICATIONS: r"maintenance windows.*(check the|Test each) application",
}


@pytest.mark.parametrize("job", JOBS.values(), ids=JOBS)
def test_every_standard_objective_and_duty_has_a_step_a_test_or_a_sheet(job):
    plan = job()
    offer, text = prepared(plan).proposal.offer, plan_text(plan)
    promises = (*(goal.goal for goal in offer.goals), *offer.duties.provider, *offer.duties.client)

    clauses = set(filter(None, map(clause_of, promises)))

    assert len(clauses) >= 6
    assert {clause for clause in clauses if not re.search(EVIDENCE[clause], text)} == set()


@pytest.mark.parametrize("job", JOBS.values(), ids=JOBS)
def test_job_ends_with_one_handover(job):
    plan = job()
    steps = [task.step for group in step_progress(plan, ()) for task in group.tasks]

    assert [step for step in steps if step.is_handover] == [steps[-1]]
    for promise in ("handover session", "updates", "remaining capacity", "Get-ClusterReport.ps1"):
        assert promise in step_text(steps[-1])


@pytest.mark.parametrize(("edition", "open_steps"), [(1, 0), (EDITION, 1)])
def test_handover_reopens_no_change_that_an_earlier_version_finished(edition, open_steps):
    plan, time = changed(add_nodes=1), "2026-11-20T10:00"
    attempts = [
        Attempt(step.number, "", "", node, time, time, "done", "", "", step.key, edition=edition)
        for step in all_steps(plan)
        for node in step.nodes or ("",)
        if not step.is_handover
    ]

    assert build_state(step_progress(plan, attempts)).open == open_steps
