"""Calculates Storage Spaces Direct pool quorum, which is separate from cluster quorum.

Every drive has a vote. If exactly half of the votes are present, the node that owns the pool breaks
the tie. Votes are never recalculated. (Microsoft, "Understanding cluster and pool quorum", S2D-24.)
"""

from collections.abc import Container

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.unread_nodes import nodes_with_unknown_drives


@once_per_plan
def drive_votes(plan: Plan) -> dict[str, int]:
    """Return the pool votes by casefolded server name, or one each if drive counts are not set."""
    servers = [node for node in plan.nodes if pool_drives(node)] or plan.nodes
    votes = {}
    for node in servers:
        drive_counts = [drive.count or 0 for drive in pool_drives(node)]
        if not drive_counts or 0 in drive_counts:
            return {server.name.casefold(): 1 for server in servers}
        votes[node.name.casefold()] = sum(drive_counts)
    return votes


def has_majority(plan: Plan, servers_up: Container[str], failed_drives: int = 0) -> bool:
    """Return whether the pool keeps quorum with only these servers (casefolded names) up.

    ``failed_drives`` is the number of drives that have failed in those servers. They count only if
    the plan says how many drives there are. A node whose drives are unknown has no votes while
    it is up, and takes as many as the largest node with it when it is down.
    """
    votes = drive_votes(plan)
    present = sum(number for name, number in votes.items() if name in servers_up)
    are_drives_counted = any(number > 1 for number in votes.values())
    if are_drives_counted:
        present -= failed_drives
    unknown_nodes_down = sum(
        name.casefold() not in servers_up for name in nodes_with_unknown_drives(plan)
    )
    total = sum(votes.values()) + unknown_nodes_down * max(votes.values(), default=0)
    return 2 * present >= total


@once_per_plan
def tolerated_server_failures(plan: Plan) -> int:
    """Return how many servers can fail at once, in the worst case, without losing pool quorum."""
    largest_first = sorted(drive_votes(plan).values(), reverse=True)
    for failures in reversed(range(len(largest_first))):
        lost_votes = sum(largest_first[:failures])
        if 2 * lost_votes <= sum(largest_first):
            return failures
    return 0
