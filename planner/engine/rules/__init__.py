"""The design rules, with one module per topic and one function per rule.

``engine.check`` runs them against a plan.
"""

from importlib import import_module
from pkgutil import walk_packages

from planner.engine.rules.base import RULES, Level, Problem, Rule, Unknown
from planner.engine.rules.engine import check
from planner.engine.rules.pack import pack_version
from planner.engine.rules.report import Finding, Report
from planner.engine.rules.team_policy import TeamPolicy

__all__ = [
    "RULES",
    "Finding",
    "Level",
    "Problem",
    "Report",
    "Rule",
    "TeamPolicy",
    "Unknown",
    "check",
    "pack_version",
]

for _each in walk_packages(__path__, f"{__name__}."):  # importing a module registers its rules
    import_module(_each.name)
