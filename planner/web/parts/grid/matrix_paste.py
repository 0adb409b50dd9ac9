"""Merges cells pasted from a spreadsheet into the network matrix's POST data, without saving."""

import re
from collections.abc import Iterator

from django.http import QueryDict

from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.importers.list_rows import quote_row
from planner.engine.importers.text_tables import parse_pasted_cells

MAX_NAMED = 20  # skipped cells that a message quotes
# The names of the matrix's inputs. The last two hold the network of a column and the node of a row.
CELL_INPUT = re.compile(r"meets-(?P<row>[0-9]{1,4})-(?P<column>[0-9]{1,4})-(?P<field>via|address)")
NETWORK_INPUT = re.compile(r"meets-network-(?P<index>[0-9]+)")
NODE_INPUT = re.compile(r"meets-(?P<index>[0-9]+)-was")


def paste_into_matrix(data: QueryDict) -> tuple[QueryDict, list[str]]:
    """Return the POST data with the pasted text filled into the matrix, plus user messages.

    Pasting starts at the input named in ``meets-at``, which also decides whether the values are
    adapters or addresses. The text may have network names in its first row and node names in its
    first column.
    """
    new_data = data.copy()
    new_data["meets-text"] = ""
    start = CELL_INPUT.fullmatch(data.get("meets-at", ""))
    try:
        rows = parse_pasted_cells(data.get("meets-text", ""))
    except ValueError as error:
        return new_data, [f"The pasted text {error}."]
    if not rows or start is None:
        return new_data, ["There is nothing to paste."]

    pasted_count = 0
    skipped_cells = []
    for row, column, text in _locate_cells(data, rows, int(start["row"]), int(start["column"])):
        input_name = f"meets-{row}-{column}-{start['field']}"
        if input_name in data:
            new_data[input_name] = re.sub(r"\s*\n\s*", " ", text)
            pasted_count += 1
        elif text:
            skipped_cells.append(quote_row([text]))
    return new_data, _summarize(pasted_count, skipped_cells)


def _locate_cells(
    data: QueryDict, rows: list[list[str]], start_row: int, start_column: int
) -> Iterator[tuple[int | None, int | None, str]]:
    """Yield the matrix row, the matrix column and the text of each pasted value.

    The row or column is None if the matrix has no such node or network.
    """
    column_by_network = _index_by_name(data, NETWORK_INPUT)
    columns = [column_by_network.get(text.casefold()) for text in rows[0]]
    has_network_names = any(column is not None for column in columns)
    if has_network_names:
        rows = rows[1:]
    else:
        width = max(map(len, rows))
        columns = list(range(start_column, start_column + width))

    row_by_node = _index_by_name(data, NODE_INPUT)
    has_node_names = any(texts[0].casefold() in row_by_node for texts in rows)
    # ``columns`` needs a gap for the node names, unless the header row has a cell above them.
    if has_node_names and columns[0] is not None:
        columns.insert(0, None)

    for offset, texts in enumerate(rows):
        row = row_by_node.get(texts[0].casefold()) if has_node_names else start_row + offset
        starts_with_known_node = has_node_names and row is not None
        for index, text in enumerate(texts):
            if index == 0 and starts_with_known_node:
                continue
            column = columns[index] if index < len(columns) else None
            yield row, column, text


def _index_by_name(data: QueryDict, input_pattern: re.Pattern[str]) -> dict[str, int]:
    """Map the casefolded names of the posted nodes or networks to their rows or columns."""
    indexes = {}
    for input_name, name in data.items():
        if match := input_pattern.fullmatch(input_name):
            indexes[str(name).casefold()] = int(match["index"])
    return indexes


def _summarize(pasted_count: int, skipped_cells: list[str]) -> list[str]:
    cells_were = pluralize(pasted_count, "cell was", "cells were")
    messages = [f"{cells_were} pasted. Review the changes, then save."]
    if skipped_cells:
        cells_were = pluralize(len(skipped_cells), "cell was", "cells were")
        messages.append(
            f"{cells_were} skipped because the table has no matching row or column: "
            f"{join_names(skipped_cells, MAX_NAMED)}."
        )
    return messages
