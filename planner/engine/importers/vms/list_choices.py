"""The words that VM lists use for power states, priorities and other choices."""

import re
from collections.abc import Mapping
from typing import Any

from planner.engine.core.text.labels import choices
from planner.engine.former_wording.grid_labels import FORMER_LABELS
from planner.engine.importers.column_headers import NO, YES, plain_header
from planner.engine.importers.known_headers import OTHER_LABELS


def _by_word(words: Mapping[Any, str]) -> dict[str, Any]:
    return {plain_header(word): value for value, text in words.items() for word in text.split(",")}


def _priority_words() -> dict[str, str]:
    words = {}
    for value, label in choices("Vm", "priority").items():
        spellings = (value, label, *FORMER_LABELS.get(value, ()), *OTHER_LABELS.get(value, ()))
        words[value] = ",".join(spellings)
    return words


# The values by field and normalized word. "" means that the cell deliberately leaves a value open.
WORDS = {
    "power": _by_word(
        {
            "on": "running, on, powered on, power on, "
            "active, online, started, ein, an, eingeschaltet, "
            "l\u00e4uft, wird ausgef\u00fchrt, gestartet, allum\u00e9, allum\u00e9e, sous tension, "
            "en marche, en cours d'ex\u00e9cution",
            "off": "off, powered off, power off, stopped, aus, ausgeschaltet, gestoppt, "
            "halted, shut off, shut down, deallocated, "
            "heruntergefahren, \u00e9teint, \u00e9teinte, hors tension, arr\u00eat\u00e9, "
            "arr\u00eat\u00e9e",
            "suspended": "saved, suspended, paused, angehalten, gespeichert, suspendu, en pause",
        }
    ),
    "priority": _by_word(_priority_words() | {"": "cluster restart priority"}),
    "firmware": _by_word({"bios": "bios", "efi": "efi, uefi"}),
    "kind": _by_word(
        {
            "physical": "physical, physical server, bare metal, physisch, physique",
            "virtual": "virtual, vm, virtual machine, virtual server, virtuell, virtuel, virtuelle",
        }
    ),
}
CHOICES = (*WORDS, "generation", "configuration_version", "running", "template")


def read_choice(key: str, text: str) -> Any:
    """Return the value that ``text`` stands for in a field of ``CHOICES``, or None if unknown."""
    if key in WORDS:
        return WORDS[key].get(plain_header(text))
    if key == "generation":
        match = re.fullmatch(r"[^0-9]*([12])(?:[.,]0+)?[^0-9]*", text)
        return int(match[1]) if match else None
    if key == "configuration_version":
        is_version = re.fullmatch(r"[1-9][0-9]{0,2}(?:[.,][0-9])?", text)
        return float(text.replace(",", ".")) if is_version else None
    answer = text.casefold().removesuffix(".0")
    if answer in YES:
        return True
    return False if answer in NO else None


def read_power(text: str, remarks: list[str]) -> str:
    """Return the power state in a tool's export, or "" with a remark if it is not recognized."""
    state: str = WORDS["power"].get(plain_header(text), "")
    if text and not state:
        remarks.append(f"The power state “{text}” was not recognized, so the VM counts as running")
    return state


def unknown_choice(header: str, text: str) -> str:
    return f"“{text}” in the “{header}” column was not recognized, so the value was not set"
