"""Finds out who saved the values that an edit conflicts with."""

from collections.abc import Callable, Collection, Iterable
from itertools import pairwise

from planner.engine.core import sections
from planner.engine.core.plan import Plan
from planner.models import Plan as PlanRow, Revision, User
from planner.services.plans.stored_plan import load_revision

MAX_REVISIONS = 20  # The edit is compared with each one.


def conflict_sources(
    row: PlanRow,
    since: int,
    conflicts: Iterable[str],
    conflicts_with: Callable[[Plan], Collection[str]],
) -> list[Revision]:
    """Return the revisions after ``since`` that caused ``conflicts``, the oldest first.

    ``conflicts_with`` describes the edit's conflicts with another revision, including their values.
    The result is empty if a cause is too far back to look for.
    """
    unexplained = set(conflicts)
    sources: list[Revision] = []
    newest_first = row.revisions.filter(number__range=(since, row.version)).select_related("author")
    for revision, before in pairwise(newest_first[: MAX_REVISIONS + 1]):
        earlier = () if before.number == since else conflicts_with(load_revision(row, before))
        if unexplained.difference(earlier):
            sources.insert(0, revision)
        unexplained.intersection_update(earlier)
        if not unexplained:
            return sources
    return []


def saves_of_section(row: PlanRow, section: str, since: int) -> list[Revision]:
    """Return the revisions after ``since`` that changed a section of the plan."""
    newest_first = row.revisions.filter(number__gte=since).select_related("author")
    return [
        revision
        for revision, before in pairwise(newest_first)
        if section in sections.changed_sections(before.digests, revision.digests)
    ]


def only_author(revisions: Iterable[Revision]) -> User | None:
    """Return the author of all these revisions, or None if there is no single one."""
    authors = {revision.author for revision in revisions}
    return authors.pop() if len(authors) == 1 else None
