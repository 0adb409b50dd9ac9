"""Automatic fixes: named pure functions that change a plan to resolve a finding.

Each fix is offered as a button on the findings that it applies to.
"""

from importlib import import_module
from pkgutil import iter_modules

from planner.engine.rules.fixes.applying import (
    ChosenFix,
    FixedPlan,
    apply_fixes,
    fixes_for,
    fixes_of,
)
from planner.engine.rules.fixes.base import FIXES, Fix

__all__ = ["FIXES", "ChosenFix", "Fix", "FixedPlan", "apply_fixes", "fixes_for", "fixes_of"]

for _each in iter_modules(__path__, f"{__name__}."):  # a module's fixes register themselves
    import_module(_each.name)
