"""Generates unused, consecutively numbered names such as HV01 and HV02."""

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Any

from planner.engine.schema import Node, Vm
from planner.engine.schema.fields import same_name


def next_name(name: str, taken: Iterable[str]) -> str:
    """Return the next unused name after ``name`` by incrementing its last number.

    Zero padding is preserved.
    """
    return next(names_after(name, taken))


def names_after(name: str, taken: Iterable[str]) -> Iterator[str]:
    """Yield the unused names that continue the numbering of ``name``."""
    used_names = {other.casefold() for other in taken}
    match = re.fullmatch(r"(.*?)([0-9]{1,9})([^0-9]*)", name, re.ASCII | re.DOTALL)
    prefix, digits, tail = match.groups() if match else (f"{name} ", "1", "")
    number = int(digits)
    while True:
        number += 1
        candidate = f"{prefix}{number:0{len(digits)}d}{tail}"
        if candidate.casefold() not in used_names:
            yield candidate


def successor_name(name: str, taken: Iterable[str], max_length: int | None = None) -> str:
    """Return an unused name for what replaces ``name``, such as SAN02 for SAN01 or LAN2 for LAN."""
    used_names = [name, *taken]
    is_numbered = any(character.isdigit() for character in name)
    successor = next_name(name if is_numbered else f"{name}1", used_names)
    if max_length and len(successor) > max_length:
        return successor_name(name[:-1], used_names, max_length)
    return successor


def free_names(first: str, count: int, taken: Iterable[str]) -> list[str]:
    """Return ``count`` consecutive unused names, starting at ``first`` or later.

    For example, if HV23 is the last name in use, two more names are HV24 and HV25.
    """
    used_names = {other.casefold() for other in taken}
    names: list[str] = []
    name = first
    while len(names) < count:
        if name.casefold() in used_names:
            names = []  # The series must have no gap, so it starts again after this name.
        else:
            names.append(name)
        name = next_name(name, ())
    return names


def numbered_copies[T: (Node, Vm)](item: T, count: int, taken: Iterable[str]) -> tuple[T, ...]:
    """Return ``count`` copies of a node or VM, each with a name that is not ``taken``.

    The first copy keeps the item's own name if that is available.
    """
    names = list(taken)
    copies: list[T] = []
    for _ in range(count):
        previous: Any = copies[-1] if copies else item
        is_free = not any(same_name(previous.name, name) for name in names)
        name = previous.name if is_free else next_name(previous.name, names)
        names.append(name)
        copies.append(replace(previous, name=name))
    return tuple(copies)


def extend_names(names: Sequence[str], number: int, others: Iterable[str] = ()) -> list[str]:
    """Return ``names`` extended to ``number`` entries by continuing the last name's numbering.

    For example, HV01 is followed by HV02 and HV03. Names in ``others`` are skipped.
    """
    extended, other_names = list(names), list(others)
    while len(extended) < number:
        extended.append(next_name(extended[-1], (*extended, *other_names)))
    return extended
