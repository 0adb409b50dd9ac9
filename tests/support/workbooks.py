"""Builders for minimal Excel workbooks, including malicious ones, using raw XML for speed."""

import io
import zipfile
from xml.sax.saxutils import escape

MAIN = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
LINKS = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
PACKAGE = "http://schemas.openxmlformats.org/package/2006"
HEAD = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'


def column(index):
    """Return the Excel column letters for a zero-based column index."""
    letters = ""
    index += 1
    while index:
        index, rest = divmod(index - 1, 26)
        letters = chr(65 + rest) + letters
    return letters


def sheet(rows, before="", after="", hidden=()):
    """Return the worksheet XML for the rows, leaving ``None`` cells empty.

    ``before`` and ``after`` are raw XML rows. ``hidden`` holds the numbers of the rows that a
    filter hides.
    """
    letters = [column(index) for index in range(max(map(len, rows), default=0))]
    lines = []
    for number, row in enumerate(rows, 1):
        cells = []
        for letter, value in zip(letters, row, strict=False):
            if value is None:
                continue
            place = f'<c r="{letter}{number}"'
            if isinstance(value, bool):
                cells.append(f'{place} t="b"><v>{int(value)}</v></c>')
            elif isinstance(value, int | float):
                cells.append(f"{place}><v>{value}</v></c>")
            else:
                text = f'<t xml:space="preserve">{escape(value)}</t>'
                cells.append(f'{place} t="inlineStr"><is>{text}</is></c>')
        filtered = ' hidden="1"' if number in hidden else ""
        lines.append(f'<row r="{number}"{filtered}>{"".join(cells)}</row>')
    data = f"{before}{''.join(lines)}{after}"
    return f'{HEAD}<worksheet xmlns="{MAIN}"><sheetData>{data}</sheetData></worksheet>'


def workbook(sheets, extra=None, states=None):
    """Return an .xlsx file from a mapping of sheet names to rows or raw XML.

    ``extra`` holds additional files to put in the archive. ``states`` hides sheets by name.
    """
    names = list(sheets)
    states = dict.fromkeys(names, "visible") | (states or {})
    listed = "".join(
        f'<sheet name="{escape(name)}" sheetId="{number}" r:id="rId{number}" '
        f'state="{states[name]}"/>'
        for number, name in enumerate(names, 1)
    )
    book = f'<workbook xmlns="{MAIN}" xmlns:r="{LINKS}"><sheets>{listed}</sheets></workbook>'
    files = {
        "[Content_Types].xml": f'{HEAD}<Types xmlns="{PACKAGE}/content-types"/>',
        "_rels/.rels": links_of({"rId1": ("officeDocument", "xl/workbook.xml")}),
        "xl/workbook.xml": f"{HEAD}{book}",
        "xl/_rels/workbook.xml.rels": links_of(
            {
                f"rId{number}": ("worksheet", f"worksheets/sheet{number}.xml")
                for number in range(1, len(names) + 1)
            }
        ),
    }
    for number, content in enumerate(sheets.values(), 1):
        text = content if isinstance(content, str) else sheet(content)
        files[f"xl/worksheets/sheet{number}.xml"] = text
    return packed({**files, **(extra or {})})


def links_of(targets):
    """Return the relationships XML for a mapping of IDs to (type, target) pairs."""
    links = "".join(
        f'<Relationship Id="{key}" Type="{LINKS}/{kind}" Target="{target}"/>'
        for key, (kind, target) in targets.items()
    )
    return f'{HEAD}<Relationships xmlns="{PACKAGE}/relationships">{links}</Relationships>'


def packed(files):
    """Return a ZIP archive of the files, writing iterators in chunks so that they can be huge."""
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
        for name, content in files.items():
            with archive.open(name, "w") as member:
                for piece in [content] if isinstance(content, str | bytes) else content:
                    member.write(piece.encode() if isinstance(piece, str) else piece)
    return data.getvalue()
