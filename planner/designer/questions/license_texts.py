"""Reads the client's licenses from an answer file."""

from collections.abc import Mapping
from dataclasses import fields
from typing import Any

from planner.core.labels import choices
from planner.core.quantities import LICENSED_CORES
from planner.designer.questions.question import AnswersError
from planner.schema import OwnedLicenses

KEYS = tuple(field.name for field in fields(OwnedLicenses))


def licenses(texts: Mapping[str, str]) -> dict[str, Any]:
    if unknown_keys := texts.keys() - set(KEYS):
        message = (
            f"The key “{min(unknown_keys)}” is not recognized. The valid keys are "
            f"{', '.join(KEYS)}."
        )
        raise AnswersError("licenses", message)
    values: dict[str, Any] = {"kind": _read_choice("kind", texts.get("kind", ""))}
    for key in ("version", "edition"):
        if texts.get(key):
            values[key] = _read_choice(key, texts[key])
    if texts.get("cores"):
        values["cores"] = _read_cores(texts["cores"])
    return {"licenses": OwnedLicenses(**values)}


def _read_choice(key: str, text: str) -> str:
    value = "_".join(text.lower().split())
    allowed = choices("OwnedLicenses", key)
    if value not in allowed:
        raise AnswersError("licenses", f"Set “{key}” to one of these values: {', '.join(allowed)}.")
    return value


def _read_cores(text: str) -> int:
    message = f"“{text}” is not a valid value for “cores”. {LICENSED_CORES.advice}."
    try:
        cores = LICENSED_CORES.read(text)
    except ValueError:
        raise AnswersError("licenses", message) from None
    if not LICENSED_CORES.allows(cores):
        raise AnswersError("licenses", message)
    return int(cores)
