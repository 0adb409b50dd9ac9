"""Steps for routine work by hand, most of which is done with the vendors' tools."""

from collections.abc import Iterator

from planner.engine.change_plan.operations.routines import (
    AddRoute,
    AddWitnessSite,
    AdjustSettings,
    ExpandArray,
    MirrorArray,
    ReplaceDrives,
    SetUpBackup,
    SplitStack,
)
from planner.engine.core.text.formatting import storage_size
from planner.engine.documents.build_steps.model import NETWORK_TEAM, Step, once
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.build_steps.workload.backup_copies import (
    install_backup,
    protect_backups,
)
from planner.engine.documents.change_steps.settings import MANUAL_CHANGE, settings_table
from planner.engine.documents.change_steps.transition import STORAGE_TEAM, Transition, on
from planner.engine.documents.content.steps import Caution


def _check_array(name: str) -> Step:
    return once(
        f"Check {name}",
        STORAGE_TEAM,
        key="check-array",
        how="Save its configuration, and check that its firmware supports the change.",
        expected="It reports no fault, no rebuild is running, and every VM has a current backup.",
    )


def expand_array(_change: Transition, work: ExpandArray) -> Iterator[Step]:
    yield _check_array(work.subject)
    yield once(
        "Add the drives",
        STORAGE_TEAM,
        key="insert-drives",
        how=(
            Caution("Use empty bays. Do not pull or move a drive that is in use."),
            "Insert the drives. Cable any new shelf in the vendor's order, one path at a time.",
        ),
        expected="Every controller sees the new drives, and reports no fault.",
    )
    yield once(
        "Extend the array's pool",
        STORAGE_TEAM,
        key=MANUAL_CHANGE,
        how=(
            Caution("Drives usually cannot leave a pool again."),
            "Add them with the pool's RAID level, and keep the spares that the vendor recommends.",
            "Wait until the capacity is available before you add or extend a volume.",
        ),
        expected=f"The array has at least {storage_size(work.differences[0].new)} of usable "
        "capacity, its pool is healthy, and the nodes have all of their paths.",
    )


def mirror_array(change: Transition, work: MirrorArray) -> Iterator[Step]:
    is_automatic = change.after.array_by_name[work.subject.casefold()].automatic_failover
    yield _check_array(work.subject)
    yield once(
        "Pair the arrays",
        STORAGE_TEAM,
        key="pair-arrays",
        how=(
            f"Install the licenses, and connect the replication links to {work.partner}.",
            "Set up the vendor's mediator outside both sites." if is_automatic else "",
        ),
        expected="Each array reports its partner as reachable on every link.",
    )
    yield once(
        "Mirror the volumes",
        STORAGE_TEAM,
        key=MANUAL_CHANGE,
        how=(
            Caution(f"The source must be {work.subject}. The other direction erases the VMs."),
            "Mirror one volume at a time, and limit the copy rate during business hours.",
        ),
        expected="Every volume is synchronized.",
    )
    if is_automatic:
        yield once(
            "Present the copies, and test a switchover",
            STORAGE_TEAM,
            key="present-copies",
            how=(
                f"Present the mirrored volumes from {work.partner} with the same LUN IDs, and "
                "rescan the disks on each node.",
                "Switch a mirrored test volume without VMs to the other array and back.",
            ),
            expected="Each node lists every disk once, with paths to both arrays, and the test "
            "volume stays online.",
        )


def replace_drives(change: Transition, work: ReplaceDrives) -> Iterator[Step]:
    yield on(
        change.old_node,
        "Replace one drive at a time",
        settings_table(work.differences),
        "Insert as many new drives as there are empty bays. Then repeat the following for each "
        f"old drive, and start only if {health_check(change.before)}.",
        "Retire the drive with Set-PhysicalDisk -Usage Retired, and run Repair-VirtualDisk for "
        "every volume.",
        "Once its VirtualDiskFootprint is 0, take it out of the pool with Remove-PhysicalDisk.",
        Caution("Identify the drive by its serial number and its light before you pull it."),
        "Swap it for a new one, and wait until the pool has claimed that.",
        key=MANUAL_CHANGE,
        verify="Get-PhysicalDisk",
        expected="lists every new drive as Healthy, and no retired one.",
    )


def split_stack(change: Transition, _work: SplitStack) -> Iterator[Step]:
    yield on(
        change.peer,
        "Stop the cluster",
        "Check that the network team has a configuration ready for each switch, and console "
        "access to it.",
        "Take the volumes offline, and run Stop-Cluster.",
        key="stop-cluster",
        expected="The Cluster service has stopped on every node.",
    )
    yield once(
        "Split the stack",
        NETWORK_TEAM,
        key=MANUAL_CHANGE,
        how=(
            Caution(
                "A port channel cannot span independent switches. Dissolve any that does, "
                "including uplinks, and enable spanning tree before you link the switches."
            ),
            "Following the vendor's guide, give each switch its own configuration and management "
            "address. Keep every port's VLANs, MTU and flow control.",
            "Replace the stacking cables with the links on the network team's sheet.",
        ),
        expected="Every node reaches the other nodes, its storage and its gateway.",
    )
    yield on(
        change.peer,
        "Start the cluster",
        "Run Start-Cluster, and bring the volumes online.",
        key="start-cluster",
        expected=f"Continue only when {health_check(change.after)}.",
    )


def add_route(change: Transition, work: AddRoute) -> Iterator[Step]:
    yield once(
        "Move the links",
        NETWORK_TEAM,
        key=MANUAL_CHANGE,
        how=(
            f"Start only if {health_check(change.before)}.",
            "Check that the optics suit the length of the new fiber.",
            Caution(
                "Unplug a link only while its partner is up and carries the same networks, or "
                "reaches the same storage. Leave a link that has no partner where it is."
            ),
            f"{work.summary} Wait for each link and its storage paths before you move the next.",
        ),
        expected="Every link is up without errors, and each route carries one of each pair.",
    )


def add_witness_site(_change: Transition, _work: AddWitnessSite) -> Iterator[Step]:
    yield once(
        "Connect the witness site",
        NETWORK_TEAM,
        key=MANUAL_CHANGE,
        how=(
            "Choose a file server that shares no power or network equipment with the nodes.",
            "Allow SMB (TCP port 445) from every node to it.",
        ),
        expected="Every node reaches the server on a route that avoids the other nodes' site.",
    )


def adjust_settings(change: Transition, work: AdjustSettings) -> Iterator[Step]:
    changes_dns = any(setting.is_in("networks") for setting in work.differences)
    yield on(
        change.before.nodes if changes_dns else change.peer,
        "Change the settings",
        settings_table(work.differences),
        "Use Set-DnsClient -RegisterThisConnectionsAddress for each adapter. Then run "
        "Register-DnsClient, and delete any outdated record from DNS."
        if changes_dns
        else "Use the console of the backup or update software, while no job is running.",
        key=MANUAL_CHANGE,
        expected="The settings have their new values, and all nodes are Up.",
    )


def set_up_backup(change: Transition, _work: SetUpBackup) -> Iterator[Step]:
    planned = change.overview.tasks[-1].after  # Earlier states lack the months, which are no work.
    yield once(
        "Set up the backups",
        "the backup console",
        key=MANUAL_CHANGE,
        how=(*install_backup(planned), "Run the job, and restore one VM without a network."),
        expected="Every VM has a backup, and the restored VM starts.",
    )
    yield from protect_backups(planned, with_tests=True)
