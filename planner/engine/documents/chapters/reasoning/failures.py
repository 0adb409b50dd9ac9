"""The annex's failure analysis: the failure matrix and VM placement after node failures."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from planner.engine.analysis.capacity.nodes_down import loses_pool_volumes
from planner.engine.analysis.failures import FailureRow, failure_matrix
from planner.engine.analysis.failures.components import components_text
from planner.engine.analysis.failures.current_faults import faults_caveat
from planner.engine.analysis.failures.effects import RANKS, Effect
from planner.engine.analysis.failures.explanations import LIMITS
from planner.engine.analysis.failures.phrases import names_text
from planner.engine.analysis.placement import place_after_failure, place_all
from planner.engine.analysis.placement.tolerance import Tolerance, placement_tolerance
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.name_ranges import name_ranges, natural_sorted
from planner.engine.diagrams.cluster import DrawingOptions
from planner.engine.documents.chapters.reasoning.memory import describe_missing_fields
from planner.engine.documents.chapters.reasoning.vm_placement import unplaced_vms
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Column,
    Figure,
    Table,
    Text,
    table,
)
from planner.engine.documents.content.drawn import cluster_figure

MAX_LISTED_NODES = 8  # with more nodes, only the worst case is listed
NAMES_SHOWN = 6  # name ranges per node; the rest are counted

MISSING_FIELDS_SHOWN = 8
LEAD = (
    "This section shows the impact of each single failure, followed by examples of double failures "
    "that are worse than either one alone. Identical components share a row."
)
NO_NODES = "Add nodes to analyze failures."
NO_PAIR = "No double failure has a greater impact than either of its failures alone."


@dataclass(frozen=True, slots=True)
class Restart:
    """A row of the VM restart table: where one failed node's VMs restart, and which VMs cannot."""

    down: str
    destinations: str
    offline_vms: str


def restart_blocks(plan: Plan) -> tuple[Text | Table, ...]:
    """Return the tables and text that show whether and where VMs restart after node failures.

    One table gives the worst case for each number of failed nodes. Small clusters get a second
    table with one row per failed node. If plan values are missing, the result is only a paragraph
    that names them.
    """
    if missing := describe_missing_fields(place_all(plan).undecided):
        text = "; ".join(missing[:MISSING_FIELDS_SHOWN])
        if len(missing) > MISSING_FIELDS_SHOWN:
            text += f" and {len(missing) - MISSING_FIELDS_SHOWN:,} more"
        return (
            Text(f"VM placement is incomplete because the following values are not set: {text}."),
        )
    if len(plan.nodes) == 1 or place_all(plan).not_placed:
        return (worst_case(plan),)
    if len(plan.nodes) > MAX_LISTED_NODES:
        hint = "To see where each VM restarts, open “VM placement” on the plan's Capacity page."
        return worst_case(plan), Text(hint)
    return worst_case(plan), restarts(plan)


def worst_case(plan: Plan) -> Table:
    """Return a table of whether all VMs fit in the worst case for each number of failed nodes."""
    tolerated = plan.capacity.node_failures_to_tolerate
    failure_counts = [down for down in sorted({0, 1, 2, tolerated}) if down < len(plan.nodes)]
    if place_all(plan).not_placed:  # fewer nodes cannot make these VMs fit
        failure_counts = failure_counts[:1]
    columns: tuple[Column[Tolerance], ...] = (
        Column("Nodes down", 24, lambda tolerance: _nodes_down_text(tolerance.failures, tolerated)),
        Column("Worst case", 22, lambda tolerance: names_text(tolerance.lost) or "none"),
        Column("VMs", 36, lambda tolerance: _result(plan, tolerance)),
        Column("Limiting resource", 18, lambda tolerance: _limiting(plan, tolerance)),
    )
    growth = " The growth reserve is included." if any(plan.capacity.growth) else ""
    note = (
        "The case with two nodes down also applies if one node fails while another is in "
        "maintenance. A VM fits on a node if its startup memory, vCPUs, possible owners, "
        f"anti-affinity rules and host-bound devices allow it to run there.{growth}"
    )
    tolerances = [placement_tolerance(plan, down) for down in failure_counts]
    return table("VMs after node failures", tolerances, columns, empty="No nodes yet.", note=note)


def _nodes_down_text(down: int, tolerated: int) -> str:
    text = pluralize(down, "node") if down else "None"
    return f"{text} (more than planned)" if down > tolerated else text


def _result(plan: Plan, tolerance: Tolerance) -> str | None:
    if loses_pool_volumes(plan, tolerance.failures):
        return "the volumes can go offline, which stops their VMs"
    if tolerance.fits is None:
        return None
    if tolerance.fits:
        return "all VMs fit"
    verb = "is available" if tolerance.placement.proven else "was found"
    vm_count = pluralize(len(tolerance.placement.not_placed), "VM")
    return f"no node {verb} for {vm_count}: {unplaced_vms(tolerance.placement)}"


def _limiting(plan: Plan, tolerance: Tolerance) -> str:
    if loses_pool_volumes(plan, tolerance.failures):
        return "storage pool"
    return LIMITS.get(tolerance.limiting or "", "none")


def restarts(plan: Plan) -> Table:
    """Return a table that shows, for each failed node, where its VMs restart."""
    columns: tuple[Column[Restart], ...] = (
        Column("Failed node", 16, lambda restart: restart.down),
        Column("Where VMs restart", 62, lambda restart: restart.destinations),
        Column("VMs that do not fit", 22, lambda restart: restart.offline_vms),
    )
    note = "This table shows one possible result. The cluster applies its own placement rules."
    return table("VM placement after failover", _restarts(plan), columns, note=note)


def _restarts(plan: Plan) -> Iterator[Restart]:
    before = place_all(plan).hosts
    for node in plan.nodes:
        placement = place_after_failure(plan, plan.node_by_name.keys() - {node.name.casefold()})
        vms_by_new_host: dict[str, list[str]] = {}
        for name, host in placement.hosts.items():
            if before.get(name) == node.name and host != node.name:
                vms_by_new_host.setdefault(host, []).append(name)
        destinations = [
            f"{host}: {_short_list(vms_by_new_host[host])}"
            for host in natural_sorted(vms_by_new_host)
        ]
        offline_vms = ", ".join(
            filter(None, [unplaced_vms(placement), _format_non_ha_vms(placement.gone)])
        )
        yield Restart(
            node.name, "; ".join(destinations) or "no VMs affected", offline_vms or "none"
        )


def _format_non_ha_vms(names: tuple[str, ...]) -> str:
    return f"{_short_list(list(names))} (not highly available)" if names else ""


def _short_list(names: list[str]) -> str:
    ranges = name_ranges(natural_sorted(names))
    omitted_count = len(ranges) - NAMES_SHOWN
    text = ", ".join(ranges[:NAMES_SHOWN])
    return f"{text} and {omitted_count} more" if omitted_count > 0 else text


def failure_matrix_blocks(plan: Plan) -> tuple[Block, ...]:
    """Return the failure matrix: impact levels, then single and double component failures."""
    matrix = failure_matrix(plan)
    if not matrix.rows:
        return (Text(NO_NODES),)
    premises = (*matrix.prerequisites, *matrix.assumed)
    blocks: tuple[Block, ...] = (
        Text(f"{LEAD} {faults_caveat(plan)}".strip()),
        _impact_levels_table(matrix.legend),
        _failure_table("Single failures", matrix.singles),
        *_worst_failure_figure(plan, matrix.singles),
        _failure_table("Double failures with increased impact", matrix.pairs),
    )
    if premises:
        blocks += (Bullets("These results are based on the following:", premises),)
    return blocks


def _worst_failure_figure(plan: Plan, rows: Iterable[FailureRow]) -> Iterator[Figure]:
    """Yield a diagram of the cluster after the worst single-component failure.

    Failures whose impact depends on a missing value are ignored.
    """
    certain_losses = [row.loss for row in rows if not row.loss.rests_on]
    failure = max(certain_losses, key=lambda loss: RANKS[loss.effect], default=None)
    if failure is None:
        return
    caption = f"Cluster state after the failure of {components_text(failure.parts)}"
    if drawing := cluster_figure(plan, DrawingOptions(failure=failure), caption):
        yield drawing


def _impact_levels_table(levels: Iterable[Effect]) -> Table:
    columns: tuple[Column[Effect], ...] = (
        Column("Impact", 20, lambda effect: effect.title),
        Column("Description", 80, lambda effect: effect.meaning),
    )
    return table("Impact levels", levels, columns)


def _failure_table(caption: str, rows: Iterable[FailureRow]) -> Table:
    columns: tuple[Column[FailureRow], ...] = (
        Column("Failure", 32, lambda row: row.title),
        Column("Impact", 16, lambda row: row.loss.title),
        Column("Reason", 52, lambda row: row.why),
    )
    return table(caption, rows, columns, empty=NO_PAIR)
