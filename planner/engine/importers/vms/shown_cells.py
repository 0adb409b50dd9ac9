"""Finds the workbook cells that Excel shows differently from the value that calamine returns.

calamine returns 0.6 for a cell that shows 60%, and nothing for an error such as #REF! or for a
formula that was never calculated. These cells get the text that they would have in a .csv file.
"""

import re
import zipfile
from collections.abc import Iterator
from itertools import islice
from typing import IO, Any
from xml.etree import ElementTree

from planner.engine.core.text.amounts import LARGEST, unambiguous_text

STYLES = "xl/styles.xml"
PERCENT_FORMATS = {"9": "0%", "10": "0.00%"}  # These are built in.
# In these parts of a number format, a percent sign is only text, and does not scale the value.
LITERAL = re.compile(r'"[^"]*"|[\\_*].|\[[^\]]*\]')
# A currency in a number format: "[$€-407]" with its locale, quoted text, or a bare sign
CURRENCY_TEXT = re.compile(
    r'\[\$([^\]-]+)(?:-([^\]]*))?\]|"([^"]+)"|\[[^\]]*\]|[_*].|([$\u00a3\u00a5\u20a0-\u20bf])'
)
DOLLAR_LOCALES = {
    **dict.fromkeys(("409", "en-us"), "US"),
    **dict.fromkeys(("1009", "c0c", "en-ca", "fr-ca"), "CA"),
    **dict.fromkeys(("c09", "en-au"), "AU"),
    **dict.fromkeys(("1409", "en-nz"), "NZ"),
}
MAX_FORMATTED_CELLS = 25_000  # the size of the largest quote
REFERENCE = re.compile(r"([A-Z]{1,3})([0-9]{1,7})")
ERROR = re.compile(rb"""t=["']e["']""")
# The end of a formula, followed by an empty value or by the end of its cell.
UNCALCULATED = re.compile(rb"f>(?:<(?:\w+:)?v ?/>|<(?:\w+:)?v></|</(?:\w+:)?c>)")


class ShownCells:
    """Replaces the percentages, errors and uncalculated formulas in a workbook's sheets."""

    def __init__(self, archive: zipfile.ZipFile) -> None:
        self.archive = archive
        self.formats: dict[str, str] = {}
        if STYLES in archive.namelist():
            with archive.open(STYLES) as member:
                self.formats = _number_formats(member)
        self.percent_styles = {style for style, code in self.formats.items() if is_percent(code)}

    def read(self, part: str) -> dict[tuple[int, int], str]:
        """Return the texts of these cells in a sheet, by zero-based row and column."""
        if not self._may_have_any(part):
            return {}
        with self.archive.open(part) as member:
            return {place: text for place, cell in _cells(member) if (text := self._text(cell))}

    def format_texts(self, part: str) -> set[tuple[int, str]]:
        """Return each column with the texts, such as currency signs, that its formats add."""
        by_style = {style: added_text(code) for style, code in self.formats.items()}
        texts: set[tuple[int, str]] = set()
        if any(by_style.values()):
            with self.archive.open(part) as member:
                for (_, column), cell in islice(_cells(member), MAX_FORMATTED_CELLS):
                    is_number = cell.get("t", "n") == "n" and cell.findtext("{*}v")
                    if is_number and (text := by_style.get(cell.get("s", "0"))):
                        texts.add((column, text))
        return texts

    def _may_have_any(self, part: str) -> bool:
        """Search the sheet as text, which is many times faster than parsing it."""
        if "0" in self.percent_styles:  # the style of cells that name none
            return True
        patterns = [ERROR, UNCALCULATED]
        if self.percent_styles:
            styles = "|".join(self.percent_styles)
            patterns.append(re.compile(rf"""s=["'](?:{styles})["']""".encode()))
        with self.archive.open(part) as member:
            overlap = b""
            while chunk := member.read(1024 * 1024):
                if any(pattern.search(overlap + chunk) for pattern in patterns):
                    return True
                overlap = chunk[-40:]
        return False

    def _text(self, cell: ElementTree.Element) -> str:
        kind = cell.get("t", "n")
        value = cell.findtext("{*}v", "")
        if kind == "e":
            return value
        if kind != "n":
            return ""
        if not value:
            formula = cell.findtext("{*}f")
            return f"={formula}" if formula else ""
        if cell.get("s", "0") not in self.percent_styles:
            return ""
        try:
            return percent_text(float(value))
        except ValueError:  # calamine returns such a cell as text
            return ""


def percent_text(fraction: float) -> str:
    percent = round(fraction * 100, 9)
    return f"{unambiguous_text(percent)}%" if abs(percent) < LARGEST else ""


def put_texts(
    rows: list[list[Any]], texts: dict[tuple[int, int], str], start: tuple[int, int]
) -> None:
    """Write ``texts`` into the rows of a sheet, whose first cell is at the position ``start``."""
    for (row, column), text in texts.items():
        down = row - start[0]
        across = column - start[1]
        if 0 <= down < len(rows) and 0 <= across < len(rows[down]):
            rows[down][across] = text


def _number_formats(member: IO[bytes]) -> dict[str, str]:
    """Return the number format of each cell style by its index, or "" for most built-in ones."""
    styles = ElementTree.parse(member)  # noqa: S314 - the caller refuses entities
    codes = dict(PERCENT_FORMATS)
    for number_format in styles.iterfind("{*}numFmts/{*}numFmt"):
        codes[number_format.get("numFmtId", "")] = number_format.get("formatCode", "")
    return {
        str(index): codes.get(style.get("numFmtId", ""), "")
        for index, style in enumerate(styles.iterfind("{*}cellXfs/{*}xf"))
    }


def is_percent(code: str) -> bool:
    return "%" in LITERAL.sub("", code).split(";")[0]


def added_text(code: str) -> str:
    """Return what a format prints beside a positive number. A locale tells which dollar it is."""
    texts = []
    for sign, locale, quoted, bare_sign in CURRENCY_TEXT.findall(code.split(";")[0]):
        country = DOLLAR_LOCALES.get(locale.lower(), "") if sign == "$" else ""
        texts.append(f"{country}{sign}{quoted}{bare_sign}")
    return " ".join(filter(None, texts))


def _column_index(letters: str) -> int:
    """Return 0 for column A, 26 for AA, and so on."""
    number = 0
    for letter in letters:
        number = number * 26 + ord(letter) - ord("A") + 1
    return number - 1


def _cells(member: IO[bytes]) -> Iterator[tuple[tuple[int, int], ElementTree.Element]]:
    """Yield each cell of a sheet with its position. Rows and cells need not state theirs."""
    row = -1
    for _, element in ElementTree.iterparse(member):  # noqa: S314 - the caller refuses entities
        if element.tag.rpartition("}")[2] != "row":
            continue
        number = element.get("r", "")
        row = int(number) - 1 if number.isdecimal() else row + 1
        column = -1
        for cell in element:
            column += 1
            if reference := REFERENCE.fullmatch(cell.get("r", "")):
                letters, digits = reference.groups()
                column = _column_index(letters)
                row = int(digits) - 1
            yield (row, column), cell
        element.clear()
