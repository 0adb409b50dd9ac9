"""Rules that check whether each disaster recovery group's method meets its requirements."""

from collections.abc import Iterator

from planner.analysis.recovery import GroupRecovery, duration, recovery_groups
from planner.core.applications import Application, applications_of
from planner.core.formatting import format_rounded, join_names, pluralize
from planner.core.labels import choices, version_name
from planner.core.plan import Plan, at_least, path
from planner.rules.base import Level, Problem, Unknown, rule, until
from planner.rules.facts import source
from planner.rules.queries.nodes import node_sites
from planner.schema import Vm
from planner.schema.fields import same_name

STANDARD_GIB = 2048  # OS-09
LONG_COPY_HOURS = 7 * 24  # REC-12
AZURE_DISK_GIB = 32767  # REC-26
AZURE_DISKS = 64


def has_groups(plan: Plan) -> bool:
    return bool(plan.recovery)


def _subject(each: GroupRecovery) -> str:
    return path("recovery", each.group.name)


def _title(each: GroupRecovery) -> str:
    return choices("RecoveryGroup", "method")[each.key or "backup"]


def _by_method(plan: Plan, *keys: str) -> Iterator[GroupRecovery]:
    return (each for each in recovery_groups(plan) if each.key in keys)


@rule(
    until("2012r2", Level.BLOCKER),
    title="Recovery method needs a newer Windows Server",
    why="This version does not have the method, so the VMs have no copy.",
    remedy="Select another “Method”, or plan a newer Windows Server.",
    source=source("R-OVER"),
    facts=("REC-01", "REC-16", "REC-25"),
    applies=has_groups,
)
def method_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    version = plan.oldest_version
    for each in recovery_groups(plan):
        if each.method is not None and not at_least(version, each.method.since):
            needs = f"needs {version_name(each.method.since)} or later"
            message = f"{each.group.name} is copied by {_title(each)}, which {needs}."
            yield Problem(_subject(each), message, version)


@rule(
    Level.RISK,
    title="Recovery method does less than demanded",
    why="If the whole cluster is lost, more data is gone than allowed, or the VMs are down longer.",
    remedy="Select another “Method”, or agree on other values with the client.",
    source=source("R-OVER"),
    source_note="How long a method takes is an estimate for about 100 VMs; only a test shows it.",
    facts=("REC-01", "REC-02", "REC-17"),
    applies=has_groups,
)
def less_than_demanded(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each group of VMs whose disaster recovery method cannot meet its RPO or RTO.

    Report an open question if the method is unknown, or if it is unknown how much data the method
    could lose.
    """
    for each in recovery_groups(plan):
        group, method = each.group, each.method
        if method is None or each.minutes is None:
            yield Unknown(_subject(each), "lost_minutes")
            continue
        allowed = group.lost_minutes
        if each.key == "stretched_cluster" and len(node_sites(plan)) < 2:
            message = f"{group.name} may lose nothing, which needs nodes in two sites"
            yield Problem(_subject(each), f"{message} with a round trip of up to 5 ms.")
            continue
        if allowed is not None and each.minutes > allowed:
            loses = f"{_title(each)} may lose {duration(each.minutes)}"
            allows = f"{group.name} allows {duration(allowed) if allowed else 'no loss'}"
            yield Problem(_subject(each), f"{loses}; {allows}.")
        elif group.down_hours is not None and group.down_hours < method.hours[0]:
            takes = f"{_title(each)} takes at least {pluralize(method.hours[0], 'hour')}"
            allows = f"{group.name} has to run again within {duration(group.down_hours * 60)}"
            yield Problem(_subject(each), f"{takes}; {allows}.")


@rule(
    Level.UNSUPPORTED,
    title="Application does not support the recovery method",
    why="The copies of its servers do not match each other, so it may not work at the other site.",
    remedy="Put these VMs into a group of their own, with “Method” The application itself or Copy "
    "of the backup.",
    source=source("Q-VIRT"),
    facts=("APP-05", "APP-07", "APP-09"),
    applies=has_groups,
)
def application_forbids_it(plan: Plan) -> Iterator[Problem | Unknown]:
    for each in recovery_groups(plan):
        wrong: dict[str, list[Vm]] = {}
        for vm in each.vms:
            for application in applications_of(plan, vm):
                if _forbids(application, each.key):
                    wrong.setdefault(application.name, []).append(vm)
        for name, vms in wrong.items():
            names = join_names(vm.name for vm in vms)
            runs = "runs" if len(vms) == 1 else "run"
            message = f"{names} {runs} {name}, which does not support {_title(each)}."
            yield Problem(_subject(each), message)


def _forbids(application: Application, key: str | None) -> bool:
    if key == "hyper_v_replica":
        return application.replica is False
    on_storage = key in ("storage_replica", "array", "stretched_cluster")
    return on_storage and application.copied_storage is False


@rule(
    Level.BLOCKER,
    title="Disk cannot be copied to the recovery site",
    why="The method copies virtual disks alone, so the VM has no copy that starts.",
    remedy="Use VHDX files instead, or select another “Method”.",
    source=source("A-ASR"),
    facts=("REC-08", "REC-26"),
    applies=has_groups,
)
def disk_not_copied(plan: Plan) -> Iterator[Problem | Unknown]:
    for each in _by_method(plan, "hyper_v_replica", "azure"):
        for vm in each.vms:
            if reason := _not_copied(vm, to_azure=each.key == "azure"):
                message = f"{vm.name} has {reason}, which {_title(each)} does not copy."
                yield Problem(_subject(each), message)


def _not_copied(vm: Vm, *, to_azure: bool) -> str:
    if any(disk.format == "pass_through" for disk in vm.disks):
        return "a pass-through disk"
    if vm.has_virtual_hba:
        return "virtual Fibre Channel"
    if to_azure and any((disk.size_gib or 0) > AZURE_DISK_GIB for disk in vm.disks):
        return f"a disk above {AZURE_DISK_GIB:,} GiB"
    return f"more than {AZURE_DISKS} disks" if to_azure and len(vm.disks) > AZURE_DISKS else ""


@rule(
    Level.UNSUPPORTED,
    title="Storage Replica needs Datacenter for this group",
    why="With Standard, Storage Replica copies one volume of up to 2 TB.",
    remedy="Set “Edition” to Datacenter, or select Hyper-V Replica as “Method”.",
    source=source("SR-OVER"),
    facts=("OS-09",),
    applies=has_groups,
)
def more_than_one_volume(plan: Plan) -> Iterator[Problem | Unknown]:
    for each in _by_method(plan, "storage_replica") if plan.edition == "standard" else ():
        names = {disk.volume for vm in each.vms for disk in vm.disks if disk.volume}
        volumes = [plan.volume_by_name[name.casefold()] for name in names]
        gib = sum(volume.size_gib or 0 for volume in volumes)
        if len(volumes) > 1 or gib > STANDARD_GIB:
            has = f"{pluralize(len(volumes), 'volume')} with {format_rounded(gib)} GiB"
            message = f"{each.group.name} is on {has}, and the edition is Standard."
            yield Problem(_subject(each), message)


@rule(
    Level.RISK,
    title="Line too slow for the changes",
    why="The copy falls behind during working hours, and more data is lost than planned.",
    remedy="Order a faster line, or copy fewer VMs or less often.",
    source=source("PRACTICE"),
    facts=("REC-15",),
    applies=has_groups,
)
def line_too_slow(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each disaster recovery target whose link has too little replication bandwidth.

    The link must carry the changed data of all recovery groups that replicate to that target.
    """
    lines: dict[str, list[GroupRecovery]] = {}
    for each in recovery_groups(plan):
        if each.needed_mbps is not None and each.line_mbps:
            lines.setdefault((each.group.target or "").casefold(), []).append(each)
    for groups in lines.values():
        needed = sum(each.needed_mbps or 0 for each in groups)
        line = max(each.line_mbps or 0 for each in groups)
        if needed > line:
            names = join_names(each.group.name for each in groups)
            message = f"The changes of {names} need {needed:,.0f} Mbit/s; the line has"
            yield Problem(_subject(groups[0]), f"{message} {format_rounded(line)}.")


@rule(
    Level.ADVICE,
    title="First copy takes more than a week",
    why="Until it is complete, the VMs have no copy that can start.",
    remedy="Send the first copy on a disk, or restore a backup at the other site first.",
    source=source("R-VM"),
    facts=("REC-12",),
    applies=has_groups,
)
def long_first_copy(plan: Plan) -> Iterator[Problem | Unknown]:
    for each in recovery_groups(plan):
        if (each.copy_hours or 0) > LONG_COPY_HOURS:
            takes = duration((each.copy_hours or 0) * 60)
            message = f"The first copy of {each.group.name} takes {takes} over"
            yield Problem(
                _subject(each), f"{message} {format_rounded(each.line_mbps or 0)} Mbit/s."
            )


@rule(
    Level.RISK,
    title="Copy in the same site as the cluster",
    why="A fire or a power failure there takes the VMs and their copy.",
    remedy="Enter another site as “Copy at”.",
    source=source("PRACTICE"),
    applies=has_groups,
)
def copy_in_the_same_site(plan: Plan) -> Iterator[Problem | Unknown]:
    sites = node_sites(plan)
    for each in recovery_groups(plan):
        target = each.group.target
        if target and len(sites) == 1 and same_name(sites[0], target):
            yield Problem(_subject(each), f"{each.group.name} is copied to {target}, its own site.")
