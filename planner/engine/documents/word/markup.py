"""Word features that python-docx lacks: shading, borders, numbering, TOC and checkboxes.

XML elements must follow the order in the schema, or Word refuses to open the file.
"""

import io
import zipfile
from collections.abc import Sequence

from docx.document import Document as WordDocument
from docx.enum.style import WD_STYLE_TYPE
from docx.oxml import OxmlElement, parse_xml
from docx.oxml.ns import nsdecls, qn
from docx.shared import Length, Mm
from docx.table import Table, _Cell, _Row
from docx.text.paragraph import Paragraph
from docx.text.run import Run

W = nsdecls("w")
TIMESTAMP = (1980, 1, 1, 0, 0, 0)  # fixed timestamp, so that the file is reproducible
BOX, TICKED = "\u2610", "\u2611"


def set_widths(table: Table, widths_mm: list[float], right_mm: float) -> None:
    """Set a Word table's column widths, and set its right cell padding to ``right_mm``.

    The widths are stored twice, because Word reads them from the cells and LibreOffice from the
    table grid.
    """
    table.autofit = False
    properties = table._tbl.tblPr
    margins = parse_xml(
        f'<w:tblCellMar {W}><w:left w:w="0" w:type="dxa"/>'
        f'<w:right w:w="{Mm(right_mm).twips}" w:type="dxa"/></w:tblCellMar>'
    )
    table_look = properties.find(qn("w:tblLook"))
    if table_look is None:
        properties.append(margins)
    else:
        table_look.addprevious(margins)
    for column, width in zip(table.columns, widths_mm, strict=True):
        column.width = Mm(width)
        for cell in column.cells:
            cell.width = Mm(width)


def keep_whole(row: _Row, *, is_header: bool = False) -> None:
    """Keep a row from splitting across pages, and repeat it on each page if it is a header."""
    properties = row._tr.get_or_add_trPr()
    properties.append(OxmlElement("w:cantSplit"))
    if is_header:
        properties.append(OxmlElement("w:tblHeader"))


def paint(
    cell: _Cell, *, fill: str = "", right_mm: float | None = None, **borders: tuple[str, int]
) -> None:
    """Set a table cell's borders and its background color, ``fill``.

    ``borders`` maps sides such as ``top`` to (color, width) pairs. Widths are in eighths of a
    point, and 0 means no border. ``right_mm`` overrides the table's right cell padding.
    """
    properties = cell._tc.get_or_add_tcPr()
    sides = ""
    for side in ("top", "left", "bottom", "right"):
        border_color, width = borders.get(side, ("", 0))
        if width:
            sides += (
                f'<w:{side} w:val="single" w:sz="{width}" w:space="0" '
                f'w:color="{border_color.lstrip("#")}"/>'
            )
    if sides:
        properties.append(parse_xml(f"<w:tcBorders {W}>{sides}</w:tcBorders>"))
    if fill:
        color = fill.lstrip("#")
        properties.append(parse_xml(f'<w:shd {W} w:val="clear" w:color="auto" w:fill="{color}"/>'))
    if right_mm is not None:
        edge = f'<w:right w:w="{Mm(right_mm).twips}" w:type="dxa"/>'
        properties.append(parse_xml(f"<w:tcMar {W}>{edge}</w:tcMar>"))


def shade(line: Paragraph, fill: str, edge: str) -> None:
    """Put a paragraph in a filled box."""
    sides = "".join(
        f'<w:{side} w:val="single" w:sz="4" w:space="3" w:color="{edge}"/>'
        for side in ("top", "left", "bottom", "right")
    )
    properties = line._p.get_or_add_pPr()
    for xml in (
        f"<w:pBdr {W}>{sides}</w:pBdr>",
        f'<w:shd {W} w:val="clear" w:color="auto" w:fill="{fill.lstrip("#")}"/>',
    ):
        properties.insert_element_before(parse_xml(xml), *AFTER_SHADING)


def make_clickable(box: Run, font: str) -> None:
    """Turn a run into a clickable checkbox. ``font`` must contain both checkbox glyphs."""
    states = "".join(
        f'<w14:{name} w14:val="{ord(sign):04X}" w14:font="{font}"/>'
        for name, sign in (("checkedState", TICKED), ("uncheckedState", BOX))
    )
    control = parse_xml(
        f"<w:sdt {nsdecls('w', 'w14')}><w:sdtPr><w14:checkbox>"
        f'<w14:checked w14:val="{box.text == TICKED:d}"/>{states}'
        "</w14:checkbox></w:sdtPr><w:sdtContent/></w:sdt>"
    )
    box._r.addprevious(control)
    control.find(qn("w:sdtContent")).append(box._r)


def add_picture(
    line: Paragraph,
    png: bytes,
    alt: str,
    *,
    width: Length | None = None,
    height: Length | None = None,
) -> None:
    """Insert a PNG image with alt text into a paragraph."""
    shape = line.add_run().add_picture(io.BytesIO(png), width=width, height=height)
    inline = shape._inline
    inline.docPr.set("descr", alt)
    for side in ("distL", "distR"):  # otherwise Word adds 3 mm on each side
        inline.set(side, "0")


def add_field(line: Paragraph, name: str) -> None:
    """Add a field that Word calculates, such as ``PAGE``."""
    field = OxmlElement("w:fldSimple")
    field.set(qn("w:instr"), name)
    run = OxmlElement("w:r")
    text = OxmlElement("w:t")
    text.text = "1"
    run.append(text)
    field.append(run)
    line._p.append(field)


def add_contents(word: WordDocument, title: str, sections: Sequence[str]) -> None:
    """Start a page with a table of contents that links to each section.

    Only Word can calculate the page numbers, so they appear when a user updates the table. Forcing
    that update would prompt everyone who opens the document.
    """
    lines = [word.add_paragraph(title, "TOC Heading")]
    lines[0].paragraph_format.page_break_before = True
    for index, name in enumerate(sections):
        lines.append(word.add_paragraph(style="toc 1"))
        link = OxmlElement("w:hyperlink")
        link.set(qn("w:anchor"), _bookmark(index))
        link.append(lines[-1].add_run(name)._r)
        lines[-1]._p.append(link)
    lines.append(word.add_paragraph(style="Gap"))

    # The entries become the result of a TOC field, inside the control that offers to update it.
    start = lines[1]._p.find(qn("w:hyperlink"))
    text = '<w:instrText xml:space="preserve"> TOC \\o "1-1" \\h \\z </w:instrText>'
    for mark in (_FIELD.format("begin"), text, _FIELD.format("separate")):
        start.addprevious(parse_xml(f"<w:r {W}>{mark}</w:r>"))
    lines[-1]._p.append(parse_xml(f"<w:r {W}>{_FIELD.format('end')}</w:r>"))
    control = parse_xml(
        f'<w:sdt {W}><w:sdtPr><w:docPartObj><w:docPartGallery w:val="Table of Contents"/>'
        "<w:docPartUnique/></w:docPartObj></w:sdtPr><w:sdtContent/></w:sdt>"
    )
    lines[0]._p.addprevious(control)
    control.find(qn("w:sdtContent")).extend(line._p for line in lines)


_FIELD = '<w:fldChar w:fldCharType="{}"/>'


def _bookmark(index: int) -> str:
    return f"_Toc{index + 1:09}"


def mark_section(heading: Paragraph, index: int) -> None:
    """Bookmark a section heading as the link target for its table of contents entry."""
    start = OxmlElement("w:bookmarkStart")
    end = OxmlElement("w:bookmarkEnd")
    for marker in (start, end):
        marker.set(qn("w:id"), str(index))
    start.set(qn("w:name"), _bookmark(index))
    heading.runs[0]._r.addprevious(start)
    heading._p.append(end)


# The number format, marker text and indent of each automatically numbered or bulleted style.
LISTS = {
    "Heading 1": ("decimal", "%1", 567),
    "List Bullet": ("bullet", "\u2013", 255),
    "List Tick": ("bullet", "\u2713", 255),
    "List Cross": ("bullet", "\u00d7", 255),
    "List Box": ("bullet", BOX, 340),
}
# The paragraph properties that the schema places after the shading and after the numbering.
AFTER_SHADING = ("w:tabs", "w:spacing", "w:ind", "w:contextualSpacing", "w:jc", "w:outlineLvl")
AFTER_NUMBERS = ("w:pBdr", "w:shd", *AFTER_SHADING)


def add_lists(word: WordDocument, accent: str, *, numbers_sections: bool) -> None:
    """Set up automatic numbering for section headings and bullets for the list styles."""
    numbering = word.part.numbering_part.element
    for number, (name, (form, text, indent)) in enumerate(LISTS.items(), start=90):
        if name == "Heading 1" and not numbers_sections:
            continue
        style = word.styles[name]
        level = (
            f'<w:start w:val="1"/><w:numFmt w:val="{form}"/><w:pStyle w:val="{style.style_id}"/>'
            f'<w:lvlText w:val="{text}"/><w:lvlJc w:val="left"/>'
            f'<w:pPr><w:ind w:left="{indent}" w:hanging="{indent}"/></w:pPr>'
            f'<w:rPr><w:color w:val="{accent.lstrip("#")}"/></w:rPr>'
        )
        abstract = f'<w:abstractNum {W} w:abstractNumId="{number}">'
        levels = f'<w:lvl w:ilvl="0">{level}</w:lvl>'
        numbering.insert(0, parse_xml(f"{abstract}{levels}</w:abstractNum>"))  # must precede w:num
        link = f'<w:abstractNumId w:val="{number}"/>'
        numbering.append(parse_xml(f'<w:num {W} w:numId="{number}">{link}</w:num>'))
        properties = style.element.get_or_add_pPr()
        for old in properties.findall(qn("w:numPr")):
            properties.remove(old)
        use = f'<w:numPr {W}><w:numId w:val="{number}"/></w:numPr>'
        properties.insert_element_before(parse_xml(use), *AFTER_NUMBERS)


def modernize_template(word: WordDocument) -> None:
    """Mark the file as a current Word document, so that it does not open in compatibility mode.

    Also remove the unneeded parts of the python-docx template: its thumbnail, its table styles and
    the copy of all styles for Word 2007.
    """
    for relations in (word.part.package.rels, word.part.rels):
        for name, relation in list(relations.items()):
            if relation.reltype.endswith(("/thumbnail", "/stylesWithEffects")):
                del relations[name]
    for style in list(word.styles):
        if style.type == WD_STYLE_TYPE.TABLE and style.name != "Normal Table":
            style.delete()
    settings = word.settings.element
    for old in settings.findall(qn("w:compat")):
        settings.remove(old)
    for zoom in settings.findall(qn("w:zoom")):  # the schema requires a percentage
        zoom.set(qn("w:percent"), "100")
    mode = parse_xml(
        f'<w:compat {W}><w:compatSetting w:name="compatibilityMode" '
        'w:uri="http://schemas.microsoft.com/office/word" w:val="15"/></w:compat>'
    )
    following_tags = {
        qn(f"w:{name}") for name in ("docVars", "rsids", "themeFontLang", "clrSchemeMapping")
    }
    next(setting for setting in settings if setting.tag in following_tags).addprevious(mode)


def with_fixed_timestamps(data: bytes) -> bytes:
    """Repack a .docx file with fixed timestamps, so that the output is reproducible."""
    target = io.BytesIO()
    with (
        zipfile.ZipFile(io.BytesIO(data)) as source,
        zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED) as copy,
    ):
        for member in source.infolist():
            entry = zipfile.ZipInfo(member.filename, TIMESTAMP)
            entry.compress_type = zipfile.ZIP_DEFLATED
            copy.writestr(entry, source.read(member))
    return target.getvalue()
