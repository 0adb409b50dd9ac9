"""Which rows of a long list a page shows."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from django.http import QueryDict

from planner.core.labels import lower_first
from planner.core.plan import Plan
from planner.web.grid.list_spec import ListSpec

MAX_CELLS = 600  # of the matrix of nodes and networks


@dataclass(frozen=True, slots=True)
class Pager:
    """The visible part of a list; ``at`` counts pages from 1, ``rows`` are positions in the list.

    With ``find``, only names that contain it count; ``finds`` says whether there is a search.
    """

    key: str
    at: int
    pages: int
    first: int
    rows: Sequence[int]
    total: int
    what: str
    find: str = ""
    finds: bool = False

    @property
    def last(self) -> int:
        """The number of the last row on the page."""
        return self.first + len(self.rows) - 1

    @property
    def earlier(self) -> int | None:
        return self.at - 1 if self.at > 1 else None

    @property
    def later(self) -> int | None:
        return self.at + 1 if self.at < self.pages else None


def page_of_list(plan: Plan, spec: ListSpec, query: QueryDict) -> Pager:
    """The requested page of a list; of the matrix, its nodes."""
    if spec.matrix:
        size = max(1, MAX_CELLS // max(1, 2 * len(plan.networks)))
        return _pager(spec, query, range(len(plan.nodes)), size, "nodes")
    entries = spec.entries(plan)
    find = query.get(f"find-{spec.name}", "").strip()[:200]
    fitting = _fitting(entries, find)
    pager = _pager(spec, query, fitting, spec.page_size, lower_first(spec.title))
    return replace(pager, find=find, finds=len(entries) > spec.page_size)


def _fitting(entries: Sequence[tuple[str, Any]], find: str) -> Sequence[int]:
    """Positions of the entries whose name, or owner's name, contains the text."""
    if not find:
        return range(len(entries))
    text = find.casefold()
    return [
        at
        for at, (owner, item) in enumerate(entries)
        if text in item.name.casefold() or text in owner.casefold()
    ]


def _pager(spec: ListSpec, query: QueryDict, rows: Sequence[int], size: int, what: str) -> Pager:
    pages = max(1, -(-len(rows) // size))
    text = query.get(f"page-{spec.name}", "")
    at = int(text) if text.isascii() and text.isdigit() and len(text) < 6 else 1
    at = min(max(at, 1), pages)
    start = (at - 1) * size
    shown = rows[start : start + size]
    return Pager(spec.name, at, pages, start + 1, shown, len(rows), what)


def cell_address(spec: ListSpec, at: int, key: str) -> str:
    """The query string and fragment of a member's cell: its page, and its id.

    ``at`` is the member's position in the list of the grid, ``key`` that of the column.
    """
    page, row = divmod(at, spec.page_size)
    query = f"?page-{spec.name}={page + 1}" if page else ""
    return f"{query}#id_{spec.name}-{row}-{key.replace('.', '-')}"
