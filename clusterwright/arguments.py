"""Checks the types of the API's arguments, so that a mistake is reported with its remedy."""

from collections.abc import Mapping
from math import isfinite

from planner.engine.core.editing.renaming import respell_references
from planner.engine.core.faults import ArgumentError
from planner.engine.core.plan import Plan


def require_plan(value: object, argument: str = "plan") -> Plan:
    """Return the plan ``value``, or raise ``ArgumentError`` if it is not a plan.

    The caller may have edited the plan, so its references are respelled like those of a file.
    """
    if not isinstance(value, Plan):
        raise wrong_type(argument, value, "a plan from read() or quick_start()")
    return respell_references(value)


def require_number(argument: str, value: object, *, whole: bool = False) -> None:
    """Raise ``ArgumentError`` unless ``value`` is a finite number, or an integer with ``whole``."""
    if isinstance(value, int):
        return
    if whole:
        raise wrong_type(argument, value, "a whole number, such as 1")
    if not isinstance(value, float) or not isfinite(value):
        raise wrong_type(argument, value, "a number")


def require_mapping(argument: str, value: object) -> None:
    """Raise ``ArgumentError`` unless ``value`` is a dictionary whose keys are strings."""
    if not isinstance(value, Mapping) or not all(isinstance(key, str) for key in value):
        raise wrong_type(argument, value, "a dictionary with strings as keys")


def wrong_type(argument: str, value: object, expected: str) -> ArgumentError:
    """Return the error for an argument that is not what ``expected`` describes."""
    return ArgumentError(argument, f"must be {expected}, but is of type {type(value).__name__}")
