"""The paper sizes on which documents are printed."""

from typing import NamedTuple


class Paper(NamedTuple):
    label: str
    width_mm: float
    height_mm: float


DEFAULT_PAPER = "a4"
PAPERS = {"a4": Paper("A4", 210, 297), "letter": Paper("US Letter", 215.9, 279.4)}
PAPER_CHOICES = [(key, paper.label) for key, paper in PAPERS.items()]
