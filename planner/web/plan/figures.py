"""The key figures below the drawing on a plan's overview: nodes, VMs, memory and findings."""

from dataclasses import dataclass

from planner.analysis.placement.site_loss import site_losses
from planner.analysis.placement.tolerance import Tolerance, placement_tolerance
from planner.core.caching import once_per_plan
from planner.core.formatting import pluralize, utilization
from planner.core.plan import Plan
from planner.core.rooms import site_noun
from planner.core.vms import total_load
from planner.rules import Report
from planner.rules.report import PROBLEM_LEVELS

NOT_KNOWN = "\N{EN DASH}"


@dataclass(frozen=True, slots=True)
class Figure:
    """A value, the label that follows it, and the route of the page that explains it."""

    value: str
    label: str
    route: str


def key_figures(report: Report) -> tuple[Figure, ...]:
    """Return the figures of the checked plan, for the node failures that it must tolerate."""
    plan = report.eased
    worst = _worst_case(plan)
    vms = total_load(plan).vms
    return (
        _nodes(plan, worst),
        Figure(f"{vms:,}", "VM" if vms == 1 else "VMs", "plan-requirements"),
        _memory(worst),
        _findings(report),
    )


@once_per_plan
def _worst_case(plan: Plan) -> Tolerance:
    return placement_tolerance(plan)


def _nodes(plan: Plan, worst: Tolerance) -> Figure:
    """Count the nodes. Redundancy is stated only if the VMs could be placed to verify it."""
    label = "node" if len(plan.nodes) == 1 else "nodes"
    if worst.fits and _is_sized_for_site_loss(plan, worst):
        label += f", sized for the loss of a {site_noun(plan)}"
    elif worst.failures and worst.vms:
        label += (
            f", sized for N+{worst.failures}" if worst.fits else f", N+{worst.failures} not met"
        )
    return Figure(str(len(plan.nodes)), label, "plan-servers")


def _is_sized_for_site_loss(plan: Plan, worst: Tolerance) -> bool:
    """Return whether all VMs fit without any one site, unless N+x is the stronger claim."""
    losses = site_losses(plan)
    return bool(losses) and all(
        loss.fits and not loss.stranded and len(loss.nodes) >= worst.failures for loss in losses
    )


def _memory(worst: Tolerance) -> Figure:
    """Give the share of the remaining nodes' usable memory that the VMs need."""
    label = "memory used"
    if worst.failures:
        label += f" with {pluralize(worst.failures, 'node')} down"
    if not (worst.vms_gib and worst.needed_gib and worst.available_gib):
        return Figure(NOT_KNOWN, label, "plan-capacity")
    today = utilization(worst.vms_gib, worst.available_gib)
    grown = utilization(worst.needed_gib, worst.available_gib)
    if grown != today:
        label += f", {grown} after growth"
    return Figure(today, label, "plan-capacity")


def _findings(report: Report) -> Figure:
    count = sum(report.points[level] for level in PROBLEM_LEVELS)
    label = "finding" if count == 1 else "findings"
    return Figure(str(count), label, "plan-findings")
