"""The operating procedures that apply to a cluster, given its design and its Windows version."""

from collections.abc import Iterator

from planner.engine.analysis.failures.room_conditions import spans_sites
from planner.engine.analysis.resiliency import resiliency_to_build
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.hardware.hosted_arrays import hosted_arrays, physical_arrays
from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.workload.vms import disks_by_format
from planner.engine.documents.acceptance.conditions import (
    declines_backup,
    has_cache_drives,
    has_cno,
    has_csvs,
    has_pool,
    runs_at_least,
    storage_is_repaired,
    version_in_operation,
)
from planner.engine.documents.build_steps.model import run
from planner.engine.documents.build_steps.plan_terms import (
    BLOCK,
    copying_arrays,
    uses_mpio,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.storage.storage_connections import list_paths
from planner.engine.documents.build_steps.storage.storage_data import RESILIENCY, claims_disks
from planner.engine.documents.build_steps.workload.vm_data import shares_tpm_certificates
from planner.engine.documents.chapters.operations.disaster_procedures import disasters, quorum_loss
from planner.engine.documents.chapters.operations.duty import Duty
from planner.engine.documents.chapters.operations.maintenance_procedure import IMPORT, maintenance
from planner.engine.documents.content.steps import Caution, Instruction
from planner.engine.rules.queries.backup import backs_up_inside_guests

SHUTDOWN = "Shutting down the cluster"
KEEP_CERTIFICATES = Caution(
    "Before you erase a node, export its virtual TPM certificates with their private keys."
)
DRIVE_REPLACEMENT = (
    "Find the failed drive's serial number with Get-PhysicalDisk.",
    "Replace the drive with a supported model of the same type and size. The new drive joins the "
    "pool automatically.",
    "Do not start any other maintenance until Get-StorageJob shows no running repair jobs and all "
    "volumes are Healthy.",
    "If the old drive is still listed, remove it from the pool with Remove-PhysicalDisk.",
)


def procedures(plan: Plan) -> Iterator[Duty]:
    """Yield the procedures, from the routine to the rare. Several can share an occasion."""
    yield from maintenance(plan)
    yield from _shutdown(plan)
    yield from _startup(plan)
    yield from _lost_hardware(plan)
    if plan.environment != "lab":
        yield from _faults(plan)
        yield from _backup(plan)
        yield from _everyday_changes(plan)
    yield from disasters(plan)
    yield from _rare_changes(plan)
    yield from _upgrade(plan)


def _shutdown(plan: Plan) -> Iterator[Duty]:
    if hosted_arrays(plan):
        yield Duty(
            SHUTDOWN, "First, check the vendor's procedure for stopping the storage software."
        )
    actions = ["Shut down the VMs."]
    if has_pool(plan):
        actions.append("Take the pool's virtual disks offline, and then the pool itself.")
    devices = "the storage and the switches" if physical_arrays(plan) else "the switches"
    actions += ["Run Stop-Cluster, and shut down the nodes.", f"Power off {devices} last."]
    yield Duty(SHUTDOWN, tuple(actions))


def _startup(plan: Plan) -> Iterator[Duty]:
    occasion = "Starting the cluster"
    dependencies = ["the switches"]
    if physical_arrays(plan):
        dependencies.append("the storage")
    if has_cno(plan):
        dependencies.append("any external domain controllers")
    if plan.quorum.witness.type in ("file_share", "usb"):
        dependencies.append("the device that hosts the witness share")
    yield Duty(occasion, f"Power on {and_list(dependencies)} before the nodes.")
    if len(plan.nodes) != 1 and plan.quorum.witness.type in ("file_share", "cloud", "usb"):
        yield Duty(
            occasion,
            "After an unplanned outage, begin with the node that was the last to go down, because "
            "it has the latest copy of the cluster database.",
            ("QRM-36", "QRM-13"),
        )
    online = "Verify that the storage is online"
    if has_pool(plan):
        online = "Bring the pool and all of its virtual disks online"
    yield Duty(occasion, ("If necessary, run Start-Cluster.", f"{online}, and then start the VMs."))


def _backup(plan: Plan) -> Iterator[Duty]:
    if declines_backup(plan):
        return
    yield Duty(
        "Backup",
        "Back up the VMs, and one node's system state for the cluster configuration.",
        ("OPS-14",),
    )
    if backs_up_inside_guests(plan):
        yield Duty(
            "Backup",
            "The agents in the guests do not cover the nodes, so use a separate tool, such as "
            "Windows Server Backup.",
        )
    else:
        yield from _host_level_backup(plan)
    if plan.quorum.witness.type in ("disk", "disk_only"):
        yield Duty("Backup", "Do not back up the witness disk.", ("QRM-12",))


def _host_level_backup(plan: Plan) -> Iterator[Duty]:
    if has_csvs(plan) and runs_at_least(plan, "2012"):
        yield Duty("Backup", "Use software that supports CSVs.", ("CSV-20",))
    elif has_csvs(plan):
        yield Duty(
            "Backup",
            "Run backups outside business hours, because a CSV uses redirected I/O while its VMs "
            "are being backed up.",
            ("CSV-21",),
        )
    if plan.has_storage("smb") and runs_at_least(plan, "2012"):
        yield Duty(
            "Backup",
            "If the file server runs Windows, host-level backups need the File Server VSS Agent "
            "Service on it.",
        )
    if runs_at_least(plan, "2012"):
        yield Duty(
            "Backup",
            "Avoid overlapping jobs, and watch for orphaned .avhdx files and low disk space.",
        )
    if "pass_through" in disks_by_format(plan):
        yield Duty(
            "Backup",
            "Back up pass-through disks from within the guest OS, because host-level backups skip "
            "them.",
        )


def _everyday_changes(plan: Plan) -> Iterator[Duty]:
    name = "checkpoint" if runs_at_least(plan, "2012r2") else "snapshot"
    advice = (
        f"A {name} is not a backup. Delete old ones while the volume has free space for the merge."
    )
    if not runs_at_least(plan, "2012"):
        advice += " The space is not freed until the VM is shut down or saved."
    yield Duty("Backup", advice, ("VM-12",))
    reserve = f" even with one {site_noun(plan)} down" if spans_sites(plan) else ""
    yield Duty(
        "Adding a VM",
        f"If the cluster has spare capacity{reserve}, create a clustered VM with a unique name "
        "on cluster storage.",
        ("NAME-07", "VM-09", "MEM-01"),
    )
    if shares_tpm_certificates(plan):
        yield Duty("Adding or reinstalling a node", KEEP_CERTIFICATES)
        yield Duty(
            "Adding or reinstalling a node",
            "Import the virtual TPM certificates into the node's Shielded VM Local Certificates "
            "store. Without them, the existing VMs that have a virtual TPM cannot start on that "
            "node.",
        )
    if has_csvs(plan):
        yield _extend_csv(plan)


def _extend_csv(plan: Plan) -> Duty:
    tool = "Resize-Partition" if runs_at_least(plan, "2012") else "diskpart"
    extend_partition = f"Extend the partition with {tool} on the CSV's owner node."
    if uses_storage_replica(plan):
        grow_disk = (
            "Expand the LUN to the same size on both arrays, and rescan the disks on every node. "
            "Run Set-SRGroup -AllowVolumeResize $true for the source group."
        )
        extend_partition += " Afterward, set AllowVolumeResize back to $false."
    elif copying_arrays(plan):
        grow_disk = (
            "Follow the vendor's procedure to expand the LUN and its replica, and rescan the disks "
            "on every node."
        )
    elif has_pool(plan):
        grow_disk = _grow_pooled_volume(plan)
    else:
        grow_disk = "Expand the LUN, and rescan the disks on every node."
    return Duty("Extending a CSV", (grow_disk, extend_partition))


def _grow_pooled_volume(plan: Plan) -> str:
    """Return how to grow a volume in the pool, which depends on whether it is built from tiers."""
    kinds = {
        resiliency_to_build(plan, volume) for volume in plan.volumes_on("storage_spaces_direct")
    }
    tiered = kinds - RESILIENCY.keys()  # the kinds that have no resiliency setting of their own
    are_only_some_tiered = bool(tiered) and tiered != kinds
    if plan.is_existing or are_only_some_tiered:
        return (
            "If Get-StorageTier lists tiers for the volume, run Resize-StorageTier on each of "
            "them. Otherwise, run Resize-VirtualDisk."
        )
    if tiered == {"nested_two_way_mirror"}:
        return "Run Resize-StorageTier on the volume's tier."
    if tiered:
        return "Run Resize-StorageTier on each of the volume's tiers."
    return "Extend the virtual disk with Resize-VirtualDisk."


def _dead_node(plan: Plan) -> Iterator[Instruction]:
    yield "On another node, find VMs that did not restart, and start them."
    yield run("" if runs_at_least(plan, "2012") else IMPORT, "Get-ClusterGroup")
    yield (
        "Repair and start the node, and wait until "
        f"{and_list(['it is Up', *storage_is_repaired(plan)])}."
    )
    if has_pool(plan) or hosted_arrays(plan):
        yield Caution(
            "The node's drives hold a copy of the data. Do not erase them, or evict the node, "
            "without the storage vendor's guidance."
        )
        yield "If the node is beyond repair, follow the vendor's procedure for replacing it."
        return
    yield "If it is beyond repair, evict it."
    yield run("Remove-ClusterNode -Name <node>")
    if plan.has_storage(*BLOCK):
        yield Caution(
            "Install Windows with the LUNs disconnected, and skip formatting: they hold the VMs."
        )
    yield (
        "Give its replacement the same Windows, network and storage connection settings. "
        "Validate, and add it."
    )
    option = " -NoStorage" if runs_at_least(plan, "2012") else ""
    yield run(f"Add-ClusterNode -Name <node>{option}")


def _failed_path(plan: Plan) -> Iterator[Instruction]:
    yield Caution("Do not disturb the working paths.")
    if claims_disks(plan):
        yield from ("Find the missing path on each node.", run(list_paths(plan)))
    else:
        yield "Find the missing path on each node with the vendor's DSM tool."
    yield "Repair its cable, port or controller, and check again."


def _lost_hardware(plan: Plan) -> Iterator[Duty]:
    if len(plan.nodes) != 1:
        yield Duty("Node failure", tuple(_dead_node(plan)))
        yield quorum_loss(plan)
    if has_cache_drives(plan):
        yield Duty(
            "Replacing a drive",
            Caution(
                "When a cache drive fails, the capacity drives that it serves can also appear "
                "unhealthy until the repair has finished. Replace only the cache drive."
            ),
        )
    if has_pool(plan):
        yield Duty("Replacing a drive", DRIVE_REPLACEMENT)


def _faults(plan: Plan) -> Iterator[Duty]:
    if uses_mpio(plan):
        yield Duty("Storage path failure", tuple(_failed_path(plan)))
    if len(plan.nodes) != 1 and runs_at_least(plan, "2016"):
        yield Duty(
            "Node in quarantine",
            (
                "Fix what made it drop out repeatedly, such as packet loss or firewall settings.",
                "On the node, run Start-ClusterNode -ClearQuarantine.",
            ),
            ("OPS-08",),
        )
    if has_csvs(plan) and runs_at_least(plan, "2025"):
        yield Duty(
            "CSV offline",
            (
                "Restore the storage, and check that the CSV is online.",
                "After more than 30 minutes offline, start its VMs manually.",
            ),
        )
    if version_in_operation(plan) == "2022" and plan.is_existing:
        yield Duty(
            "VM does not start after an update",
            (
                "After you install KB5070884 (October 2025) or a later cumulative update, VMs "
                "that were backed up before that update might not start.",
                "To fix such a VM, delete the .rct and .mrt files next to its virtual disks, and "
                "then run a full backup.",
            ),
        )
    if has_cno(plan):
        yield Duty(
            "Cluster name object deleted",
            (
                "Restore and enable it in Active Directory.",
                "After replication, repair the cluster name in Failover Cluster Manager.",
            ),
            ("AD-14",),
        )


def _rare_changes(plan: Plan) -> Iterator[Duty]:
    volumes = plan.storage.volumes
    if has_pool(plan) and len(plan.nodes) == 2:
        kinds = {volume.resiliency or "" for volume in volumes}
        if any(kind.startswith("nested") for kind in kinds):
            work = "Nested resiliency is supported only on two-node clusters."
        else:
            work = "Existing volumes continue to store only two copies of the data."
        yield Duty("Adding a third node", f"{work} Move the VMs to new three-way mirror volumes.")
        if any(is_direct(nic) for node in plan.nodes for nic in node.nics):
            yield Duty(
                "Adding a third node",
                "The storage network must also be redesigned, with either switches or direct "
                "cables and separate subnets between every pair of nodes.",
            )
    if has_pool(plan):
        yield Duty(
            "Retiring the cluster",
            "Before you reuse the drives, delete the volumes and the pool, disable Storage Spaces "
            "Direct and then wipe the drives.",
        )
    if plan.quorum.witness.type == "cloud" and runs_at_least(plan, "2016"):
        yield Duty(
            "Rotating the cloud witness key",
            (
                Caution("The witness fails if you regenerate the access key that it uses."),
                "Switch every cluster that uses the storage account to the other key with "
                "Set-ClusterQuorum -CloudWitness.",
                "Check that the witness is online, and then regenerate the old key.",
            ),
        )
    if plan.quorum.witness.type == "usb" and runs_at_least(plan, "2019"):
        yield Duty(
            "Changing the domain",
            "Remove the USB witness before you change the domain, and add it again afterward.",
        )


def _upgrade(plan: Plan) -> Iterator[Duty]:
    upgrade = "Upgrading Windows Server"
    is_free = any(plan.edition_of(node) == "hyper_v_server" for node in plan.nodes)
    if is_free and version_in_operation(plan) == "2019":
        yield Duty(
            upgrade,
            "Hyper-V Server 2019 has no successor, so an upgrade requires Windows Server licenses.",
        )
    if not runs_at_least(plan, "2012r2"):
        if plan.environment == "lab":  # it is simply rebuilt
            return
        yield Duty(
            upgrade,
            "This Windows Server version does not support rolling upgrades, so an upgrade means "
            "migrating the VMs to a new cluster.",
            ("UPG-01",),
        )
    elif version_in_operation(plan) != VERSIONS[-1] and len(plan.nodes) != 1:
        if shares_tpm_certificates(plan):
            yield Duty(upgrade, KEEP_CERTIFICATES)
        yield Duty(
            upgrade,
            (
                "A rolling upgrade cannot skip a Windows Server version. Make sure that the VMs "
                "can run with one node down, and complete the upgrade within four weeks.",
                "When all nodes have been upgraded, run Update-ClusterFunctionalLevel, which "
                "cannot be undone.",
            ),
            ("UPG-02", "UPG-03", "UPG-06"),
        )
        if any(volume.file_system == "refs" for volume in plan.storage.volumes):
            yield Duty(
                upgrade,
                "Confirm beforehand that the backup software supports the new ReFS version.",
            )
