"""Writes the commands for several nodes or items once, so that nobody has to edit them."""

from collections.abc import Callable, Collection, Iterable, Iterator
from typing import TypeVar

from planner.core.grouping import by_key
from planner.documents.build_steps.command_line import Code, Value, argument, block, literal
from planner.documents.content.steps import Commands
from planner.schema import Node

T = TypeVar("T")
# Takes a name and a value. Returns a variable if the value differs by item, or else the value.
Variable = Callable[[str, Value], Value]
Writer = Callable[[T, Variable], Iterable[str]]
Values = dict[str, Value]


def _write(
    write: Writer[T], item: T, fixed: Collection[str] = ()
) -> tuple[tuple[str, ...], Values]:
    values: Values = {}

    def variable(name: str, value: Value) -> Value:
        if name in fixed:
            return value
        values[name] = value
        return Code(f"${name}")

    return tuple(write(item, variable)), values


def _alike(
    items: Iterable[T], write: Writer[T]
) -> Iterator[tuple[tuple[str, ...], list[tuple[T, Values]]]]:
    """Yield each distinct set of commands, with its items and the values in which they differ."""
    templates = ((item, *_write(write, item)) for item in items)
    for group in by_key(
        (lines, (item, item_values)) for item, lines, item_values in templates if lines
    ).values():
        first, values = group[0]
        fixed = {
            name
            for name in values
            if all(item_values[name] == values[name] for _, item_values in group)
        }
        lines, varying = _write(write, first, fixed)
        yield (
            lines,
            [(item, {name: item_values[name] for name in varying}) for item, item_values in group],
        )


def per_node(nodes: Collection[Node], write: Writer[Node]) -> Iterator[Commands]:
    """Yield a line with each node's own values, followed by the commands that use them."""
    for lines, group in _alike(nodes, write):
        lead = "Run this node's line, then the commands."
        for node, values in group:
            if line := "; ".join(
                f"${name} = {literal(value, name)}" for name, value in values.items()
            ):
                yield Commands((line,), node.name, lead)
                lead = ""
        names = [node.name for node, _ in group]
        yield Commands(lines, ", ".join(names) if len(names) < len(nodes) else "")


def per_item(function: str, items: Iterable[T], write: Writer[T]) -> Iterator[str]:
    """Yield a loop over the items or, if more values differ, a function and a call per item."""
    for lines, group in _alike(items, write):
        names, rows = list(group[0][1]), [values for _, values in group]
        if not names:
            yield from lines * len(rows)
        elif len(names) == 1 and isinstance(rows[0][names[0]], str):
            literals = ", ".join(literal(row[names[0]], names[0]) for row in rows)
            yield from block(f"foreach (${names[0]} in {literals})", lines)
        else:
            yield from block(f"function {function}(${', $'.join(names)})", lines)
            for values in rows:
                yield " ".join((function, *(_positional(values[name], name) for name in names)))


def _positional(value: Value, name: str) -> str:
    return (
        f"({literal(value, name)})"
        if isinstance(value, list | tuple) and value[1:]
        else argument(value, name)
    )


def for_each(name: str, values: Value, *lines: str) -> Iterator[str]:
    """Yield a loop that runs the lines with each of the values in the variable ``name``."""
    return block(f"foreach (${name} in {literal(values, name)})", lines)
