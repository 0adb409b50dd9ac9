"""Fits text into a given width by shrinking and wrapping it. Nothing is ever cut off."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import lru_cache

from planner.engine.diagrams.cluster.shapes import Align, Text
from planner.engine.diagrams.text import REPLACEMENT, SEPARATOR, Face, clean_text, width_of

NAME = Face("d-name", 13.5, strong=True)  # on a chassis
SPEC = Face("d-spec", 11.5)
LABEL = Face("d-label", 12, strong=True)  # on a light surface
NOTE = Face("d-note", 11.5)
BADGE = Face("d-name", 12, strong=True)
MIN_SIZE = 10.5
SIZE_STEP = 0.5
LINE_HEIGHT = 1.24
BASELINE = 0.98  # from the top of a line, as a share of the font size
WORD = re.compile(r"[^ _./-]*[ _./-]*")


@dataclass(frozen=True, slots=True)
class Block:
    """Lines of text, one below the other."""

    lines: tuple[tuple[str, Face], ...] = ()

    def __add__(self, other: Block) -> Block:
        return Block(self.lines + other.lines)

    @property
    def width(self) -> float:
        return max((width_of(text, face) for text, face in self.lines), default=0)

    @property
    def height(self) -> float:
        return sum(face.size * LINE_HEIGHT for _, face in self.lines)

    def at(self, x: float, middle: float, align: Align = "start") -> list[Text]:
        """Return the lines, centered vertically on ``middle``."""
        texts = []
        top = middle - self.height / 2
        for text, face in self.lines:
            texts.append(Text(x, top + face.size * BASELINE, text, face, align))
            top += face.size * LINE_HEIGHT
        return texts


@lru_cache(maxsize=2048)
def fit(text: str, face: Face, max_width: float) -> Block:
    """Return ``text`` in as few lines as possible, using the largest font that achieves this.

    Lines break after spaces and punctuation, and inside a word only if it is too long by itself.
    """
    if not text:
        return Block()
    text = clean_text(text) or REPLACEMENT  # a name may consist of invisible characters
    if width_of(text, face) <= max_width:
        return Block(((text, face),))
    blocks = []
    for candidate in _faces_to_try(text, face, max_width):
        lines = _wrap(text, candidate, max_width)
        blocks.append(Block(tuple((line, candidate) for line in lines)))
    return min(blocks, key=lambda block: len(block.lines))


def _faces_to_try(text: str, largest: Face, max_width: float) -> list[Face]:
    """Return the font sizes at which every word fits, largest first, or else the smallest size."""
    size_count = int((largest.size - MIN_SIZE) / SIZE_STEP) + 1
    faces = [replace(largest, size=largest.size - step * SIZE_STEP) for step in range(size_count)]
    words = [word.rstrip() for word in WORD.findall(text)]
    longest_word = max(words, key=lambda word: width_of(word, largest))
    fitting_faces = [face for face in faces if width_of(longest_word, face) <= max_width]
    return fitting_faces or faces[-1:]


def _wrap(text: str, face: Face, max_width: float) -> Iterator[str]:
    if width_of(text, face) > max_width and SEPARATOR in text:
        for clause in text.split(SEPARATOR):
            yield from _wrap(clause, face, max_width)
        return
    line = ""
    for word in WORD.findall(text):
        word_fits = width_of(word.rstrip(), face) <= max_width
        pieces = [word] if word_fits else list(word)
        for piece in pieces:
            if line.strip() and width_of((line + piece).strip(), face) > max_width:
                yield line.strip()
                line = ""
            line += piece
    if line.strip():
        yield line.strip()
