"""Helpers that group values, and that find the value which a group shares."""

from collections.abc import Hashable, Iterable


def by_key[K: Hashable, V](pairs: Iterable[tuple[K, V]]) -> dict[K, list[V]]:
    """Group ``(key, value)`` pairs into a list of values per key, preserving their order."""
    groups: dict[K, list[V]] = {}
    for key, value in pairs:
        groups.setdefault(key, []).append(value)
    return groups


def common[K: Hashable](values: Iterable[K]) -> K | None:
    """Return the value that all items share, or None if they differ or there are none."""
    distinct = set(values)
    return distinct.pop() if len(distinct) == 1 else None
