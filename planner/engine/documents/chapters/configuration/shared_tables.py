"""What the configuration chapters share: the scripts' values, and tables that merge equal nodes."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from math import ceil
from operator import itemgetter
from typing import Any

from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, gib, whole_gib
from planner.engine.core.text.name_ranges import list_items
from planner.engine.diagrams.wiring import network_family
from planner.engine.documents.build_steps.data_file import plan_data
from planner.engine.documents.content.blocks import Column, Heading, Kind, Table, make_cell
from planner.engine.documents.content.groups import make_grouped_table
from planner.engine.documents.content.lean import fit_columns, lean
from planner.engine.schema import Network, Node

Values = Mapping[str, Any]
Setting = tuple[str, str | None]  # a setting without a value is not printed
Row = tuple[str | None, ...]
Header = str | tuple[str, Kind]
ROUND_FROM_GIB = 10


@once_per_plan
def script_values(plan: Plan) -> Values:
    """Return the content of ``cluster.psd1``, or nothing for a cluster that no script will build.

    The chapters print these values, so that building by hand gives the same result as the scripts.
    """
    return {} if plan.is_existing else plan_data(plan)


def script_values_of(plan: Plan, node: Node) -> Values:
    """Return a node's section of ``script_values``."""
    sections: Sequence[Values] = script_values(plan).get("Nodes", ())
    return next((section for section in sections if section["Name"] == node.name), {})


def names_text(names: Iterable[str]) -> str:
    """Join names in the form ``HV01 to HV04, HV07 and HV08``."""
    return and_list(list_items(names))


def size_text(plan: Plan, size_gib: float | None) -> str | None:
    """Format a size exactly if it is to be configured, and rounded if it was measured."""
    if size_gib is None:
        return None
    return whole_gib(size_gib) if plan.is_existing and size_gib >= ROUND_FROM_GIB else gib(size_gib)


def even_parts[T](columns: Sequence[T], most: int) -> list[Sequence[T]]:
    """Split columns evenly into as few tables as possible, each with ``most`` columns or fewer."""
    if not columns:
        return []
    table_count = ceil(len(columns) / most)
    size = ceil(len(columns) / table_count)
    return [columns[start : start + size] for start in range(0, len(columns), size)]


def slot_text(slot: str | None) -> str | None:
    return f"slot {slot}" if slot and slot[0].isdigit() else slot


def switch_port_text(switch: str | None, port: str | None) -> str:
    """Return a switch with its port, as in ``LAN-A port 3`` or ``LAN-A Eth1/3``."""
    port_text = f"port {port}" if port and port[0].isdigit() else port
    return " ".join(filter(None, (switch, port_text)))


def rows_table(
    caption: str,
    headers: Sequence[Header],
    rows: Iterable[Row],
    *,
    note: str = "",
    sentences: Mapping[str, str] | None = None,
) -> tuple[Table, ...]:
    """Return a table of ``rows`` without its empty columns, or () if it would say nothing.

    ``sentences`` can replace a column whose rows all have the same value, as ``lean`` describes.
    """
    first, *others = headers
    headings = (_heading(first, "strong"), *(_heading(header, "text") for header in others))
    cells = tuple(
        tuple(make_cell(text, heading.kind) for text, heading in zip(row, headings, strict=True))
        for row in rows
    )
    return tidy(Table(caption, headings, cells, note=note, dense=True), sentences)


def _heading(header: Header, default_kind: Kind) -> Heading:
    label, kind = (header, default_kind) if isinstance(header, str) else header
    return Heading(label, 1, kind)


def with_swatches(table: Table, column: int, networks_by_row: Iterable[Sequence[Network]]) -> Table:
    """Mark a column with the color that the first of each row's networks has in the drawings."""
    rows = []
    for row, networks in zip(table.rows, networks_by_row, strict=True):
        family = network_family(networks[0]) if networks else "other"
        cells = list(row)
        cells[column] = replace(row[column], swatch=family)
        rows.append(tuple(cells))
    return fit_columns(replace(table, rows=tuple(rows)))


def _capitalized(text: str) -> str:
    return text.capitalize() if text in ("yes", "no", "untagged") else text


def tidy(table: Table, sentences: Mapping[str, str] | None = None) -> tuple[Table, ...]:
    """Return the table with fitted columns, or () if it has no rows or only a column of names."""
    rows = (
        tuple(replace(cell, text=_capitalized(cell.text)) for cell in row) for row in table.rows
    )
    table = lean(replace(table, rows=tuple(rows)), sentences=sentences)
    return (fit_columns(table),) if table.rows and len(table.headings) > 1 else ()


def node_rows_table(
    plan: Plan,
    caption: str,
    headers: Sequence[Header],
    rows_of: Callable[[Node], Iterable[Row]],
    *,
    note: str = "",
) -> tuple[Table, ...]:
    """Return a table of the nodes' rows, each printed once.

    A last column names the nodes, unless every row applies to all of them.
    """
    nodes = by_key((row, node.name) for node in plan.nodes for row in dict.fromkeys(rows_of(node)))
    differ = any(len(names) < len(plan.nodes) for names in nodes.values())
    # If the nodes are alike, their column stays empty, and ``rows_table`` drops it.
    rows = [(*row, names_text(names) if differ else "") for row, names in nodes.items()]
    return rows_table(caption, (*headers, "Nodes"), rows, note=note)


def node_settings(plan: Plan, settings_of: Callable[[Node], Iterable[Setting]]) -> list[Setting]:
    """Merge the settings of all nodes. A value that differs between them names its nodes."""
    values_by_label: dict[str, dict[str, list[str]]] = {}
    for node in plan.nodes:
        for label, value in settings_of(node):
            # A label keeps its position in the table even if the first node has no value for it.
            nodes_by_value = values_by_label.setdefault(label, {})
            if value:
                nodes_by_value.setdefault(value, []).append(node.name)

    merged: list[Setting] = []
    for label, nodes_by_value in values_by_label.items():
        lines = (
            value if len(names) == len(plan.nodes) else f"{names_text(names)}: {value}"
            for value, names in nodes_by_value.items()
        )
        merged.append((label, "\n".join(lines)))
    return merged


def settings_table(
    caption: str, groups: Iterable[tuple[str, Iterable[Setting]]]
) -> tuple[Table, ...]:
    """Return a table of settings under group titles, or () if no setting has a value."""
    row_groups = []
    for title, settings in groups:
        rows = [(label, _capitalized(value)) for label, value in settings if value]
        if rows:
            row_groups.append((title, rows))
    if not row_groups:
        return ()
    columns: tuple[Column[tuple[str, str]], ...] = (
        Column("Setting", 38, itemgetter(0)),
        Column("Value", 62, itemgetter(1)),
    )
    return (replace(make_grouped_table(caption, row_groups, columns), dense=True),)
