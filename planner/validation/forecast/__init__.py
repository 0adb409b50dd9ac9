"""Forecast the result of each test in Microsoft's cluster validation (Test-Cluster)."""

from planner.validation.forecast.catalogue import CATEGORIES, TESTS, find_test
from planner.validation.forecast.engine import forecast
from planner.validation.forecast.results import (
    Forecast,
    ForecastCategory,
    ForecastLine,
    group_by_category,
)
from planner.validation.forecast.tests import OUTCOME_WORDS, ClusterTest, ExpectedOutcome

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
