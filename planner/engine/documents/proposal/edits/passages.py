"""Visits each paragraph, list item, description and caption of a proposal."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import get_args

from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Calculated,
    Callout,
    Definitions,
    Figure,
    KeyFigures,
    Line,
    Panel,
    Panels,
    Section,
    Table,
    TableCell,
    Text,
)
from planner.engine.documents.content.document import Document
from planner.engine.documents.proposal.edits.own_fields import own_fields, plain_text
from planner.engine.offers.schema import EditedChapter, Offer

CHAPTERS = get_args(EditedChapter)
# What a chapter's tables state, unless they say so themselves.
TABLE_CONTENTS: dict[str, Calculated] = {
    "summary": "risks",
    "requirements": "risks",
    "comparison": "amounts",
    "changes": "risks",
    "resilience": "risks",
    "pricing": "amounts",
    "migration": "downtime",
}


@dataclass(frozen=True, slots=True)
class Passage:
    """A text that users can select. ``label`` is the title or term that it is printed under.

    A calculated table is a single passage, for which its first plain cell stands.
    """

    chapter: str
    line: Line
    text: str
    label: str = ""
    field: str = ""
    calculated: Calculated = ""
    is_table: bool = False

    @property
    def is_editable(self) -> bool:
        return not (self.field or self.calculated)


# Returns the text to print instead, "" to leave the passage out, or None to keep it.
Change = Callable[[Passage], str | None]


def change_passages(document: Document, offer: Offer, change: Change) -> Document:
    """Return a proposal with ``change`` applied. A chapter that becomes empty is dropped."""
    fields = own_fields(offer)
    sections: list[Section] = []
    dropped_count = 0
    for section in document.sections:
        body = ChapterWalk(section.key, fields, change).blocks(section.body)
        number = section.number
        if number.isdigit():
            number = str(int(number) - dropped_count)
        if body:
            sections.append(replace(section, body=body, number=number))
        else:
            dropped_count += 1
    return replace(document, sections=tuple(sections))


def list_passages(document: Document, offer: Offer) -> list[Passage]:
    passages: list[Passage] = []
    change_passages(document, offer, passages.append)
    return passages


@dataclass(frozen=True, slots=True)
class ChapterWalk:
    """Applies ``change`` to the passages of one chapter. ``fields`` comes from ``own_fields``."""

    chapter: str
    fields: Mapping[str, str]
    change: Change

    def blocks(self, blocks: Iterable[Block], label: str = "") -> tuple[Block, ...]:
        changed_blocks = (self._block(block, label) for block in blocks)
        return tuple(block for block in changed_blocks if block is not None)

    def text(self, text: str, label: str = "", calculated: Calculated = "", field: str = "") -> str:
        changed = self._visit(text, label, calculated, field)
        return text if changed is None else changed

    @property
    def _chapter_content(self) -> Calculated:
        """Return what the chapter states if all of it is calculated, as an appendix is."""
        if self.chapter == "order":
            return "order"
        return "" if self.chapter in CHAPTERS else "scope"

    def _visit(self, line: Line, label: str, calculated: Calculated, field: str) -> str | None:
        text = plain_text(line)
        if not text:
            return None
        field = field or self.fields.get(text, "")
        calculated = "" if field else self._chapter_content or calculated
        return self.change(Passage(self.chapter, line, text, label, field, calculated))

    def _block(self, block: Block, label: str) -> Block | None:
        match block:
            case Text(role="heading"):
                pass
            case Text() | Callout():
                return self._paragraph(block, label)
            case Bullets():
                return self._bullets(block, label)
            case Definitions():
                return self._definitions(block)
            case Panels():
                return self._panels(block)
            case Table():
                return self._table(block)
            case Figure():
                block = replace(block, caption=self.text(block.caption, label, block.calculated))
            case KeyFigures():
                items = ((self.text(value, name, "amounts"), name) for value, name in block.items)
                block = replace(block, items=tuple(items))
        return block

    def _paragraph(self, block: Text | Callout, label: str) -> Block | None:
        calculated = block.calculated
        field = ""
        if isinstance(block, Callout):
            label = block.title
            if block.is_warning and not calculated:
                calculated = "risks"
        elif block.role == "lead" and self.chapter == "summary":
            field = "opening"
        text = self._visit(block.text, label, calculated, field)
        if text is None:
            return block
        return replace(block, text=text) if text else None

    def _bullets(self, block: Bullets, label: str) -> Bullets | None:
        lead = self.text(block.lead, label, block.calculated)
        texts = (self.text(item, label, block.calculated) for item in block.items)
        items = tuple(filter(None, texts))
        return replace(block, lead=lead, items=items) if items else None

    def _definitions(self, block: Definitions) -> Definitions | None:
        items = []
        for term, description in block.items:
            calculated = "" if term in block.editable_terms else block.calculated
            text = self.text(description, term, calculated)
            if text or not description:  # The client fills in an empty one.
                items.append((term, text))
        return replace(block, items=tuple(items)) if items else None

    def _panels(self, block: Panels) -> Panels | None:
        panels: list[Panel] = []
        for panel in block.panels:
            if body := self.blocks(panel.body, panel.title):
                panels.append(replace(panel, body=body))
        return replace(block, panels=tuple(panels)) if panels else None

    def _table(self, table: Table) -> Table | None:
        caption = self.text(table.caption)
        content = self._chapter_content or table.calculated or TABLE_CONTENTS.get(self.chapter, "")
        if content:
            rows = self._calculated_rows(table, content)
        else:
            rows = tuple(filter(None, map(self._text_row, table.rows)))
        if table.rows and not rows:
            return None
        return replace(table, caption=caption, rows=rows, note=self.text(table.note))

    def _text_row(self, row: tuple[TableCell, ...]) -> tuple[TableCell, ...]:
        """Return a row, or () if its first cell is left out. That cell's field holds the row."""
        field = self.fields.get(plain_text(row[0].text), "")
        cells = tuple(replace(cell, text=self.text(cell.text, field=field)) for cell in row)
        return () if row[0].text and not cells[0].text else cells

    def _calculated_rows(
        self, table: Table, content: Calculated
    ) -> tuple[tuple[TableCell, ...], ...]:
        """Visit the table itself, the cells that have a field, and the descriptions of tasks."""
        rows = []
        is_visited = False
        for row in table.rows:
            cells = list(row)
            for index, cell in enumerate(row):
                text = "" if cell.highlight else plain_text(cell.text)
                if text in self.fields:
                    cells[index] = replace(cell, text=self.text(cell.text))
                elif text and not is_visited:
                    is_visited = True
                    whole = Passage(
                        self.chapter, cell.text, text, calculated=content, is_table=True
                    )
                    cells[index] = replace(cell, text=self.change(whole) or cell.text)
            if content == "downtime" and row[0].note:
                cells[0] = replace(cells[0], note=self.text(row[0].note, row[0].text))
            rows.append(tuple(cells))
        return tuple(rows)
