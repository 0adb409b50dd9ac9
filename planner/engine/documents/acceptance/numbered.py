"""Selects, groups and numbers the acceptance tests of a plan."""

from collections.abc import Iterable
from dataclasses import replace
from itertools import count

from planner.engine.change_plan.build_obstacle import build_obstacle
from planner.engine.core.caching import once_per_plan
from planner.engine.core.dates.lifecycle import upgrade_obstacle
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.cluster import CLUSTER, NETWORKS
from planner.engine.documents.acceptance.conditions import version_in_operation
from planner.engine.documents.acceptance.model import AcceptanceTest, FunctionalTest
from planner.engine.documents.acceptance.rooms import lost_contact_tests
from planner.engine.documents.acceptance.storage import STORAGE
from planner.engine.documents.acceptance.test_cases import FAILURE_FACTS, choose_failover_tests
from planner.engine.documents.acceptance.vms import OPERATIONS, VMS
from planner.engine.documents.build_steps import steps
from planner.engine.rules.facts import facts
from planner.engine.schema.fields import Version

LETTER = "A"  # recorded progress tells tests from build steps by this prefix
# The facts that a build step verifies, so that no test has to repeat it.
STEP_FACTS = {
    "join-domain": ("AD-22", "OPS-18"),
    "test-connectivity": ("NET-20", "HB-13"),
    "check-disks": ("STO-08", "STO-11", "STO-12"),
    "set-up-network-atc": ("ATC-05",),
    "protect-cno": ("AD-11", "AD-14"),
    "configure-cluster-networks": ("NET-20", "NET-25"),
    "encrypt-csvs": ("CSV-24",),
    "move-csvs": ("CSV-03", "CSV-19"),
    "test-vm-migration": ("LM-22", "LM-12"),
    "validate-cluster": ("CERT-02", "CERT-08", "CERT-10", "CERT-12"),
    "create-vms": ("VM-09", "VM-10"),
    "create-virtual-sans": ("STO-FC-15",),
    "set-vm-placement": ("OPS-04",),
}
FUNCTIONAL_TESTS = (*CLUSTER, *NETWORKS, *STORAGE, *VMS, *OPERATIONS)
CITABLE_FACTS = frozenset(FAILURE_FACTS).union(
    *STEP_FACTS.values(),
    *(test.facts for test in FUNCTIONAL_TESTS),
)


@once_per_plan
def numbered_tests(plan: Plan) -> tuple[tuple[str, tuple[AcceptanceTest, ...]], ...]:
    """Return (group title, tests) pairs in the order of testing, if there is a build to test."""
    if plan.is_existing or upgrade_obstacle(plan) or build_obstacle(plan):
        return ()
    groups = {
        "Cluster": _write_tests(plan, CLUSTER),
        "Networks": _write_tests(plan, NETWORKS),
        "Storage": _write_tests(plan, STORAGE),
        "Virtual machines": _write_tests(plan, VMS),
        "Failure tests": (*choose_failover_tests(plan).tests, *lost_contact_tests(plan)),
        "Operations": _write_tests(plan, OPERATIONS),
    }
    numbers = count(1)  # continues across the groups
    numbered_groups = []
    for title, tests in groups.items():
        if tests:
            group = tuple(replace(test, number=f"{LETTER}{next(numbers)}") for test in tests)
            numbered_groups.append((title, group))
    return tuple(numbered_groups)


def _write_tests(plan: Plan, tests: Iterable[FunctionalTest]) -> tuple[AcceptanceTest, ...]:
    return tuple(filter(None, (test.for_plan(plan) for test in tests)))


def tested_facts(plan: Plan) -> set[str]:
    """Return the IDs of the facts behind a plan's tests that hold for its Windows version."""
    fact_ids: set[str] = set()
    for _, tests in numbered_tests(plan):
        for test in tests:
            fact_ids.update(test.facts)
    for stage in steps(plan):
        for step in stage.steps:
            fact_ids.update(STEP_FACTS.get(step.key, ()))
    version = version_in_operation(plan)
    return {fact_id for fact_id in fact_ids if _holds_for(fact_id, version)}


def _holds_for(fact_id: str, version: Version) -> bool:
    versions = facts()[fact_id].versions
    return not versions or version in versions
