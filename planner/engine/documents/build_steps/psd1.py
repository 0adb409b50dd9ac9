"""Serializer for PowerShell data files. Text is always quoted, so no value can run as code."""

import math
import re
import unicodedata
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

# PowerShell reads each of these as the end of a single-quoted string.
SINGLE_QUOTES = "'\u2018\u2019\u201a\u201b"
# Cmdlets treat these characters as wildcards or escapes, so a name could match other objects.
# Double quotes are lost when a name is passed to an external program.
NOT_IN_NAMES = '*?[]"`'
# Control and format characters (also bidirectional marks), line and paragraph separators,
# surrogates.
UNPRINTABLE = {"Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp"}
KEY = re.compile(r"[A-Za-z][A-Za-z0-9]*")
WIDTH = 150  # longer lists and tables are split across lines


@dataclass(frozen=True, slots=True)
class Shown:
    """Text that scripts only display and never pass to a cmdlet, so any character is allowed."""

    text: str


Data = None | bool | int | float | str | Shown | Sequence["Data"] | Mapping[str, "Data"]


def is_usable(text: str) -> bool:
    """Return whether a name or path is safe to pass to a cmdlet.

    It must not contain wildcards, escapes, double quotes or unprintable characters.
    """
    if not set(NOT_IN_NAMES).isdisjoint(text):
        return False
    return text.isprintable() or UNPRINTABLE.isdisjoint(map(unicodedata.category, text))


def write(value: Data, indent: int = 0) -> str:
    """Serialize a value as a PowerShell literal.

    None and text that is unsafe for cmdlets become ``$null``. A script that needs such a value
    stops and names it, so that the user can fill it in.
    """
    if value is None:
        return "$null"
    if isinstance(value, bool):
        return "$true" if value else "$false"
    if isinstance(value, int | float):
        return _number(value)
    if isinstance(value, str):
        return _quote_string(value) if is_usable(value) else "$null"
    if isinstance(value, Shown):
        characters = ["?" if is_unprintable(character) else character for character in value.text]
        return _quote_string("".join(characters))
    if isinstance(value, Mapping):
        return _write_table(value, indent)
    return _write_list(value, indent)


def _write_table(table: Mapping[str, Data], indent: int) -> str:
    pairs = [f"{_key(key)} = {write(value, indent + 4)}" for key, value in table.items()]
    line = "@{ " + "; ".join(pairs) + " }" if pairs else "@{}"
    if _fits_on_line(line, indent):
        return line
    return "@{" + _indented_lines(pairs, "\n", indent) + "}"


def _write_list(values: Sequence[Data], indent: int) -> str:
    literals = [write(value, indent + 4) for value in values]
    line = "@(" + ", ".join(literals) + ")"
    if _fits_on_line(line, indent):
        return line
    return "@(" + _indented_lines(literals, ",\n", indent) + ")"


def _fits_on_line(text: str, indent: int) -> bool:
    return len(text) + indent <= WIDTH and "\n" not in text


def _indented_lines(lines: list[str], separator: str, indent: int) -> str:
    """Return the text between the brackets of a table or list that takes several lines."""
    margin = " " * indent
    body = separator.join(f"{margin}    {line}" for line in lines)
    return f"\n{body}\n{margin}"


def is_unprintable(character: str) -> bool:
    """Return whether a character is a line break, is invisible or changes the text direction."""
    return unicodedata.category(character) in UNPRINTABLE


def _quote_string(text: str) -> str:
    for quote in SINGLE_QUOTES:
        text = text.replace(quote, quote + quote)
    return f"'{text}'"


def _number(value: float) -> str:
    """Format a number without an exponent or trailing zeros."""
    if not math.isfinite(value):
        raise ValueError(f"A data file can contain only finite numbers, not {value!r}")
    if isinstance(value, int):
        return str(value)
    return f"{value:.6f}".rstrip("0").rstrip(".") or "0"


def _key(key: str) -> str:
    """Return a hashtable key, or raise ``ValueError`` if it is not a plain identifier.

    Keys are always constants from this code, never names from a plan.
    """
    if not KEY.fullmatch(key):
        raise ValueError(f"{key!r} is not a valid data file key")
    return key


def omit_empty(**values: Data) -> dict[str, Data]:
    """Return the keyword arguments as a dict, omitting those that are None or empty."""
    return {key: value for key, value in values.items() if value not in (None, (), [], {}, "")}
