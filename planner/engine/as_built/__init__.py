"""Compares a running cluster with its plan, and updates the plan from the cluster."""

from planner.engine.as_built.comparison import (
    OtherClusterError,
    compare_with_cluster,
    summary,
    take_over,
)
from planner.engine.as_built.copied_values import differs
from planner.engine.as_built.history import with_history
from planner.engine.as_built.results import NOT_VISIBLE, AsBuilt, ChangedValue, Deviation, Note

__all__ = [
    "NOT_VISIBLE",
    "AsBuilt",
    "ChangedValue",
    "Deviation",
    "Note",
    "OtherClusterError",
    "compare_with_cluster",
    "differs",
    "summary",
    "take_over",
    "with_history",
]
