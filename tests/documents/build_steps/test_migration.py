from dataclasses import replace

import pytest

from planner.documents.build_steps import steps
from planner.documents.build_steps.model import PlannedWave
from planner.documents.build_steps.move import IN_GUEST, TRANSFERS
from planner.documents.build_steps.script_folder import script_folder
from planner.schema import RecoveryGroup
from planner.vm_moves.methods import METHODS, methods_for
from tests.documents.build_steps.plans import by_key, printed, read

NEW = read("iscsi-6node-2022")
FROM_VMWARE = replace(NEW, scenario="vmware_migration")
PILOT = PlannedWave(
    "the pilot", "2027-01-21T20:00", "2027-01-22T04:00", 3, "web01 to web03", "", "2027-02-04"
)


def text(plan, moves=None):
    return " ".join(f"{s.title} {s.how} {s.expected}" for s in by_key(plan, moves).values())


def is_in_order(found, *keys):
    return [key for key in found if key in keys] == list(keys)


def test_vmware_migration_converts_vms_after_cluster_is_accepted_with_test_vm():
    found = by_key(FROM_VMWARE)

    assert "create-vms" not in found
    assert is_in_order(
        found,
        "create-test-vm",
        "run-acceptance-tests",
        "hand-over",
        "prepare-migration",
        "remove-vmware-tools",
        "convert-vms",
        "configure-migrated-vms",
        "cut-over",
        "verify-migrated-vms",
        "roll-back-migration",
        "set-vm-placement",
        "decommission-platform",
    )
    assert "prepare-migration" not in by_key(NEW)


@pytest.mark.parametrize(("plan", "moves"), [(FROM_VMWARE, None), (NEW, ()), (NEW, [PILOT])])
def test_migration_kit_has_scripts_of_its_steps_and_none_that_creates_vms(plan, moves):
    found = [step for phase in steps(plan, moves=moves) for step in phase.steps]

    scripts = {name for name in script_folder(plan, moves=moves) if name[0].isdigit()}

    assert scripts == {step.script for step in found if step.script}
    assert not [name for name in scripts if name.endswith("Create-VMs.ps1")]
    disks = [step.key for step in found if "New-VHD" in printed(step)]
    assert disks == ["create-test-vm"]


def test_every_migration_method_has_instructions():
    assert {*TRANSFERS, IN_GUEST} == set(methods_for("backup", from_vmware=True))


def test_vmware_tools_are_removed_when_the_method_allows_it():
    def with_method(method):
        return by_key(FROM_VMWARE, [PILOT._replace(method=method)])

    assert is_in_order(with_method("scvmm"), "remove-vmware-tools", "convert-vms")
    assert is_in_order(with_method("wac"), "convert-vms", "cut-over", "remove-vmware-tools")
    assert not {"remove-vmware-tools", "convert-vms"} & set(with_method("guest"))
    assert "reinstall VMware Tools" in with_method("backup")["roll-back-migration"].how
    assert "VMware Tools" not in with_method("wac")["roll-back-migration"].how


@pytest.mark.parametrize("method", METHODS)
def test_migration_from_another_platform_does_not_mention_vmware(method):
    assert "VMware" not in text(NEW, [PILOT._replace(method=method)])


def test_waves_workbook_is_mentioned_only_if_there_are_waves():
    assert "waves.xlsx" in text(FROM_VMWARE, [PILOT])
    assert "waves.xlsx" not in text(FROM_VMWARE) + text(FROM_VMWARE, ())


def test_wave_step_shows_date_vms_and_rollback_deadline():
    assert by_key(NEW, [PILOT])["migrate:the pilot"].how == (
        "Migrate 3 VMs (web01 to web03) on 21 January 2027 from 20:00 to 04:00. Keep the "
        "source VMs until 4 February 2027."
    )
    assert "migrate:the pilot" not in by_key(NEW, [PILOT] * 61)


def test_migrated_vms_are_replicated_only_after_they_have_arrived():
    plan = replace(FROM_VMWARE, recovery=(RecoveryGroup(name="All", method="hyper_v_replica"),))

    assert is_in_order(by_key(plan), "cut-over", "replicate-vms")


@pytest.mark.parametrize("key", ["verify-migrated-vms", "roll-back-migration"])
def test_encryption_is_enabled_again_only_if_it_was_suspended(key):
    rebuilt = by_key(FROM_VMWARE, [PILOT._replace(method=IN_GUEST)])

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
