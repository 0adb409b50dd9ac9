"""Simulates the failure of each component of a plan, without the failure matrix's shortcuts."""

from planner.engine.analysis.failures import components_of, simulate_failure
from planner.engine.analysis.failures.vm_outcomes import SharedResults


def single_failures(plan, *kinds):
    """Return the result for each component of these kinds, or for all components."""
    shared = SharedResults(plan)
    return {
        component: simulate_failure(plan, [component], cache=shared)
        for component in components_of(plan)
        if component.kind in kinds or not kinds
    }


def unavailable_vms(failure):
    """Return the VMs that do not run after a failure, or that users cannot reach."""
    return {*failure.vms_not_placed, *failure.gone, *failure.cut_off}
