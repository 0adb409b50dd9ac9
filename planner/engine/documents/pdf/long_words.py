"""Controls where names, addresses and commands in technical documents may wrap.

A word that is wider than its table column, such as an IQN, may wrap after punctuation, because CSS
can only allow a break at any character. Any other name, such as HV-CL01 or -FixQuorum, is kept on
one line. So is a command with its arguments. The inserted characters have no glyph, so they are
neither visible nor copied. A column is widened if a word in it would otherwise break between two
letters.
"""

import math
import re
from dataclasses import replace

from planner.engine.diagrams.text import Face, width_of
from planner.engine.documents.content.blocks import (
    Block,
    Bullets,
    Callout,
    Table,
    TableCell,
    Text,
    column_percentages,
)
from planner.engine.documents.content.document import Document, change_texts
from planner.engine.documents.content.steps import AcceptanceTable, StepBlock
from planner.engine.documents.content.widths import widen

PUNCTUATION = re.compile(r"[.,:;/=_@\\](?=\w)")
LONG_WORD = re.compile(r"(?:[^\s\u200b-]|-(?=\d)){7,}")  # lines wrap after hyphens, except in 1-2
NAME_OR_PATH = re.compile(r"\S*[-/\\]\S+")
# The places at which a line would wrap inside a name, a parameter or a path.
INSIDE_NAME = re.compile(
    r"(?<=^[-/])"  # -FixQuorum
    r"|(?<=^\u2060[-/])"  # the same, once it has been joined to its command
    r"|(?<=-)(?=[A-Z]|bit)"  # HV-CL01, 64-bit
    r"|(?<=[:\\])(?=\\)"  # C:\VMs, \\server
    r"|(?<=bit/)|(?<=I/)"  # Gbit/s, I/O
    r"|(?<=[a-z]\.)(?=\d)"  # iqn.1991-05
    r"|(?<=-)(?=[a-z]+-\d)"  # app-server-01
)
# A command with its arguments, or a port or VLAN with its number.
PHRASE = re.compile(
    r"\b(?:[A-Z][a-z]+-[A-Z]\w+|w32tm|mpclaim)(?: [-/]\w+(?: [A-Z\d$]\w*)*| '[^'\n]+')+"
    r"|\bnet localgroup [^/\n]{1,60}/add|\b(?:port|VLAN) \d[\d/]*"
)
AFTER_COMMA = re.compile(r"(?<=,)(?=\w)")  # between the parts of a distinguished name
UNBREAKABLE = re.compile(r"\w+\S?")
MAY_BREAK, NO_BREAK = "\u200b", "\u2060"
PAGE_PT, GAP_PT = 493, 8.5  # text width in dense documents, and the gap between columns
TEST_PT = PAGE_PT * dict(AcceptanceTable.columns)["Expect"] / 100 - GAP_PT  # the narrower column
TEXT, CODE_PT = Face("cell", 9.5), 5.16  # cell font, and the width of a monospace character
STRONG = replace(TEXT, strong=True)


def with_breaks(document: Document) -> Document:
    """Return the document with line breaks allowed in long words and prevented in names.

    Only technical documents, which have ``Document.dense`` set, contain such words. In all others,
    only units such as Gbit/s are kept together.
    """
    if not document.dense:
        return change_texts(document, lambda text: text.replace("bit/s", f"bit/{NO_BREAK}s"))
    sections = (
        replace(section, body=tuple(map(_block_with_breaks, section.body)))
        for section in document.sections
    )
    return replace(document, sections=tuple(sections))


def _block_with_breaks(block: Block) -> Block:
    if isinstance(block, (Text, Callout)) and isinstance(block.text, str):
        return replace(block, text=_text_with_breaks(block.text, PAGE_PT))
    if isinstance(block, StepBlock):
        return _step_with_breaks(block, PAGE_PT)
    if isinstance(block, AcceptanceTable):
        return AcceptanceTable(tuple(_step_with_breaks(test, TEST_PT) for test in block.tests))
    if isinstance(block, Bullets):
        return replace(block, items=tuple(_text_with_breaks(item, PAGE_PT) for item in block.items))
    return _table_with_breaks(block) if isinstance(block, Table) else block


def _step_with_breaks(step: StepBlock, width_pt: float) -> StepBlock:
    body = tuple(
        _text_with_breaks(part, width_pt) if isinstance(part, str) else part for part in step.body
    )
    return replace(step, body=body, result=_text_with_breaks(step.result, width_pt))


def _widened(table: Table) -> Table:
    """Return the table with columns that are wide enough for the words that cannot wrap."""
    rows = [row for index, row in enumerate(table.rows) if index not in table.groups]
    planned = [heading.width for heading in table.headings]
    longest = [max(map(_percent_needed, column)) for column in zip(*rows, strict=True)]
    if all(need <= have for need, have in zip(longest, planned, strict=False)):
        return table
    widths = column_percentages(widen(planned, longest))
    pairs = zip(table.headings, widths, strict=True)
    return replace(table, headings=tuple(replace(heading, width=width) for heading, width in pairs))


def _percent_needed(cell: TableCell) -> int:
    word = max(UNBREAKABLE.findall(cell.text), key=len, default="")
    face = STRONG if cell.kind == "strong" else TEXT
    points = len(word) * CODE_PT if cell.kind == "code" else width_of(word, face)
    return math.ceil(100 * (points + GAP_PT) / PAGE_PT)


def _table_with_breaks(table: Table) -> Table:
    table = _widened(table)
    widths_pt = [PAGE_PT * heading.width / 100 - GAP_PT for heading in table.headings]
    rows = (
        row
        if index in table.groups
        else tuple(map(_cell_with_breaks, row, widths_pt, strict=False))
        for index, row in enumerate(table.rows)
    )
    return replace(table, rows=tuple(rows), note=_text_with_breaks(table.note, PAGE_PT))


def _cell_with_breaks(cell: TableCell, width_pt: float) -> TableCell:
    text = (
        cell.text
        if cell.kind == "number"
        else _text_with_breaks(cell.text, width_pt, is_code=cell.kind == "code")
    )
    lead = _text_with_breaks(cell.lead, width_pt)
    note = _text_with_breaks(cell.note, width_pt)
    return replace(cell, text=text, lead=lead, note=note)


def _text_with_breaks(text: str, width_pt: float, *, is_code: bool = False) -> str:
    """Join the commands and names that fit ``width_pt``, and let the words that do not fit wrap."""

    def fits(word: str) -> bool:
        return (len(word) * CODE_PT if is_code else width_of(word, TEXT)) <= width_pt

    def keep_together(word: re.Match[str]) -> str:
        pieces = [word[0]] if fits(word[0]) else AFTER_COMMA.split(word[0])
        return MAY_BREAK.join(
            INSIDE_NAME.sub(NO_BREAK, piece) if fits(piece) else piece for piece in pieces
        )

    def allow_breaks(word: re.Match[str]) -> str:
        is_kept = NO_BREAK in word[0] or fits(word[0])
        return word[0] if is_kept else PUNCTUATION.sub(f"\\g<0>{MAY_BREAK}", word[0])

    def join_words(phrase: re.Match[str]) -> str:
        """Keep ordinary spaces, so that a copied command still works."""
        return phrase[0].replace(" ", f" {NO_BREAK}") if fits(phrase[0]) else phrase[0]

    text = PHRASE.sub(join_words, text)
    text = NAME_OR_PATH.sub(keep_together, text)
    # This pass comes last, so that it can skip the words that the others have joined.
    return LONG_WORD.sub(allow_breaks, text)
