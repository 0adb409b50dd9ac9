"""Finds a server by its name, as its firmware, a quote or a person spells it."""

import re
from collections.abc import Mapping, Sequence
from functools import cache, lru_cache

from planner.engine.core.hardware.known_hardware import tables
from planner.engine.core.hardware.known_hardware.tables import CACHED_NAMES, KnownServer

SPELLINGS = tuple(
    (re.compile(pattern), replacement)
    for pattern, replacement in (
        (r"gen ?(?=\d)", "g"),
        (r"(?<=g10) ?\+", " plus"),
        (r"\bhp\b|hewlett", "hpe"),
        (r"\bibm\b", "lenovo"),
        (r"\bdellemc\b", "dell"),
        (r"\bucs[bc]\b", "ucs"),
        (r"\b([bc]\d{3}[ -]?m\d)[a-z]+\d?", r"\1"),  # Cisco appends the kind of drive bays.
    )
)
WORD = re.compile(r"[a-z0-9]+")
# After a model, such a word makes it another one, as in "R760 xs" and "SR650 V3".
VARIANT = re.compile(r"[gmsv]\d\d?|plus|iii?|x[a-z]\d?")
MAX_WORDS = 5  # as in "DL 385 Gen10 Plus v2"


@lru_cache(maxsize=CACHED_NAMES)
def find_server(name: str) -> KnownServer | None:
    """Return the server that a text names. Its vendor or product line must precede it, if any."""
    words = _words(name)
    for start in range(len(words)):
        server = _server_at_start(words[start : start + MAX_WORDS + 1])
        if server is None:
            continue
        vendor, line, *_ = _words(server.name)
        if start == 0 or {vendor, line}.intersection(words[:start]):
            return server
    return None


def _server_at_start(words: Sequence[str]) -> KnownServer | None:
    for length in range(len(words), 0, -1):
        if server := _index().get("".join(words[:length])):
            is_other_variant = length < len(words) and VARIANT.fullmatch(words[length])
            return None if is_other_variant else server
    return None


def _words(name: str) -> list[str]:
    text = name.casefold()
    for pattern, replacement in SPELLINGS:
        text = pattern.sub(replacement, text)
    return WORD.findall(text)


@cache
def _index() -> Mapping[str, KnownServer]:
    """Key the servers by their models without the product line, unless that leaves only digits."""
    index = {}
    for server in tables.servers():
        line, *words = _words(server.model)
        key = "".join(words)
        index[line + key if key.isdecimal() else key] = server
    return index
