"""Reads and writes the free space of the client's array, and whether MPIO is set up."""

from __future__ import annotations

from math import floor
from typing import TYPE_CHECKING, Any

from planner.engine.analysis.capacity.array_space import is_calculated_minimum
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import common
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import is_client_hardware
from planner.engine.core.text.formatting import storage_size
from planner.engine.designer.assumptions import assume_values, with_entered
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.storage import BLOCK_STORAGE
from planner.engine.schema import StorageArray

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

MPIO = ("storage", "mpio", "enabled")
YES_OR_NO = {"yes": True, "no": False}


def kept_arrays(plan: Plan) -> list[StorageArray]:
    return [array for array in plan.storage.arrays if is_client_hardware(plan, array)]


def array_free_gib(plan: Plan) -> float | None:
    return common(array.free_gib for array in kept_arrays(plan))


def with_array_free(plan: Plan, answers: Answers) -> Plan:
    free_gib = None if answers.array_free_gib is None else floor(answers.array_free_gib)
    arrays = kept_arrays(plan)
    return with_entered(
        plan, {("storage", "arrays", array.name, "free_gib"): free_gib for array in arrays}
    )


def check_array_free(plan: Plan, answers: Answers) -> str | None:
    for array in kept_arrays(plan):
        if array.usable_gib is None or is_calculated_minimum(plan, array):
            continue
        if floor(answers.array_free_gib or 0) > array.usable_gib:
            return (
                f"The free space exceeds the usable capacity of {storage_size(array.usable_gib)}. "
                "Correct one of them."
            )
    return None


def mpio(plan: Plan) -> bool | None:
    is_answered = _has_running_luns(plan) and not is_assumed(plan, *MPIO)
    return plan.storage.mpio.enabled if is_answered else None


def with_mpio(plan: Plan, answers: Answers) -> Plan:
    if not _has_running_luns(plan):
        return plan
    if answers.mpio is None and plan.assumed:
        return assume_values(with_entered(plan, {MPIO: True}), [MPIO])
    return with_entered(plan, {MPIO: answers.mpio})


def parse_mpio(text: str) -> dict[str, Any]:
    if text.lower() not in YES_OR_NO:
        raise AnswersError("mpio", f"“{text}” is not a valid value. Use yes or no.")
    return {"mpio": YES_OR_NO[text.lower()]}


def _has_running_luns(plan: Plan) -> bool:
    return plan.is_existing and plan.has_storage(*BLOCK_STORAGE)
