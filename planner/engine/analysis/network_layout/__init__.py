"""Lays out the networks, teams and virtual switches, for the designer and the automatic fixes."""

from planner.engine.analysis.network_layout.network_sets import Variant
from planner.engine.analysis.network_layout.suggestion import suggest_layout

__all__ = ["Variant", "suggest_layout"]
