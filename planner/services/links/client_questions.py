"""Client questions, which are sent as a link, answered without an account and applied to a plan.

A question asks for one ``field`` of the plan objects whose paths are in its ``places``, such as
``nodes/HV01``. A free-text question has no places.
"""

import datetime
import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from django.db import transaction
from django.db.models import Q
from django.utils import timezone

from planner.engine.core.paths import find_part
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_places
from planner.engine.core.text.formatting import pluralize
from planner.models import ClientQuestion, Plan as PlanRow, QuestionLink, User
from planner.services.background import mail, webhooks
from planner.services.dates import date_text
from planner.services.links.sharing import record_link_event, save_link
from planner.services.projects.orders import reopen_project
from planner.services.teams.company import company_name
from planner.services.tokens import token_digest

MAX_VALUES = 200  # values and free-text questions per link
MAX_SAVES = 100  # saves per link within SAVE_PERIOD
SAVE_PERIOD = datetime.timedelta(minutes=15)
EMAIL_DELAY = datetime.timedelta(minutes=20)  # lets one email cover several answers
EMAIL_INTERVAL = datetime.timedelta(days=1)


class GoneLinkError(Exception):
    """Raised when a question link was revoked while somebody was answering."""


class TooManySavesError(Exception):
    """Raised when answers are submitted too often. The link then rejects them for a while."""


@dataclass(frozen=True, slots=True)
class Answer:
    """A client's answer to a question. ``value`` is plain JSON in the plan's format."""

    value: Any = None
    unsure: bool = False
    note: str = ""

    @property
    def is_empty(self) -> bool:
        return self.value is None and not self.unsure and not self.note


@transaction.atomic
def create_question_link(
    *,
    row: PlanRow,
    by: User,
    owner: str,
    label: str,
    days: int,
    questions: Sequence[ClientQuestion],
    password: str = "",
) -> tuple[QuestionLink, str]:
    """Create a link on which a client can answer ``questions``, and return (link, token).

    The link is valid for ``days``. Its secret token is not stored. Raise ``TooManyLinksError`` if
    the plan has too many active links.
    """
    link = QuestionLink(plan=row, owner=owner, label=label)
    token = save_link(link, by=by, days=days, password=password)
    for index, question in enumerate(questions):
        question.link = link
        question.position = index
    ClientQuestion.objects.bulk_create(questions)
    count = pluralize(len(questions), "question")
    event_text = f"sent {count} to “{label}” (link valid until {date_text(link.expires_at)})"
    record_link_event(link, "asked", event_text, by=by)
    return link, token


@transaction.atomic
def mail_question_link(*, link: QuestionLink, to: str, address: str, by: User) -> None:
    """Email a questionnaire link to the recipient ``to``, for the first time or as a reminder.

    ``address`` is the link's URL. The email does not include the link's password.
    """
    context = {"link": link, "address": address, "by": by, "count": len(open_questions(link))}
    context["company"] = company_name(link.plan.team)
    subject = f"Questions about \u201c{link.plan.title}\u201d"
    mail.send(to=to, subject=subject, template="questions.txt", context=context)
    record_link_event(link, "sent", f"sent the link \u201c{link}\u201d to {to}", by=by)


def value_key(question: ClientQuestion) -> str:
    """Return the name of the form field in which a client question is answered.

    The name is based on the question's ID or, for an unsaved question, on a hash of the plan field
    that it asks for.
    """
    text = "\n".join((question.field, *question.places))
    return f"q{question.pk or hashlib.sha256(text.encode()).hexdigest()[:16]}"


def link_by_token(token: str) -> QuestionLink | None:
    """Return the active question link for a token, or None.

    This always runs exactly one query, regardless of why a token is invalid.
    """
    links = QuestionLink.objects.open().filter(token_sha256=token_digest(token))
    return links.select_related("plan__team", "made_by").first()


def open_questions(link: QuestionLink) -> list[ClientQuestion]:
    """Return the questions to show on a link's page.

    Reviewed questions, and unanswered questions whose value is already set in the plan, are left
    out. An answer that is waiting for review stays visible and editable even if the plan changes.
    """
    plan = link.plan.document
    questions = link.questions.filter(decided_at=None)
    return [question for question in questions if question.answered_at or is_open(question, plan)]


def is_open(question: ClientQuestion, plan: Plan) -> bool:
    """Return whether a client question still needs an answer.

    A free-text question always does. Any other question does while the plan lacks the value that it
    asks for, or only guesses it.
    """
    if not question.places:
        return True
    if any(f"{place}/{question.field}" in guessed_places(plan) for place in question.places):
        return True
    for place in question.places:
        part = find_part(plan, place)
        if hasattr(part, question.field) and getattr(part, question.field) in (None, ()):
            return True
    return False


@transaction.atomic
def save_answers(*, link: QuestionLink, answers: Mapping[int, Answer], who: str, page: str) -> int:
    """Save a client's answers, keyed by question ID, and return how many are new or changed.

    ``who`` is the name of the person who answered. The link's creator gets an email with ``page``,
    the URL for reviewing the answers. Answers to questions that were already reviewed or belong to
    another link are ignored. Raise ``GoneLinkError`` if the link was revoked, and
    ``TooManySavesError`` if answers were submitted too often.
    """
    PlanRow.objects.of_project(link.plan).lock()
    locked_link = QuestionLink.objects.select_for_update().filter(pk=link.pk, ended_at=None).first()
    if locked_link is None:
        raise GoneLinkError
    now = timezone.now()
    count = 0
    _count_save(locked_link, now)
    for question in link.questions.filter(decided_at=None, pk__in=answers):
        answer = answers[question.pk]
        if answer == Answer(question.value, question.unsure, question.note):
            continue
        question.value = answer.value
        question.unsure = answer.unsure
        question.note = answer.note
        question.edition += 1
        question.answered_at = None if answer.is_empty else now
        question.answered_by = who
        question.save()
        if not answer.is_empty:
            count += 1
    if count:
        reopen_project(link.plan)
        _notify_creator(link, now, page)
        webhooks.announce(webhooks.ANSWERED, link.plan, answers=count)
    return count


def _count_save(link: QuestionLink, now: datetime.datetime) -> None:
    if link.saves_since is None or link.saves_since <= now - SAVE_PERIOD:
        link.saves = 0
        link.saves_since = now
    if link.saves >= MAX_SAVES:
        raise TooManySavesError
    link.saves += 1
    link.save(update_fields=["saves", "saves_since"])


def _notify_creator(link: QuestionLink, now: datetime.datetime, page: str) -> None:
    """Email a questionnaire link's creator that new answers are waiting at the URL ``page``.

    At most one email is sent per day until the answers are reviewed. The email is delayed by
    ``EMAIL_DELAY``, so that answers given shortly afterward need no second email.
    """
    is_due = Q(told_at=None) | Q(told_at__lte=now - EMAIL_INTERVAL)
    if not QuestionLink.objects.filter(is_due, pk=link.pk).update(told_at=now):
        return
    plan = link.plan
    creator = link.made_by
    if creator:
        context = {"link": link, "plan": plan, "page": page}
        subject = f"Answers from {link.label}: {plan.title}"
        mail.send(
            to=creator.email,
            subject=subject,
            template="answers.txt",
            context=context,
            after=EMAIL_DELAY,
        )
    record_link_event(link, "answered", f"answered questions through the link “{link}”")
