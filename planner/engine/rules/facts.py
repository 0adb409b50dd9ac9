"""The fact index: the sources and facts that rules are based on."""

import json
from dataclasses import dataclass
from functools import cache
from typing import Literal, NamedTuple
from urllib.parse import urlsplit

from planner.paths import DATA

INDEX = DATA / "facts-index.json"

Origin = Literal[
    "article", "microsoft", "test_cluster", "bpa", "third_party", "practice", "derived"
]


@dataclass(frozen=True, slots=True)
class Source:
    """A document that rules cite as their source.

    The URL is empty for the two sources that are not publications: field practice (``PRACTICE``)
    and conclusions that follow from the plan's own values (``DERIVED``).
    """

    title: str
    url: str
    read_on: str
    origin: Origin = "third_party"


@dataclass(frozen=True, slots=True)
class Fact:
    """A documented fact that rules cite by its ID, such as ``NET-12``, with its sources.

    ``text`` states the fact in one sentence. ``versions`` lists the Windows Server versions that it
    applies to. If that is empty, the fact applies to all versions.
    """

    id: str
    text: str
    section: str
    versions: tuple[str, ...]
    strength: str
    sources: tuple[str, ...]


class _Index(NamedTuple):
    facts: dict[str, Fact]
    sources: dict[str, Source]


@cache
def _index() -> _Index:
    raw = json.loads(INDEX.read_text("utf-8"))
    facts = {
        row["id"]: Fact(
            row["id"],
            row["text"],
            row["section"],
            tuple(row["versions"]),
            row["strength"],
            tuple(row["sources"]),
        )
        for row in raw["facts"]
    }
    sources = {
        key: Source(
            row["title"],
            row["url"],
            row.get("read", raw["read"]) if row["url"] else "",
            row.get("origin") or _publisher(row["url"]),
        )
        for key, row in raw["sources"].items()
        if row["url"] is not None
    }
    return _Index(facts, sources)


def _publisher(url: str) -> Origin:
    host = urlsplit(url).hostname or ""
    is_docs_repository = url.startswith("https://github.com/MicrosoftDocs/") and "/blob/" in url
    return "microsoft" if host.endswith(".microsoft.com") or is_docs_repository else "third_party"


def fact(fact_id: str) -> Fact:
    """Return the fact with this ID, or raise ``KeyError`` if there is none."""
    return _index().facts[fact_id]


def facts() -> dict[str, Fact]:
    return _index().facts


def linked_sources(cited_fact: Fact) -> tuple[Source, ...]:
    """Return those of a fact's sources that are public and have a URL."""
    public = _index().sources
    return tuple(public[key] for key in cited_fact.sources if key in public and public[key].url)


def source(key: str) -> Source:
    """Return the source with this key, or raise ``KeyError`` if it is unknown or not public."""
    return _index().sources[key]
