"""Reads a list with one item per line, as people paste it from a runbook."""

import re

BULLETS = "\u2022\u2023\u25aa\u25cf\u25e6\u00b7\u2610\uf0a7\uf0b7"  # The last two are Word's.
NUMBER = r"\d{1,3}(?:\.\d\d?){0,2}"
MARKER = (
    rf"(?:(?i:step) )?{NUMBER}[.)](?:\s|(?=[A-Z][a-z]))"
    rf"|(?i:step) {NUMBER}(?::| [-\u2013])\s"
    rf"|(?:{NUMBER}|o)\t"
    rf"|(?:\({NUMBER}\)|\(?[a-z]\)|[a-z]\.|[-*+\u2013\u2014]|\[[ x]\])\s"
    rf"|[{BULLETS}]"
)
MARKERS = re.compile(rf"^(?:(?:{MARKER})\s*){{1,3}}")


def list_items(text: str) -> list[str]:
    """Return the lines that are not empty, without their numbers and bullets."""
    items = [MARKERS.sub("", line.strip()) for line in text.splitlines()]
    return [item for item in items if item]
