"""Asks about the assumed growth and vCPU limit where the hardware has no room for them."""

from collections.abc import Sequence

from planner.change_plan.guesses import FACT_BY_KEY, OpenGuess
from planner.core.formatting import number, percent
from planner.core.plan import Plan
from planner.rules import Report


def with_headroom(guesses: Sequence[OpenGuess], report: Report) -> tuple[OpenGuess, ...]:
    """Return the guesses, in which those that do not fit say what the hardware has room for."""
    by_key = {guess.fact.key: guess for guess in guesses}
    for key, statement in headroom_statements(report.plan, report.eased).items():
        by_key[key] = OpenGuess(FACT_BY_KEY[key], statement)
    return tuple(by_key.values())


def headroom_statements(plan: Plan, eased_plan: Plan) -> dict[str, str]:
    """State each guess that had to be eased, by the key of its fact."""
    assumed, eased = plan.capacity, eased_plan.capacity
    statements = {}
    if eased.growth != assumed.growth:
        room = min(eased.growth)
        headroom = f"headroom for {percent(room)}" if room else "little or no headroom"
        statements["growth"] = (
            f"The VMs grow by {percent(assumed.growth_percent)} in total. The hardware has "
            f"{headroom}."
        )
    if eased.vcpus_per_core_limit != assumed.vcpus_per_core_limit:
        statements["vcpu-ratio"] = (
            f"At most {number(assumed.vcpus_per_core_limit or 0)} vCPUs share a core. After a "
            f"failure, the VMs need a limit of {number(eased.vcpus_per_core_limit or 0)}."
        )
    return statements
