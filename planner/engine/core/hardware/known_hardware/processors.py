"""Finds a processor by its name, as Windows, a quote or a person spells it."""

import re
from collections.abc import Mapping
from functools import cache, lru_cache

from planner.engine.core.hardware.known_hardware import tables, unknown_models
from planner.engine.core.hardware.known_hardware.tables import (
    CACHED_NAMES,
    Generation,
    KnownProcessor,
    Vendor,
)
from planner.engine.schema import Processor

TRADEMARK = re.compile(r"\((?:r|tm)\)|[®™]")
SEPARATORS = re.compile(r"[\s_\u2010-\u2015-]+")
# Other spellings, and the words that the table uses for them
SPELLINGS = tuple(
    (re.compile(pattern), replacement)
    for pattern, replacement in (
        (r"(?<=\d)x(?=xeon|epyc|e\d)", " x "),
        (r"\b(?:processors?|scalable) ", ""),
        (r"\bxeon b ", "xeon bronze "),  # HPE
        (r"\bxeon s ", "xeon silver "),
        (r"\bxeon g ", "xeon gold "),
        (r"\bxeon p ", "xeon platinum "),
        (r"\bxeon 6 (?:performance |efficien\w+ )?", "xeon "),  # Dell
        (r"\bucsx? cpu i", "xeon "),  # Cisco
        (r"\bucsx? cpu a", "epyc "),
        (r"\bintel (?=\d)", "xeon "),
        (r"\bamd (?=\d)", "epyc "),
        (r"\be7 l(\d{4})", r"e7 \1l"),
    )
)
TIERS = ("bronze", "silver", "gold", "platinum", "max")
MODEL = re.compile(
    rf"\b(?P<prefix>{'|'.join(TIERS)}|xeon|epyc|e[357]|e|[lwx](?=\d)) ?"
    r"(?P<number>\d\w\w\d)"
    r"(?P<suffix>(?:(?!v\d)[a-z])+| (?!v \d)[a-vyz](?= |$))?"
    r"(?P<plus>\+(?!\d))?"
    r"(?: ?v ?(?P<version>\d))?(?!\w)"
)
BARE_NUMBER = re.compile(r"\d\w\w\d[a-z]*\+?")


@lru_cache(maxsize=CACHED_NAMES)
def find_processor(name: str | None) -> KnownProcessor | None:
    """Return the processor that a text names, or None if it is unknown or one of several."""
    if not name:
        return None
    text = _normalize(name)
    if BARE_NUMBER.fullmatch(text):
        found = {_index().get((brand, text)) for brand in ("xeon", "epyc")} - {None}
    else:
        found = {_index().get(_key(match)) for match in MODEL.finditer(text)}
    return found.pop() if len(found) == 1 else None


def is_processor_model(name: str | None) -> bool:
    """Return whether a text names one model, known or not, rather than a vendor or a series."""
    return bool(find_processor(name)) or unknown_models.has_model_number(name or "")


@lru_cache(maxsize=CACHED_NAMES)
def generation_of(name: str | None) -> Generation | None:
    if known := find_processor(name):
        return known.generation
    return unknown_models.generation(_normalize(name or ""))


def processor_vendor(name: str | None) -> Vendor | None:
    """Return the vendor of a processor, or None if its name does not reveal it."""
    generation = generation_of(name)
    return unknown_models.processor_vendor(name or "") or (
        generation.vendor if generation else None
    )


def vendor_of(processor: Processor) -> Vendor | None:
    """Return the entered vendor, or else the one that the model reveals."""
    return processor.vendor or processor_vendor(processor.model)


def has_features_of(target: Generation, source: Generation) -> bool:
    """Return whether a VM that started on ``source`` can be expected to run on ``target``.

    That holds for later generations only in a vendor's main line. For example, the Xeon E-2400 and
    6700E lack the AVX-512 instructions of earlier processors.
    """
    if (target.vendor, target.line) != (source.vendor, source.line):
        return False
    return target.order == source.order or (target.line == "main" and target.order > source.order)


def _normalize(name: str) -> str:
    text = SEPARATORS.sub(" ", TRADEMARK.sub(" ", name.casefold())).strip()
    for pattern, replacement in SPELLINGS:
        text = pattern.sub(replacement, text)
    return text


def _key(match: re.Match[str]) -> tuple[str, str]:
    """Return a model's prefix and the rest of its name, such as ("e5", "2650lv4")."""
    suffix = (match["suffix"] or "").strip() + (match["plus"] or "")
    version = "" if match["version"] in (None, "0", "1") else f"v{match['version']}"
    return match["prefix"], match["number"] + suffix + version


@cache
def _index() -> Mapping[tuple[str, str], KnownProcessor]:
    index = {}
    for processor in tables.processors():
        for match in MODEL.finditer(processor.model.casefold().replace("-", " ")):
            prefix, number = _key(match)
            index[prefix, number] = processor
            if prefix in TIERS:  # People leave the tier out, as in "Xeon 8592+".
                index["xeon", number] = processor
    return index
