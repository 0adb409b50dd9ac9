"""Values that a plan only assumes about a running cluster, which commands print as blanks.

A guess compares and formats like its plain value, so the code that writes the steps needs no case
for it. Code that computes an argument from a plan value passes the result through ``derived``.
"""

import re
from collections.abc import Iterable
from typing import cast

NOT_IN_LABELS = re.compile(r"[^\w .()\[\]*?-]")
ASSUMED_MARK = "*"
ASSUMED_NOTE = f"{ASSUMED_MARK} Assumed, at least in part. Check it before you make the change."
# The label of each field's blank. The numbers stand for the names in the value's path.
NETWORK_LABELS = {
    "networks/*/vlan": "VLAN of {1}",
    "networks/*/subnet": "subnet of {1}",
    "networks/*/gateway": "gateway of {1}",
    "storage/arrays/*/ports/*/address": "address of {2} {4}",
}


class Guess:
    """A value that the engineer must look up. ``label`` is the text of its blank."""

    label: str


class _GuessedText(Guess, str):
    pass


class _GuessedNumber(Guess, int):
    pass


def guess[T: (str, int)](value: T, label: str) -> T:
    marked = _GuessedText(value) if isinstance(value, str) else _GuessedNumber(value)
    marked.label = NOT_IN_LABELS.sub("_", label)
    return cast("T", marked)


def blank_label(value: object) -> str:
    """Return the text of a guess's blank, or "" for any other value."""
    return value.label if isinstance(value, Guess) else ""


def assumed_mark(value: object) -> str:
    """Return what follows a value in a table, which is nothing unless it is a guess."""
    return ASSUMED_MARK if isinstance(value, Guess) else ""


def derived[T: (str, int)](value: T, source: object, label: str = "") -> T:
    """Return ``value``, as a guess if ``source`` is one. It has the same label by default."""
    return guess(value, label or source.label) if isinstance(source, Guess) else value


def combined(text: str, sources: Iterable[object], label: str) -> str:
    """Return ``text``, as a guess if any of the ``sources`` that it is made of is one."""
    return guess(text, label) if any(isinstance(source, Guess) for source in sources) else text
