"""Writes the commands for several nodes or items once, so that nobody has to edit them.

A writer is a function that yields the commands for one item. It passes every value that may differ
between items through ``var``, as in ``command("Test-Connection", TargetName=var("ip", address))``.
If the items turn out to have different addresses, the command is printed once with ``$ip``, and
each item sets that variable. If they all have the same address, the command contains it directly.

This takes two passes. In the first, ``var`` turns every value into a variable and records it, so
that items with the same commands produce the same lines and can be grouped. The second pass writes
each group's lines again, with the values that are the same throughout the group filled in.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass
from typing import TypeVar

from planner.engine.documents.build_steps.command_line import Code, Value, argument, block, literal
from planner.engine.documents.content.steps import Commands
from planner.engine.schema import Node

T = TypeVar("T")
# Takes a name and a value. Returns a variable if the value differs by item, or else the value.
Variable = Callable[[str, Value], Value]
Writer = Callable[[T, Variable], Iterable[str]]
Values = dict[str, Value]


@dataclass(frozen=True, slots=True)
class _Group[T]:
    """Items that share their command lines. ``rows`` has the variable values of each item."""

    lines: tuple[str, ...]
    variables: list[str]
    items: list[T]
    rows: list[Values]


def _write[T](
    write: Writer[T], item: T, constants: Collection[str] = ()
) -> tuple[tuple[str, ...], Values]:
    """Return an item's command lines, and the values of the variables in them.

    Values whose names are in ``constants`` go into the lines instead of becoming variables.
    """
    values: Values = {}

    def var(name: str, value: Value) -> Value:
        if name in constants:
            return value
        values[name] = value
        return Code(f"${name}")

    lines = tuple(write(item, var))
    return lines, values


def _group_by_commands[T](items: Iterable[T], write: Writer[T]) -> Iterator[_Group[T]]:
    """Group the items whose commands differ only in their values, skipping those without any."""
    groups: dict[tuple[str, ...], _Group[T]] = {}
    for item in items:
        lines, values = _write(write, item)
        if not lines:
            continue
        if lines not in groups:
            groups[lines] = _Group(lines, variables=list(values), items=[], rows=[])
        groups[lines].items.append(item)
        groups[lines].rows.append(values)
    for group in groups.values():
        yield _inline_constants(group, write)


def _inline_constants[T](group: _Group[T], write: Writer[T]) -> _Group[T]:
    """Write a group's commands again, with variables only for the values that really differ."""
    constants = set()
    for name, first_value in group.rows[0].items():
        if all(row[name] == first_value for row in group.rows):
            constants.add(name)
    lines, values = _write(write, group.items[0], constants)
    return _Group(lines, variables=list(values), items=group.items, rows=group.rows)


def per_node(nodes: Collection[Node], write: Writer[Node]) -> Iterator[Commands]:
    """Yield a line with each node's own values, followed by the commands that use them."""
    for group in _group_by_commands(nodes, write):
        if group.variables:
            lead = "Run this node's line, then the commands."
            for node, row in zip(group.items, group.rows, strict=True):
                assignments = [f"${name} = {literal(row[name], name)}" for name in group.variables]
                yield Commands(("; ".join(assignments),), label=node.name, lead=lead)
                lead = ""  # only the first line is introduced
        is_for_all_nodes = len(group.items) == len(nodes)
        label = "" if is_for_all_nodes else ", ".join(node.name for node in group.items)
        yield Commands(group.lines, label=label)


def per_item[T](function: str, items: Iterable[T], write: Writer[T]) -> Iterator[str]:
    """Yield the commands for all items, in the shortest form that fits.

    Items that differ in a single string become a ``foreach`` loop. If they differ in more, the
    commands become a PowerShell function named ``function``, with one call per item.
    """
    for group in _group_by_commands(items, write):
        if not group.variables:
            for _ in group.items:
                yield from group.lines
            continue
        name, *other_names = group.variables
        values = [row[name] for row in group.rows]
        if not other_names and isinstance(values[0], str):
            literals = ", ".join(literal(value, name) for value in values)
            yield from for_each(name, Code(literals), *group.lines)
        else:
            yield from _function_and_calls(function, group)


def _function_and_calls[T](function: str, group: _Group[T]) -> Iterator[str]:
    parameters = ", ".join(f"${name}" for name in group.variables)
    yield from block(f"function {function}({parameters})", group.lines)
    for row in group.rows:
        arguments = " ".join(_positional_argument(row[name], name) for name in group.variables)
        yield f"{function} {arguments}"


def _positional_argument(value: Value, name: str) -> str:
    if isinstance(value, list | tuple) and len(value) > 1:
        return f"({literal(value, name)})"
    return argument(value, name)


def for_each(name: str, values: Value, *lines: str) -> Iterator[str]:
    """Yield a loop that runs the lines with each of the values in the variable ``name``."""
    return block(f"foreach (${name} in {literal(values, name)})", lines)
