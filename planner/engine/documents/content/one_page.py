"""Estimates the height of blocks, so that the summary fits one page in PDF, Word and browsers.

The measurements are those of the dense type in ``print-document.css``.
"""

import re
import textwrap
from collections.abc import Iterable
from dataclasses import replace

from planner.engine.core.paper import PAPERS
from planner.engine.diagrams.text import SLACK, Face, width_of
from planner.engine.documents.content.blocks import (
    DASH,
    TEXT_WIDTH_MM,
    Callout,
    Line,
    Table,
    Text,
    runs,
)
from planner.engine.documents.content.document_info import DocumentInfo

MM_PER_POINT = 25.4 / 72
TITLE = Face("title", 20, strong=True)
SUBTITLE = Face("subtitle", 11)
CALLOUT_TITLE = Face("callout-title", 10.8, strong=True)
BODY = Face("body", 9.5)
CELL = Face("cell", 9)
STRONG_CELL = Face("strong-cell", 9, strong=True)
NOTE = Face("note", 8.6)
LINE_HEIGHT, CELL_LINE_HEIGHT, TITLE_LINE_HEIGHT = 1.42, 1.32, 1.16
FRAME_MM = 42  # the page margins and the letterhead
TOLERANCE_MM = 2  # for the errors that add up over a full page
LOGO_MM, AUTHOR_MM = 8, 2
PARAGRAPH_GAP_MM, BOX_MM, BOX_PADDING_MM = 3, 9, 9.2
CAPTION_MM, TABLE_HEAD_MM, ROW_GAP_MM, CELL_GAP_MM = 6.7, 9.2, 1.15, 3
CODE_CHARACTER_MM, CODE_LINE_MM = 1.82, 4.4
MIN_ROWS = 2
WORD_OR_BREAK = re.compile(r"[^ \n]+|\n")


def page_height_mm(info: DocumentInfo, title: str, subtitle: str) -> float:
    """Return the height that a first page has left below its title and subtitle."""
    heading_mm = text_mm(title, TITLE, line_height=TITLE_LINE_HEIGHT)
    heading_mm += text_mm(subtitle, SUBTITLE) + PARAGRAPH_GAP_MM
    if info.logo:
        heading_mm += LOGO_MM
    elif info.team or info.author:
        heading_mm += AUTHOR_MM
    return PAPERS[info.paper].height_mm - FRAME_MM - TOLERANCE_MM - heading_mm


def height_mm(blocks: Iterable[Text | Callout | Table]) -> float:
    total = 0.0
    for block in blocks:
        if isinstance(block, Table):
            total += _table_mm(block)
        elif isinstance(block, Callout):
            width_mm = TEXT_WIDTH_MM - BOX_PADDING_MM
            total += BOX_MM + text_mm(block.title, CALLOUT_TITLE, width_mm)
            total += text_mm(block.text, BODY, width_mm)
        elif block.role == "small":
            total += ROW_GAP_MM + text_mm(block.text, NOTE)
        else:
            total += PARAGRAPH_GAP_MM + text_mm(block.text, BODY)
    return total


def _table_mm(table: Table) -> float:
    total = TABLE_HEAD_MM + (CAPTION_MM if table.caption else 0)
    if table.note:
        total += ROW_GAP_MM + text_mm(table.note, NOTE)
    for row in table.rows:
        heights = []
        for cell, heading in zip(row, table.headings, strict=True):
            face = CELL if cell.kind == "text" else STRONG_CELL
            width_mm = TEXT_WIDTH_MM * heading.width / 100 - CELL_GAP_MM
            heights.append(text_mm(cell.full_text or DASH, face, width_mm, CELL_LINE_HEIGHT))
            if cell.kind == "code":
                heights.append(_code_mm(cell.text, width_mm))
        total += ROW_GAP_MM + max(heights)
    return total


def _code_mm(code: str, width_mm: float) -> float:
    lines = textwrap.wrap(code, int(width_mm / CODE_CHARACTER_MM), break_on_hyphens=False)
    return len(lines) * CODE_LINE_MM


def text_mm(
    text: Line, face: Face, width_mm: float = TEXT_WIDTH_MM, line_height: float = LINE_HEIGHT
) -> float:
    # Documents embed their font, so they need no slack for a wider one.
    line_width = width_mm / MM_PER_POINT * SLACK
    lines = 0.0
    used = line_width
    for fragment, is_strong in runs(text):
        fragment_face = replace(face, strong=True) if is_strong else face
        for word in WORD_OR_BREAK.findall(fragment):
            if word == "\n":
                used = line_width
                continue
            used += width_of(f" {word}", fragment_face)
            if used > line_width:
                full_lines, used = divmod(width_of(word, fragment_face), line_width)
                lines += 1 + full_lines
    return lines * face.size * line_height * MM_PER_POINT


def shorten(table: Table, room_mm: float, place: str) -> Table:
    """Cut a table's last rows until it fits, and note the ``place`` that lists the rest."""
    short_table = table
    while _table_mm(short_table) > room_mm and len(short_table.rows) > MIN_ROWS:
        rows = short_table.rows[:-1]
        note = f"See {place} for {len(table.rows) - len(rows)} more. {table.note}"
        short_table = replace(table, rows=rows, note=note.strip())
    return min(table, short_table, key=_table_mm)
