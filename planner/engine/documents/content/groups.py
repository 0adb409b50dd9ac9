"""Builds tables whose rows are grouped under headings."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.documents.content.blocks import Column, Heading, Table, TableCell, table


def join_groups(
    headings: tuple[Heading, ...],
    groups: Iterable[tuple[str, Iterable[tuple[TableCell, ...]]]],
    *,
    caption: str = "",
    note: str = "",
) -> Table:
    """Build one table from (title, rows) groups. A group with a title starts with a heading row."""
    rows: list[tuple[TableCell, ...]] = []
    titles: set[int] = set()
    for title, members in groups:
        if title:
            titles.add(len(rows))
            rows.append((TableCell(title), *(TableCell("") for _ in headings[1:])))
        rows.extend(members)
    return Table(caption, headings, tuple(rows), note=note, groups=frozenset(titles))


def make_grouped_table[T](
    caption: str,
    groups: Iterable[tuple[str, Sequence[T]]],
    columns: tuple[Column[T], ...],
    *,
    lead: Callable[[T], str] | None = None,
    note: str = "",
) -> Table:
    """Build one table from (title, objects) groups, with one row per object.

    ``lead`` returns an emphasized line with which to start the first cell of an object's row.
    """

    def rows(things: Sequence[T]) -> Iterator[tuple[TableCell, ...]]:
        for thing, row in zip(things, table("", things, columns).rows, strict=True):
            yield (replace(row[0], lead=lead(thing) if lead else ""), *row[1:])

    headings = table(caption, (), columns).headings
    members = ((title, rows(things)) for title, things in groups)
    return join_groups(headings, members, caption=caption, note=note)
