"""Reads the teams' sheets."""

from planner.engine.documents.content.blocks import Panels, Table


def column(blocks, label):
    """Return the texts under a header in all tables, with "blank" for a line to write on."""
    texts = []
    for block in blocks:
        if isinstance(block, Panels):
            texts += column(block.panels[0].body, label)
        elif isinstance(block, Table):
            rows = (
                row for index, row in enumerate(block.labeled_rows) if index not in block.groups
            )
            texts += [cell.text or cell.kind for row in rows for name, cell in row if name == label]
    return texts
