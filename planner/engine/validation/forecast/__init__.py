"""Forecast the result of each test in Microsoft's cluster validation (Test-Cluster)."""

from planner.engine.validation.forecast.catalog import CATEGORIES, TESTS, find_test
from planner.engine.validation.forecast.engine import forecast
from planner.engine.validation.forecast.results import (
    Forecast,
    ForecastCategory,
    ForecastLine,
    group_by_category,
)
from planner.engine.validation.forecast.tests import OUTCOME_WORDS, ClusterTest, ExpectedOutcome

__all__ = [
    "CATEGORIES",
    "OUTCOME_WORDS",
    "TESTS",
    "ClusterTest",
    "ExpectedOutcome",
    "Forecast",
    "ForecastCategory",
    "ForecastLine",
    "find_test",
    "forecast",
    "group_by_category",
]
