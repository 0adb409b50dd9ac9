"""Stores the team color as the Word theme's first accent, so users can recolor in one step."""

import re

from docx.document import Document as WordDocument
from docx.opc.constants import RELATIONSHIP_TYPE
from docx.opc.part import Part
from docx.oxml.ns import qn

from planner.engine.documents.content.document import tint
from planner.engine.documents.word.styles import INK, TINT

ACCENT = "accent1"
FIRST_ACCENT = re.compile(rb'(<a:accent1>\s*<a:srgbClr val=")[0-9A-Fa-f]{6}')


def use_theme(word: WordDocument, accent: str) -> None:
    """Make the team's accent color the Word theme's first accent color.

    All text, borders and backgrounds in that color are changed to refer to the theme.
    """
    color = accent.lstrip("#").upper()
    pale = tint(accent, TINT).lstrip("#").upper()
    if color == INK.upper():  # body text would be recolored too
        return
    _set_accent(word, color.encode())
    for root in (word.element, word.styles.element, word.part.numbering_part.element):
        for element in root.iter():
            # Text has a color element, whereas a border has a color attribute.
            attribute = "w:val" if element.tag == qn("w:color") else "w:color"
            if element.get(qn(attribute), "").upper() == color:
                element.set(qn("w:themeColor"), ACCENT)
            if element.get(qn("w:fill"), "").upper() == pale:
                element.set(qn("w:themeFill"), ACCENT)
                element.set(qn("w:themeFillTint"), f"{round(255 * TINT):02X}")


def _set_accent(word: WordDocument, color: bytes) -> None:
    """Replace the theme with a recolored copy, because python-docx cannot edit it."""
    relations = word.part.rels
    relation_id = next(
        key for key in relations if relations[key].reltype == RELATIONSHIP_TYPE.THEME
    )
    old_theme = relations.pop(relation_id).target_part
    xml = FIRST_ACCENT.sub(rb"\g<1>" + color, old_theme.blob)
    new_theme = Part(old_theme.partname, old_theme.content_type, xml, word.part.package)
    word.part.relate_to(new_theme, RELATIONSHIP_TYPE.THEME)
