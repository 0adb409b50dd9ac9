"""Tables that show how the cluster's memory capacity after node failures is calculated."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import NamedTuple

from planner.engine.analysis.capacity.memory import (
    GUEST_MIB,
    MIN_RESERVE_GIB,
    RESERVE_SHARE,
    MemorySum,
    NodeMemory,
    SumLine,
    guest_overhead_gib,
    memory_after_failures,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import gib, pluralize, tenths_gib
from planner.engine.core.text.labels import label
from planner.engine.core.text.name_ranges import group_by_key
from planner.engine.core.text.subject_labels import field_at, subject_label
from planner.engine.documents.content.blocks import Column, Table, table

MAX_LISTED_NODES = 3  # with more nodes, identical ones share a row


@dataclass(frozen=True, slots=True)
class Memory:
    """The memory calculation for a document, as two tables.

    ``nodes`` shows the usable memory per node, and ``sum`` shows the cluster total. ``undecided``
    describes the plan values that the calculation is missing.
    """

    nodes: Table
    sum: Table
    undecided: tuple[str, ...]


def memory(plan: Plan) -> Memory:
    """Return the memory calculation tables, assuming the tolerated number of node failures."""
    memory_sum = memory_after_failures(plan)
    down = pluralize(memory_sum.failures_to_tolerate, "node")
    return Memory(
        nodes=_nodes(plan, memory_sum),
        sum=_sum(memory_sum, f"Memory with {down} down"),
        undecided=describe_missing_fields(memory_sum.undecided),
    )


def _sum(memory_sum: MemorySum, caption: str) -> Table:
    columns: tuple[Column[SumLine], ...] = (
        Column("Item", 76, lambda line: line.label),
        Column("Memory", 24, _amount, "number"),
    )
    cluster_lines = memory_sum.lines[len(memory_sum.nodes) :]  # these follow one line per node
    lines = (*_lines_of_nodes(memory_sum), *cluster_lines)
    totals = frozenset(index for index, line in enumerate(lines) if line.total)
    return replace(table(caption, lines, columns), totals=totals)


def _amount(line: SumLine) -> str:
    """Format the amount in one line of the memory calculation, in GiB.

    A shortfall is shown as a positive number, and zero never has a minus sign.
    """
    amount = line.value_gib
    if amount is not None and line.total:
        amount = abs(amount)
    return tenths_gib(0 if amount == 0 else amount)


class _NodeGroup(NamedTuple):
    """Nodes that have the same memory figures."""

    names: str
    memory: NodeMemory
    size: int


def _node_groups(memory_sum: MemorySum) -> list[_NodeGroup]:
    groups = group_by_key(memory_sum.nodes, lambda node: replace(node, name=""), MAX_LISTED_NODES)
    return [_NodeGroup(*group) for group in groups]


def _lines_of_nodes(memory_sum: MemorySum) -> Iterator[SumLine]:
    """Yield the per-node lines of the memory calculation, merging identical nodes."""
    for names, node, count in _node_groups(memory_sum):
        value = None if node.usable_gib is None else node.usable_gib * count
        suffix = f" ({count} nodes)" if count > 1 else ""
        yield SumLine(f"{names}: {node.workings}{suffix}", value)


def _nodes(plan: Plan, memory_sum: MemorySum) -> Table:
    """Return a table of each node's installed, reserved and usable memory."""
    columns: tuple[Column[_NodeGroup], ...] = (
        Column("Node", 22, lambda row: row.names),
        Column("Installed", 16, lambda row: tenths_gib(row.memory.memory_gib), "number"),
        Column("Host reserve", 16, lambda row: tenths_gib(row.memory.host_gib), "number"),
        Column("CSV cache", 15, lambda row: tenths_gib(row.memory.csv_cache_gib), "number"),
        Column("Cache drives", 15, lambda row: tenths_gib(row.memory.s2d_gib), "number"),
        Column("Usable", 16, lambda row: tenths_gib(row.memory.usable_gib), "number"),
    )
    rows = _node_groups(memory_sum)
    empty = "No nodes yet."
    return table(
        "Usable memory per node",
        rows,
        columns,
        empty=empty,
        note=_describe_host_reserve(plan, memory_sum),
    )


def _describe_host_reserve(plan: Plan, memory_sum: MemorySum) -> str:
    """Explain how the host memory reserve is sized, and warn if the VM overhead exceeds it."""
    policy = plan.capacity.host_reserve_gib
    first, further = GUEST_MIB
    rule = f"{MIN_RESERVE_GIB:g} GiB or {RESERVE_SHARE:.0%} of its memory, whichever is greater,"
    reserve = f"{gib(policy)}, as specified in the plan," if policy is not None else rule
    note = (
        f"Each node reserves {reserve} for the host and the overhead of running VMs. Microsoft "
        f"does not publish a recommended value. VM overhead is about {first} MiB for the first GiB "
        f"of each VM and {further} MiB for each additional GiB, or "
        f"{tenths_gib(guest_overhead_gib(plan))} for the whole cluster."
    )
    remaining_reserve_gib = sum(
        node.host_gib or 0 for node in memory_sum.nodes if node.name not in memory_sum.lost_nodes
    )
    if memory_sum.supply_left_gib and guest_overhead_gib(plan) > remaining_reserve_gib:
        note += " This overhead exceeds the memory reserved on the remaining nodes."
    return note


def describe_missing_fields(places: Iterable[tuple[str, str]]) -> tuple[str, ...]:
    """Return a label such as "Memory of HV03" for each missing value, without duplicates.

    ``places`` holds an (object path, field name) pair for each missing value.
    """
    return tuple(dict.fromkeys(_missing(*place) for place in places))


def _missing(subject: str, field: str) -> str:
    field_label = label(*field_at(subject, field))
    return f"{field_label} for {subject_label(subject)}" if subject else field_label
