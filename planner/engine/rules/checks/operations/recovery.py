"""Rules that check whether each disaster recovery group's method meets its requirements."""

from collections.abc import Iterator

from planner.engine.analysis.recovery import GroupRecovery, duration, recovery_groups, slow_links
from planner.engine.core.hardware.rooms import node_sites
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import format_rounded, join_names, pluralize
from planner.engine.core.text.labels import choices, version_name
from planner.engine.core.workload.applications import Application, applications_of
from planner.engine.core.workload.vms import volumes_of
from planner.engine.rules.base import Level, Problem, Unknown, rule, until
from planner.engine.rules.facts import source
from planner.engine.schema import Vm
from planner.engine.schema.fields import same_name

STANDARD_GIB = 2048  # OS-09
LONG_COPY_HOURS = 7 * 24  # REC-12
AZURE_DISK_GIB = 32767  # REC-26
AZURE_DISKS = 64


def has_groups(plan: Plan) -> bool:
    return bool(plan.recovery)


def _subject(recovery: GroupRecovery) -> str:
    return path("recovery", recovery.group.name)


def _method_name(recovery: GroupRecovery) -> str:
    return choices("RecoveryGroup", "method")[recovery.key or "backup"]


def _groups_using(plan: Plan, *methods: str) -> Iterator[GroupRecovery]:
    return (recovery for recovery in recovery_groups(plan) if recovery.key in methods)


@rule(
    until("2012r2", Level.BLOCKER),
    title="Recovery method requires a later Windows Server version",
    why=(
        "Hyper-V Replica requires Windows Server 2012 or later, Azure Site Recovery requires 2012 "
        "R2 or later, and Storage Replica requires 2016 or later. On an earlier version, the VMs "
        "will not be replicated."
    ),
    remedy=(
        "Select a different recovery method in the “Method” field, or use a later Windows Server "
        "version."
    ),
    source=source("W-NEWFC"),
    more_sources=(source("T-DN641212"), source("A-ASR")),
    facts=("REC-01", "REC-16", "REC-25"),
    applies=has_groups,
)
def method_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    version = plan.oldest_version
    for recovery in recovery_groups(plan):
        if recovery.method is not None and not at_least(version, recovery.method.since):
            needs = f"requires {version_name(recovery.method.since)} or later"
            message = (
                f"The recovery group “{recovery.group.name}” uses {_method_name(recovery)}, which "
                f"{needs}."
            )
            yield Problem(_subject(recovery), message, version)


@rule(
    Level.RISK,
    title="Recovery method cannot meet the RPO or RTO",
    why=(
        "If the entire cluster is lost, the selected recovery method can result in more data loss "
        "or VM downtime than agreed."
    ),
    remedy=(
        "Select a different recovery method in the “Method” field, or agree on a different RPO or "
        "RTO with the client."
    ),
    source=source("PRACTICE"),
    source_note=(
        "The recovery time for each method is an estimate for about 100 VMs. Only a test can "
        "confirm the actual time."
    ),
    facts=("REC-01", "REC-02", "REC-17"),
    applies=has_groups,
)
def less_than_demanded(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each group of VMs whose disaster recovery method cannot meet its RPO or RTO.

    Report an open question if the method is unknown, or if it is unknown how much data the method
    could lose.
    """
    for recovery in recovery_groups(plan):
        group = recovery.group
        if recovery.method is None or recovery.minutes is None:
            yield Unknown(_subject(recovery), "lost_minutes")
            continue
        fastest_hours = recovery.method.hours[0]
        if recovery.key == "stretched_cluster" and len(node_sites(plan)) < 2:
            message = (
                f"The recovery group “{group.name}” allows no data loss, which requires nodes in "
                "two sites with a round-trip time of 5 ms or less."
            )
        elif group.lost_minutes is not None and recovery.minutes > group.lost_minutes:
            rpo = duration(group.lost_minutes) if group.lost_minutes else "zero"
            message = (
                f"With the “{_method_name(recovery)}” method, up to {duration(recovery.minutes)} "
                f"of data can be lost, but the recovery group “{group.name}” has an RPO of {rpo}."
            )
        elif group.down_hours is not None and group.down_hours < fastest_hours:
            message = (
                f"Recovery with the “{_method_name(recovery)}” method takes at least "
                f"{pluralize(fastest_hours, 'hour')}, but the recovery group “{group.name}” has an "
                f"RTO of {duration(group.down_hours * 60)}."
            )
        else:
            continue
        yield Problem(_subject(recovery), message)


@rule(
    Level.UNSUPPORTED,
    title="Application does not support the recovery method",
    why=(
        "Microsoft does not support Hyper-V Replica for SQL Server availability groups or "
        "clusters, which must be reconfigured after a failover. It also does not support Hyper-V "
        "Replica or SAN replication for SharePoint, whose servers can fall out of sync."
    ),
    remedy=(
        "Put the application's VMs in a separate recovery group, and set “Method” to "
        "“Application-level replication” or “Backup copy”."
    ),
    source=source("Q-VIRT"),
    more_sources=(source("S-VIRT"),),
    facts=("APP-05", "APP-07", "APP-09"),
    applies=has_groups,
)
def application_forbids_it(plan: Plan) -> Iterator[Problem | Unknown]:
    for recovery in recovery_groups(plan):
        vms_by_application: dict[str, list[Vm]] = {}
        for vm in recovery.vms:
            for application in applications_of(plan, vm):
                if _forbids(application, recovery.key):
                    vms_by_application.setdefault(application.name, []).append(vm)
        for name, vms in vms_by_application.items():
            names = join_names(vm.name for vm in vms)
            verb = "runs" if len(vms) == 1 else "run"
            message = f"{names} {verb} {name}, which does not support {_method_name(recovery)}."
            yield Problem(_subject(recovery), message)


def _forbids(application: Application, method: str | None) -> bool:
    """Return whether the application rules out a recovery method. Unstated support does not."""
    if method == "hyper_v_replica":
        return application.replica is False
    on_storage = method in ("storage_replica", "array", "stretched_cluster")
    return on_storage and application.copied_storage is False


@rule(
    Level.BLOCKER,
    title="Disk cannot be replicated to the recovery site",
    why=(
        "Hyper-V Replica and Azure Site Recovery replicate only virtual hard disk files, so other "
        "disks will be missing at the recovery site. Azure Site Recovery also limits a VM to 64 "
        "disks of up to 32,767 GiB each."
    ),
    remedy=(
        "Replace the affected disks with VHDX files, or select a different recovery method in the "
        "“Method” field."
    ),
    source=source("DERIVED"),
    more_sources=(source("A-ASR"), source("R-OVER")),
    source_note=(
        "The support matrix lists the disk formats and limits for Azure Site Recovery. The Hyper-V "
        "Replica overview says only that it tracks writes to virtual hard disks."
    ),
    facts=("REC-08", "REC-26"),
    applies=has_groups,
)
def disk_not_copied(plan: Plan) -> Iterator[Problem | Unknown]:
    for recovery in _groups_using(plan, "hyper_v_replica", "azure"):
        for vm in recovery.vms:
            if reason := _describe_unreplicable_storage(vm, to_azure=recovery.key == "azure"):
                message = (
                    f"{vm.name} uses {reason}, which {_method_name(recovery)} cannot replicate."
                )
                yield Problem(_subject(recovery), message)


def _describe_unreplicable_storage(vm: Vm, *, to_azure: bool) -> str:
    if any(disk.format == "pass_through" for disk in vm.disks):
        return "a pass-through disk"
    if vm.has_virtual_hba:
        return "virtual Fibre Channel storage"
    if to_azure and any((disk.size_gib or 0) > AZURE_DISK_GIB for disk in vm.disks):
        return f"a disk larger than {AZURE_DISK_GIB:,} GiB"
    return f"more than {AZURE_DISKS} disks" if to_azure and len(vm.disks) > AZURE_DISKS else ""


@rule(
    Level.UNSUPPORTED,
    title="Storage Replica configuration requires Datacenter edition",
    why=(
        "In Windows Server Standard edition, Storage Replica can replicate only one volume of up "
        "to 2 TB."
    ),
    remedy="Set “Edition” to Datacenter, or set “Method” to Hyper-V Replica.",
    source=source("SR-OVER"),
    facts=("OS-09",),
    applies=has_groups,
)
def more_than_one_volume(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.edition != "standard":
        return
    for recovery in _groups_using(plan, "storage_replica"):
        names = {name for vm in recovery.vms for name in volumes_of(vm)}
        volumes = [plan.volume_by_name[name.casefold()] for name in names]
        gib = sum(volume.size_gib or 0 for volume in volumes)
        if len(volumes) > 1 or gib > STANDARD_GIB:
            usage = f"{format_rounded(gib)} GiB on {pluralize(len(volumes), 'volume')}"
            message = (
                f"The recovery group “{recovery.group.name}” uses {usage}, which exceeds the "
                "Storage Replica limit for Standard edition."
            )
            yield Problem(_subject(recovery), message)


@rule(
    Level.RISK,
    title="Not enough replication bandwidth",
    why=(
        "Without enough bandwidth, replication falls behind during business hours, so a disaster "
        "would cause more data loss than planned."
    ),
    remedy="Increase the replication bandwidth, replicate fewer VMs or replicate less often.",
    source=source("PRACTICE"),
    facts=("REC-15",),
    applies=has_groups,
)
def line_too_slow(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each disaster recovery target whose link has too little replication bandwidth.

    The link must carry the changed data of all recovery groups that replicate to that target.
    """
    for groups, needed_mbps, link_mbps in slow_links(plan):
        names = join_names(f"“{recovery.group.name}”" for recovery in groups)
        noun = "group" if len(groups) == 1 else "groups"
        message = (
            f"Replicating changes for the recovery {noun} {names} requires {needed_mbps:,.0f} "
            "Mbit/s"
        )
        yield Problem(
            _subject(groups[0]),
            f"{message}, but the link provides only {format_rounded(link_mbps)} Mbit/s.",
        )


@rule(
    Level.ADVICE,
    title="Initial replication takes more than a week",
    why="Until initial replication is complete, the VMs cannot be started at the recovery site.",
    remedy=(
        "Ship the initial copy on a disk, or seed the replica by restoring a backup at the "
        "recovery site."
    ),
    source=source("PRACTICE"),
    facts=("REC-12",),
    applies=has_groups,
)
def long_first_copy(plan: Plan) -> Iterator[Problem | Unknown]:
    for recovery in recovery_groups(plan):
        if (recovery.copy_hours or 0) > LONG_COPY_HOURS:
            time_needed = duration((recovery.copy_hours or 0) * 60)
            message = (
                f"Initial replication of the recovery group “{recovery.group.name}” will take "
                f"{time_needed} at"
            )
            yield Problem(
                _subject(recovery), f"{message} {format_rounded(recovery.line_mbps or 0)} Mbit/s."
            )


@rule(
    Level.RISK,
    title="Replica in the same site as the cluster",
    why=(
        "A fire or power failure at the cluster's site could affect both the VMs and their "
        "replicas."
    ),
    remedy="Set “Replication target” to a different site.",
    source=source("PRACTICE"),
    applies=has_groups,
)
def copy_in_the_same_site(plan: Plan) -> Iterator[Problem | Unknown]:
    sites = node_sites(plan)
    for recovery in recovery_groups(plan):
        target = recovery.group.target
        if target and len(sites) == 1 and same_name(sites[0], target):
            yield Problem(
                _subject(recovery),
                f"The recovery group “{recovery.group.name}” is replicated to {target}, which is "
                "the site where the cluster runs.",
            )
