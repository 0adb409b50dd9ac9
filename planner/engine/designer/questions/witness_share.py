"""Asks whether a running cluster hosts its own witness share."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import assume_values, with_entered
from planner.engine.designer.questions.kept_storage import YES_OR_NO
from planner.engine.designer.questions.question import AnswersError

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

ON_CLUSTER = ("quorum", "witness", "on_cluster")


def on_cluster(plan: Plan) -> bool | None:
    is_answered = _has_running_share(plan) and not is_assumed(plan, *ON_CLUSTER)
    return plan.quorum.witness.on_cluster if is_answered else None


def with_on_cluster(plan: Plan, answers: Answers) -> Plan:
    if not _has_running_share(plan):
        return plan
    if answers.witness_on_cluster is None and plan.assumed:
        return assume_values(with_entered(plan, {ON_CLUSTER: False}), [ON_CLUSTER])
    return with_entered(plan, {ON_CLUSTER: answers.witness_on_cluster})


def parse_on_cluster(text: str) -> dict[str, Any]:
    if text.lower() not in YES_OR_NO:
        raise AnswersError("witness_on_cluster", f"“{text}” is not a valid value. Use yes or no.")
    return {"witness_on_cluster": YES_OR_NO[text.lower()]}


def _has_running_share(plan: Plan) -> bool:
    return plan.is_existing and plan.quorum.witness.type == "file_share"
