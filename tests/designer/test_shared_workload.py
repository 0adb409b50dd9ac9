"""Tests that a change of workload fits the design of the option that it is carried to."""

from dataclasses import replace

import pytest

from planner.engine.core.editing.assumptions import assumed_places, confirm, confirm_edited
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import replace_at
from planner.engine.core.references import reference_faults
from planner.engine.core.workload.vms import volumes_of
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.shared_workload import follow_workload, has_same_workload
from planner.engine.schema import RecoveryGroup, VmDisk


@pytest.fixture(scope="module")
def first():
    return quick_start({})


@pytest.fixture(scope="module")
def other(first):
    """Return an option with its own storage type, volumes, virtual switch and VLAN."""
    plan = change_answers(first, answers_of(first).given(storage="storage_spaces_direct", vlan=99))
    volumes = {each.name: f"Pool-{each.name}" for each in plan.storage.volumes}
    plan = apply_renames(plan, ("storage", "volumes"), "volumes", volumes)
    switch = {plan.virtual_switches[0].name: "Own switch"}
    return apply_renames(plan, ("virtual_switches",), "virtual_switches", switch)


def test_added_vm_lands_on_volumes_and_network_of_the_option(first, other):
    added = replace(first.vms[0], name="Web", count=12, owners=("HV01",))
    changed = replace(first, vms=(*first.vms, added))

    plan = follow_workload(other, first, changed)

    vm = plan.vms[-1]
    assert has_same_workload(plan, changed)
    assert len(volumes_of(vm)) > 1
    assert all(name.startswith("Pool-") for name in volumes_of(vm))
    assert (vm.nics[0].virtual_switch, vm.nics[0].vlan, vm.owners) == ("Own switch", 99, ("HV01",))
    assert (plan.vms[:-1], reference_faults(plan)) == (other.vms, ())


def test_added_disk_is_stored_beside_the_other_disks_of_its_vm(first, other):
    disks = (*first.vms[0].disks, VmDisk(name="Data", size_gib=50, volume="CSV02"))

    plan = follow_workload(other, first, replace_at(first, ("vms", 0, "disks"), disks))

    system, data = plan.vms[0].disks
    assert (data.size_gib, data.volume) == (50, system.volume)


def test_vm_for_older_version_gets_supported_generation_and_disk_format(first):
    old = quick_start({"windows_server": "2008r2"})
    changed = replace(first, vms=(*first.vms, replace(first.vms[0], name="Web")))

    vm = follow_workload(old, first, changed).vms[-1]

    assert (vm.generation, vm.disks[0].format) == (1, "vhd")


def test_renamed_vm_keeps_its_place_and_its_recovery_group(first, other):
    other = replace(other, recovery=(RecoveryGroup(name="First", vms=(first.vms[0].name,)),))

    plan = follow_workload(other, first, replace_at(first, ("vms", 0, "name"), "Web"))

    assert plan.vms[0] == replace(other.vms[0], name="Web")
    assert plan.recovery[0].vms == ("Web",)


@pytest.mark.parametrize(
    "answer", [{"windows_server": "2022"}, {"vlan": 7}, {"storage": "fibre_channel"}]
)
def test_redesign_of_one_option_is_no_change_of_workload(first, other, answer):
    changed = change_answers(first, answers_of(first).given(**answer))

    assert follow_workload(other, first, changed, resize=True) == other
    assert has_same_workload(other, changed)


def test_entered_or_confirmed_size_is_no_longer_assumed_in_the_option(first, other):
    name = first.vms[0].name
    edited = confirm_edited(first, replace_at(first, ("vms", 0, "count"), 50))

    plan = follow_workload(other, first, confirm(edited, {f"vms/{name}/vcpus"}))

    confirmed = assumed_places(other).keys() - assumed_places(plan).keys()
    assert confirmed == {f"vms/{name}/count", f"vms/{name}/vcpus"}


def test_aligned_option_has_the_same_workload_on_its_own_volumes(first, other):
    source = replace(first, vms=(replace(first.vms[2], name="ERP", count=1), first.vms[1]))
    source = replace_at(source, ("capacity", "growth_percent"), 80)

    plan = follow_workload(other, other, source)

    assert (has_same_workload(plan, source), has_same_workload(other, source)) == (True, False)
    assert all(name.startswith("Pool-") for vm in plan.vms for name in volumes_of(vm))
