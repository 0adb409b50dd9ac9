"""Chooses the certification mark for servers, adapters and arrays."""

from collections.abc import Iterable

from planner.engine.core.plan import Plan
from planner.engine.diagrams.cluster.model import Mark
from planner.engine.schema import Certification

BEST_FIRST: tuple[Mark, ...] = ("certified", "unknown", "not-certified")


def worst_mark(plan: Plan, parts: Iterable[tuple[Certification | None, str]]) -> Mark | None:
    """Return the worst mark among (certification, Windows Server version in use) pairs."""
    marks = (
        _mark(plan, certification or Certification(), version) for certification, version in parts
    )
    return max(marks, key=BEST_FIRST.index, default=None)


def _mark(plan: Plan, certification: Certification, version: str) -> Mark:
    """Return a part's mark. A catalog entry counts only for the version that it names."""
    listed_version = certification.windows_server
    is_upgrade_version = plan.is_upgrading and listed_version in plan.node_versions
    applies = listed_version == version or is_upgrade_version
    if certification.status == "not_certified":
        return "not-certified" if applies or listed_version is None else "unknown"
    return "certified" if certification.status == "certified" and applies else "unknown"
