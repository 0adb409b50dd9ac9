"""Estimates whether a proposal's opening fits on its first page.

The measurements are those of ``.tight-opening`` in ``print-document.css``, on which the PDF falls
back by itself.
"""

from collections.abc import Iterable

from planner.engine.core.paper import PAPERS
from planner.engine.diagrams.text import Face
from planner.engine.documents.content.blocks import Block, Callout, KeyFigures, Table, Text
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.documents.content.one_page import CELL, NOTE, STRONG_CELL, text_mm

WIDTH_MM = 170
FRAME_MM = 69  # the margins, the letterhead, the row with the dates, and a tolerance
LOGO_MM, HEADING_MM, FIGURES_MM, BOX_MM, TABLE_HEAD_MM = 6, 9.7, 19, 14, 7.5
PARAGRAPH_GAP_MM, ROW_GAP_MM, CELL_GAP_MM, BOX_PADDING_MM = 1.7, 2.15, 3, 11.2
TITLE = Face("title", 18, strong=True)
SUBTITLE = Face("subtitle", 12.5)
BODY = Face("body", 9.4)
FACES = {"lead": Face("lead", 11), "body": BODY, "small": NOTE}


def free_height_mm(info: DocumentInfo, title: str, subtitle: str) -> float:
    heading_mm = text_mm(title, TITLE, WIDTH_MM) + text_mm(subtitle, SUBTITLE, WIDTH_MM)
    return PAPERS[info.paper].height_mm - FRAME_MM - heading_mm - (LOGO_MM if info.logo else 0)


def height_mm(blocks: Iterable[Block]) -> float:
    return sum(map(_block_mm, blocks))


def _block_mm(block: Block) -> float:
    match block:
        case Text(role="heading"):
            return HEADING_MM
        case Text():
            return PARAGRAPH_GAP_MM + text_mm(block.text, FACES[block.role], WIDTH_MM, 1.47)
        case Callout():
            return BOX_MM + text_mm(block.text, BODY, WIDTH_MM - BOX_PADDING_MM)
        case KeyFigures():
            return FIGURES_MM
        case Table():
            return _table_mm(block)
    raise TypeError(f"The height of {type(block).__name__} is not known.")


def _table_mm(table: Table) -> float:
    total: float = TABLE_HEAD_MM
    for row in table.rows:
        heights = []
        for cell, heading in zip(row, table.headings, strict=True):
            face = STRONG_CELL if cell.kind == "strong" or cell.tone else CELL
            width_mm = WIDTH_MM * heading.width / 100 - CELL_GAP_MM
            heights.append(text_mm(cell.full_text, face, width_mm, 1.32))
        total += ROW_GAP_MM + max(heights)
    return total
