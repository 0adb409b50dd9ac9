"""Answers to client questions, which an editor reviews before they change the plan.

An answer is stored in the row of its ``ClientQuestion``. It gives the value of one ``field`` for
the plan objects whose paths are in ``places``, such as ``nodes/HV01``. A free-text question has no
places. The row's ``edition`` increases whenever the answer changes.
"""

from collections import defaultdict
from collections.abc import Sequence
from copy import copy

from django.db import transaction
from django.db.models import F, QuerySet
from django.utils import timezone

from planner.engine import plan_json, schema
from planner.engine.core.paths import find_part
from planner.engine.core.plan import Plan
from planner.engine.core.structure import field_annotations
from planner.engine.core.text.formatting import pluralize, value_text
from planner.engine.core.text.labels import label
from planner.engine.core.text.subject_labels import field_at
from planner.models import ClientQuestion, Plan as PlanRow, QuestionLink, User
from planner.services.clients.client_change import since_client_change
from planner.services.dates import date_text
from planner.services.links.sharing import record_link_event
from planner.services.plans.answers import SavedAnswers, save_answered_plan
from planner.services.plans.merging import ConflictChoices


class ChangedAnswerError(Exception):
    """Raised when an answer has changed or been reviewed since it was shown to the editor."""


def pending_answers(row: PlanRow) -> QuerySet[ClientQuestion]:
    """Return the current client's answers that are waiting for review."""
    answers = ClientQuestion.objects.filter(
        link__plan=row, answered_at__isnull=False, decided_at=None
    )
    return since_client_change(answers.select_related("link"), row)


def reviewed_answers(row: PlanRow) -> QuerySet[ClientQuestion]:
    """Return the current client's reviewed answers, most recently reviewed first."""
    answers = ClientQuestion.objects.filter(link__plan=row, decided_at__isnull=False)
    answers = answers.select_related("link", "decided_by")
    answers = answers.order_by("-decided_at", "link", "position")
    return since_client_change(answers, row)


@transaction.atomic
def save_reviewed(
    *,
    row: PlanRow,
    plan: Plan,
    version: int,
    by: User,
    answers: Sequence[ClientQuestion],
    choices: ConflictChoices | None = None,
) -> SavedAnswers:
    """Save a plan with the client answers that an editor chose, and mark the answers reviewed.

    ``answers`` all come from one questionnaire link. Those whose values are in the saved plan are
    marked as accepted, and the others as declined. An answer that is only a note or "unsure" is
    marked as read, and its question is reopened.

    ``version`` and ``choices`` are passed to ``save_answered_plan``, whose errors propagate. Raise
    ``ChangedAnswerError`` if an answer has changed since the editor saw it.
    """
    PlanRow.objects.of_project(row).lock()
    link = QuestionLink.objects.select_for_update().get(pk=answers[0].link_id)
    editions = {answer.pk: answer.edition for answer in answers}
    current_editions = pending_answers(row).filter(pk__in=editions).values_list("pk", "edition")
    if dict(current_editions) != editions:
        raise ChangedAnswerError
    labels = ", ".join(dict.fromkeys(map(value_label, answers)))
    summary = f"Answers from {format_answer_author(answers[0])}: {labels}"
    saved = save_answered_plan(
        row=row, plan=plan, version=version, by=by, summary=summary, choices=choices
    )
    _mark_reviewed(link, answers, saved, by)
    # The next answer is announced by email again, even on the same day.
    QuestionLink.objects.filter(pk=link.pk).update(told_at=None)
    return saved


def _mark_reviewed(
    link: QuestionLink, answers: Sequence[ClientQuestion], saved: SavedAnswers, by: User
) -> None:
    ids_by_outcome: dict[str, list[int]] = defaultdict(list)
    for answer in answers:
        if answer.value is None:
            archived_answer = _reopen_question(answer)
            ids_by_outcome["read"].append(archived_answer.pk)
        elif _is_answer_in_plan(saved.answered, answer):
            ids_by_outcome["accepted"].append(answer.pk)
        else:
            ids_by_outcome["declined"].append(answer.pk)
    for outcome, ids in ids_by_outcome.items():
        ClientQuestion.objects.filter(pk__in=ids).update(
            decided_at=timezone.now(),
            decided_by=by,
            revision=saved.own.row.version if outcome == "accepted" else None,
        )
        event_text = f"{outcome} {pluralize(len(ids), 'answer')} from “{link}”"
        record_link_event(link, outcome, event_text, by=by)


def _is_answer_in_plan(plan: Plan, answer: ClientQuestion) -> bool:
    if not answer.places:
        return note_text(answer, str(answer.value)) in (plan.notes or "")
    parts = [find_part(plan, place) for place in answer.places]
    values = [plan_json.document(getattr(part, answer.field)) for part in parts if part]
    return bool(values) and all(value == answer.value for value in values)


def _reopen_question(answer: ClientQuestion) -> ClientQuestion:
    """Clear a client's answer so that the question can be answered again.

    The previous answer is preserved in a new ``ClientQuestion`` row, which is returned.
    """
    blank_answer = {"unsure": False, "note": "", "answered_at": None}
    ClientQuestion.objects.filter(pk=answer.pk).update(**blank_answer, edition=F("edition") + 1)
    archived_answer = copy(answer)
    archived_answer.pk = None
    archived_answer.save(force_insert=True)
    return archived_answer


def note_text(answer: ClientQuestion, text: str) -> str:
    """Format a client's answer to a free-text question as an entry for the plan's notes.

    The entry consists of the question, the answer ``text``, and who answered on which date.
    """
    return f"{answer.words}\n{text} ({format_answer_author(answer)})"


def format_answer_author(answer: ClientQuestion) -> str:
    """Return who answered a question and on which date, as display text."""
    author = ", ".join(filter(None, (answer.link.label, answer.answered_by)))
    return f"{author}, {date_text(answer.answered_at)}" if answer.answered_at else author


def answer_text(answer: ClientQuestion) -> str:
    text = str(answer.value or "")
    if answer.places and answer.value is not None:
        kind = class_at(answer.places[0], answer.field)
        value = plan_json.part_from_document(field_annotations(kind)[answer.field], answer.value)
        text = value_text(kind, answer.field, value)
    if not text and answer.unsure:
        text = "Unknown"
    if answer.note:
        text += f" “{answer.note}”"
    return text.strip()


def class_at(place: str, field: str) -> type:
    """Return the ``planner.engine.schema`` class, or ``Plan``, that declares ``field``.

    ``place`` is the path of the plan object that has the field, such as ``nodes/HV01``.
    """
    name, _ = field_at(place, field)
    return Plan if name == "Plan" else getattr(schema, name)


def value_label(question: ClientQuestion) -> str:
    """Return the label of the field that a question asks for, or a free-text question's text."""
    if not question.places:
        return question.words
    return label(*field_at(question.places[0], question.field))
