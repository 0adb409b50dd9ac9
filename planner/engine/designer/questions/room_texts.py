"""Parses the texts of an answer file about the server rooms."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from planner.engine.core.hardware.rooms import ROOM_COUNT
from planner.engine.designer.questions.between_rooms import NEITHER_ROOM
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.questions.rooms import UNNAMED

NUMBERS = {"1": 1, "one": 1, "2": 2, "two": 2}


def rooms(texts: Sequence[str]) -> dict[str, Any]:
    if len(texts) == ROOM_COUNT:
        return {"rooms": tuple(texts)}
    count = _read(", ".join(texts), "rooms", NUMBERS, "1, 2 or a list of two names")
    return {"rooms": UNNAMED if count == ROOM_COUNT else ()}


def node_rooms(texts: Sequence[str]) -> dict[str, Any]:
    numbers = tuple(_read(text, "node_rooms", NUMBERS, "1 or 2 for each node") for text in texts)
    return {"node_rooms": numbers, "nodes": len(numbers)}


def one_or_two(key: str) -> Callable[[str], dict[str, Any]]:
    return lambda text: {key: _read(text, key, NUMBERS, "1 or 2")}


def automatic_failover(text: str) -> dict[str, Any]:
    choices = {"automatic": True, "manual": False}
    return {"automatic_failover": _read(text, "array_failover", choices, "automatic or manual")}


def witness_room(text: str) -> dict[str, Any]:
    choices = {**NUMBERS, "neither": NEITHER_ROOM}
    return {"witness_room": _read(text, "witness_room", choices, "1, 2 or neither")}


def _read(text: str, key: str, choices: Mapping[str, int], valid_values: str) -> int:
    if text.lower() not in choices:
        raise AnswersError(key, f"“{text}” is not a valid value. Use {valid_values}.")
    return choices[text.lower()]
