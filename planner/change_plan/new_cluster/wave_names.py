"""Names the waves. Progress and edits refer to a wave by its name."""

from collections.abc import Collection, Iterator
from itertools import count


def numbered_names(stem: str, taken_names: Collection[str]) -> Iterator[str]:
    taken = {name.casefold() for name in taken_names}
    for number in count(1):
        if f"{stem}-{number}".casefold() not in taken:
            yield f"{stem}-{number}"


def unused_name(name: str, taken_names: Collection[str]) -> str:
    return next(numbered_names(name, taken_names)) if name in taken_names else name
