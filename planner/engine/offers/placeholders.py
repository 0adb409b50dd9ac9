"""Finds and fills placeholders such as ``{valid_until}`` in an offer's standard texts."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from typing import Any

from planner.engine.offers.schema import Duties, Offer

PLACEHOLDERS = (
    "client",
    "provider",
    "reference",
    "offered_on",
    "valid_until",
    "start_on",
    "end_on",
    "day_rate",
    "after_hours_rate",
    "hourly_rate",
    "after_hours_hourly_rate",
    "tax",
    "servers",
    "systems",
    "growth",
)
# Matches a single word in braces. {{word}}, {1} and {two words} are ordinary text.
PLACEHOLDER = re.compile(r"(?<!\{)\{([a-z][a-z_]*)\}(?!\})")

# Takes the path of a text in the document and the text itself, and returns the new text.
TextRewriter = Callable[[str, str], str]


def placeholders_in(text: str) -> list[str]:
    return PLACEHOLDER.findall(text)


def fill_placeholders(offer: Offer, values: Mapping[str, str]) -> Offer:
    """Return the offer with every placeholder that has a value filled in."""
    return map_standard_texts(offer, lambda _, text: filled(text, values))


def filled(text: str, values: Mapping[str, str]) -> str:
    return PLACEHOLDER.sub(lambda match: values.get(match[1], match[0]), text)


def standard_fields(offer: Offer) -> list[tuple[str, str]]:
    """Return the path and the text of each field that may contain placeholders."""
    fields: list[tuple[str, str]] = []

    def collect(path: str, text: str) -> str:
        fields.append((path, text))
        return text

    map_standard_texts(offer, collect)
    return fields


def missing_values(offer: Offer, values: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield (path of the text, placeholder name) for each placeholder that has no value."""
    for path, text in standard_fields(offer):
        yield from ((path, name) for name in placeholders_in(text) if name not in values)


def map_standard_texts(offer: Offer, change: TextRewriter) -> Offer:
    """Return the offer with ``change`` applied to each text that may contain placeholders."""

    def change_text(path: str, text: str | None) -> str | None:
        return change(path, text) if text else text

    def change_list(path: str, texts: tuple[str, ...]) -> tuple[str, ...]:
        return tuple(change(f"{path}[{index}]", text) for index, text in enumerate(texts))

    def change_fields(path: str, parts: tuple[Any, ...], *names: str) -> tuple[Any, ...]:
        new_parts = []
        for index, part in enumerate(parts):
            texts = {
                name: change_text(f"{path}[{index}].{name}", getattr(part, name)) for name in names
            }
            new_parts.append(replace(part, **texts))
        return tuple(new_parts)

    def change_duties(duties: Duties) -> Duties:
        return Duties(
            provider=change_list("duties.provider", duties.provider),
            client=change_list("duties.client", duties.client),
        )

    # A list that is None has to stay None, because it then gets the default entries.
    return replace(
        offer,
        goals=offer.goals and change_fields("goals", offer.goals, "goal", "proof"),
        phases=offer.phases and change_fields("phases", offer.phases, "result"),
        payments=offer.payments and change_fields("payments", offer.payments, "when"),
        duties=offer.duties and change_duties(offer.duties),
        assumptions=offer.assumptions and change_list("assumptions", offer.assumptions),
        exclusions=offer.exclusions and change_list("exclusions", offer.exclusions),
        terms=offer.terms and change_fields("terms", offer.terms, "title", "text"),
        support=change_text("support", offer.support),
        liability=change_text("liability", offer.liability),
        governing_law=change_text("governing_law", offer.governing_law),
    )
