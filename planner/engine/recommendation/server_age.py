"""Recognizes servers of the generations that were introduced before 2017."""

from collections.abc import Sequence

from planner.engine.analysis.failures.phrases import names_text
from planner.engine.core.hardware.known_hardware.nodes import is_old
from planner.engine.core.plan import Plan, at_least


def old_servers(plan: Plan) -> list[str]:
    """Return the names of the nodes that are known to be old."""
    return [node.name for node in plan.nodes if is_old(node)]


def is_past_upgrading(plan: Plan) -> bool:
    """Return whether a running cluster should leave its Windows version on new servers."""
    return bool(old_servers(plan)) or not at_least(plan.oldest_version, "2016")


def age_text(names: Sequence[str]) -> str:
    verb = "belongs" if len(names) == 1 else "belong"
    return f"{names_text(names)} {verb} to a server generation from 2016 or earlier."
