"""VMs that share a virtual disk stop together, and no others stop because of them."""

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.states import edited
from planner.engine.core.workload.vms import has_shared_disk
from planner.engine.designer.changes.planned_changes import replace_array, upgrade_windows
from planner.engine.documents.change_steps import task_steps
from planner.engine.schema import Vm, VmDisk
from tests.change_plan.new_cluster.moves import checked, old_cluster, replaced


def with_guest_cluster(version="2016"):
    """The two VMs of this row would otherwise be kept in different waves."""
    return edited(old_cluster(version), {("vms", "Logon", "shares_disks"): True})


@pytest.mark.parametrize("version", ["2012r2", "2016"])
def test_guest_cluster_moves_in_a_wave_of_its_own(version):
    plan = replaced(with_guest_cluster(version), "array")

    (wave,) = (task for task in checked(plan).waves if "Logon" in str(task.work.vms))

    required_keys = [step.key for step in task_steps(plan, wave) if not step.optional]
    assert len(wave.stopped_vms) == len(wave.work.vms) == 2
    assert any(key.startswith("attach-disks") for key in required_keys)


def test_new_array_stops_only_the_guest_cluster():
    change = change_plan(replace_array(with_guest_cluster())).without_full_validation

    assert [name[:5] for name in change.stopped_vms] == ["Logon", "Logon"]


def test_rolling_upgrade_promises_nothing_for_a_guest_cluster():
    assert change_plan(upgrade_windows(with_guest_cluster())).downtime == "unknown"


def test_disk_name_marks_a_shared_disk_unless_the_plan_denies_it():
    disks = (VmDisk(name="Quorum (VHD Set)"),)

    assert has_shared_disk(Vm(name="FS01", disks=disks))
    assert not has_shared_disk(Vm(name="FS01", disks=disks, shares_disks=False))
