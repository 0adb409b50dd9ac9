"""Parses the texts about a volume's size and free space, such as "4 TB, 8% free"."""

import re
from collections.abc import Mapping
from typing import Any

from planner.engine.core.text.quantities import (
    FREE_PERCENT,
    VOLUME_FREE_SPACE,
    VOLUME_SIZE,
    Quantity,
)
from planner.engine.designer.questions.answer_texts import SEPARATOR
from planner.engine.designer.questions.answer_values import ValueReader
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.volumes import VolumeRow

FREE = re.compile(r"\bfree\b", re.IGNORECASE)
FORMAT = 'Use the format {"CSV01": "4 TB, 8% free"}. The free space is optional.'


def volumes(texts: Mapping[str, str]) -> dict[str, Any]:
    reader = ValueReader("volumes")
    rows = []
    for name, text in texts.items():
        try:
            rows.append(_read_volume(reader, name, text))
        except AnswersError as error:
            raise AnswersError("volumes", f"{name or 'Unnamed volume'}: {error.message}") from None
    return reader.answers(volumes=tuple(rows))


def _read_volume(reader: ValueReader, name: str, text: str) -> VolumeRow:
    parts = [part for part in SEPARATOR.split(text) if part.strip()]
    free_texts = [part for part in parts if FREE.search(part)]
    size_texts = [part for part in parts if not FREE.search(part)]
    if not name or len(size_texts) != 1 or len(free_texts) > 1:
        raise AnswersError("volumes", FORMAT)
    size_gib = reader.amount(VOLUME_SIZE, size_texts[0])
    if not VOLUME_SIZE.allows(size_gib):
        raise AnswersError("volumes", f"Enter a size from {VOLUME_SIZE.range}.")
    if not free_texts:
        return VolumeRow(name, size_gib)
    quantity = free_space_quantity(free_texts[0])
    amount = reader.amount(quantity, free_texts[0])
    return VolumeRow(name, size_gib, free_space_gib(amount, quantity, size_gib))


def free_space_quantity(text: str) -> Quantity:
    return FREE_PERCENT if "%" in text else VOLUME_FREE_SPACE


def free_space_gib(amount: float, quantity: Quantity, size_gib: float) -> float:
    return size_gib * amount / 100 if quantity is FREE_PERCENT else amount
