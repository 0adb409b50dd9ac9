"""Names the waves. Progress and edits refer to a wave by its name."""

from collections.abc import Collection, Iterator
from itertools import count

from planner.engine.core.step_keys import MIGRATION_STEP

PILOT = "pilot"
WAVE = "wave"  # The other waves of a migration are "wave-2", "wave-3" and so on.
PILOT_STEP = f"{MIGRATION_STEP}the pilot"


def is_numbered(name: str) -> bool:
    stem, _, number = name.partition("-")
    return stem == WAVE and number.isdecimal()


def numbered_names(stem: str, taken_names: Collection[str]) -> Iterator[str]:
    taken = {name.casefold() for name in taken_names}
    for number in count(2 if stem == WAVE else 1):
        if f"{stem}-{number}".casefold() not in taken:
            yield f"{stem}-{number}"


def unused_name(name: str, taken_names: Collection[str]) -> str:
    return next(numbered_names(name, taken_names)) if name in taken_names else name
