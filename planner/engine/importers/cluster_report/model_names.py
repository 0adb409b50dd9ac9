"""Matches the hardware names in a plan with the names that drivers and firmware report."""

import re

from planner.engine.core.hardware.known_hardware.adapters import may_be_same_adapter
from planner.engine.core.hardware.known_hardware.processors import find_processor
from planner.engine.core.hardware.known_hardware.servers import find_server

# What firmware reports if the vendor has not entered a name.
PLACEHOLDER = re.compile(
    r"to be filled.*|default string|system (?:manufacturer|product name|serial number)"
    r"|super server|not (?:specified|applicable|available)|0123456789",
    re.IGNORECASE,
)
# Words that describe a model instead of naming it, such as "2U", "16-core" and "2.5GHz".
SPECIFICATION = re.compile(r"\d[\d.,]*-?(?:u|c|cores?|[gm]hz|[gmt]b)|\dx")
HPE = re.compile(r"\bhpe?\b|hewlett", re.IGNORECASE)


def same_nic(planned: str | None, reported: str | None) -> bool:
    """Return whether the NIC that a driver calls ``reported`` can be the planned model."""
    return may_be_same_adapter(planned, reported or "") if planned else False


def same_vendor(planned: str | None, reported: str | None) -> bool:
    """Return whether two names mean one vendor, as "Dell EMC" and "Dell Inc." do."""
    planned_words = _vendor_words(planned)
    reported_words = _vendor_words(reported)
    if not planned_words or not reported_words:
        return False
    # Joining the words lets "Supermicro" match "Super Micro".
    return planned_words[0] in "".join(reported_words) or reported_words[0] in planned_words


def _vendor_words(name: str | None) -> list[str]:
    return re.findall(r"\w+", HPE.sub("hpe", name or "").casefold())


def same_model(planned: str | None, reported: str | None) -> bool:
    """Return whether a planned server or processor model is the one that Windows reports.

    Unless both models are known, every word of the planned name that contains a digit must occur in
    the reported name. If no word contains a digit, all words must occur.
    """
    for find in (find_processor, find_server):
        planned_model, reported_model = find(planned or ""), find(reported or "")
        if planned_model and reported_model:
            return planned_model == reported_model
    words = re.sub(r"[(),]", " ", planned or "").casefold().split()
    words = [word for word in words if not SPECIFICATION.fullmatch(word)]
    key_words = [word for word in words if any(map(str.isdigit, word))] or words
    return bool(key_words) and all(word in (reported or "").casefold() for word in key_words)


def firmware_text(text: str | None) -> str | None:
    """Return a name or serial number from the firmware, or None if it is a placeholder."""
    return None if PLACEHOLDER.fullmatch(text or "") else text


def plain_processor(text: str | None) -> str | None:
    """Return a reported processor's model, spelled as in the hardware tables if it is known."""
    known = find_processor(text)
    return known.model if known else plain_model(text)


def plain_model(text: str | None) -> str | None:
    """Shorten a reported model or vendor name to the form that people normally write.

    For example, ``Intel(R) Xeon(R) Gold 6426Y CPU`` becomes ``Xeon Gold 6426Y``.
    """
    text = re.sub(r"\((?:R|TM|C)\)", "", text or "", flags=re.IGNORECASE)
    text = re.sub(r" CPU\b| ?@ .*| \d+-Core Processor.*| #\d+$", "", text)
    text = re.sub(r"^(?:Intel|AMD) (?=Xeon|EPYC)|,? (?:Inc|Corp|Corporation|Ltd)\.?$", "", text)
    return " ".join(text.split()) or None
