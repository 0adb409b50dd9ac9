"""Finds the line numbers of values in a JSON document."""

from __future__ import annotations

import json
import re
from bisect import bisect
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

TOKEN = re.compile(r'"(?:[^"\\]|\\.)*"|[^\s"\[\]{},:]+|[\[\]{}]')
NAMED_BY = ("name", "network")  # keys that identify a list item


@dataclass(slots=True)
class Located:
    """A parsed JSON value and the number of the line on which it starts."""

    line: int
    value: dict[str, Located] | list[Located] | str

    def child(self, step: str | int) -> Located | None:
        """Return the child value that ``step`` selects, or None if there is no such child.

        ``step`` is a key of a JSON object, or the name or index of a list item.
        """
        if isinstance(self.value, dict):
            return self.value.get(str(step))
        if isinstance(self.value, str):
            return None
        if isinstance(step, int):
            return self.value[step] if step < len(self.value) else None
        return next((item for item in self.value if item.is_named(step)), None)

    def is_named(self, name: str) -> bool:
        """Return whether this value is a JSON object with the given name, ignoring case."""
        if not isinstance(self.value, dict):
            return False
        own_name = next((self.value[key].value for key in NAMED_BY if key in self.value), "")
        return isinstance(own_name, str) and own_name.casefold() == name.casefold()


class _Token(NamedTuple):
    """A string, a bracket or a bare value such as a number. Commas and colons are skipped."""

    line: int
    text: str


def locate(document: str) -> Located:
    """Parse a valid JSON document into a tree that records the line of every value."""
    line_breaks = [match.start() for match in re.finditer("\n", document)]
    tokens = (
        _Token(line=bisect(line_breaks, match.start()) + 1, text=match[0])
        for match in TOKEN.finditer(document)
    )
    return _parse_value(next(tokens), tokens)


def _parse_value(first: _Token, tokens: Iterator[_Token]) -> Located:
    """Parse the value that starts with ``first``, consuming the rest of it from ``tokens``."""
    if first.text == "[":
        items = []
        while (token := next(tokens)).text != "]":
            items.append(_parse_value(token, tokens))
        return Located(first.line, items)
    if first.text == "{":
        members = {}
        while (key := next(tokens)).text != "}":
            member = _parse_value(next(tokens), tokens)
            members[json.loads(key.text)] = Located(key.line, member.value)
        return Located(first.line, members)
    is_string = first.text.startswith('"')
    return Located(first.line, json.loads(first.text) if is_string else first.text)


def line_of(document: Located, steps: Iterable[str | int]) -> int:
    """Return the line number of the value at the path ``steps``.

    If the value does not exist, return the line of its nearest existing parent.
    """
    current = document
    for step in steps:
        child = current.child(step)
        if child is None:
            break
        current = child
    return current.line
