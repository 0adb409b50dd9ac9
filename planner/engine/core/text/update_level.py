"""Parses Windows Server update levels from free text: a month, a KB number or a build number.

Examples are ``2026-05 cumulative update``, ``KB5072033``, ``20348.5020`` and ``September 2019``.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache
from typing import Literal

from planner.engine.schema.fields import Version

Form = Literal["month", "kb", "build"]

BUILDS: dict[Version, int] = {"2016": 14393, "2019": 17763, "2022": 20348, "2025": 26100}
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
GERMAN_MONTHS = {"mär": "mar", "mai": "may", "okt": "oct", "dez": "dec"}

_YEAR_AND_MONTH = re.compile(r"\b20(\d\d)-(0?[1-9]|1[0-2])\b")
_MONTH_AND_YEAR = re.compile(r"(?<!\d)(0?[1-9]|1[0-2])[./]20(\d\d)\b")
_NAMED_MONTH = re.compile(
    rf"\b({'|'.join((*MONTHS, *GERMAN_MONTHS))})[a-z]*\.?(?: \d{{1,2}},)? 20(\d\d)\b"
)
_KB = re.compile(r"\bkb ?(\d{6,7})\b")
_AS_RELEASED = re.compile(r"\b(?:rtm|ga|without updates|no updates)\b")


@dataclass(frozen=True, slots=True)
class Update:
    """A cumulative update, identified by month, KB number and build revision.

    ``month`` is written as YYMM, such as ``2512``, and ``build`` is the number after the dot. For
    an update that was released after its month's regular update, ``month`` and ``kb`` are those of
    the next monthly update, which is the first that is certain to contain it. ``older_kbs`` lists
    out-of-band updates that came out earlier but have a higher KB number.
    """

    month: int
    kb: int
    build: int
    older_kbs: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class UpdateLevel:
    """The months, KB numbers and build numbers found in the text of an update level."""

    named: tuple[tuple[Form, int], ...]

    def is_before(self, update: Update) -> bool:
        """Return whether every update in this update level is older than ``update``.

        Return False if the update level names no updates.
        """
        return bool(self.named) and all(self._older(update))

    def names_one_before(self, update: Update) -> bool:
        """Return whether at least one update in this update level is older than ``update``.

        An example is old installation media that is listed together with a newer update.
        """
        return any(self._older(update))

    def _older(self, update: Update) -> Iterator[bool]:
        return (
            number < getattr(update, form) or number in update.older_kbs
            for form, number in self.named
        )


@lru_cache(maxsize=4096)
def parse_update_level(text: str | None, version: Version) -> UpdateLevel:
    """Parse an update level for a Windows Server version, ignoring other versions' builds."""
    return UpdateLevel(tuple(_find_updates((text or "").casefold(), version)))


def _find_updates(text: str, version: Version) -> Iterator[tuple[Form, int]]:
    for year, month in _YEAR_AND_MONTH.findall(text):
        yield "month", int(year) * 100 + int(month)
    for month, year in _MONTH_AND_YEAR.findall(text):
        yield "month", int(year) * 100 + int(month)
    for name, year in _NAMED_MONTH.findall(text):
        month = MONTHS.index(GERMAN_MONTHS.get(name, name)) + 1
        yield "month", int(year) * 100 + month
    for number in _KB.findall(text):
        yield "kb", int(number)
    if version in BUILDS:
        for build in re.findall(rf"\b{BUILDS[version]}\.(\d{{1,5}})\b", text):
            yield "build", int(build)
    if _AS_RELEASED.search(text):
        yield "month", 0  # older than any update
