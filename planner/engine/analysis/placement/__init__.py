"""VM placement, which decides the node that each VM runs on, before and after node failures."""

from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.model import Placement
from planner.engine.analysis.placement.placement import place_all

__all__ = ["Placement", "place_after_failure", "place_all"]
