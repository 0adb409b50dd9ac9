"""Parses the node names and the organizational unit, in a form or in an answer file.

What these texts mean can depend on the number of nodes and on the domain, so they are completed
once the other answers are known.
"""

import re
from collections.abc import Sequence
from typing import Any

from planner.engine.designer.questions.answer_checks import DOMAIN
from planner.engine.designer.questions.answer_values import Fallback, ValueReader

RANGE_SIGN = re.compile(r"(?<=\d)(?: ?(?:[-\u2013\u2014\u2026]|\.{2,3}) ?| to | through )(?=\w)")
FULL_RANGE = re.compile(r"(.{0,62}\D)(\d{1,3})-\1(\d{1,3})", re.IGNORECASE)
SHORT_RANGE = re.compile(r"(.{0,62}\D)(\d{1,3})-(\d{1,3})")
JOINERS = ("and", "&", "-", "\u2013", "\u2014", "/", "+")


class IncompleteUnitError(ValueError):
    """Raised for a text that gives no distinguished name. The message can follow that text."""


def node_names(texts: Sequence[str]) -> dict[str, Any]:
    return {"node_names": split_names(",".join(texts))}


def split_names(text: str) -> tuple[str, ...]:
    """Split a list such as "OAK, ELM and ASH". A computer name never has a space."""
    names = []
    for entry in re.split("[,;]", " ".join(text.split())):
        for word in _join_ranges(entry).split():
            if word not in JOINERS:
                names += _expand(FULL_RANGE.fullmatch(word)) or [word]
    return tuple(names)


def _join_ranges(text: str) -> str:
    """Write "HV01 - HV03" as "HV01-HV03", unless the dashes separate a list of names."""
    joined = RANGE_SIGN.sub("-", text)
    new_words = set(joined.split()) - set(text.split())
    are_ranges = all(
        FULL_RANGE.fullmatch(word) or SHORT_RANGE.fullmatch(word) for word in new_words
    )
    return joined if are_ranges else text.replace(" to ", "-")


def _expand(name_range: re.Match[str] | None) -> list[str]:
    if name_range is None:
        return []
    prefix, first, last = name_range.groups()
    return [f"{prefix}{number:0{len(first)}}" for number in range(int(first), int(last) + 1)]


def complete_names(
    names: Sequence[str], node_count: int | None, domain: str | None, reader: ValueReader
) -> dict[str, Any]:
    """Return the computer names, and the domain if only their full DNS names give it."""
    answers: dict[str, Any] = {}
    short_names = []
    for name in names:
        host, _, suffix = name.removesuffix(".").partition(".")
        if not (host and DOMAIN.fullmatch(suffix)) or suffix[-1].isdigit():
            short_names.append(name)
            continue
        short_names.append(host)
        if not domain:
            domain = answers["domain"] = suffix.lower()
        elif suffix.lower() != domain.lower():
            reader.warn(f"“{name}” is not in {domain}. Correct the domain, or enter only {host}.")
    if len(short_names) == 1:
        short_names = _expand_short_range(short_names[0], node_count, reader)
    return {**answers, "node_names": tuple(short_names)}


def name_fallbacks(text: str, names: Sequence[str], node_count: int | None) -> tuple[Fallback, ...]:
    """Return what to use if the ``names`` from a range or from DNS names do not fit the cluster."""
    if list(names) == re.findall(r"[^\s,;]+", text):
        return ()
    unique_names: dict[str, str] = {}
    for name in names:
        unique_names.setdefault(name.casefold(), name)
    fitting_names = tuple(unique_names.values())[:node_count]
    return (
        Fallback("node_names", text, {"node_names": fitting_names}),
        Fallback("node_names", text, {"node_names": fitting_names[:1], "nodes": node_count}),
    )


def _expand_short_range(name: str, node_count: int | None, reader: ValueReader) -> list[str]:
    """Read "SRV01-03" as a range if it fits the nodes. It is also a valid name for the first."""
    match = SHORT_RANGE.fullmatch(name) or FULL_RANGE.fullmatch(name)
    names = _expand(match)
    if len(names) == node_count:
        return names
    if len(names) > 1 or FULL_RANGE.fullmatch(name):
        reader.warn(f"“{name}” could be a range or the first node's name. List all the names.")
    return [name]


def distinguished_name(text: str, domain: str | None, reader: ValueReader) -> str:
    """Return ``read_unit`` of a text, or else warn and return the text itself."""
    try:
        return read_unit(text, domain)
    except IncompleteUnitError as error:
        reader.warn(f"“{text}” {error}.")
        return text


def read_unit(text: str, domain: str | None) -> str:
    """Complete a unit such as "Servers" or "corp.example.com/Servers", as PowerShell needs it."""
    if re.search(r"(?i)(?:^|,) *dc *=", text):
        return text
    if re.match(r"(?i)(?:ou|cn) *=", text):
        parts = [text]
    else:
        units = [unit.strip() for unit in text.split("/") if unit.strip()]
        if units and DOMAIN.fullmatch(units[0]):
            domain = units.pop(0)
        parts = ["OU=" + re.sub(r'[,+"<;=]|^#', r"\\\g<0>", unit) for unit in reversed(units)]
        if [unit.lower() for unit in units] == ["computers"]:  # the default container
            parts = ["CN=Computers"]
    if not (domain and parts) or re.search(r"\\\w|>", text):
        raise IncompleteUnitError(
            "does not give the unit's full path. Use the format "
            "“corp.contoso.com/Servers” or “OU=Servers,DC=corp,DC=contoso,DC=com”"
        )
    return ",".join([*parts, *(f"DC={label}" for label in domain.split("."))])
