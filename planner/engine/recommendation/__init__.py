"""Recommends changes to a plan. Each is tried first, and kept only if the rules confirm it."""

from planner.engine.offers.purchases import Purchase
from planner.engine.recommendation.change import RecommendedChange
from planner.engine.recommendation.result import Recommendation
from planner.engine.recommendation.search import recommend

__all__ = ["Purchase", "Recommendation", "RecommendedChange", "recommend"]
