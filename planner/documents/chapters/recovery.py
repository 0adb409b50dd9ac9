"""Disaster recovery summary: method, RPO, RTO and replication bandwidth per recovery group."""

from collections.abc import Iterator

from planner.analysis.failures import FailureResult
from planner.analysis.failures.effects import OUTAGE
from planner.analysis.placement.model import instance_names
from planner.analysis.recovery import GroupRecovery, duration, recovery_groups, vms_without_group
from planner.core.formatting import join_names, mbps, pluralize, whole_gib
from planner.core.labels import choices, lower_first
from planner.core.plan import Plan
from planner.documents.content.blocks import Column, Table, table

OPEN = "Not set"
NOT_COPIED = "None"


def recovery_table(plan: Plan) -> Table:
    """Return the disaster recovery table, with one row for each recovery group in the plan."""
    columns: tuple[Column[GroupRecovery], ...] = (
        Column("Group", 20, _group),
        Column("Method", 22, _method),
        Column("Data loss (RPO)", 13, _format_data_loss),
        Column("Recovery time (RTO)", 19, _running),
        Column("Required bandwidth", 12, _line),
        Column("Initial replication", 14, _first_copy),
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
    for each in recovery_groups(plan):
        down = any(name in stopped for vm in each.vms for name in instance_names(vm))
        if down and each.key != "stretched_cluster":
            lost = f"data loss: {lower_first(_format_data_loss(each))}"
            running = f"recovery time: {lower_first(_running(each))}"
            yield f"{_group(each)}: {_method(each)}; {lost}; {running}"


def _notes(plan: Plan) -> Iterator[str]:
    if rest := vms_without_group(plan):
        yield (
            "The following VMs are not in a recovery group and can be recovered only from a "
            f"backup: {join_names(v.name for v in rest)}."
        )
    yield (
        "All times are estimates until they are confirmed by a test. Deletions and maliciously "
        "encrypted files are also replicated, so keep a backup that cannot be overwritten."
    )


def _group(each: GroupRecovery) -> str:
    return f"{each.group.name} ({pluralize(each.quantity, 'VM')})"


def _method(each: GroupRecovery) -> str:
    if each.key is None:
        return OPEN
    title = choices("RecoveryGroup", "method")[each.key]
    suggested = " (suggested)" if each.is_suggested else ""
    return f"{title}{f' to {each.group.target}' if each.group.target else ''}{suggested}"


def _format_data_loss(each: GroupRecovery) -> str:
    if each.minutes is None:
        return OPEN
    if each.key == "application":
        return "A few seconds at most"
    return f"Up to {duration(each.minutes)}" if each.minutes else "None"


def _running(each: GroupRecovery) -> str:
    if each.method is None:
        return OPEN
    min_hours, max_hours = each.method.hours
    after = f"{min_hours} to {max_hours} hours" if min_hours else "Minutes"
    return f"{after} ({'automatic' if each.method.by_itself else 'manual'} failover)"


def _line(each: GroupRecovery) -> str:
    if each.method is None or each.method.copies_disks:
        return OPEN if each.needed_mbps is None else mbps(round(each.needed_mbps))
    return NOT_COPIED


def _first_copy(each: GroupRecovery) -> str:
    if each.gib is None:
        return OPEN if each.method is None or each.method.copies_disks else NOT_COPIED
    size = whole_gib(each.gib)
    return f"{duration(each.copy_hours * 60)} for {size}" if each.copy_hours else size
