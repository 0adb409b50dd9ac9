"""Compares two versions of a plan to find changed values and new and resolved findings.

Like ``planner.engine.core``, this package is pure Python.
"""

from planner.engine.comparison.change_lines import ChangeLine, change_lines, lines_by_section
from planner.engine.comparison.changes import Change, changes, new_names
from planner.engine.comparison.findings import FindingLine, FindingsComparison, compare_findings
from planner.engine.comparison.plan_comparison import PlanComparison, compare_plans
from planner.engine.comparison.summary import changes_summary

__all__ = [
    "Change",
    "ChangeLine",
    "FindingLine",
    "FindingsComparison",
    "PlanComparison",
    "change_lines",
    "changes",
    "changes_summary",
    "compare_findings",
    "compare_plans",
    "lines_by_section",
    "new_names",
]
