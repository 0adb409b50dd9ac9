"""Generates cable labels from a pattern such as ``{device}-{port} > {other}-{other_port}``."""

import re
from typing import NamedTuple

DEFAULT_PATTERN = "{device} {port} > {other} {other_port}"
MAX_CHARACTERS = 100
PLACEHOLDER = re.compile(r"\{([^{}]*)\}")
THIS_END, OTHER_END = 0, 1
# Each placeholder maps to an end of the cable and a field of ``CableEnd``.
PLACEHOLDERS = {
    "device": (THIS_END, "device"),
    "port": (THIS_END, "port"),
    "rack": (THIS_END, "rack"),
    "unit": (THIS_END, "unit"),
    "other": (OTHER_END, "device"),
    "other_port": (OTHER_END, "port"),
    "other_rack": (OTHER_END, "rack"),
    "other_unit": (OTHER_END, "unit"),
}
PLACEHOLDER_LIST = ", ".join(f"{{{name}}}" for name in PLACEHOLDERS)
PORT_PLACEHOLDERS = frozenset({"port", "other_port"})
OPENING_BRACKET = re.compile(r"[(\[]\s*$")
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
    separators, names = _split_pattern(pattern)
    unknown = next((name for name in names if name not in PLACEHOLDERS), None)
    if unknown is not None:
        raise InvalidPatternError(
            f"{{{unknown}}} is not a valid placeholder. Use one of the following: "
            f"{PLACEHOLDER_LIST}."
        )
    if any("{" in separator or "}" in separator for separator in separators):
        raise InvalidPatternError(
            "The pattern contains an unmatched brace. Enclose each placeholder in braces, such "
            "as {device}."
        )
    if PORT_PLACEHOLDERS.isdisjoint(names):
        raise InvalidPatternError(
            "This pattern would give every cable on a device the same label. Add {port} or "
            "{other_port}."
        )


def cable_label(pattern: str, end: CableEnd, other: CableEnd) -> str:
    """Fill in ``pattern`` to get the label for one ``end`` of a cable that leads to ``other``.

    A placeholder whose value is unknown is omitted, along with the separator that joins it to a
    placeholder for the same end. The separator between the two ends always stays. For example,
    ``{device}-{port} > {other}-{other_port}`` gives ``HV01-NIC1 > SW1`` without the other port.
    """
    separators, names = _split_pattern(pattern)
    sides = []
    values = []
    for name in names:
        side, field = PLACEHOLDERS[name]
        sides.append(side)
        values.append(getattr(end if side == THIS_END else other, field))

    # Each placeholder stands between ``separators[index]`` and ``separators[index + 1]``.
    for index, side in enumerate(sides):
        if values[index]:
            continue
        follows_same_side = index > 0 and sides[index - 1] == side
        precedes_same_side = index + 1 < len(sides) and sides[index + 1] == side
        if follows_same_side:
            # An opening bracket stays, to match its closing bracket.
            bracket = OPENING_BRACKET.search(separators[index])
            separators[index] = bracket[0] if bracket else ""
        elif precedes_same_side:
            separators[index + 1] = ""

    label = separators[0]
    for value, separator in zip(values, separators[1:], strict=True):
        label += value + separator
    return EMPTY_BRACKETS.sub("", label).strip()


def _split_pattern(pattern: str) -> tuple[list[str], list[str]]:
    """Return the texts before, between and after the placeholders, and the placeholders' names."""
    pieces = PLACEHOLDER.split(pattern)
    return pieces[::2], pieces[1::2]
