"""Helpers that read the text back from generated HTML, Word and Excel documents."""

import io
import re
from html.parser import HTMLParser

import docx
import openpyxl
from docx.oxml.ns import qn

from planner.engine.schema.fields import printable_text

PIXEL = bytes.fromhex(
    "89504e470d0a1a0a0000000d4948445200000001000000010806000000"
    "1f15c4890000000d49444154789c63606060f80f0001040100a8a9a0620000000049454e44ae426082"
)


def plain(text):
    """Normalize text for comparison by removing control characters and collapsing whitespace."""
    return re.sub(r"\s+", " ", printable_text(text)).strip()


class Html(HTMLParser):
    """An HTML parser that collects a page's text, tag names and attribute names."""

    def __init__(self, page):
        super().__init__()
        self.texts, self.elements, self.attributes = [], set(), set()
        self.feed(page)
        self.text = plain("".join(self.texts))

    def handle_starttag(self, tag, attrs):
        self.elements.add(tag)
        self.attributes |= {(tag, name) for name, _ in attrs}

    def handle_data(self, data):
        self.texts.append(data)


def no_pictures(svgs, _width):
    """Return a one-pixel PNG for each SVG, so that tests can skip slow diagram rendering."""
    return [PIXEL for _ in svgs]


def word_text(data):
    """Return the text of each paragraph in a Word document.

    Also assert that the body contains no hyperlinks, fields or embedded objects.
    """
    document = docx.Document(io.BytesIO(data))
    body = document.element.body
    for kind in ("w:hyperlink", "w:instrText", "w:fldSimple", "w:object"):
        assert not list(body.iter(qn(kind)))
    return [plain("".join(_pieces(each))) for each in body.iter(qn("w:p"))]


def _pieces(paragraph):
    for each in paragraph.iter(qn("w:t"), qn("w:br")):
        yield "\n" if each.tag == qn("w:br") else each.text or ""


def sheet(data):
    """Return a workbook's only sheet twice: once with formulas and once with their results."""
    return [
        openpyxl.load_workbook(io.BytesIO(data), data_only=results).active
        for results in (False, True)
    ]
