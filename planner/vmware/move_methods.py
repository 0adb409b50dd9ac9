"""Forwards to ``vm_moves.methods``."""

from planner.vm_moves.methods import METHODS

__all__ = ["METHODS"]
