"""Tests for merging the VMs from an export into the VMs of a plan."""

from dataclasses import replace

import pytest

from planner.engine.importers.vms.import_history import follow_renames
from planner.engine.importers.vms.inventory import (
    Inventory,
    SourceDisk,
    SourceNic,
    SourceRule,
    SourceVm,
)
from planner.engine.importers.vms.merge import REMOVED, RowOutcome, merge_inventory
from planner.engine.importers.vms.selection import ImportChoices
from planner.engine.schema import Storage, VirtualSwitch
from tests.support.builders import a_plan, a_vm, a_vm_disk, a_volume, storage

DISK = SourceDisk("Hard disk 1", 80)


def machine(name="WEB01", key="vm-1", **values):
    return SourceVm(**{"row": 2, "name": name, "key": key, "memory_gib": 8.0, **values})


def source(*machines, **values):
    return Inventory("RVTools", machines, **values)


def joined(plan, *machines, import_history=(), **choices):
    return merge_inventory(plan, source(*machines), ImportChoices(**choices), import_history)


def edited(plan, machine, **values):
    """Return a copy of the plan with ``values`` set on the VM named ``machine``."""
    vms = (replace(vm, **values) if vm.name == machine else vm for vm in plan.vms)
    return replace(plan, vms=tuple(vms))


def outcomes(result):
    return [(line.name or line.machine.name, line.outcome) for line in result.lines]


def test_reimport_updates_only_fields_not_edited_in_plan():
    first = joined(a_plan(), machine(vcpus=2))
    plan = edited(first.plan, "WEB01", memory_gib=12)

    second = joined(plan, machine(vcpus=4, memory_gib=16), import_history=first.import_history)

    (vm,), (line,) = second.plan.vms, second.lines
    assert (vm.vcpus, vm.memory_gib) == (4, 12)
    assert [(each.field, each.plan, each.source) for each in line.kept_values] == [
        ("memory_gib", 12, 16)
    ]


def test_reimport_of_same_export_changes_nothing():
    first = joined(a_plan(), machine(disks=(DISK,)))
    plan = edited(first.plan, "WEB01", disks=(a_vm_disk("Hard disk 1", size_gib=80, volume=None),))

    second = joined(plan, machine(disks=(DISK,)), import_history=first.import_history)

    assert outcomes(second) == [("WEB01", RowOutcome.SAME)]
    assert second.plan == plan


def test_reimport_keeps_assigned_volume_when_disk_grows():
    plan = storage(a_plan(), volumes=(a_volume("CSV01"), a_volume("CSV02")))
    first = joined(plan, machine(disks=(DISK,)), volume="CSV01")
    moved = (replace(first.plan.vms[0].disks[0], volume="CSV02"),)
    plan = edited(first.plan, "WEB01", disks=moved)

    larger = replace(DISK, size_gib=120)
    second = joined(
        plan, machine(disks=(larger,)), import_history=first.import_history, volume="CSV01"
    )

    (disk,) = second.plan.vms[0].disks
    assert (disk.size_gib, disk.volume) == (120, "CSV02")
    assert second.lines[0].kept_values == ()


def test_reimport_keeps_values_missing_from_new_export():
    first = joined(a_plan(), machine(vcpus=4, disks=(DISK,), guest_os="Linux"))

    second = joined(first.plan, machine(memory_gib=None), import_history=first.import_history)

    assert second.plan == first.plan


def test_reimport_with_prefer_source_option_overwrites_values_edited_in_plan():
    first = joined(a_plan(), machine())
    plan = edited(first.plan, "WEB01", memory_gib=12)

    second = joined(
        plan, machine(memory_gib=16), import_history=first.import_history, prefer_source=True
    )

    assert second.plan.vms[0].memory_gib == 16


def test_import_fills_only_unset_fields_of_existing_vm():
    plan = a_plan(vms=(a_vm("web01", memory_gib=4, disks=(a_vm_disk("System", size_gib=80),)),))

    (vm,) = joined(plan, machine(vcpus=2, disks=(DISK,))).plan.vms

    assert (vm.name, vm.vcpus, vm.memory_gib) == ("web01", 2, 4)
    assert [disk.name for disk in vm.disks] == ["System"]


def test_vms_with_same_name_get_unique_and_stable_names():
    twins = (machine(key="vm-1"), machine("web01", key="vm-2"))

    first = joined(a_plan(), *twins)
    second = joined(first.plan, *twins, import_history=first.import_history)

    assert [vm.name for vm in first.plan.vms] == ["WEB01", "web01 (2)"]
    assert [line.outcome for line in second.lines] == [RowOutcome.SAME, RowOutcome.SAME]


def test_vm_removed_from_plan_is_reimported_only_on_request():
    first = joined(a_plan(), machine())

    second = joined(a_plan(), machine(), import_history=first.import_history)
    again = joined(a_plan(), machine(), import_history=second.import_history, again=True)

    assert [line.reason for line in second.lines] == [REMOVED]
    assert outcomes(again) == [("WEB01", RowOutcome.NEW)]


def test_rename_in_export_is_applied_unless_vm_was_renamed_in_plan():
    first = joined(a_plan(), machine())
    renamed = edited(first.plan, "WEB01", name="Shop")
    import_history = follow_renames(first.import_history, first.plan.vms, renamed.vms)

    by_source = joined(first.plan, machine("WEB-OLD"), import_history=first.import_history)
    by_hand = joined(renamed, machine("WEB-OLD"), import_history=import_history)

    once_more = joined(renamed, machine("WEB-OLD"), import_history=by_hand.import_history)

    assert outcomes(by_source) == [("WEB-OLD", RowOutcome.CHANGED)]
    assert outcomes(by_hand) == outcomes(once_more) == [("Shop", RowOutcome.SAME)]


def test_vm_moved_to_another_vcenter_is_matched_by_name():
    first = joined(a_plan(), machine(key="old/vm-1"))

    second = joined(
        first.plan, machine(key="new/vm-9", memory_gib=16), import_history=first.import_history
    )

    assert outcomes(second) == [("WEB01", RowOutcome.CHANGED)]
    assert [each.key for each in second.import_history] == ["new/vm-9"]


def test_vms_missing_from_new_export_are_kept_and_reported():
    first = joined(a_plan(), machine(), machine("DB01", key="vm-2"))

    second = joined(first.plan, machine(), import_history=first.import_history)

    assert second.absent == ("DB01",)
    assert second.plan == first.plan


@pytest.mark.parametrize(
    ("values", "reason"),
    [
        ({"template": True}, "Template"),
        ({"placeholder": True}, "Placeholder for a VM at another site"),
        ({"name": "vCLS-1a2b"}, "Name matches “vCLS*”"),
        ({"cluster": "TEST"}, "Cluster not selected: TEST"),
        ({"power": "off"}, "Powered off"),
    ],
)
def test_excluded_vm_is_listed_with_reason(values, reason):
    choices = {"clusters": frozenset({""}), "power": frozenset({"", "on"})}

    (line,) = joined(a_plan(), machine(**values), **choices).lines

    assert (line.outcome, line.reason) == (RowOutcome.OUT, reason)


def test_imported_vm_is_assigned_its_anti_affinity_group_and_the_only_virtual_switch():
    tied = machine(rules=("Web apart", "Other"), nics=(SourceNic("NIC", vlan=10),))
    plan = a_plan(virtual_switches=(VirtualSwitch(name="VMs", type="external"),))
    inventory = source(tied, rules=(SourceRule("Web apart", True), SourceRule("Other")))

    (vm,) = merge_inventory(plan, inventory, ImportChoices(apart=frozenset({"Web apart"}))).plan.vms

    assert vm.anti_affinity == "Web apart"
    assert (vm.nics[0].virtual_switch, vm.nics[0].vlan) == ("VMs", 10)


def test_vm_generation_is_not_set_on_windows_server_2012():
    (vm,) = joined(a_plan(windows_server="2012"), machine(generation=2)).plan.vms

    assert vm.generation is None


def test_volume_unknown_to_plan_is_left_unset_with_remark():
    listed = machine(disks=(SourceDisk("", 80, volume="CSV09"),))

    result = joined(a_plan(), listed)

    assert result.plan.vms[0].disks[0].volume is None
    assert result.lines[0].remarks == ("The volume was not set because “CSV09” is not in the plan",)


@pytest.mark.parametrize(("kind", "answer"), [("fibre_channel", False), ("iscsi", None)])
def test_import_sets_virtual_fibre_channel_to_off_on_fc_storage_and_leaves_it_unset_on_iscsi(
    kind, answer
):
    (vm,) = joined(a_plan(storage=Storage(type=kind)), machine()).plan.vms

    assert vm.virtual_fibre_channel is answer
