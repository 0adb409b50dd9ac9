"""Builds the failure matrix of all single failures and the pairs that are worse than either.

Identical components share a row, and so do failures of the same type that have similar effects.
"""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from planner.engine.analysis.failures.assessment import Assessment
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.current_faults import ports_down_on
from planner.engine.analysis.failures.effects import (
    DEGRADED,
    EFFECTS,
    LABELS,
    RANKS,
    UNNOTICED,
    Effect,
    Symptom,
)
from planner.engine.analysis.failures.matrix_cases import FailureCase, Simulator
from planner.engine.analysis.failures.prerequisites import failure_prerequisites
from planner.engine.analysis.failures.row_titles import SPELLED, OnNode, on_one_node, row_titles
from planner.engine.analysis.failures.simulation import FailureResult, result_of
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan


@dataclass(frozen=True, slots=True)
class FailureRow:
    """One row of the failure matrix, with a failure and its effect.

    If the row covers several identical components, ``parts`` is an example. ``names_example`` is
    true if the explanation names one of them.
    """

    parts: tuple[Component, ...]
    titles: tuple[str, ...]
    loss: FailureResult
    is_example: bool
    names_example: bool
    on_node: OnNode | None  # set if all of the components are parts of the same node

    @property
    def title(self) -> str:
        summary = ["a similar pair"] if len(self.titles) > SPELLED else []
        title = ", or ".join((*self.titles[:SPELLED], *summary))
        return title[0].upper() + title[1:]

    @property
    def why(self) -> str:
        return f"For example: {self.loss.why}" if self.names_example else self.loss.why


@dataclass(frozen=True, slots=True)
class FailureMatrix:
    """The rows for all single failures and for double failures, with the worst pairs first.

    The results hold only if the ``prerequisites`` are met, each of which is a sentence.
    """

    singles: tuple[FailureRow, ...]
    pairs: tuple[FailureRow, ...]
    prerequisites: tuple[str, ...] = ()

    @property
    def rows(self) -> tuple[FailureRow, ...]:
        return (*self.singles, *self.pairs)

    @property
    def legend(self) -> tuple[Effect, ...]:
        """Return the four impact levels, and any other label that a row has."""
        used_labels = {*EFFECTS, *(row.loss.label for row in self.rows)}
        return tuple(effect for label, effect in LABELS.items() if label in used_labels)

    @property
    def assumed(self) -> tuple[str, ...]:
        """Return the assumptions about missing values behind the rows that have a result."""
        decided = (row.loss for row in self.rows if not row.loss.is_undecided)
        return tuple(
            dict.fromkeys(assumption for failure in decided for assumption in failure.assumed)
        )

    def as_json(self) -> dict[str, Any]:
        """Return the matrix as JSON-compatible values.

        ``lost`` lists each row's failed components, using one example for identical ones.
        """
        return {
            "effects": {word: effect.meaning for word, effect in EFFECTS.items()},
            "single": [_row_json(row) for row in self.singles],
            "pairs": [_row_json(row) for row in self.pairs],
            "prerequisites": list(self.prerequisites),
        }


def _row_json(row: FailureRow) -> dict[str, Any]:
    return {"what": row.title, "is_example": row.is_example, **row.loss.as_json()}


@once_per_plan
def failure_matrix(plan: Plan) -> FailureMatrix:
    """Simulate all single and double failures. The matrix is empty if the plan has no nodes."""
    if not plan.nodes:
        return FailureMatrix((), ())
    simulator, singles = _simulate_singles(plan)
    pair_rows = _rows(plan, simulator.double_failures(singles))
    return FailureMatrix(
        singles=single_rows(plan),
        pairs=tuple(sorted(pair_rows, key=lambda row: -RANKS[row.loss.effect])),
        prerequisites=tuple(
            f"{prerequisite.text}." for prerequisite in failure_prerequisites(plan)
        ),
    )


@once_per_plan
def single_rows(plan: Plan) -> tuple[FailureRow, ...]:
    """Return the matrix's ``singles``, without taking the time to simulate its pairs."""
    return tuple(_rows(plan, _simulate_singles(plan)[1])) if plan.nodes else ()


@once_per_plan
def _simulate_singles(plan: Plan) -> tuple[Simulator, Sequence[FailureCase]]:
    simulator = Simulator(plan)
    return simulator, simulator.single_failures()


def _rows(plan: Plan, cases: Iterable[FailureCase]) -> Iterator[FailureRow]:
    """Yield a failure matrix row for each group of failures that differ only in component names."""
    cases_by_row: dict[Hashable, list[FailureCase]] = {}
    for case in cases:
        kinds = tuple(_component_type(plan, group.part) for group in case.groups)
        # A title combines every port with every node, so a node with a dead port needs its own.
        dead_ports = tuple(
            ports_down_on(plan, group.nodes[0]) for group in case.groups if group.nodes
        )
        row_key = (kinds, dead_ports, case.same_node, _effect_key(case.assessment))
        cases_by_row.setdefault(row_key, []).append(case)
    for similar_cases in cases_by_row.values():
        yield _row(plan, similar_cases)


def _row(plan: Plan, cases: Sequence[FailureCase]) -> FailureRow:
    example = cases[0]
    failure = result_of(example.assessment)
    is_example = len(cases) > 1 or any(len(group.nodes) > 1 for group in example.groups)
    failed_groups = [case.groups for case in cases]
    return FailureRow(
        parts=failure.parts,
        titles=tuple(row_titles(plan, failed_groups, example.same_node)),
        loss=failure,
        is_example=is_example,
        names_example=is_example and any(reason.is_specific for reason in failure.reasons),
        on_node=on_one_node(plan, failed_groups),
    )


def _component_type(plan: Plan, part: Component) -> tuple[str, str | None]:
    """Return the key that groups components into matrix rows: component type and switch type.

    The switch type, such as Ethernet or Fibre Channel, is None for other components.
    """
    if part.kind != "switch":
        return part.kind, None
    return part.kind, plan.switch_by_name[part.last.casefold()].kind


def _effect_key(assessment: Assessment) -> Hashable:
    """Return a key that is equal for failures whose effects are similar enough to share a row."""
    impact = assessment.impact
    outcomes = impact.vms
    symptoms = (
        bool(outcomes.restarted),
        bool(outcomes.moved),
        bool(outcomes.not_placed),
        bool(outcomes.gone),
        bool(outcomes.cut_off),
        bool(impact.redirected_csvs),
        bool(impact.unmanaged),
        bool(impact.rerouted),
    )
    if assessment.open_values:
        # Such a row explains which values are missing, so it can cover more varied failures.
        # The build plan spells out what a degraded state means, so a row must have only one kind.
        degradation: Hashable = None
        if assessment.effect == DEGRADED:
            degradation = Symptom.VOLUMES_OFFLINE if impact.volumes else symptoms
        return assessment.effect, assessment.best_effect, assessment.open_values, degradation
    return (
        impact.effect,
        symptoms,
        assessment.best_effect,
        impact.effect == UNNOTICED and impact.stops_live_migration,
        impact.state.broken.is_open,
        impact.volumes,
        len(impact.evicted_nodes),
    )
