"""The ``Prerequisite`` data class and helpers that format its values."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from typing import Literal

from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.name_ranges import list_items, name_ranges
from planner.engine.documents.content.blocks import BLANK, DASH

Owner = Literal["network", "storage", "directory", "facilities", "order", "client"]

MAX_NAMES = 16  # names and ranges per row; the rest are counted


@dataclass(frozen=True, slots=True, kw_only=True)
class Prerequisite:
    """One item that a team must provide for the build, with the relevant values from the plan.

    ``what`` is a statement without a period, and each of the ``values`` is a sentence or a blank.
    ``facts`` holds the IDs of the knowledge base facts that it is based on. An item is due
    before the build starts, unless it is due ``during_build``.
    """

    what: str
    values: tuple[str, ...] = ()
    facts: tuple[str, ...] = ()
    during_build: bool = False


def need(what: str, *values: str, facts: tuple[str, ...] = ()) -> Prerequisite:
    """Create a ``Prerequisite`` that asks for ``what``, with sentences that give the details.

    Empty sentences are dropped, so pass "" for one that does not apply.
    """
    return Prerequisite(what=what, values=tuple(filter(None, values)), facts=facts)


def ask_for(label: str) -> str:
    """Return a labeled blank for a value that only the team can supply."""
    return f"{label}: {BLANK * 2}".replace(" ", "\u00a0")


def during_build(*needs: Prerequisite) -> Iterator[Prerequisite]:
    """Yield ``needs`` as items that depend on the new hardware or on earlier build steps."""
    return (replace(prerequisite, during_build=True) for prerequisite in needs)


def names_or_open(names: Iterable[str | None]) -> str:
    """Join names with commas and ranges, ending with "and N more" after ``MAX_NAMES`` of them."""
    parts = name_ranges(name for name in names if name)
    omitted_count = len(parts) - MAX_NAMES
    text = ", ".join(parts[:MAX_NAMES])
    if omitted_count > 0:
        return f"{text} and {omitted_count} more"
    return text or DASH


def names_in_sentence(names: Iterable[str | None]) -> str:
    """Join names for use in a sentence, such as "HV01 to HV04, SW1 and PST01"."""
    return join_names(list_items(filter(None, names)), MAX_NAMES) or DASH
