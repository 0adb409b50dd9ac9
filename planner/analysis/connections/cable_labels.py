"""Generates cable labels from a pattern such as ``{device}-{port} > {other}-{other_port}``."""

import re
from typing import NamedTuple

DEFAULT_PATTERN = "{device} {port} > {other} {other_port}"
MAX_CHARACTERS = 100
PLACEHOLDER = re.compile(r"\{([^{}]*)\}")
# Each placeholder maps to a field of the labeled end (0) or of the other end (1).
PLACEHOLDERS = {
    "device": (0, "device"),
    "port": (0, "port"),
    "rack": (0, "rack"),
    "unit": (0, "unit"),
    "other": (1, "device"),
    "other_port": (1, "port"),
    "other_rack": (1, "rack"),
    "other_unit": (1, "unit"),
}
KNOWN = ", ".join(f"{{{name}}}" for name in PLACEHOLDERS)
PORTS = frozenset({"port", "other_port"})
OPENS = re.compile(r"[(\[]\s*$")
EMPTY_BRACKETS = re.compile(r"\s*(\(\s*\)|\[\s*\])")


class CableEnd(NamedTuple):
    """The device, port, rack and rack unit at one end of a cable. Unknown values are empty."""

    device: str = ""
    port: str = ""
    rack: str = ""
    unit: str = ""


class InvalidPatternError(ValueError):
    """Raised for an invalid cable label pattern, with a message that says how to fix it."""


def check_pattern(pattern: str) -> None:
    """Raise ``InvalidPatternError`` for an unknown placeholder, stray brace or missing port.

    Without a port placeholder, all cables of a device would have the same label.
    """
    pieces = PLACEHOLDER.split(pattern)
    names = pieces[1::2]
    unknown = next((name for name in names if name not in PLACEHOLDERS), None)
    if unknown is not None:
        raise InvalidPatternError(
            f"{{{unknown}}} is not a valid placeholder. Use one of the following: {KNOWN}."
        )
    if any(brace in text for text in pieces[::2] for brace in "{}"):
        raise InvalidPatternError(
            "The pattern contains an unmatched brace. Enclose each placeholder in braces, such "
            "as {device}."
        )
    if PORTS.isdisjoint(names):
        raise InvalidPatternError(
            "This pattern would give every cable on a device the same label. Add {port} or "
            "{other_port}."
        )


def cable_label(pattern: str, end: CableEnd, other: CableEnd) -> str:
    """Fill in ``pattern`` to get the label for one ``end`` of a cable that leads to ``other``.

    Placeholders whose value is unknown are omitted, along with their separators.
    """
    pieces = PLACEHOLDER.split(pattern)
    texts, names = pieces[::2], pieces[1::2]
    sides = [PLACEHOLDERS[name][0] for name in names]
    values = [
        getattr((end, other)[side], PLACEHOLDERS[name][1])
        for side, name in zip(sides, names, strict=True)
    ]
    for index, value in enumerate(values):
        if value:
            continue
        if index and sides[index - 1] == sides[index]:
            texts[index] = "".join(OPENS.findall(texts[index]))
        elif index + 1 < len(names) and sides[index + 1] == sides[index]:
            texts[index + 1] = ""
    label = texts[0] + "".join(value + text for value, text in zip(values, texts[1:], strict=True))
    return EMPTY_BRACKETS.sub("", label).strip()
