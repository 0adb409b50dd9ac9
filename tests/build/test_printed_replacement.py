"""Tests that follow the printed replacement of a simulated cluster, rightly and wrongly."""

from contextlib import contextmanager

import pytest

from planner.engine.documents.build_steps.psd1 import write
from planner.engine.documents.change_steps import task_steps
from tests.build.engineer_on_site import CommandError, OutageError
from tests.build.replacing_engineer import VM_NAMES, ReplacingEngineer
from tests.documents.replacements import replacement, without_last_vm

ROLE_SETTINGS = (
    "$role = Get-ClusterGroup Web1; $role.Priority = 3000; $role.AntiAffinityClassNames = 'Web'"
)
ALL_VMS = "Get-VM -ComputerName (Get-ClusterNode).Name"
# Version 1.4.0 named a record after its VM alone, and did not store a size.
CONVERT_TO_FORMER_RECORDS = """
foreach ($file in Get-ChildItem -LiteralPath M:/ -Recurse -Filter *.xml) {
    $record = $file | Import-Clixml
    $record.Remove('Size')
    $file.Delete()
    $record | Export-Clixml -LiteralPath "$($file.Directory)/$($record.Name).xml" -Depth 3
}
"""
# After a handover, the old cluster no longer has the volumes that these steps are about.
BEFORE_THE_NEW_MAPPING = {"record-volumes", "unmap-luns", "check-luns-gone"}


def before_the_pilot(delivered, plan):
    engineer = ReplacingEngineer(delivered, plan)
    engineer.cluster.alter(ROLE_SETTINGS, engineer.old_nodes[0])
    pilot, wave = engineer.overview.waves
    engineer.carry_out(until=pilot)
    return engineer, pilot, wave


def after_the_pilot(delivered, name):
    """Move the pilot with records in the former format, and return the next wave."""
    engineer, pilot, wave = before_the_pilot(delivered, replacement(name))
    engineer.do(pilot, "record-wave")
    engineer.cluster.alter(CONVERT_TO_FORMER_RECORDS, engineer.old_nodes[0])
    engineer.do(pilot)
    files = {path.stem for path in engineer.cluster.files.glob("mapped/*/pilot/*")}
    assert files == set(engineer.vms_on(engineer.new_nodes)) == names_in(pilot)
    return engineer, wave


def names_in(wave):
    return {VM_NAMES[name] for name in wave.work.vms}


def running_vms(engineer):
    old, new = engineer.vms_on(engineer.old_nodes), engineer.vms_on(engineer.new_nodes)
    assert not old.keys() & new.keys()
    return old | new


@contextmanager
def forgotten_vm(engineer, settings=""):
    node = engineer.old_nodes[0]
    vm = f"@{{ Name = 'Forgotten'; Id = 0; State = 'Off'; IsClustered = $false; {settings} }}"
    engineer.go_to(node)
    engineer.cluster.alter(f"$Here.VMs += [pscustomobject] {vm}", node)
    yield
    engineer.cluster.alter("$Here.VMs = @($Here.VMs | Select-Object -SkipLast 1)", node)


def interrupt(engineer, wave, action, cmdlet, call=2):
    engineer.fail_calls({cmdlet: call})
    with pytest.raises(CommandError, match=f"Interrupted: {cmdlet}"):
        engineer.do(wave, action)


def assert_wave_can_be_resumed_repeated_and_undone(engineer, wave, failures, *, is_copy=False):
    """``failures`` gives the cmdlet that fails in a step, and optionally the number of its call."""
    actions = [step.action for step in task_steps(engineer.plan, wave)]
    before = running_vms(engineer)
    assert len(wave.work.vms) > 1
    assert failures.keys() <= set(actions)

    for action in actions[: actions.index("accept-wave")]:
        if action in failures:
            interrupt(engineer, wave, action, *failures[action])
        engineer.do(wave, action)
    assert engineer.vms_on(engineer.new_nodes) == before

    engineer.write_guest_data()
    used = running_vms(engineer)
    for action in actions[: actions.index("accept-wave")]:
        if action not in BEFORE_THE_NEW_MAPPING:
            engineer.do(wave, action)
    assert running_vms(engineer) == used

    engineer.roll_back(wave)
    expected = before if is_copy else used
    assert engineer.vms_on(engineer.old_nodes) == {name: expected[name] for name in names_in(wave)}


def assert_replacement_finishes(engineer, wave, move=ReplacingEngineer.do):
    # Writing twice tells the current disks from those of the first attempt.
    engineer.write_guest_data()
    engineer.write_guest_data()
    before = running_vms(engineer)
    retirement = engineer.task("retire_cluster")
    with pytest.raises(CommandError, match="Not migrated"):
        engineer.do(retirement, "destroy-cluster")

    move(engineer, wave)
    with forgotten_vm(engineer), pytest.raises(CommandError, match="Not migrated: Forgotten"):
        engineer.do(retirement, "destroy-cluster")
    engineer.do(retirement)

    assert set(before) == set(VM_NAMES.values())
    assert engineer.vms_on(engineer.new_nodes) == before
    assert (engineer.degradations(), engineer.has_test_vm) == ([], False)


@pytest.mark.parametrize("name", ["new_array", "shares"])
def test_live_migration_and_its_rollback_stop_no_vm(delivered, name):
    engineer, wave = after_the_pilot(delivered, name)
    before = running_vms(engineer)
    migrate = "live-migrate-source-vms"
    with pytest.raises(CommandError, match="Cannot find path"):
        engineer.do(wave, migrate)
    interrupt(engineer, wave, "record-wave", "Get-VMSnapshot", 1)
    with pytest.raises(CommandError, match="has no records"):
        engineer.do(wave, migrate)

    engineer.do(wave, "record-wave")
    engineer.arrivals()
    interrupt(engineer, wave, migrate, "Move-VM", 3)
    assert engineer.arrivals() == ["Web1", "Web[1]"]  # the smallest first
    assert running_vms(engineer) == before  # Each has its role, on whichever cluster it is.
    engineer.roll_back(wave)
    assert running_vms(engineer) == before

    failures = {migrate: ["Add-ClusterVirtualMachineRole"]}
    assert_wave_can_be_resumed_repeated_and_undone(engineer, wave, failures)
    assert_replacement_finishes(engineer, wave)
    assert not [line for line in engineer.cluster.ask("log") if "Stop-VM" in line]


def test_refused_vm_gets_its_role_back_and_the_wave_continues(delivered):
    engineer, wave = after_the_pilot(delivered, "new_array")
    before = running_vms(engineer)
    for node in engineer.old_nodes:
        engineer.cluster.alter("$Here.Hardware.VMsWithDroppedFeature = 'Web1'", node)
    engineer.do(wave, "record-wave")

    with pytest.raises(CommandError, match="Web1: The VM uses processor-specific features"):
        engineer.do(wave, "live-migrate-source-vms")

    assert engineer.vms_on(engineer.old_nodes) == {"Web1": before["Web1"]}


def move_with_unplanned_shared_disk(engineer, wave):
    """The plan prints no steps for this disk, so the engineer takes the scripts from the kit."""
    actions = [step.action for step in task_steps(engineer.plan, wave)]
    assert not {"detach-disks", "attach-disks"} & set(actions)
    values = (
        f"-MigrationShare <migration share> -WaveName {write(wave.work.name)} "
        "-DiskFolder <new folder for shared disks>"
    )
    move = actions.index("move-stopped-vms")

    engineer.do(wave, *actions[:move])
    engineer.improvise(rf".\Detach-shared-disks.ps1 {values}", engineer.old_nodes[0])
    engineer.do(wave, actions[move])
    engineer.improvise(rf".\Attach-shared-disks.ps1 {values}", engineer.new_nodes[0])
    engineer.do(wave, *actions[move + 1 :])


def test_stopped_vms_take_their_shared_disk_to_another_vendor(delivered):
    engineer, wave = after_the_pilot(delivered, "other_vendor")
    failures = {"shut-down-wave": ["Stop-VM"], "move-stopped-vms": ["Move-VM"]}
    assert_wave_can_be_resumed_repeated_and_undone(engineer, wave, failures)

    engineer.improvise(
        r"$path = 'C:\ClusterStorage\CSV01\Data [1].vhdx'; New-VHD -Path $path -SizeBytes 1GB; "
        f"{ALL_VMS} -Name Web* | Add-VMHardDiskDrive -Path $path -SupportPersistentReservations",
        engineer.old_nodes[0],
    )
    for outdated_record in engineer.cluster.files.glob("mapped/*/*/Web*.xml"):
        outdated_record.unlink()
    assert_replacement_finishes(engineer, wave, move_with_unplanned_shared_disk)


@pytest.mark.parametrize(
    ("name", "failures"),
    [
        ("workgroup", {"export-source-vms": ["Set-Content"], "import-source-vms": ["Import-VM"]}),
        ("2012r2", {"copy-source-disks": ["Copy-Item"], "recreate-source-vms": ["New-VM"]}),
    ],
    ids=["export", "disks"],
)
def test_copy_is_repeated_only_after_a_rollback(delivered, name, failures):
    engineer, wave = after_the_pilot(delivered, name)

    assert_wave_can_be_resumed_repeated_and_undone(engineer, wave, failures, is_copy=True)
    assert_replacement_finishes(engineer, wave)


@pytest.mark.parametrize("name", ["handover", "2012r2_handover"])
def test_handover_can_be_undone_and_repeated_but_not_done_in_another_order(delivered, name):
    engineer, pilot, wave = before_the_pilot(delivered, replacement(name))
    volume = pilot.work.volumes[0].old.name

    with pytest.raises(OutageError, match=f"{volume} belongs to two clusters"):
        engineer.map_lun(volume, engineer.old_nodes + engineer.new_nodes)
    engineer.map_lun(volume, engineer.old_nodes)
    folder = rf"'C:\ClusterStorage\{volume}\Other'"
    for setting in (f"SnapshotFileLocation = {folder}", f"DVDDrives = @{{ Path = {folder} }}"):
        with (
            forgotten_vm(engineer, rf"Path = 'D:\VMs'; {setting}"),
            pytest.raises(CommandError, match="Forgotten also uses other storage"),
        ):
            engineer.do(pilot, "record-volumes")
    with pytest.raises(CommandError, match="still uses the volume"):
        engineer.do(pilot, "record-volumes", "release-volumes")
    with pytest.raises(CommandError, match="still mapped"):
        engineer.do(pilot, "check-luns-gone")
    engineer.do(pilot)
    assert set(engineer.vms_on(engineer.new_nodes)) == names_in(pilot)

    engineer.improvise(
        "(Get-ClusterSharedVolume -Name CSV02).Name = 'Cluster Disk 2'", engineer.old_nodes[0]
    )
    failures = {
        "release-volumes": ["Remove-ClusterResource", 1],
        "adopt-volumes": ["Add-ClusterSharedVolume", 1],
        "cluster-migrated-vms": ["Start-VM"],
    }
    assert_wave_can_be_resumed_repeated_and_undone(engineer, wave, failures)
    assert_replacement_finishes(engineer, wave)

    # A volume without VMs has no records, which is not an error.
    for record in engineer.cluster.files.glob("mapped/*/*/*.xml"):
        record.unlink()
    engineer.do(wave, "cluster-migrated-vms")

    erase = "Get-Partition -DiskNumber 1 | Format-Volume -FileSystem NTFS"
    with pytest.raises(OutageError, match="was erased with CSV01"):
        engineer.improvise(erase, engineer.new_nodes[0])


def test_dropped_vm_is_removed_and_any_other_still_stops_the_retirement(delivered):
    plan = without_last_vm(replacement("new_array"))
    engineer, pilot, wave = before_the_pilot(delivered, plan)
    retirement = engineer.task("retire_cluster")

    with pytest.raises(CommandError, match="Web1 is not off"):
        engineer.do(retirement, "remove-retired-vms")
    engineer.do(pilot)
    with pytest.raises(CommandError, match="Not migrated"):
        engineer.do(retirement)
    assert set(engineer.vms_on(engineer.old_nodes)) == names_in(wave)

    engineer.do(wave)
    engineer.do(retirement)
    assert set(engineer.vms_on(engineer.new_nodes)) == set(VM_NAMES.values()) - {"Web1"}
