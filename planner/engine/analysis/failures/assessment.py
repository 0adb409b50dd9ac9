"""Simulates a failure in its worst and best case, to find out whether its result is certain.

The two cases differ in what they assume about three kinds of values that a plan may leave open:

- VM and node sizes. Each ``Impact`` covers both cases, as its ``effect`` and ``best_effect``.
- Device values, such as a rack. At worst the device fails too, and at best it keeps working.
- Settings, such as MPIO. The best case is simulated on a copy of the plan that has them filled in.
"""

from collections.abc import Hashable, Sequence
from dataclasses import dataclass

from planner.engine.analysis.failures.cluster_state import cluster_states
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.current_faults import already_down
from planner.engine.analysis.failures.effects import (
    DEGRADED,
    OUTAGE,
    RANKS,
    UNNOTICED,
    worst_effect,
)
from planner.engine.analysis.failures.failed_components import FailedComponents, failed_components
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.open_values import (
    OpenValue,
    open_device_values,
    open_settings,
)
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.failures.volume_state import volume_state
from planner.engine.core.plan import Plan


@dataclass(frozen=True, slots=True)
class Assessment:
    """The impact of a failure in the worst case, and the range of its effect.

    ``best_effect`` is milder than ``effect`` if the result depends on values that are not set.
    These are the ``open_values``, or the sizes that are needed to place the VMs.
    """

    impact: Impact
    effect: str
    best_effect: str
    open_values: tuple[OpenValue, ...] = ()

    @property
    def is_undecided(self) -> bool:
        return self.best_effect != self.effect


def impact_of(
    plan: Plan,
    parts: Sequence[Component],
    broken: FailedComponents,
    cache: SharedResults,
    previous: Impact | None = None,
) -> Impact:
    """Return the worst-case impact of the failure of the components in ``parts``.

    ``broken`` holds the devices, ports and links that are down as a result. ``previous`` is the
    impact of earlier failures, if there were any.
    """
    impacts = possible_impacts(plan, parts, broken, cache, previous)
    if len(impacts) == 1:  # Reading ``effect`` places the VMs, which the caller may not need.
        return impacts[0]
    return max(impacts, key=lambda impact: RANKS[impact.effect])


def possible_impacts(
    plan: Plan,
    parts: Sequence[Component],
    broken: FailedComponents,
    cache: SharedResults,
    previous: Impact | None = None,
) -> list[Impact]:
    """Return an impact for each partition that may survive, without placing any VMs yet."""
    before = previous.vms.placement if previous else None
    return [
        Impact(plan, tuple(parts), state, volume_state(plan, state), cache, before)
        for state in cluster_states(
            plan, broken, cache.reachability_cache, previous.state if previous else None
        )
    ]


def impact_of_each_step(
    plan: Plan,
    parts: Sequence[Component],
    *,
    in_order: bool,
    cache: SharedResults,
    at_best: bool = False,
) -> list[Impact]:
    """Return a list with the ``Impact`` after each component in ``parts`` fails in turn.

    Without ``in_order``, the components fail at once and the list has one item. ``at_best`` is
    passed on to ``failed_components``.
    """
    steps = [parts]
    if in_order and parts:
        steps = [parts[: index + 1] for index in range(len(parts))]
    impacts: list[Impact] = []
    for step in steps:
        broken = failed_components(plan, (*already_down(plan), *step), at_best=at_best)
        impacts.append(impact_of(plan, step, broken, cache, impacts[-1] if impacts else None))
    return impacts


def assess(steps: Sequence[Impact]) -> Assessment:
    """Find out how much milder a failure could be if the plan's open values turn out favorably.

    ``steps`` holds the worst-case impact after each of several successive failures, or just one
    impact if the components fail at once.
    """
    impact = steps[-1]
    effect = worst_effect(*(step.effect for step in steps))
    effect_if_vms_fit = _best_effect(steps)
    device_values = tuple(open_device_values(impact.plan, impact.state.broken))
    could_be_milder = (
        RANKS[effect] >= RANKS[DEGRADED] or device_values or impact.volume_state.reopened
    )
    settings = open_settings(impact.plan) if could_be_milder else ()
    if not device_values and not settings:
        return Assessment(impact, effect, effect_if_vms_fit)

    best_effect = _best_effect(_simulate_favorably(steps, (*device_values, *settings)))
    is_certain = RANKS[best_effect] >= RANKS[effect]
    if is_certain:
        return Assessment(_without_needless_guesses(steps, device_values), effect, effect)
    depends_only_on_sizes = best_effect == effect_if_vms_fit
    if depends_only_on_sizes:
        return Assessment(impact, effect, best_effect)
    deciding_values = _deciding_values(steps, device_values, settings, best_effect)
    return Assessment(impact, effect, best_effect, deciding_values)


def _best_effect(steps: Sequence[Impact]) -> str:
    return worst_effect(*(impact.best_effect for impact in steps))


def _deciding_values(
    steps: Sequence[Impact],
    device_values: Sequence[OpenValue],
    settings: Sequence[OpenValue],
    best_effect: str,
) -> tuple[OpenValue, ...]:
    """Return the open values without which the best case is missed, or all if none stands out.

    Each setting is left out in turn. The values of devices can only be left out together.
    """

    def reaches_best_case(values: Sequence[OpenValue]) -> bool:
        return _best_effect(_simulate_favorably(steps, values)) == best_effect

    all_values = (*device_values, *settings)
    deciding_values: list[OpenValue] = []
    if device_values and not reaches_best_case(settings):
        deciding_values += device_values
    for setting in settings:
        if not reaches_best_case([value for value in all_values if value is not setting]):
            deciding_values.append(setting)
    return tuple(deciding_values) or all_values


def _simulate_favorably(steps: Sequence[Impact], values: Sequence[OpenValue]) -> Sequence[Impact]:
    """Repeat the simulation that led to ``steps``, with the best case for each of ``values``."""
    if not values:
        return steps
    cache = steps[-1].cache.variant(tuple(value.fill for value in values if value.fill))
    return impact_of_each_step(
        cache.plan,
        steps[-1].parts,
        in_order=len(steps) > 1,
        cache=cache,
        at_best=any(value.is_device_value for value in values),
    )


def _without_needless_guesses(steps: Sequence[Impact], devices: Sequence[OpenValue]) -> Impact:
    """Return the impact without the devices that only might fail, if they make no difference."""
    worst = steps[-1]
    best = _simulate_favorably(steps, devices)[-1]
    if best.effect != worst.effect:
        return worst
    is_same = best.effect in (UNNOTICED, OUTAGE) or _vm_results(best) == _vm_results(worst)
    return best if is_same else worst


def _vm_results(impact: Impact) -> Hashable:
    outcomes = impact.vms
    vms = (
        outcomes.not_placed,
        outcomes.restarted,
        outcomes.moved,
        outcomes.cut_off,
        outcomes.redirected,
    )
    return impact.state.running, impact.volumes, *vms
