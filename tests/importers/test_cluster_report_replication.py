"""A cluster report shows which VMs Hyper-V Replica protects."""

from dataclasses import replace

import pytest

from planner.engine.analysis.recovery import recovery_groups
from planner.engine.as_built.comparison import compare_with_cluster
from planner.engine.importers.cluster_report import lay_over, new_plan
from planner.engine.rules import check
from planner.engine.schema import RecoveryGroup
from tests.importers.cluster_reports import replicating


@pytest.mark.parametrize(("mode", "health"), [("Primary", "Normal"), (1, "Critical")])
def test_primary_vm_joins_a_group_without_invented_objectives(mode, health):
    report, name = replicating(mode, health)

    plan = new_plan(report)

    (recovery,) = recovery_groups(plan)
    assert (recovery.group.vms, recovery.key) == ((name,), "hyper_v_replica")
    assert (recovery.group.lost_minutes, recovery.minutes) == (None, 15)
    assert check(plan).findings == check(replace(plan, recovery=())).findings
    assert lay_over(report, plan).plan.recovery == plan.recovery


@pytest.mark.parametrize("mode", ["None", "Replica", 0, None])
def test_other_vm_joins_no_group(mode):
    assert new_plan(replicating(mode)[0]).recovery == ()


def test_later_report_adds_the_group_but_overrules_nobody():
    report, name = replicating("Primary")
    earlier = new_plan(replicating("None")[0])
    decided = replace(earlier, recovery=(RecoveryGroup(name="All", method="azure"),))

    assert lay_over(report, earlier).plan.recovery[0].vms == (name,)
    assert "Replicated VMs" in str(compare_with_cluster(earlier, report).deviations)
    assert lay_over(report, decided).plan.recovery == decided.recovery
