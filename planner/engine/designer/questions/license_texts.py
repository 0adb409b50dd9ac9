"""Reads the client's licenses from an answer file."""

from collections.abc import Mapping, Sequence
from dataclasses import fields
from typing import Any

from planner.engine.core.text.labels import choices
from planner.engine.core.text.quantities import LICENSED_CORES, Quantity
from planner.engine.designer.questions.question import AnswersError
from planner.engine.schema import OwnedLicenses

KEYS = tuple(field.name for field in fields(OwnedLicenses))


def licenses(texts: Mapping[str, str]) -> dict[str, Any]:
    refuse_unknown_keys("licenses", texts, KEYS)
    values: dict[str, Any] = {}
    for key in ("kind", "version", "edition"):
        if texts.get(key) or key == "kind":
            values[key] = read_choice("licenses", "OwnedLicenses", key, texts.get(key, ""))
    if texts.get("cores"):
        values["cores"] = read_count("licenses", "cores", texts["cores"], LICENSED_CORES)
    return {"licenses": OwnedLicenses(**values)}


def refuse_unknown_keys(answer: str, texts: Mapping[str, str], keys: Sequence[str]) -> None:
    if unknown_keys := texts.keys() - set(keys):
        message = (
            f"The key “{min(unknown_keys)}” is not recognized. The valid keys are "
            f"{', '.join(keys)}."
        )
        raise AnswersError(answer, message)


def read_choice(answer: str, part: str, key: str, text: str) -> str:
    value = "_".join(text.lower().split())
    allowed = choices(part, key)
    if value not in allowed:
        raise AnswersError(answer, f"Set “{key}” to one of these values: {', '.join(allowed)}.")
    return value


def read_count(answer: str, key: str, text: str, quantity: Quantity) -> int:
    message = f"“{text}” is not a valid value for “{key}”. {quantity.advice}."
    try:
        count = quantity.read(text)
    except ValueError:
        raise AnswersError(answer, message) from None
    if not quantity.allows(count):
        raise AnswersError(answer, message)
    return int(count)
