"""Abbreviates long lists of numbered names as ranges, such as ``HV01 to HV16, FS01``."""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass
from typing import Protocol

from planner.engine.core.grouping import by_key

LAST_NUMBER = re.compile(r"(.*)(?<!\d)(\d+)(\D*)", re.DOTALL)
MIN_RANGE_LENGTH = 3  # two neighbours are written out


@dataclass(frozen=True, slots=True)
class _Name:
    text: str
    start: str
    digits: str
    end: str

    def follows(self, other: _Name) -> bool:
        """Return whether this name directly follows ``other``, as HV02 follows HV01."""
        has_same_text = (self.start, self.end) == (other.start, other.end)
        if not has_same_text or not self.digits or not other.digits:
            return False
        is_unpadded = not self.digits.startswith("0") and not other.digits.startswith("0")
        has_same_padding = len(self.digits) == len(other.digits) or is_unpadded
        return has_same_padding and int(self.digits) == int(other.digits) + 1


def name_ranges(names: Iterable[str]) -> tuple[str, ...]:
    """Collapse consecutively numbered names into ranges, preserving their order."""
    return tuple(_format_run(run) for run in _runs(dict.fromkeys(names)))


def list_items(names: Iterable[str]) -> list[str]:
    """Return each range, and each name that is not in one, as a separate item."""
    items = []
    for run in _runs(dict.fromkeys(names)):
        items += [_format_run(run)] if len(run) >= MIN_RANGE_LENGTH else [name.text for name in run]
    return items


def abbreviate_names(names: Iterable[str], max_ranges: int) -> str:
    """Join names into a short text such as ``HV01 to HV16, FS01 and 3 more``.

    At most ``max_ranges`` single names or ranges are spelled out.
    """
    runs = tuple(_runs(dict.fromkeys(names)))
    text = ", ".join(map(_format_run, runs[:max_ranges]))
    omitted_count = sum(map(len, runs[max_ranges:]))
    return f"{text} and {omitted_count:,} more" if omitted_count else text


class Named(Protocol):
    @property
    def name(self) -> str:
        """Return the object's name."""


def group_by_key[N: Named](
    things: Iterable[N], key: Callable[[N], Hashable], few: int
) -> list[tuple[str, N, int]]:
    """Group named objects by ``key``, returning a (names, first member, count) tuple per group.

    The names are joined into one text such as ``HV01 to HV04``. If there are no more than ``few``
    objects in total, each object forms its own group.
    """
    members = list(things)
    if len(members) <= few:
        return [(member.name, member, 1) for member in members]
    groups = by_key((key(member), member) for member in members)
    return [
        (", ".join(name_ranges(member.name for member in group)), group[0], len(group))
        for group in groups.values()
    ]


def natural_sorted(names: Iterable[str]) -> list[str]:
    """Sort distinct names in natural order, so that ``1/2`` comes before ``1/10``."""
    return sorted(dict.fromkeys(names), key=_natural_sort_key)


def _natural_sort_key(name: str) -> tuple[list[tuple[str, int]], str]:
    """Return a sort key of alternating text and numbers, with the name as a tiebreaker."""
    parts = re.findall(r"(\D*)(\d*)", name)
    return [(text.casefold(), int(digits or -1)) for text, digits in parts], name


def _split(name: str) -> _Name:
    """Split a name into its last number and the text before and after that number."""
    match = LAST_NUMBER.fullmatch(name)
    start, digits, end = match.groups() if match else (name, "", "")
    return _Name(name, start, digits, end)


def _runs(names: Iterable[str]) -> Iterator[list[_Name]]:
    run: list[_Name] = []
    for name in map(_split, names):
        if run and not name.follows(run[-1]):
            yield run
            run = []
        run.append(name)
    if run:
        yield run


def _format_run(run: list[_Name]) -> str:
    if len(run) < MIN_RANGE_LENGTH:
        return ", ".join(name.text for name in run)
    return f"{run[0].text} to {run[-1].text}"


def name_span(names: tuple[str, ...]) -> str:
    """Summarize names as ``HV01 to HV60`` if consecutive, otherwise as ``HV01 and 3 more``."""
    if len(names) == 1:
        return names[0]
    if are_consecutive(names):
        return f"{names[0]} to {names[-1]}"
    return f"{names[0]} and {len(names) - 1} more"


def are_consecutive(names: tuple[str, ...]) -> bool:
    """Return whether the names have the same prefix and end in numbers that count up by one."""
    expected = None
    for name in names:
        match = re.fullmatch(r"(.*?)([0-9]{1,9})", name, re.DOTALL)
        if match is None:
            return False
        prefix, number = match[1].casefold(), int(match[2])
        if expected is not None and (prefix, number) != expected:
            return False
        expected = (prefix, number + 1)
    return True
