"""Measures, truncates, wraps and sanitizes the text in diagrams."""

import unicodedata
from dataclasses import dataclass
from functools import lru_cache

ASCENT = 0.8  # share of the font size above the baseline
DESCENT = 0.24
SLACK = 1.05  # a fallback font may be wider than Inter
ELLIPSIS = "\u2026"
SEPARATOR = " \u00b7 "  # between the facts in a label, and where a long label is wrapped first
MAX_LINES = 4

# Advance widths of Inter from space to tilde, in thousandths of the size: weights 400 and 600.
# fmt: off
REGULAR = (
    281, 288, 466, 633, 642, 982, 644, 300, 365, 365, 501, 662, 288, 460, 288, 360, 631, 407, 610,
    618, 646, 593, 620, 566, 619, 620, 288, 302, 662, 662, 662, 511, 966, 690, 654, 730, 722, 601,
    590, 746, 743, 269, 571, 672, 565, 903, 753, 765, 639, 765, 644, 642, 646, 744, 690, 985, 682,
    679, 629, 365, 360, 365, 471, 456, 323, 562, 612, 571, 612, 583, 370, 613, 591, 242, 242, 549,
    242, 876, 591, 600, 612, 612, 376, 528, 327, 591, 562, 818, 546, 562, 552, 426, 333, 426, 662,
)
STRONG = (
    252, 321, 523, 644, 650, 1004, 663, 326, 373, 373, 540, 673, 319, 465, 319, 379, 660, 423, 623,
    636, 666, 612, 640, 576, 640, 640, 319, 329, 673, 673, 673, 543, 999, 728, 659, 737, 722, 605,
    588, 749, 746, 277, 580, 703, 565, 922, 759, 769, 645, 773, 652, 650, 660, 736, 728, 1020, 720,
    713, 652, 373, 379, 373, 481, 469, 351, 574, 624, 583, 624, 591, 389, 625, 612, 262, 262, 569,
    262, 900, 612, 609, 624, 624, 397, 549, 353, 612, 587, 839, 569, 588, 566, 455, 359, 455, 673,
)
# fmt: on
SYMBOL_WIDTHS = {"\u00b7": 319, ELLIPSIS: 956, "\u00a0": 281, "\u202f": 182, "\u00d7": 673}
OVERSIZE_WIDTHS = {"\u2e3a": 2000, "\u2e3b": 3000, "\ufdfd": 12000}
LATIN_WIDTH = 1014  # the widest character of Latin-1 and Latin Extended-A
FALLBACK_WIDTH = 1300  # characters that Inter lacks come from a system font
EAST_ASIAN_WIDTH = 1400  # Chinese, Japanese, Korean, and emoji

JOINERS = "\u200c\u200d"  # some scripts cannot be spelled without them
LATIN_END = 0x180
REPLACEMENT = "\ufffd"


@dataclass(frozen=True, slots=True)
class Face:
    """The font style of a diagram label. ``name`` is its CSS class."""

    name: str
    size: float
    strong: bool = False


NAME = Face("name", 12, strong=True)
NOTE = Face("note", 10.5)
ON_DARK = "on-dark"  # white text, on the box of a switch
SMALL = Face("small", 10)
ADDRESS = Face("address", 10)


@lru_cache(maxsize=4096)
def width_of(text: str, face: Face) -> float:
    table = STRONG if face.strong else REGULAR
    return sum(_advance(character, table) for character in text) * face.size * SLACK / 1000


def _advance(character: str, table: tuple[int, ...]) -> int:
    code = ord(character)
    if 0x20 <= code < 0x7F:
        return table[code - 0x20]
    if character in SYMBOL_WIDTHS:
        return SYMBOL_WIDTHS[character]
    if code < LATIN_END:
        return LATIN_WIDTH
    if character in OVERSIZE_WIDTHS:
        return OVERSIZE_WIDTHS[character]
    if unicodedata.category(character) in ("Mn", "Me", "Cf"):  # combining or invisible
        return 0
    return (
        EAST_ASIAN_WIDTH
        if unicodedata.east_asian_width(character) in ("W", "F")
        else FALLBACK_WIDTH
    )


@lru_cache(maxsize=4096)
def truncate_text(text: str, face: Face, max_width: float) -> str:
    """Shorten ``text`` with an ellipsis to fit ``max_width`` pixels.

    Return "" if fewer than two characters would remain.
    """
    if width_of(text, face) <= max_width:
        return text
    table = STRONG if face.strong else REGULAR
    free_width = max_width * 1000 / (face.size * SLACK) - SYMBOL_WIDTHS[ELLIPSIS]
    length = 0
    for character in text:
        free_width -= _advance(character, table)
        if free_width < 0:
            break
        length += 1
    cut = text[:length].rstrip(f" -.,:{JOINERS}")
    return f"{cut}{ELLIPSIS}" if len(cut) > 1 else ""


def wrap_text(text: str, face: Face, max_width: float) -> tuple[str, ...]:
    """Wrap ``text`` in place of its separators, or else at spaces.

    Whatever does not fit on ``MAX_LINES`` lines is truncated.
    """
    lines: list[str] = []
    for clause in text.split(SEPARATOR):
        words = [clause] if width_of(clause, face) <= max_width else clause.split(" ")
        for index, word in enumerate(words):
            if not lines:
                lines.append(word)
                continue
            joiner = SEPARATOR if index == 0 else " "
            extended_line = lines[-1] + joiner + word
            if len(lines) == MAX_LINES or width_of(extended_line, face) <= max_width:
                lines[-1] = extended_line
            else:
                lines.append(word)
    return tuple(filter(None, (truncate_text(line, face, max_width) for line in lines)))


def clean_text(text: str) -> str:
    """Return ``text`` as one line that is valid in XML and has no bidirectional controls."""
    text = text[:2000]
    if not text.isprintable():
        text = "".join(map(_clean_character, text))
    return " ".join(text.split())


def _clean_character(character: str) -> str:
    if " " <= character <= "~":
        return character
    kind = unicodedata.category(character)
    if kind == "Cc":  # a control character
        return " "
    if kind == "Cf" and character not in JOINERS:  # invisible formatting
        return ""
    if kind == "Cs" or ord(character) & 0xFFFE == 0xFFFE:  # a surrogate or a noncharacter
        return REPLACEMENT
    return character
