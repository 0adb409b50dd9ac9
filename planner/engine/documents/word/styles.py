"""Page setup and named styles for Word documents, so that users can restyle them in one place."""

import datetime
from typing import NamedTuple

from docx.document import Document as WordDocument
from docx.enum.style import WD_STYLE_TYPE
from docx.enum.text import WD_TAB_ALIGNMENT
from docx.oxml import parse_xml
from docx.oxml.ns import qn
from docx.oxml.xmlchemy import BaseOxmlElement
from docx.shared import Mm, Pt, RGBColor
from docx.styles.style import CharacterStyle, ParagraphStyle

from planner.engine.core.paper import PAPERS
from planner.engine.documents.content.blocks import Table
from planner.engine.documents.content.document import Document
from planner.engine.documents.word.markup import W, add_field

# Clients have these fonts installed, whereas the web fonts may be missing.
FONT, CODE_FONT, BOX_FONT = "Calibri", "Consolas", "Segoe UI Symbol"
INK, SOFT, HAIR = "14181b", "4a555a", "c9d0d2"  # text, secondary text and hairlines
ACCENT = "accent"  # stands for the team's accent color
WARNING = "9a3412"  # replaces the accent color in a warning
TONES = {"good": "1d6b3a", "caution": "855000", "bad": "a3161a"}
TINT = 0.08  # strength of the accent color in backgrounds


class Margins(NamedTuple):
    """Page margins in millimeters."""

    top: float
    right: float
    bottom: float
    left: float


MARGINS, DENSE_MARGINS = Margins(20, 20, 20, 20), Margins(17, 16, 17, 18)
EDGE_MM, FOOT_GAP_MM = 8, 2  # page edge to header and footer; space above the footer


class Look(NamedTuple):
    """A Word paragraph style, with the font size and the space before and after in points.

    ``color`` is a hexadecimal RGB value or ``ACCENT``.
    """

    size: float
    before: float = 0
    after: float = 6
    strong: bool = False
    color: str = INK


STYLES = {
    "Normal": Look(11),
    "Title": Look(25, 12, 2, strong=True),
    "Subtitle": Look(13.5, 0, 11, color=SOFT),
    "Heading 1": Look(19, 0, 11, strong=True),
    "Heading 2": Look(13, 15, 5, strong=True),
    "Heading 3": Look(11, 0, 2, strong=True, color=ACCENT),
    "TOC Heading": Look(13, 15, 5, strong=True),
    "toc 1": Look(11, 0, 3),
    "Header": Look(9, 0, 0, color=SOFT),
    "Footer": Look(9, 0, 0, color=SOFT),
    "Lead": Look(13, 2, 9),
    "Small": Look(9, 0, 7, color=SOFT),
    "Picture": Look(11, 9, 6),
    "Caption": Look(9, 0, 11, color=SOFT),
    "Label": Look(9.5, 0, 2, color=SOFT),
    "Table Title": Look(10.5, 4, 2, strong=True),
    "Table Head": Look(10.5, 2.5, 3, strong=True),
    "Table Group": Look(10.5, 8, 2.5, strong=True, color=ACCENT),
    "Table Note": Look(9, 4, 12, color=SOFT),
    "Cell": Look(10.5, 3.6, 3.6),
    "Dense Cell": Look(10, 1.3, 1.3),
    "Cell Note": Look(8.5, 0, 2.5, color=SOFT),
    "Step Title": Look(12, 12, 4, strong=True),
    "Step": Look(11, 0, 4),
    "Command": Look(11, 2, 5),
    "Box": Look(8.5, 2.2, 0),
    "Value": Look(16, 4, 0, strong=True, color=ACCENT),
    "Boxed Title": Look(11, 5, 1, strong=True, color=ACCENT),
    "Boxed": Look(11, 0, 5),
    "Author": Look(14, 0, 0, strong=True),
    "Kind": Look(9, 0, 0, strong=True, color=ACCENT),
    "Gap": Look(6, 0, 5),
    "To Sign": Look(11, 18, 2),
    "List Bullet": Look(11, 0, 3),
    "List Tick": Look(11, 0, 3),
    "List Box": Look(11, 0, 3),
    "List Cross": Look(11, 0, 3),
}
# A summary page is fitted to the measurements of the PDF, so it must be no taller in Word.
SUMMARY_STYLES = STYLES | {
    "Title": Look(22, 0, 2, strong=True),
    "Subtitle": Look(12, 0, 7, color=SOFT),
    "Picture": Look(11, 0, 0),
    "Table Title": Look(11.5, 6, 1, strong=True),
    "Table Head": Look(9.5, 1, 2, strong=True),
    "Table Note": Look(9, 3, 5, color=SOFT),
    "Dense Cell": Look(10, 0.7, 0.7),
    "Gap": Look(6, 0, 0),
}
# The same goes for a proposal whose first page has tables.
TIGHT_STYLES = STYLES | {
    "Title": Look(21, 4, 2, strong=True),
    "Heading 2": Look(13, 7, 2, strong=True),
    "Lead": Look(12, 0, 5),
    "Small": Look(9, 0, 4, color=SOFT),
    "Table Head": Look(10, 1.5, 2, strong=True),
    "Gap": Look(6, 0, 0),
}
LEFT_OUT = ("pBdr", "tabs", "contextualSpacing")  # removed from the template's paragraph styles
BUILT_IN = ("toc 1",)  # built-in Word styles that the template lacks
KEPT_WITH_NEXT = ("TOC Heading", "Table Title", "Table Head", "Table Group")
IN_STYLE_GALLERY = (
    "Lead",
    "Small",
    "Caption",
    "Table Title",
    "List Bullet",
    "List Tick",
    "List Cross",
)

SCALE = 0.95  # makes Calibri about as wide as the type of the PDF
LINE_SPACING, LARGE = 1.1, 18  # fonts above LARGE points get single spacing
BOX_MM = 4  # padding inside a callout box
SECTION_GAP_MM = 8  # above a section that does not start a new page


def margins(document: Document) -> Margins:
    return DENSE_MARGINS if document.dense else MARGINS


def text_width(document: Document) -> float:
    """Return the width between the page margins, in millimeters."""
    return PAPERS[document.paper].width_mm - margins(document).left - margins(document).right


def _looks(document: Document) -> dict[str, Look]:
    opening = next((section for section in document.sections if not section.title), None)
    if opening is None:
        return STYLES
    if document.dense:
        return SUMMARY_STYLES
    return TIGHT_STYLES if any(isinstance(block, Table) for block in opening.body) else STYLES


def add_styles(word: WordDocument, document: Document) -> None:
    """Add our custom styles to a Word document and restyle the built-in ones."""
    existing_names = {style.name for style in word.styles}
    for name, definition in _looks(document).items():
        if name not in existing_names:
            word.styles.add_style(name, WD_STYLE_TYPE.PARAGRAPH, builtin=name in BUILT_IN)
            word.styles[name].base_style = word.styles["Normal"]
        _apply_look(_paragraph_style(word, name), definition, document.accent)
    # All other styles inherit this font, unless a user changes it.
    font = word.styles["Normal"].font
    font.name = FONT
    font.element.rPr.rFonts.set(qn("w:eastAsia"), FONT)
    for name in KEPT_WITH_NEXT:
        _paragraph_style(word, name).paragraph_format.keep_with_next = True
    for name in IN_STYLE_GALLERY:
        word.styles[name].quick_style = True
        word.styles[name].hidden = False
    _add_character_styles(word, document.accent)
    _set_language(word, document.language)
    _set_sections(word, document)
    _line_below(_paragraph_style(word, "To Sign"))
    for name in ("Boxed Title", "Boxed"):
        layout = _paragraph_style(word, name).paragraph_format
        layout.left_indent = layout.right_indent = Mm(BOX_MM)


def _paragraph_style(word: WordDocument, name: str) -> ParagraphStyle:
    style = word.styles[name]
    assert isinstance(style, ParagraphStyle)  # noqa: S101 - tells mypy
    return style


def _apply_look(style: ParagraphStyle, look: Look, accent: str) -> None:
    size = _font_size(look.size)
    style.font.size = Pt(size)
    style.font.bold = look.strong
    style.font.italic = False
    style.font.color.rgb = _color(accent if look.color == ACCENT else look.color)
    _remove_children(style.element.get_or_add_rPr(), ("rFonts", "spacing"))
    _remove_children(style.element.get_or_add_pPr(), LEFT_OUT)
    layout = style.paragraph_format
    layout.space_before = Pt(look.before * SCALE)
    layout.space_after = Pt(look.after * SCALE)
    layout.line_spacing = 1 if size > LARGE else LINE_SPACING


def _font_size(points: float) -> float:
    """Scale a font size, and round it to the half points that Word uses."""
    return round(2 * points * SCALE) / 2


def _remove_children(parent: BaseOxmlElement, tags: tuple[str, ...]) -> None:
    for tag in tags:
        for child in parent.findall(qn(f"w:{tag}")):
            parent.remove(child)


def _color(text: str) -> RGBColor:
    return RGBColor.from_string(text.lstrip("#").upper())


def _add_character_styles(word: WordDocument, accent: str) -> None:
    """Add the character styles for code, checkboxes and text in the accent color."""
    styles = [
        word.styles.add_style(name, WD_STYLE_TYPE.CHARACTER)
        for name in ("Code", "Tick Box", "Accent")
    ]
    for style in styles:
        assert isinstance(style, CharacterStyle)  # noqa: S101 - tells mypy
    code, box, colored = (style.font for style in styles)
    code.name = CODE_FONT
    code.size = Pt(_font_size(9.25))
    code.no_proof = True
    box.name = BOX_FONT
    box.size = Pt(_font_size(10.5))
    colored.color.rgb = _color(accent)  # not bold, which Word would toggle off in bold text


def _set_language(word: WordDocument, language: str) -> None:
    """Set the language of all text by changing the template's document defaults."""
    for element in word.styles.element.find(qn("w:docDefaults")).iter(qn("w:lang")):
        element.set(qn("w:val"), language)


def _set_sections(word: WordDocument, document: Document) -> None:
    """Style the section headings so that each section starts on a new page.

    In a compact layout (``document.dense``), the headings only get extra space above them. This
    also sets the tab stops of the table of contents.
    """
    heading = _paragraph_style(word, "Heading 1").paragraph_format
    if document.dense:
        heading.space_before = Mm(SECTION_GAP_MM)
    else:
        heading.page_break_before = True
    contents = _paragraph_style(word, "toc 1").paragraph_format.tab_stops
    contents.add_tab_stop(Mm(text_width(document)), WD_TAB_ALIGNMENT.RIGHT)
    word.styles["TOC Heading"].base_style = word.styles["Normal"]


def _line_below(style: ParagraphStyle) -> None:
    """Give a paragraph style a bottom border that serves as a signature line."""
    line = f'<w:bottom w:val="single" w:sz="6" w:space="1" w:color="{INK}"/>'
    style.element.get_or_add_pPr().insert_element_before(
        parse_xml(f"<w:pBdr {W}>{line}</w:pBdr>"),
        *("w:shd", "w:tabs", "w:spacing", "w:ind", "w:contextualSpacing", "w:jc"),
    )


def set_page(word: WordDocument, document: Document) -> None:
    """Set up the pages with the header, footer and page numbers, and the document properties."""
    page = word.sections[0]
    edges = margins(document)
    paper = PAPERS[document.paper]
    page.page_width = Mm(paper.width_mm)
    page.page_height = Mm(paper.height_mm)
    page.top_margin, page.right_margin, page.bottom_margin, page.left_margin = map(Mm, edges)
    page.header_distance = page.footer_distance = Mm(EDGE_MM)
    foot = page.footer.paragraphs[0]
    foot.paragraph_format.tab_stops.add_tab_stop(Mm(text_width(document)), WD_TAB_ALIGNMENT.RIGHT)
    foot.paragraph_format.space_before = Mm(FOOT_GAP_MM)
    first, *others = document.footer.split("\n")
    foot.add_run(f"{first}\t")
    add_field(foot, "PAGE")
    foot.add_run(" / ")
    add_field(foot, "NUMPAGES")
    for line in others:
        foot.add_run(f"\n{line}")
    if document.team_footer:
        page.footer.add_paragraph(document.team_footer, word.styles["Footer"])
    if document.header:
        page.header.paragraphs[0].add_run(document.header)
    properties = word.core_properties
    properties.title = _property_text(document.title)
    properties.subject = _property_text(document.subtitle)
    properties.author = _property_text(document.author)
    properties.last_modified_by = ""
    properties.comments = ""
    properties.language = document.language
    properties.created = properties.modified = datetime.datetime.fromisoformat(document.made_on)


def _property_text(text: str) -> str:
    """Collapse text to one line of at most 255 characters, for use as a document property."""
    return " ".join(text.split())[:255]
