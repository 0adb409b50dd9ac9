"""What the opening chapters may claim about a cluster's resilience, according to the analysis."""

import math

from planner.engine.analysis.capacity.nodes_down import loses_pool_volumes
from planner.engine.analysis.failures import Component, FailureRow, failure_matrix, simulate_failure
from planner.engine.analysis.failures.effects import DEGRADED, OUTAGE, RANKS, UNKNOWN, UNNOTICED
from planner.engine.analysis.failures.matrix import single_rows
from planner.engine.analysis.placement.tolerance import Tolerance, placement_tolerance
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import growth_text, percent, pluralize
from planner.engine.core.workload.vms import manually_started_vms

MAX_YEARS = 20
NUMBERS = ("no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine")


def in_words(count: int, singular: str, plural: str = "") -> str:
    """Format a count for running text, such as "three nodes" or "16 nodes"."""
    text = pluralize(count, singular, plural)
    return text.replace(str(count), NUMBERS[count], 1) if count < len(NUMBERS) else text


def capitalize(text: str) -> str:
    return text[:1].upper() + text[1:]


def describe_growth(plan: Plan) -> str:
    """Return the growth reserve, with its rate and period if they amount to that reserve."""
    growth = plan.capacity.growth
    rate = plan.capacity.growth_percent_per_year
    text = growth_text(growth)
    differs_by_resource = len(set(growth)) > 1
    if not rate or differs_by_resource:
        return text
    # Solve (1 + rate) ** years = 1 + reserve, and check that whole years come close enough.
    years = round(math.log1p(growth.memory / 100) / math.log1p(rate / 100))
    if not 1 <= years <= MAX_YEARS:
        return text
    compound_percent = ((1 + rate / 100) ** years - 1) * 100
    if abs(compound_percent - growth.memory) > 1:
        return text
    return f"{text} ({percent(round(rate, 1))} a year for {in_words(years, 'year')})"


def single_failures(plan: Plan, *kinds: str) -> list[FailureRow]:
    """Return the failure matrix rows for one failed component of these kinds, such as "nic"."""
    return [row for row in single_rows(plan) if row.parts[0].kind in kinds]


def worst_impact(plan: Plan, *kinds: str) -> str | None:
    """Return the worst impact of one failed component of these kinds, or None if there is none.

    It is "unknown" if a missing value could make it worse than the worst certain result.
    """
    losses = (row.loss for row in single_failures(plan, *kinds))
    worst = max(losses, key=lambda loss: (RANKS[loss.effect], not loss.is_undecided), default=None)
    if worst is None:
        return None
    return UNKNOWN if worst.is_undecided else worst.effect


def is_redundant(plan: Plan, *kinds: str) -> bool:
    """Return whether the plan has such components, and any one can fail without an impact."""
    return worst_impact(plan, *kinds) == UNNOTICED


def is_usual_limit(plan: Plan, kind: str) -> bool:
    """Return whether even a sound design may depend on one component of this kind."""
    is_stretched = len({node.site for node in plan.nodes if node.site}) > 1
    return kind in ("array", "rack", "site") and not is_stretched


def keeps_running(plan: Plan, down: int) -> bool | None:
    """Return whether quorum and volumes survive ``down`` failed nodes, or None if undecided."""
    if not down:
        return True
    if down >= len(plan.nodes) or loses_pool_volumes(plan, down):
        return False
    losses = [row.loss for row in single_failures(plan, "node")]
    if down > 1:  # the worst case for quorum is that the failed nodes all had a vote
        without_vote = {name.casefold() for name in plan.quorum.no_vote}
        voters_first = sorted(plan.nodes, key=lambda node: node.name.casefold() in without_vote)
        parts = [Component("node", (node.name,)) for node in voters_first[:down]]
        pairs = failure_matrix(plan).pairs
        losses += [row.loss for row in pairs if {part.kind for part in row.parts} == {"node"}]
        losses.append(simulate_failure(plan, parts))
    fatal = [loss for loss in losses if not loss.keeps_quorum or loss.volumes_lost]
    if any(not loss.is_undecided for loss in fatal):
        return False
    if fatal:
        return None  # these failures are fatal only if the missing values turn out badly
    return True


@once_per_plan
def sized_failures(plan: Plan) -> int:
    """Return the planned number of node failures, or fewer if that many would stop the cluster."""
    planned = min(plan.capacity.node_failures_to_tolerate, len(plan.nodes))
    for down in range(planned, 0, -1):
        certainly_stops = keeps_running(plan, down) is False
        if not certainly_stops:
            return down
    return 0


@once_per_plan
def sized_placement(plan: Plan) -> Tolerance:
    """Return the placement of the VMs, including growth, with ``sized_failures`` nodes down."""
    return placement_tolerance(plan, sized_failures(plan))


def proven_spares(plan: Plan) -> int:
    """Return the x in "N+x": the planned node failures that every VM survives, with growth."""
    down = sized_failures(plan)
    is_sound = worst_impact(plan, "node") not in (None, UNKNOWN, DEGRADED, OUTAGE)
    return down if is_sound and keeps_running(plan, down) and sized_placement(plan).fits else 0


def node_failure_sentence(plan: Plan) -> str:
    """Return a sentence on what the failure of one node does, or "" if there are no nodes."""
    impact = worst_impact(plan, "node")
    if impact is None:
        return ""
    if impact == UNKNOWN:
        return "The impact of a node failure depends on the answers to the open questions."
    if impact == OUTAGE:
        return "The failure of a single node can cause an outage."
    if impact == DEGRADED:
        return "If a node fails, the cluster keeps running, but some VMs may be unavailable."
    others = "node" if len(plan.nodes) == 2 else "nodes"
    if not plan.vms:
        return f"If a node fails, the cluster keeps running on the other {others}."
    restart = f"If a node fails, its VMs restart on the other {others}."
    return f"{restart} {manual_start_sentence(plan)}".rstrip()


def manual_start_sentence(plan: Plan) -> str:
    """Return the exception to any statement that VMs restart, or "" if there is none."""
    if not manually_started_vms(plan):
        return ""
    return "VMs with the priority No Auto Start stay off until an administrator starts them."
