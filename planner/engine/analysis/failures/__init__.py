"""Failure analysis, which simulates component failures and determines what keeps running."""

from planner.engine.analysis.failures.components import (
    Component,
    UnknownComponentError,
    components_of,
    parse_components,
)
from planner.engine.analysis.failures.effects import EFFECTS, LABELS
from planner.engine.analysis.failures.matrix import FailureMatrix, FailureRow, failure_matrix
from planner.engine.analysis.failures.simulation import FailureResult, simulate_failure

__all__ = [
    "EFFECTS",
    "LABELS",
    "Component",
    "FailureMatrix",
    "FailureResult",
    "FailureRow",
    "UnknownComponentError",
    "components_of",
    "failure_matrix",
    "parse_components",
    "simulate_failure",
]
