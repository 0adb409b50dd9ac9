"""Words the assumed growth and vCPU limit where the hardware has no room for them."""

from collections.abc import Iterator, Sequence

from planner.engine.change_plan.guesses.model import OpenGuess
from planner.engine.change_plan.guesses.statements import growth_licenses
from planner.engine.change_plan.guesses.table import FACT_BY_KEY
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import number, percent


def with_headroom(
    guesses: Sequence[OpenGuess], plan: Plan, eased_plan: Plan
) -> tuple[OpenGuess, ...]:
    """Return the guesses, in which those that do not fit say what the hardware has room for."""
    by_key = {guess.fact.key: guess for guess in unfitting_guesses(plan, eased_plan)}
    return tuple(by_key.get(guess.fact.key, guess) for guess in guesses)


def unfitting_guesses(plan: Plan, eased_plan: Plan) -> Iterator[OpenGuess]:
    for key, statement in headroom_statements(plan, eased_plan).items():
        licenses = growth_licenses(plan) if key == "growth" else ""
        yield OpenGuess(FACT_BY_KEY[key], statement + licenses)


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
