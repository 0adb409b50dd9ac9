"""What the templates need to list the open questions, on the last step and on their own page."""

from typing import Any

from planner.documents.open_questions import open_questions
from planner.models import Action, User
from planner.web.findings.answer_places import row_for_answers
from planner.web.plan_access import OpenedPlan


def questions_context(opened: OpenedPlan, user: User) -> dict[str, Any]:
    return {
        "questions": open_questions(opened.report),
        "answered_row": row_for_answers(opened, user),
        "may_ask": Action.SHARE in opened.may,
    }
