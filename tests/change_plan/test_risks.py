"""A task names the risks that it adds, and prepares for the drains that it needs."""

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import with_value
from tests.change_plan.running_clusters import more_memory, sound, today_with, work_of


def test_drain_names_no_failure_that_is_just_as_bad_at_any_other_time():
    risk = work_of(more_memory(sound(switches=1)))[0].risk

    assert risk == "Until HD-HV1 is back, a failure of HD-HV2 stops all VMs."


def test_drain_warns_that_vms_stay_off_only_if_they_would():
    tight = more_memory(today_with(sound(3), "nodes/*/memory_gib", 128))

    assert "some VMs stay off" in work_of(tight)[0].risk
    assert "some VMs stay off" not in work_of(more_memory(sound(3)))[0].risk


def test_tpm_certificates_are_prepared_before_any_drain():
    plan = today_with(sound(), "vms/*/virtual_tpm", True)
    without_drain = with_value(plan, "live_migration/simultaneous", 4)

    assert len(change_plan(more_memory(plan)).tasks[0].work.tpm_vms) == 14
    assert change_plan(without_drain).tasks[0].work.tpm_vms == ()
