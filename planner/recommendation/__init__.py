"""Recommends changes to a plan. Each is tried first, and kept only if the rules confirm it."""

from planner.engine.offers.purchases import Purchase
from planner.recommendation.change import RecommendedChange
from planner.recommendation.result import Recommendation
from planner.recommendation.search import recommend

__all__ = ["Purchase", "Recommendation", "RecommendedChange", "recommend"]
