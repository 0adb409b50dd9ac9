from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.workload.recovery import other_site
from planner.engine.documents.build_steps.workload.replica_steps import replica_data
from planner.engine.documents.chapters.operations.operation import duties
from planner.engine.schema import RecoveryGroup
from tests.documents.build_steps.plans import listed, read


def with_groups(*groups):
    return replace(read("iscsi-2node-2025"), recovery=groups)


def copy_steps(plan):
    return tuple(
        step for step in listed(plan) if step.key in {each.key for each in other_site(plan)}
    )


def test_plan_without_recovery_groups_has_no_replication_phase():
    plan = with_groups()

    assert copy_steps(plan) == ()
    assert replica_data(plan) == {}
    assert "Disaster recovery" not in str(duties(plan))


def test_hyper_v_replica_gets_prepare_replicate_and_test_steps():
    plan = with_groups(RecoveryGroup(name="Orders", lost_minutes=5, down_hours=4, line_mbps=1000))

    prepared, copied, tested = copy_steps(plan)

    assert "Hyper-V Replica HTTP Listener" in prepared.how
    assert copied.script.endswith("Copy-VMs-to-other-site.ps1")
    assert "Mbit/s, it takes about" in copied.how
    assert (
        tested.expected
        == "The VMs are running within each group's recovery time objective: Orders within 4 hours."
    )
    assert [group["Seconds"] for group in replica_data(plan)["Replicas"]] == [300]
    assert "Disaster recovery" in str(duties(plan))


@pytest.mark.parametrize(
    ("method", "title"),
    [
        ("application", "Configure application-level replication for Orders"),
        ("storage_replica", "Replicate the volumes for Orders"),
        ("array", "Replicate the volumes for Orders"),
        ("azure", "Replicate Orders to Azure"),
        ("backup", "Configure a backup copy for Orders"),
    ],
)
def test_recovery_methods_other_than_hyper_v_replica_get_one_setup_step_and_one_test_step(
    method, title
):
    plan = with_groups(RecoveryGroup(name="Orders", method=method))

    assert [step.title for step in copy_steps(plan)] == [title, "Test disaster recovery"]


def test_stretched_cluster_has_no_replication_steps():
    assert copy_steps(with_groups(RecoveryGroup(name="All", method="stretched_cluster"))) == ()
