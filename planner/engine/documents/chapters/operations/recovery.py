"""Disaster recovery summary: method, RPO, RTO and replication bandwidth per recovery group."""

from collections.abc import Iterator

from planner.engine.analysis.failures import FailureResult
from planner.engine.analysis.failures.effects import OUTAGE
from planner.engine.analysis.placement.model import instance_names
from planner.engine.analysis.recovery import (
    GroupRecovery,
    duration,
    recovery_groups,
    shared_mbps,
    unprotected_dependencies,
    vms_without_group,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import node_sites
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import (
    and_list,
    join_names,
    mbps,
    number,
    pluralize,
    whole_gib,
)
from planner.engine.core.text.labels import choices, lower_first
from planner.engine.documents.content.blocks import Column, Table, table

NOT_SET = "Not set"
NOT_COPIED = "Not estimated"  # the application replicates its own data
VOLUME_LEVEL_METHODS = ("storage_replica", "array")


def recovery_table(plan: Plan) -> Table:
    """Return the disaster recovery table, with one row for each recovery group in the plan."""
    columns: tuple[Column[GroupRecovery], ...] = (
        Column("Group", 15, _group),
        Column("Method", 17, _method),
        Column("Objectives", 16, _objectives, "lines"),
        Column("Expected data loss", 12, _format_data_loss),
        Column("Estimated recovery time", 15, _recovery_time),
        Column("Required bandwidth", 12, _required_bandwidth),
        Column("Initial replication", 13, _initial_replication),
    )
    return table(
        "Disaster recovery",
        recovery_groups(plan),
        columns,
        note=" ".join(_notes(plan)),
    )


def recovery_lines(plan: Plan, failure: FailureResult) -> Iterator[str]:
    """Yield the method, RPO and RTO of each recovery group whose VMs stop in a failure.

    Yield nothing unless the failure is a cluster outage or the loss of a site.
    """
    if failure.effect != OUTAGE and all(part.kind != "site" for part in failure.parts):
        return
    stopped = {*failure.vms_not_placed, *failure.gone}
    for recovery in recovery_groups(plan):
        down = any(name in stopped for vm in recovery.vms for name in instance_names(vm))
        if down and recovery.key != "stretched_cluster":
            data_loss = f"data loss: {lower_first(_format_data_loss(recovery))}"
            running = f"recovery time: {lower_first(_recovery_time(recovery))}"
            yield f"{_group(recovery)}: {_method(recovery)}; {data_loss}; {running}"


def _notes(plan: Plan) -> Iterator[str]:
    groups = recovery_groups(plan)
    if ungrouped_vms := vms_without_group(plan):
        # A replicated volume also protects the other VMs that are stored on it.
        by_volume = (
            any(recovery.key in VOLUME_LEVEL_METHODS for recovery in groups)
            or len(node_sites(plan)) > 1
        )
        backup = "" if by_volume else " and can be recovered only from a backup"
        names = join_names(vm.name for vm in ungrouped_vms)
        yield f"The following VMs are not in a recovery group{backup}: {names}."
    if needed := unprotected_dependencies(plan):
        yield (
            "The estimates exclude the time needed to recover "
            f"{join_names(vm.name for vm in needed)}, which protected VMs depend on."
        )
    if late := [recovery.group.name for recovery in groups if recovery.may_miss_rto]:
        yield f"Recovery may take longer than the RTO for {and_list(late)}."
    yield from _shared_links(groups)
    yield "All times are estimates until they are confirmed by a test."
    if any(recovery.minutes for recovery in groups if recovery.key != "backup"):
        yield "More data can be lost if replication falls behind."
    if any(recovery.key not in (None, "backup") for recovery in groups):
        yield (
            "Replication also copies deletions and ransomware damage, so keep a backup that cannot "
            "be overwritten."
        )


def _shared_links(groups: tuple[GroupRecovery, ...]) -> Iterator[str]:
    """Yield the totals of groups that may share a link, because each row assumes an idle one."""
    groups_by_link = by_key(
        ((recovery.group.target, recovery.line_mbps), recovery)
        for recovery in groups
        if recovery.copy_hours
    )
    for (_, speed), members in groups_by_link.items():
        if len(members) == 1 or not speed:
            continue
        hours = sum(member.copy_hours or 0 for member in members)
        text = (
            f"If the groups share one {mbps(speed)} link, "
            f"their initial replication takes about {duration(hours * 60)}."
        )
        if all(member.needed_mbps is not None for member in members):
            text += f" After that, they need {mbps(shared_mbps(members))} in total."
        yield text


def _objectives(recovery: GroupRecovery) -> str:
    limits = (("RPO", recovery.group.lost_minutes, "min"), ("RTO", recovery.group.down_hours, "h"))
    lines = (f"{name}: {number(value)} {unit}" for name, value, unit in limits if value is not None)
    return "\n".join(lines) or NOT_SET


def _group(recovery: GroupRecovery) -> str:
    return f"{recovery.group.name} ({pluralize(recovery.quantity, 'VM')})"


def _method(recovery: GroupRecovery) -> str:
    if recovery.key is None:
        return NOT_SET
    title = choices("RecoveryGroup", "method")[recovery.key]
    suggested = " (suggested)" if recovery.is_suggested else ""
    target = f" to {recovery.group.target}" if recovery.group.target else ""
    return f"{title}{target}{suggested}"


def _format_data_loss(recovery: GroupRecovery) -> str:
    if recovery.minutes is None:
        return NOT_SET
    if recovery.key == "application":
        return "A few seconds at most"
    return f"Up to {duration(recovery.minutes)}" if recovery.minutes else "None"


def _recovery_time(recovery: GroupRecovery) -> str:
    if recovery.method is None:
        return NOT_SET
    min_hours, max_hours = recovery.method.hours
    after = f"{min_hours} to {max_hours} hours" if min_hours else "Minutes"
    return f"{after} ({'automatic' if recovery.method.by_itself else 'manual'} failover)"


def _replicates_itself(recovery: GroupRecovery) -> bool:
    return recovery.method is not None and not recovery.method.copies_disks


def _required_bandwidth(recovery: GroupRecovery) -> str:
    if _replicates_itself(recovery):
        return NOT_COPIED
    return NOT_SET if recovery.needed_mbps is None else mbps(recovery.needed_mbps)


def _initial_replication(recovery: GroupRecovery) -> str:
    if recovery.gib is None:
        return NOT_COPIED if _replicates_itself(recovery) else NOT_SET
    size = whole_gib(recovery.gib)
    if not recovery.copy_hours or not recovery.line_mbps:
        return size
    return f"{duration(recovery.copy_hours * 60)} for {size} at {mbps(recovery.line_mbps)}"
