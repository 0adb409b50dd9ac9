"""Chooses and simulates the single and double failures that the failure matrix shows.

There are too many pairs to simulate them all. Two failures can only be worse together if they
remove all paths to the same target between them, so all other pairs are skipped.
"""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import combinations
from typing import NamedTuple

from planner.engine.analysis.failures.assessment import Assessment, assess, impact_of
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.current_faults import already_down
from planner.engine.analysis.failures.effects import OUTAGE, UNNOTICED, worst_effect
from planner.engine.analysis.failures.failed_components import FailedComponents, failed_components
from planner.engine.analysis.failures.identical_components import ComponentGroup, group_components
from planner.engine.analysis.failures.impact import Impact
from planner.engine.analysis.failures.row_titles import PLACES
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.failures.vm_requirements import intact_cluster
from planner.engine.core.plan import Plan

LostShares = dict[Hashable, float]  # the share of the paths to each target that a failure removes
ALL_PATHS = 1 - 1e-9  # allows for rounding errors
# Targets that all nodes have in common. Any two failures that affect the same one are simulated.
NODE_TO_NODE = "node to node"
WHOLE_CLUSTER = "whole cluster"


@dataclass(frozen=True, slots=True)
class FailureCase:
    """A simulated failure of one or two components, each an example from one of the ``groups``.

    ``same_node`` says whether two failed components are on the same node.
    """

    groups: tuple[ComponentGroup, ...]
    assessment: Assessment
    same_node: bool = False

    @property
    def impact(self) -> Impact:
        return self.assessment.impact


class _ComponentPair(NamedTuple):
    first: Component
    second: Component
    same_node: bool = False


class Simulator:
    """Simulates failures and caches the result for each set of failed devices."""

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self._shared_results = SharedResults(plan)
        self._impacts: dict[FailedComponents, Impact] = {}

    def single_failures(self) -> list[FailureCase]:
        return [
            FailureCase((group,), assess([self._simulate(group.part)]))
            for group in group_components(self._plan)
            if group.part not in already_down(self._plan)
        ]

    def double_failures(self, singles: Sequence[FailureCase]) -> list[FailureCase]:
        """Return the pairs of ``singles`` that are worse than either, without redundant ones."""
        cases = list(self._worse_pairs(singles))
        return [case for case in cases if not _is_redundant(case, cases)]

    def _worse_pairs(self, singles: Sequence[FailureCase]) -> Iterator[FailureCase]:
        """Yield the combinations of two ``singles`` that are worse than either failure alone.

        Of several combinations that leave the cluster in the same state, only the first is yielded.
        The loss of two switches is kept regardless, because readers look for it.
        """
        seen_outcomes: set[Hashable] = set()
        for first, second in _candidate_pairs(singles):
            single_effect = worst_effect(first.impact.effect, second.impact.effect)
            for pair in _component_pairs(first, second):
                impact = self._simulate(pair.first, pair.second)
                if not impact.is_worse_than(single_effect):
                    continue
                are_switches = pair.first.kind == pair.second.kind == "switch"
                outcome = (_state_key(impact), are_switches)
                if outcome not in seen_outcomes:
                    seen_outcomes.add(outcome)
                    groups = first.groups + second.groups
                    yield FailureCase(groups, assess([impact]), pair.same_node)

    def _simulate(self, *parts: Component) -> Impact:
        broken = failed_components(self._plan, (*already_down(self._plan), *parts))
        if broken not in self._impacts:
            self._impacts[broken] = impact_of(self._plan, parts, broken, self._shared_results)
        impact = self._impacts[broken]
        return impact if impact.parts == parts else replace(impact, parts=parts)


def _candidate_pairs(singles: Sequence[FailureCase]) -> Iterator[tuple[FailureCase, FailureCase]]:
    """Yield the pairs of single failures that are worth simulating together.

    A failure that is paired with itself stands for the same component on two nodes. Outages, and
    failures whose effect depends on missing values, are never paired.
    """
    candidates = [
        (case, _lost_shares(case.impact))
        for case in singles
        if case.impact.effect != OUTAGE and not case.impact.state.broken.is_open
    ]
    for case, shares in candidates:
        if WHOLE_CLUSTER in shares or NODE_TO_NODE in shares:
            yield case, case
    for (case, shares), (other, other_shares) in combinations(candidates, 2):
        common_targets = shares.keys() & other_shares.keys()
        if any(shares[target] + other_shares[target] >= ALL_PATHS for target in common_targets):
            yield case, other


def _lost_shares(impact: Impact) -> LostShares:
    """Return the share of paths that each node loses to each array, virtual switch and network."""
    shares: LostShares = {}
    if _affects_whole_cluster(impact):
        shares[WHOLE_CLUSTER] = 1
    intact_views = intact_cluster(impact.plan).views
    for node, after in impact.state.views.items():
        before = intact_views[node]
        if after is before:
            continue
        for target, count in after.path_counts.items():
            if count < before.path_counts[target]:
                shares[node, target] = 1 - count / before.path_counts[target]
        if (
            after.heartbeat_segments != before.heartbeat_segments
            or after.storage_segments != before.storage_segments
        ):
            shares[NODE_TO_NODE] = 1
    return shares


def _affects_whole_cluster(impact: Impact) -> bool:
    before = intact_cluster(impact.plan)
    after = impact.state
    if after.running != before.running or impact.effect != UNNOTICED:
        return True
    if impact.without_standby or impact.uses_twin_ports:
        return True
    if after.broken.drives or after.broken.arrays:  # a copy of the data is gone
        return True
    return [side.witness for side in after.sides] != [side.witness for side in before.sides]


def _component_pairs(first: FailureCase, second: FailureCase) -> Iterator[_ComponentPair]:
    """Yield the distinct ways to pick one component from the group of each single failure."""
    group = first.groups[0]
    other = second.groups[0]
    if group is other:
        if group.twin is not None:
            yield _ComponentPair(group.part, group.twin)
    elif group.nodes and other.part.kind in PLACES:
        # A rack, feed or site takes nodes down, so the other component must be on one that remains.
        failed_nodes = second.impact.state.broken.nodes
        remaining_nodes = [node for node in group.nodes if node.casefold() not in failed_nodes]
        if remaining_nodes:
            yield _ComponentPair(group.on(remaining_nodes[0]), other.part)
    elif group.nodes and group.nodes == other.nodes:
        yield _ComponentPair(group.part, other.part, same_node=True)
        if other.twin is not None:
            yield _ComponentPair(group.part, other.twin)
    else:
        yield _ComponentPair(group.part, other.part)


def _state_key(impact: Impact) -> Hashable:
    """Return a key that is equal for failures that leave the cluster in the same state."""
    state = impact.state
    if not state.running:
        return state.broken
    return (
        impact.effect,
        state.running,
        impact.volume_state.lost,
        state.broken.arrays,
        frozenset(impact.redirected_csvs.items()),
        frozenset((node, state.views[node].uplinks) for node in state.running),
        impact.unmanaged,
        bool(impact.rerouted),
        frozenset(node for node in impact.rerouted if not state.views[node].storage_segments),
        frozenset(drive for _, drive in state.broken.drives),
    )


def _is_redundant(case: FailureCase, cases: Sequence[FailureCase]) -> bool:
    """Return whether another double failure is as severe with only a subset of these devices down.

    Failed ports never make the loss of whole devices redundant, and the failure of two nodes is
    always shown if at least one node remains.
    """
    are_nodes = all(group.part.kind == "node" for group in case.groups)
    if are_nodes and len(case.impact.plan.nodes) > 2:
        return False
    broken = case.impact.state.broken
    severity = _severity(case)
    for other in cases:
        other_broken = other.impact.state.broken
        if _severity(other) != severity:
            continue
        if other_broken == broken:  # A fabric with one switch is just another name for it.
            if _has_fabric(case) and not _has_fabric(other):
                return True
            continue
        if other_broken.sockets and not broken.sockets:
            continue
        if other_broken.is_within(broken):
            return True
    return False


def _has_fabric(case: FailureCase) -> bool:
    return any(group.part.kind == "fabric" for group in case.groups)


def _severity(case: FailureCase) -> tuple[str, bool]:
    keeps_quorum = bool(case.impact.state.running)
    return case.impact.effect, keeps_quorum
