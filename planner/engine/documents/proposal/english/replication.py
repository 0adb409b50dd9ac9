"""The objectives of Hyper-V Replica, and what the recovery site needs for them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from planner.engine.analysis.recovery import (
    METHODS,
    GroupRecovery,
    duration,
    first_copy_hours,
    replica_groups,
    replicated_vms,
    slow_links,
)
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.operations.replication import REPLICA_KINDS
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, mbps, number
from planner.engine.core.workload.vms import total_load
from planner.engine.documents.content.blocks import Block, Callout, Column, Text, table
from planner.engine.documents.deal.recovery_host import recovery_host, required_system
from planner.engine.documents.proposal.english.words import storage_size, vms
from planner.engine.documents.proposal.proposal import Proposal
from planner.engine.offers.clusters import clusters_of

NOT_AGREED, NOT_MEASURED = "To be agreed", "To be measured"
NOT_OUR_WORK = "Setting up and testing the replication is not included in the price."
RECOVERY_SITE = (
    "The recovery site needs at least the memory, storage and bandwidth shown, plus capacity for "
    "its hosts, recovery points and growth. Its equipment, licenses and link are included only if "
    "listed in the prices. Replication does not replace your backups."
)


def _works_on_replication(plan: Plan) -> bool:
    if not replicated_vms(plan):
        return False
    if not plan.is_change:
        return not plan.is_existing
    return any(task.kind in REPLICA_KINDS for task in change_plan(plan).tasks)


def recovery_hosts(proposal: Proposal) -> Mapping[str, str]:
    """Return a sentence on the host of each option that needs one."""
    if proposal.is_published:
        return proposal.offer.published.recovery_hosts if proposal.offer.published else {}
    return {
        key: f"The recovery host needs {required_system(plan)}, with {host.size}."
        for key, plan in proposal.plans.items()
        if (host := recovery_host(plan))
    }


def recovery_statement(plan: Plan) -> str:
    """Return the first page's sentence on the replicas, or "" if there are none."""
    count = sum(vm.count for _, cluster in clusters_of(plan) for vm in replicated_vms(cluster))
    if not count:
        return ""
    return (
        f"If the cluster or its storage is lost, Hyper-V Replica lets you start {vms(count)} at "
        "the recovery site."
    )


def replication(
    plan: Plan, option: str, host: str = "", *, is_our_work: bool = True
) -> Iterator[Block]:
    """Yield the section for one option. ``option`` ends its heading, as in " in option B"."""
    if not _works_on_replication(plan):
        return
    groups = [recovery for recovery in replica_groups(plan) if recovery.vms]
    fastest, slowest = METHODS["hyper_v_replica"].hours
    columns: tuple[Column[GroupRecovery], ...] = (
        Column("Group", 24, _group),
        Column(
            "Data loss objective (RPO)",
            18,
            lambda row: _objective(row.group.lost_minutes, "minute"),
        ),
        Column(
            "Recovery time objective (RTO)",
            18,
            lambda row: _objective(row.group.down_hours, "hour"),
        ),
        Column("Memory", 12, lambda row: _memory(plan, row)),
        Column("Storage", 13, lambda row: storage_size(row.gib) if row.gib else NOT_MEASURED),
        Column("Bandwidth", 15, _bandwidth),
    )
    test = "We test it without interrupting your VMs." if is_our_work else NOT_OUR_WORK
    if not plan.is_change and (copy_hours := first_copy_hours(plan)):  # A change's task dates it.
        test += (
            f" The initial replication takes about {duration(copy_hours * 60)} once the VMs run "
            "on the cluster."
        )
    yield Text(f"Disaster recovery{option}", "heading")
    yield Text(
        f"{recovery_statement(plan)} A failover is manual, and typically takes {fastest} to "
        f"{slowest} hours. {test}",
        calculated="risks",
    )
    yield replace(table("", groups, columns), calculated="scope")
    if host:
        yield Text(host, calculated="scope")
    yield Text(RECOVERY_SITE, "small")
    if shortfalls := " ".join(_shortfalls(plan, groups)):
        yield Callout("", shortfalls, is_warning=True)


def _group(recovery: GroupRecovery) -> str:
    target = f" to {recovery.group.target}" if recovery.group.target else ""
    return f"{recovery.group.name} ({vms(recovery.quantity)}{target})"


def _objective(amount: float | None, unit: str) -> str:
    """Return an objective as it was agreed, without rounding it to a larger unit."""
    if amount is None:
        return NOT_AGREED
    return f"{number(amount)} {unit}{'' if amount == 1 else 's'}"


def _memory(plan: Plan, recovery: GroupRecovery) -> str:
    if not all(vm.memory_gib for vm in recovery.vms):
        return NOT_MEASURED
    return storage_size(total_load(replace(plan, vms=recovery.vms)).memory_gib)


def _bandwidth(recovery: GroupRecovery) -> str:
    return NOT_MEASURED if recovery.needed_mbps is None else mbps(recovery.needed_mbps)


def _shortfalls(plan: Plan, groups: Sequence[GroupRecovery]) -> Iterator[str]:
    for recovery in groups:
        allowed_minutes, minutes = recovery.group.lost_minutes, recovery.minutes or 0
        if allowed_minutes is not None and minutes > allowed_minutes:
            yield (
                f"Hyper-V Replica cannot meet the RPO for {recovery.group.name}, because it can "
                f"lose {duration(minutes)} of data."
            )
    if late := and_list(recovery.group.name for recovery in groups if recovery.may_miss_rto):
        yield f"Recovery may take longer than the RTO for {late}."
    for link in slow_links(plan):
        names = and_list(recovery.group.name for recovery in link.groups)
        yield f"The planned link of {mbps(link.mbps)} is too slow for {names}."
