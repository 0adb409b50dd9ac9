"""Checks the client requirement that disaster recovery meets each group's RPO and RTO."""

from dataclasses import replace

from planner.engine.analysis.failures import FailureResult
from planner.engine.analysis.recovery import GroupRecovery, duration, recovery_groups
from planner.engine.analysis.replica_gaps import replica_gaps
from planner.engine.analysis.requirements.answers import Answer
from planner.engine.analysis.requirements.gaps import describe_gaps
from planner.engine.analysis.requirements.resilience import check_failures, single_failures
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize


def check_recovery(plan: Plan) -> Answer:
    """Check disaster recovery for each recovery group of VMs, and return the worst result.

    The result is undecided if it depends on a time that is only an estimate.
    """
    groups = recovery_groups(plan)
    if not groups:
        return Answer(None, "No recovery groups have been defined yet.")
    answers = [_check_recovery_group(plan, group) for group in groups]
    methods = {group.key for group in groups}
    is_stretched = "stretched_cluster" in methods
    if is_stretched and (outages := _site_outages(plan)):
        answers.append(check_failures(plan, outages))
    uses_replica = is_stretched or not methods.isdisjoint(("array", "storage_replica"))
    if uses_replica and (gaps := replica_gaps(plan, plan.array_by_name)):
        answers.append(Answer(None, describe_gaps(gaps)))
    worst_first = (False, None, True)
    worst = min(answers, key=lambda answer: worst_first.index(answer.is_met))
    return replace(worst, needs_site_failover=is_stretched)


def _site_outages(plan: Plan) -> list[FailureResult]:
    """Return the site failures after which no VM is available, whatever its recovery group."""
    return [result for result in single_failures(plan, "site") if result.outage]


def _check_recovery_group(plan: Plan, recovery: GroupRecovery) -> Answer:
    """Check a recovery group's method against its RPO, its RTO and its bandwidth."""
    group = recovery.group
    method = recovery.method
    for field in ("lost_minutes", "down_hours", "method"):
        if getattr(group, field) is None:
            return _missing_group_field(recovery, field)
    if method is None or recovery.minutes is None:
        return Answer(None, f"No recovery method could be determined for {group.name}.")
    sites = {node.site for node in plan.nodes if node.site}
    if recovery.key == "stretched_cluster" and len(sites) < 2:
        return Answer(False, f"The recovery method for {group.name} requires nodes at two sites.")

    data_loss = duration(recovery.minutes)
    if recovery.minutes > (group.lost_minutes or 0):
        rpo = duration(group.lost_minutes) if group.lost_minutes else "zero"
        return Answer(
            False,
            f"The RPO for {group.name} is {rpo}, but its recovery method can lose up to "
            f"{data_loss} of data.",
        )

    min_hours, max_hours = method.hours
    rto_hours = group.down_hours or 0
    estimate = f"{group.name} typically recovers {_describe_hours(min_hours, max_hours)}"
    rto = f"the RTO is {duration(rto_hours * 60)}"
    if min_hours > rto_hours:
        return Answer(False, f"{estimate}, but {rto}.")
    if method.copies_disks and (problem := _bandwidth_problem(recovery)):
        return problem
    if max_hours > rto_hours:
        return Answer(
            None,
            f"{estimate}, and {rto}. A recovery test is needed to confirm that the RTO can be met.",
        )
    return Answer(True, f"{estimate}, and {rto}. The maximum data loss is {data_loss}.")


def _describe_hours(min_hours: int, max_hours: int) -> str:
    if min_hours:
        return f"in {min_hours} to {max_hours} hours"
    return f"within {pluralize(max_hours, 'hour')}"


def _bandwidth_problem(recovery: GroupRecovery) -> Answer | None:
    if recovery.needed_mbps is None:
        return _missing_group_field(recovery, "changed_gib_per_day")
    if not recovery.line_mbps:
        return _missing_group_field(recovery, "line_mbps")
    if recovery.needed_mbps > recovery.line_mbps:
        name = recovery.group.name
        return Answer(
            False, f"The replication bandwidth for {name} is too low for its data change rate."
        )
    return None


def _missing_group_field(recovery: GroupRecovery, field: str) -> Answer:
    gap = (path("recovery", recovery.group.name), field)
    return Answer(None, describe_gaps((gap,)))
