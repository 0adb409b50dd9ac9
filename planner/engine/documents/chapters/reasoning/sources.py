"""The annex table of sources for the knowledge base facts that a build plan relies on."""

from collections.abc import Iterable
from dataclasses import dataclass

from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.documents.acceptance.numbered import tested_facts
from planner.engine.documents.chapters.operations.operation import operating_facts
from planner.engine.documents.content.blocks import Column, Table, table
from planner.engine.documents.prerequisites import prerequisites
from planner.engine.rules import facts as knowledge

NO_PUBLIC_SOURCE = ("Field experience or a source without a public URL", "")


@dataclass(frozen=True, slots=True)
class SourceOfFacts:
    """A cited source, with the IDs of the knowledge base facts that it supports.

    A source without a URL stands for practical experience instead of a publication.
    """

    title: str
    url: str
    facts: tuple[str, ...]


def facts_used(plan: Plan) -> tuple[str, ...]:
    """Return the sorted IDs of the knowledge base facts that a build plan relies on.

    The IDs come from its prerequisites, tests and operating procedures.
    """
    ids: set[str] = set()
    for needs in prerequisites(plan).values():
        for need in needs:
            ids.update(need.facts)
    ids.update(tested_facts(plan), operating_facts(plan))
    return tuple(sorted(ids))


def facts_table(plan: Plan) -> Table:
    """Return a table of a build plan's sources, each with the knowledge base facts it supports."""
    columns: tuple[Column[SourceOfFacts], ...] = (
        Column("Source", 28, lambda row: row.title),
        Column("URL", 46, lambda row: row.url or "none", "code"),
        Column("Facts", 26, lambda row: ", ".join(row.facts), "code"),
    )
    note = "The same fact IDs are used in rules, findings and lists."
    return table("References", _by_source(facts_used(plan)), columns, note=note)


def _by_source(ids: Iterable[str]) -> list[SourceOfFacts]:
    facts_by_source = by_key(
        (source, fact_id) for fact_id in ids for source in _sources(fact_id) or [NO_PUBLIC_SOURCE]
    )
    rows = [SourceOfFacts(*source, tuple(facts)) for source, facts in facts_by_source.items()]
    return sorted(rows, key=lambda row: (not row.url, row.title))


def _sources(fact_id: str) -> list[tuple[str, str]]:
    """Return the title and URL of each public source for a fact."""
    sources = map(_source, knowledge.fact(fact_id).sources)
    return [(source.title, source.url) for source in sources if source]


def _source(key: str) -> knowledge.Source | None:
    try:
        return knowledge.source(key)
    except KeyError:  # sources without a public URL have no entry
        return None
