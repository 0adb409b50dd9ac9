"""Pagination and search for the long lists of a plan."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from django.http import QueryDict

from planner.engine.core.plan import Plan
from planner.web.http.requests import read_integer
from planner.web.parts.grid.list_spec import ListSpec

MAX_CELLS = 600  # per page of the node and network matrix


@dataclass(frozen=True, slots=True)
class Pager:
    """The current page of a paginated plan list.

    ``page_number`` starts at 1, and ``rows`` holds the list indexes on the page. ``find`` is the
    search text that names must contain, and ``finds`` says whether the page offers a search.
    """

    key: str
    page_number: int
    pages: int
    first: int
    rows: Sequence[int]
    total: int
    plural_noun: str  # the plural noun for the rows, such as "nodes"
    find: str = ""
    finds: bool = False

    @property
    def last(self) -> int:
        """Return the 1-based number of the last row on the page."""
        return self.first + len(self.rows) - 1

    @property
    def earlier(self) -> int | None:
        return self.page_number - 1 if self.page_number > 1 else None

    @property
    def later(self) -> int | None:
        return self.page_number + 1 if self.page_number < self.pages else None


@dataclass(frozen=True, slots=True)
class ListPage:
    """The rows and columns of a list that a tab shows."""

    spec: ListSpec
    pager: Pager
    all_columns: bool


def page_of_list(plan: Plan, spec: ListSpec, query: QueryDict) -> Pager:
    """Return the page of a list that the query string requests.

    The network matrix is paginated by node.
    """
    if spec.matrix:
        cells_per_node = 2 * len(plan.networks)  # an adapter and an address for each network
        size = max(1, MAX_CELLS // max(1, cells_per_node))
        return _pager(spec, query, range(len(plan.nodes)), size, "nodes")
    entries = spec.entries(plan)
    find = query.get(f"find-{spec.name}", "").strip()[:200]
    matching_indexes = _find_matching_indexes(entries, find)
    pager = _pager(spec, query, matching_indexes, spec.page_size, spec.many)
    return replace(pager, find=find, finds=len(entries) > spec.page_size)


def _find_matching_indexes(entries: Sequence[tuple[str, Any]], find: str) -> Sequence[int]:
    """Return the indexes of the list entries that match the search text ``find``.

    Each entry is a (parent name, item) pair, such as a node's name and one of its NICs. It matches
    if either name contains the text, ignoring case.
    """
    if not find:
        return range(len(entries))
    text = find.casefold()
    return [
        index
        for index, (owner, item) in enumerate(entries)
        if text in item.name.casefold() or text in owner.casefold()
    ]


def _pager(spec: ListSpec, query: QueryDict, rows: Sequence[int], size: int, what: str) -> Pager:
    pages = max(1, math.ceil(len(rows) / size))
    page_number = min(read_integer(query.get(f"page-{spec.name}", "")) or 1, pages)
    start = (page_number - 1) * size
    page_rows = rows[start : start + size]
    return Pager(spec.name, page_number, pages, start + 1, page_rows, len(rows), what)


def cell_address(spec: ListSpec, index: int, key: str) -> str:
    """Return the query string and URL fragment that link to a grid cell.

    ``index`` is the item's position in the list, and ``key`` is the column key.
    """
    page, row = divmod(index, spec.page_size)
    query = f"?page-{spec.name}={page + 1}" if page else ""
    return f"{query}#id_{spec.name}-{row}-{key.replace('.', '-')}"
