"""Tests that the documents account for each VM's own settings in failover and disaster recovery."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.documents.build_steps.workload.recovery import other_site
from planner.engine.documents.chapters.design.resilience import node_failure_sentence
from planner.engine.documents.chapters.operations.recovery import recovery_table
from planner.engine.documents.chapters.reasoning.failure_summary import failure_table
from planner.engine.schema import RecoveryGroup, Vm, VmDisk
from tests.documents.corpus import plan_named

DISKS = (VmDisk(name="System", size_gib=100),)
VMS = (
    Vm(name="PACS", vcpus=2, memory_gib=4, disks=DISKS, virtual_tpm=True, depends_on=("DC02",)),
    Vm(name="DC02", vcpus=2, memory_gib=4, disks=DISKS),
    Vm(name="LAB", count=4, vcpus=2, memory_gib=4, disks=DISKS, priority="no_auto_start"),
)


def protecting(name, method="hyper_v_replica"):
    group = RecoveryGroup(
        name="Clinic", vms=(name,), method=method, lost_minutes=15, line_mbps=1000
    )
    return replace(plan_named("example:s2d-4node-2022"), vms=VMS, recovery=(group,))


def instructions(plan):
    return {step.key: step.how for step in other_site(plan)}


@pytest.mark.parametrize("method", ["hyper_v_replica", "array", "backup"])
def test_recovery_site_gets_the_certificates_of_a_protected_vm_with_a_virtual_tpm(method):
    found = instructions(protecting("PACS", method))

    assert "This applies to PACS" in found["copy-tpm-certificates"]
    assert "Include PACS" in found["test-recovery"]
    assert "copy-tpm-certificates" not in instructions(protecting("DC02", method))


def test_dependency_outside_every_recovery_group_is_named_and_restored():
    plan = protecting("PACS")

    assert "time needed to recover DC02" in recovery_table(plan).note
    assert "Restore DC02 from a backup" in instructions(plan)["test-recovery"]
    assert "depend on" not in recovery_table(protecting("DC02")).note


def test_vms_that_may_share_a_replicated_volume_are_not_said_to_need_a_backup():
    assert "only from a backup" in recovery_table(protecting("PACS")).note
    assert "only from a backup" not in recovery_table(protecting("PACS", "array")).note


def test_initial_replication_time_names_the_bandwidth_that_it_assumes():
    plan = protecting("PACS")

    assert recovery_table(plan).rows[0][-1].text.endswith("at 1,000\u202fMbit/s")
    assert "At 1,000\u202fMbit/s, it takes" in instructions(plan)["replicate-vms"]


def test_vms_without_automatic_start_are_an_exception_to_the_restart():
    plan = protecting("PACS")
    failures = (simulate_failure(plan, [Component("node", (e.name,))]) for e in plan.nodes)

    assert "No Auto Start stay off" in node_failure_sentence(plan)
    assert "No Auto Start stay off" in failure_table(plan).note
    assert any("must be started manually" in each.why for each in failures)
    assert "No Auto Start" not in node_failure_sentence(replace(plan, vms=VMS[:2]))


def test_harmless_drive_failure_is_limited_to_the_pool():
    titles = [row[0].text for row in failure_table(plan_named("example:s2d-4node-2022")).rows]

    assert any(each.startswith("Any one") and "pool drive" in each for each in titles)
