"""Sensitivity analysis that repeats the server selection with one assumption changed at a time."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, pluralize
from planner.engine.importers.server_list import ServerOffer
from planner.engine.schema import CapacityPolicy
from planner.engine.sizing.counted_vms import CountedVms
from planner.engine.sizing.licenses import LicensePrices
from planner.engine.sizing.measured_use import BASES, SPARE_PERCENT, MeasuredUse, with_less_memory
from planner.engine.sizing.node_count import USUAL_RATIOS, Workload
from planner.engine.sizing.server_choice import ServerChoice, compare_servers

GROWTH_STEP = 10  # percent


@dataclass(frozen=True, slots=True)
class SizedByUse:
    """The best server choice for one way of estimating the CPU demand of the VMs.

    ``use`` is the measured usage (average, 95th percentile or peak) that the sizing is based on, or
    None if it is based on allocated vCPUs.
    """

    use: MeasuredUse | None
    vcpus_per_core: float
    choice: ServerChoice | None

    @property
    def title(self) -> str:
        return self.use.title if self.use else BASES["allocated"]


def sizes_by_use(
    plan: Plan,
    work: Workload,
    servers: Sequence[ServerOffer],
    prices: LicensePrices,
    uses: Sequence[MeasuredUse],
    usual_ratio: float,
) -> tuple[SizedByUse, ...]:
    """Return the best server choice for each way of estimating the CPU demand of the VMs.

    The first result is based on allocated vCPUs, at ``usual_ratio`` vCPUs per core. One result
    follows for each measured usage in ``uses``, such as average or peak. Return an empty tuple if
    ``uses`` is empty.
    """
    if not uses:
        return ()
    sizings = []
    for use in (None, *uses):
        ratio = use.vcpus_per_core if use else usual_ratio
        policy = replace(plan.capacity, vcpus_per_core_limit=ratio)
        choice = _best_choice(replace(plan, capacity=policy), work, servers, prices)
        sizings.append(SizedByUse(use, ratio, choice))
    return tuple(sizings)


@dataclass(frozen=True, slots=True)
class Alternative:
    """A changed sizing assumption and the best server choice that results from it.

    ``more`` is the extra cost. ``choice`` is None if no server fits anymore.
    """

    change: str
    choice: ServerChoice | None
    more: int | None


def alternatives(
    plan: Plan, counted: CountedVms, servers: Sequence[ServerOffer], prices: LicensePrices
) -> tuple[Alternative, ...]:
    """Repeat the server selection, changing one sizing assumption at a time.

    Return an ``Alternative`` for each change that leads to a different purchase, cheapest first.
    ``counted`` holds the VMs to size for, and ``prices`` the license prices.
    """
    baseline = _best_choice(plan, counted.work, servers, prices)
    results = []
    for change, policy, work in _variations(plan.capacity, counted):
        choice = _best_choice(replace(plan, capacity=policy), work, servers, prices)
        if _purchase(choice) != _purchase(baseline):
            extra_cost = choice.total - baseline.total if choice and baseline else None
            results.append(Alternative(change, choice, extra_cost))
    return tuple(
        sorted(results, key=lambda alternative: (alternative.more is None, alternative.more or 0))
    )


def _variations(
    policy: CapacityPolicy, counted: CountedVms
) -> Iterator[tuple[str, CapacityPolicy, Workload]]:
    """Yield the label, the policy and the workload for each changed assumption."""
    work = counted.work
    growth = policy.growth_percent
    failures = policy.node_failures_to_tolerate
    ratio = USUAL_RATIOS["test"]
    if policy.vcpus_per_core_limit and policy.vcpus_per_core_limit < ratio:
        yield f"Allow {ratio} vCPUs per core", replace(policy, vcpus_per_core_limit=ratio), work
    for other_growth in (growth - GROWTH_STEP, growth + GROWTH_STEP):
        if other_growth >= 0:
            changed = replace(
                policy,
                growth_percent=other_growth,
                vcpu_growth_percent=None,
                memory_growth_percent=None,
                disk_growth_percent=None,
            )
            yield f"Plan for {format_rounded(other_growth)}% growth", changed, work
    more_failures = replace(policy, node_failures_to_tolerate=failures + 1)
    yield f"Tolerate {pluralize(failures + 1, 'node failure')} at a time", more_failures, work
    reduced_vms, reduced_count = with_less_memory(counted.vms)
    if reduced_count:
        label = f"Reduce the memory of {pluralize(reduced_count, 'VM')} to the measured peak"
        yield f"{label} plus {SPARE_PERCENT}%", policy, Workload.of_vms(reduced_vms)
    if counted.off.vms:
        vms = pluralize(counted.off.vms, "VM")
        yield f"Include {vms} currently powered off", policy, counted.with_off


def _best_choice(
    plan: Plan, work: Workload, servers: Sequence[ServerOffer], prices: LicensePrices
) -> ServerChoice | None:
    return next(iter(compare_servers(plan, work, servers, prices, shown=1).choices), None)


def _purchase(choice: ServerChoice | None) -> tuple[str, int] | None:
    return (choice.server.name, choice.nodes) if choice else None
