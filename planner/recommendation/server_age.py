"""Recognizes servers of the generations that were introduced before 2017."""

import re
from collections.abc import Sequence

from planner.analysis.failures.phrases import names_text
from planner.analysis.placement.processors import max_cores_per_socket
from planner.core.plan import Plan
from planner.schema import Node

MAX_OLD_CORES = 22  # the largest Xeon E5. Every later generation has offered more.
OLD_MODELS = re.compile(
    r"\b(?:dell|poweredge) [rtm][2-9][123]0(?!\d)|\b[dmb]l\d{3}\w? g(?:en)? ?[5-9]\b", re.IGNORECASE
)


def old_servers(plan: Plan) -> list[str]:
    """Return the names of the nodes that are known to be old."""
    return [node.name for node in plan.nodes if _is_old(node)]


def _is_old(node: Node) -> bool:
    if max_cores := max_cores_per_socket(node.processor):
        return max_cores <= MAX_OLD_CORES
    return bool(OLD_MODELS.search(f"{node.vendor or ''} {node.model or ''}"))


def age_text(names: Sequence[str]) -> str:
    verb = "belongs" if len(names) == 1 else "belong"
    return f"{names_text(names)} {verb} to a server generation from 2016 or earlier."
