"""Widens narrow table columns, because Word breaks a word that does not fit its cell."""

from collections.abc import Iterator, Sequence

from planner.engine.documents.content.blocks import Table
from planner.engine.documents.content.widths import widen

POINT_MM = 25.4 / 72
CHECKBOX = "MM"  # about as wide as a checkbox
# Character widths of bold Calibri as a share of the font size, rounded up.
WIDTHS = {
    **dict.fromkeys("ijlI.,:;'!\u00a0", 0.28),
    **dict.fromkeys("frtJ()-", 0.36),
    **dict.fromkeys("mwMW%@", 0.91),
}
CAPITAL, OTHER, CODE = 0.68, 0.54, 0.55


def word_width(word: str, points: float, *, is_code: bool = False) -> float:
    """Estimate the width of a word in millimeters."""
    shares = (CODE if is_code else _character_width(character) for character in word)
    return sum(shares) * points * POINT_MM


def _character_width(character: str) -> float:
    return WIDTHS.get(character, CAPITAL if character.isupper() else OTHER)


def _texts(block: Table, column: int) -> Iterator[tuple[str, bool]]:
    """Yield (text, is_code) for everything in a column, except rows that span the table."""
    yield block.headings[column].label, False
    for index, row in enumerate(block.rows):
        if index not in block.groups:
            cell = row[column]
            yield cell.text, cell.kind == "code"
            yield f"{cell.lead} {cell.note}", False
            if cell.kind == "check":
                yield CHECKBOX, False


def _longest_word(block: Table, column: int, points: float) -> float:
    words = {
        (word, is_code)
        for text, is_code in _texts(block, column)
        for word in text.replace("\n", " ").split(" ")  # nonbreaking spaces hold words together
    }
    return max(word_width(word, points, is_code=is_code) for word, is_code in words)


def column_widths(
    block: Table, width: float, points: float, padding: Sequence[float]
) -> list[float]:
    """Return the column widths in millimeters, so that each column fits its longest word.

    ``width`` is the table's width, ``points`` its font size and ``padding`` the space in each
    column that text cannot use.
    """
    shares = sum(heading.width for heading in block.headings)
    planned = [width * heading.width / shares for heading in block.headings]
    longest = [_longest_word(block, column, points) + gap for column, gap in enumerate(padding)]
    return widen(planned, longest)
