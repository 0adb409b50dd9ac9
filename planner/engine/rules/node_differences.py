"""Helpers that compare a value across nodes and report the nodes that differ."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.rules.base import Problem, Unknown
from planner.engine.schema import Node


def several_nodes(plan: Plan) -> bool:
    return len(plan.nodes) > 1


def group_nodes(values: Iterable[tuple[Node, str]]) -> dict[str, list[str]]:
    """Turn (node, value) pairs into a map from each value to the names of the nodes with it.

    Values that differ only in case or spacing count as one. The order of the pairs is kept.
    """
    groups: dict[str, list[str]] = {}
    first_spellings: dict[str, str] = {}  # by normalized value
    label_by_value: dict[str, str] = {}  # avoids normalizing the same value for every node
    for node, value in values:
        if value not in label_by_value:
            normalized = " ".join(value.split()).casefold()
            label_by_value[value] = first_spellings.setdefault(normalized, value)
        groups.setdefault(label_by_value[value], []).append(node.name)
    return groups


def groups_text(groups: dict[str, list[str]]) -> str:
    """Format node groups as text, such as ``256 GiB on HV01 and HV02, and 64 GiB on HV03``."""
    return values_text(groups.items())


def values_text(
    groups: Iterable[tuple[str, Iterable[str]]],
    preposition: str = "on",
    *,
    has_list_values: bool = False,
) -> str:
    """List (value, node names) pairs, with a comma before the last if any contains a list.

    Set ``has_list_values`` if a value is itself a list, such as ``NIC1 and NIC2``.
    """
    phrases = []
    has_several_nodes = False
    for value, names in groups:
        distinct_names = dict.fromkeys(names)
        has_several_nodes |= len(distinct_names) > 1
        phrases.append(f"{value} {preposition} {join_names(distinct_names)}")
    if len(phrases) > 1 and (has_several_nodes or has_list_values):
        return f"{', '.join(phrases[:-1])}, and {phrases[-1]}"
    return and_list(phrases)


def ask_to_compare(values: Sequence[tuple[str, object]], field: str) -> Iterator[Unknown]:
    """Yield an open question for each object that lacks a value needed for a comparison.

    ``values`` holds (object path, value of ``field``) pairs. If no object has a value, ask only
    about the first object, because the user chooses identical components only once.
    """
    undecided = [subject for subject, value in values if value is None]
    if len(undecided) == len(values):
        undecided = undecided[:1]
    for subject in undecided:
        yield Unknown(subject, field)


def compare_nodes(
    nodes: Iterable[Node],
    value: Callable[[Node], str | None],
    label: str,
    ask: str | Callable[[Node], Iterable[Unknown]],
    is_list: Callable[[Node], bool] = lambda node: False,
    consequence: str = "",
) -> Iterator[Problem | Unknown]:
    """Report one problem if the nodes differ in ``value``, or open questions for missing values.

    ``value`` returns a node's value as text, or ``None`` if it is not set. ``label`` names the
    value in the message. Open questions are reported only if the known values agree. ``ask`` is
    either the field to ask for or a function that returns a node's open questions.

    ``is_list`` says whether a node's value lists several things, which affects the punctuation.
    """
    values = [(node, value(node)) for node in nodes]
    groups = group_nodes((node, text) for node, text in values if text is not None)
    if len(groups) > 1:
        has_list_values = any(is_list(node) for node, text in values if text is not None)
        differences = values_text(groups.items(), has_list_values=has_list_values)
        message = f"The {label} differs between nodes: {differences}. {consequence}"
        yield Problem("nodes", message.rstrip())
        return
    if isinstance(ask, str):
        yield from ask_to_compare([(path("nodes", node.name), text) for node, text in values], ask)
        return
    for node, text in values:
        if text is None:
            yield from ask(node)


def compare_overrides(
    plan: Plan, value: Callable[[Node], str | None], label: str, undecided: Unknown
) -> Iterator[Problem | Unknown]:
    """Report nodes that differ in a plan-wide setting that individual nodes can override.

    ``value`` returns the setting for a node, and ``label`` names the setting in the message. If the
    known values agree but some are missing, yield ``undecided``, an open question that asks for the
    plan-wide value.
    """
    for finding in compare_nodes(plan.nodes, value, label, undecided.field):
        if isinstance(finding, Problem):
            yield replace(finding, version=plan.oldest_version)
        else:
            yield undecided
            return
