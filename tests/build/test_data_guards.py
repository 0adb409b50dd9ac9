"""Tests that commands which can destroy data refuse to run while that data is in use."""

import pytest

from planner.engine.designer.changes.planned_changes import add_node, replace_array, replace_servers
from tests.build.engineer_on_site import CommandError, EngineerOnSite
from tests.build.kits import KITS, small
from tests.documents.change_steps.changes import sound
from tests.support.kept_hosts import fully_validated

pytestmark = pytest.mark.everyday

VMS = "2 x 2/8/120"
OLD_FOLDER = r"C:\ClusterStorage\CSV01"


def test_old_volume_stays_while_any_kind_of_vm_file_is_on_it(delivered):
    engineer = EngineerOnSite(delivered, replace_array(sound(vms=VMS)))
    move = engineer.task("move_storage")
    engineer.carry_out(until=move)
    parent = rf"{OLD_FOLDER}\Parent.vhdx"
    engineer.cluster.alter(f"New-VHD -Path '{parent}'", "HD-HV1")
    engineer.cluster.alter("Set-DiskGroup (Get-ClusterResource Validation) Cluster", "HD-HV1")

    with pytest.raises(CommandError, match="Virtual disks remain"):
        engineer.do(move)
    engineer.cluster.alter(f"Remove-Item -Path '{parent}'", "HD-HV1")

    for setting, value in {
        "Path": f"'{OLD_FOLDER}'",
        "SnapshotFileLocation": rf"'{OLD_FOLDER}\Checkpoints'",
        "SmartPagingFilePath": rf"'{OLD_FOLDER}\Paging'",
        "HardDrives": rf"@{{ Path = '{OLD_FOLDER}\Data.vhdx' }}",
        "DVDDrives": rf"@{{ Path = '{OLD_FOLDER}\Setup.iso' }}",
    }.items():
        vm = f"[pscustomobject] @{{ Name = 'Forgotten'; State = 'Off'; {setting} = {value} }}"
        engineer.cluster.alter(f"$Here.VMs += {vm}", "HD-HV2")
        with pytest.raises(CommandError, match="A VM uses"):
            engineer.do(move, "remove-volumes")
        engineer.cluster.alter("$Here.VMs = @($Here.VMs | Select-Object -SkipLast 1)", "HD-HV2")

    with pytest.raises(CommandError, match="Disk in use"):
        engineer.do(move, "remove-volumes")


def test_node_with_vms_is_not_evicted(delivered):
    engineer = EngineerOnSite(delivered, replace_servers(sound(vms=VMS)))
    removal = engineer.task("remove_node")

    with pytest.raises(CommandError, match="The node still has VMs"):
        engineer.do(removal, "remove-node")


def test_storage_tests_take_no_disk_offline_that_is_in_use(delivered):
    engineer = EngineerOnSite(delivered, fully_validated(add_node(sound(vms=VMS))))
    engineer.carry_out(until=engineer.task("validate"))
    engineer.cluster.alter("Set-DiskGroup (Get-ClusterResource Validation) Cluster", "HD-HV1")

    with pytest.raises(CommandError, match="Disk in use"):
        engineer.do(engineer.task("validate"))
    with pytest.raises(CommandError, match="VMs running"):
        engineer.do(engineer.task("full_validation"), "validate-storage")


@pytest.mark.parametrize("kit", ["iscsi", "vendor_team_2008r2"])
def test_format_script_refuses_a_disk_of_another_size_or_with_data(delivered, kit):
    cluster = delivered(small(KITS[kit](), nodes=1))
    node = cluster.plan.nodes[0].name
    cluster.build(until="Format-disks.ps1")
    cluster.ask("set", name="Answers", value={"^Disk number": "1"})
    partition = "$lun.Style = 'GPT'; $lun.Partitions = @(New-SimulatedPartition 'Basic')"
    file_system = "$lun.Online[$Here.Name] = $true; $lun.Partitions[0].FileSystem = 'NTFS'"

    for code, error in (
        ("$lun.Size *= 2", "but the plan specifies"),
        (partition, "is not in the list of empty disks"),
        (file_system, "is not in the list of empty disks"),
    ):
        cluster.alter(f"$lun = $World.Luns[0]; {code}", node)
        answer = cluster.start("Format-disks.ps1", node)

        assert answer["changes"] == 0
        assert error in answer["errors"][0]


def test_clear_drives_script_spares_the_boot_disk_luns_and_the_clusters_pool(delivered):
    cluster = delivered(small(KITS["storage_spaces_direct"](), nodes=1))
    node = cluster.plan.nodes[0].name
    cluster.build(until="Clear-drives.ps1")
    cluster.start("Clear-drives.ps1", node)
    cluster.alter(
        "$Here.Hardware.BootBus = 'SATA'; $lun = New-SimulatedDisk LUN 500 'Fibre Channel'; "
        "$lun.Style = 'GPT'; $World.Luns += $lun",
        node,
    )

    for pool in ("$null", "@{ Pool = @{ FriendlyName = 'S2D'; IsClustered = $true } }"):
        cluster.alter(f"$World.Cluster = {pool}")
        answer = cluster.start("Clear-drives.ps1", node)

        assert (answer["changes"], answer["errors"]) == (0, [])
