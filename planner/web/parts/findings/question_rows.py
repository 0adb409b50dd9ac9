"""What the templates need to list the open questions, on the last step and on their own page."""

from collections.abc import Iterable
from typing import Any

from planner.engine.core.grouping import by_key
from planner.engine.documents.open_questions import OpenQuestion
from planner.engine.rules.stages import Stage
from planner.models import Action, User
from planner.services.projects.plan_stage import PlanStage
from planner.web.parts.findings.answer_places import row_for_answers
from planner.web.parts.plan_access import OpenedPlan


def questions_context(opened: OpenedPlan, user: User) -> dict[str, Any]:
    return {
        "questions": opened.questions,
        "answered_row": row_for_answers(opened, user),
        "may_ask": Action.SHARE in opened.may,
    }


def by_deadline(
    questions: Iterable[OpenQuestion], stage: PlanStage
) -> list[tuple[Stage | None, list[OpenQuestion]]]:
    """Group the questions by the milestone that needs them. One that was missed joins the next."""
    groups = by_key((stage.deadline(question.due), question) for question in questions)
    return list(groups.items())
