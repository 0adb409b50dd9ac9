from dataclasses import replace

import pytest

from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.script_folder import script_folder
from planner.engine.schema import MigrationChoices, RecoveryGroup, VmSource
from tests.documents.build_steps.plans import by_key, printed, read

NEW = read("iscsi-6node-2022")
FROM_VMWARE = replace(NEW, scenario="vmware_migration")
IMPORTED = replace(NEW, vms=tuple(replace(vm, source=VmSource(used_gib=9)) for vm in NEW.vms))


def with_method(method, plan=FROM_VMWARE):
    return by_key(replace(plan, migration=MigrationChoices(method=method)))


def is_in_order(found, *keys):
    return [key for key in found if key in keys] == list(keys)


def test_vmware_migration_converts_vms_after_cluster_is_accepted_with_test_vm():
    found = by_key(FROM_VMWARE)

    assert "create-vms" not in found
    assert is_in_order(
        found,
        "create-test-vm",
        "run-acceptance-tests",
        "prepare-migration",
        "remove-vmware-tools",
        "convert-vms",
        "configure-migrated-vms",
        "cut-over",
        "verify-migrated-vms",
        "roll-back-migration",
        "set-vm-placement",
        "retire-vcenter",
        "detach-datastores",
        "unmap-datastores",
        "decommission-platform",
        "hand-over",
    )
    assert "prepare-migration" not in by_key(NEW)


@pytest.mark.parametrize("plan", [FROM_VMWARE, IMPORTED])
def test_migration_kit_has_scripts_of_its_steps_and_none_that_creates_vms(plan):
    found = [step for phase in steps(plan) for step in phase.steps]

    scripts = {name for name in script_folder(plan) if name[0].isdigit()}

    assert scripts == {step.script for step in found if step.script}
    assert not [name for name in scripts if name.endswith("Create-VMs.ps1")]
    disks = [step.key for step in found if "New-VHD" in printed(step)]
    assert disks == ["create-test-vm"]


def test_vmware_tools_are_removed_when_the_method_allows_it():
    assert is_in_order(with_method("scvmm"), "remove-vmware-tools", "convert-vms")
    assert is_in_order(with_method("wac"), "convert-vms", "cut-over", "remove-vmware-tools")
    assert not {"remove-vmware-tools", "convert-vms"} & set(with_method("guest"))
    assert "reinstall VMware Tools" in with_method("backup")["roll-back-migration"].how
    assert "VMware Tools" not in with_method("wac")["roll-back-migration"].how


@pytest.mark.parametrize("method", ["backup", "instant_recovery", "hyper_v", "guest"])
def test_migration_from_another_platform_does_not_mention_vmware(method):
    assert "VMware" not in str(with_method(method, IMPORTED))


def test_migrated_vms_are_replicated_only_after_they_have_arrived():
    plan = replace(FROM_VMWARE, recovery=(RecoveryGroup(name="All", method="hyper_v_replica"),))

    assert is_in_order(by_key(plan), "cut-over", "replicate-vms")


@pytest.mark.parametrize("key", ["verify-migrated-vms", "roll-back-migration"])
def test_encryption_is_enabled_again_only_if_it_was_suspended(key):
    rebuilt = with_method("guest")

    assert "Re-enable any disk encryption" in by_key(FROM_VMWARE)[key].how
    assert "encryption" not in rebuilt[key].how


def test_domain_controllers_are_not_rolled_back_to_their_source_vms():
    assert "domain controller, never roll it back" in by_key(FROM_VMWARE)["roll-back-migration"].how


def test_rollback_has_a_fallback_for_a_source_vm_that_does_not_start():
    assert "restore it from its backup" in by_key(FROM_VMWARE)["roll-back-migration"].how


@pytest.mark.parametrize(("guest", "is_needed"), [("RHEL 8", True), ("Windows Server 2019", False)])
def test_linux_vm_that_may_use_uefi_gets_a_secure_boot_template(guest, is_needed):
    vms = tuple(replace(vm, guest_os=guest, generation=1) for vm in FROM_VMWARE.vms)

    step = by_key(replace(FROM_VMWARE, vms=vms))["configure-migrated-vms"]

    assert ("MicrosoftUEFICertificateAuthority" in step.how) is is_needed


def test_application_backups_wait_until_the_vms_have_been_migrated():
    controller = replace(NEW.vms[0], name="DC01")
    plans = (replace(each, vms=(controller,)) for each in (NEW, FROM_VMWARE))

    new, migrated = (by_key(plan)["test-backup"].how for plan in plans)

    assert "system state backup once the VMs exist." in new
    assert "system state backup after the migration." in migrated


def test_migration_turns_off_host_time_for_a_domain_controller():
    plan = replace(FROM_VMWARE, vms=(replace(NEW.vms[0], name="DC01"),))

    assert "time synchronization for DC01" in by_key(plan)["configure-migrated-vms"].how
