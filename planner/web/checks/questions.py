"""The list of open questions, and the forms that answer them."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import partial
from itertools import pairwise
from uuid import UUID

from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.model_changes import lost_status_message
from planner.engine.core.paths import field_path
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import guessed_places
from planner.engine.core.text.subject_labels import position_text
from planner.engine.documents.open_questions import APPLIANCES, guess_key, open_questions
from planner.engine.documents.open_questions.array_support import ARRAY_SUPPORT, support_details
from planner.engine.documents.open_questions.placeholders import ALL_FACTS
from planner.engine.rules import Report
from planner.models import Action
from planner.services.links.client_question_answers import (
    ChangedAnswerError,
    answer_text,
    pending_answers,
    reviewed_answers,
    save_reviewed,
    value_label,
)
from planner.services.plans.answers import SavedAnswers, save_answered_plan
from planner.services.plans.designing import other_clusters
from planner.services.plans.merging import FaultyPlanError, StaleSaveError
from planner.services.plans.shared_changes import SharedChangeError
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import is_outdated, today_of
from planner.services.teams.known_models import KnownModel, known_models
from planner.web.checks.assumptions import topic_groups
from planner.web.checks.hardware_form import HardwareForm
from planner.web.checks.question_forms import QuestionForm
from planner.web.checks.question_links import links_of
from planner.web.http.requests import PageRequest
from planner.web.parts.findings.answer_places import guess_url, url_instead_of_form, value_url
from planner.web.parts.findings.fix_buttons import FixButton
from planner.web.parts.findings.fix_links import PlanLinks
from planner.web.parts.findings.open_questions import QuestionPlace, questions_of
from planner.web.parts.findings.question_list import (
    FormTopic,
    form_topics,
    hardware_questions,
    place_text,
    questions_to_review,
)
from planner.web.parts.findings.question_rows import by_deadline, questions_context
from planner.web.parts.grid.merge_conflicts import conflict_form
from planner.web.parts.grid.section_save import Submission, submission
from planner.web.parts.grid.sections import BY_SLUG
from planner.web.parts.grid.undo import message_done, message_saved
from planner.web.parts.plan_access import OpenedPlan, open_plan, recoverable_form_page
from planner.web.parts.public_links import SHOWN

HARDWARE = "hardware"  # special slug for the first question about a hardware model
ANSWER_CHANGED = (
    "One of the answers has changed, or a colleague has already reviewed it. Check the answers "
    "and try again."
)
SAVED_IN_TODAY = "Updated Today with your answers about what the client already has."
NEEDS_UPDATE = "These answers affect the design of this option. Review its update from Today."


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID, slug: str = "") -> HttpResponse:
    """Show the list, or the form that ``q`` names. ``answer`` leads to a question's own place."""
    opened = open_plan(request, code)
    submitted = submission(request, opened)
    row, plan = opened.row, opened.plan
    links = PlanLinks(plan, code)
    report = opened.report if submitted.version == row.version else opened.check(plan)
    answers = list(pending_answers(row))
    topics = [
        *questions_to_review(answers),
        *form_topics(plan, report.all_findings, links, answers),
    ]
    if key := request.GET.get("answer"):
        in_list = reverse("plan-questions", args=[code], fragment=f"question-{key}")
        return redirect(_answer_url(request, opened, key, topics) or in_list)

    all_topics = [*topics, *_answered_hardware_questions(plan, topics)]
    question = _find_question(all_topics, (submitted.data or request.GET).get("q", slug))
    if question is None:
        if submitted.data is not None:
            messages.warning(request, ANSWER_CHANGED)
            return redirect("plan-questions", code)
        return _list_page(request, opened, all_topics, links)

    following = _following(topics, question)
    next_url = _topic_url(opened, following)
    form = _question_form(request, opened, submitted, question)
    if request.method == "POST" and form.is_valid() and _save(request, opened, form, submitted):
        return redirect(next_url)

    chooser = None
    if submitted.conflict:
        chooser = conflict_form(submitted.conflict, submitted.choices, request.user)
    context = {
        "row": row,
        "editable": opened.editable,
        "may_apply_settings": opened.may_apply_settings,
        "may_ask": Action.SHARE in opened.may,
        "sent": submitted,
        "question": question,
        "heading": _heading(report, question),
        "details": support_details(plan) if question.slug == ARRAY_SUPPORT else "",
        "lists": _missing_lists(request, opened, question),
        "offers": _offered_fixes(question, links),
        "is_open": question in topics,
        "following": following,
        "next_url": next_url,
        "form": form,
        "search": request.GET.get("library", ""),
        "chooser": chooser,
        "section": BY_SLUG["nodes"],
    }
    return render(request, "checks/question.html", context)


def _list_page(
    request: PageRequest, opened: OpenedPlan, topics: Sequence[FormTopic], links: PlanLinks
) -> HttpResponse:
    context = questions_context(opened, request.user)
    deadlines = by_deadline(context["questions"], opened.stage)
    due_count = len(opened.due_questions)
    context |= {
        "row": opened.row,
        "plan": opened.plan,
        "editable": opened.editable,
        "to_review": [topic for topic in topics if topic.answered_by],
        "optional_topics": [
            topic
            for topic in topics
            if not (topic.answered_by or topic.findings or topic.slug == ARRAY_SUPPORT)
        ],
        "links": links_of(opened)[:SHOWN],
        "reviewed": [
            (value_label(answer), place_text(answer.places), answer_text(answer), answer)
            for answer in reviewed_answers(opened.row)[:SHOWN]
        ],
        "groups": topic_groups(opened.plan, open_questions(opened.report), links),
        "stage": opened.stage,
        "deadlines": deadlines,
        "milestone": opened.job.milestone,
        "due_count": due_count,
        "later_count": len(context["questions"]) - due_count,
    }
    return render(request, "checks/questions.html", context)


def _answer_url(
    request: PageRequest, opened: OpenedPlan, key: str, topics: Sequence[FormTopic]
) -> str:
    """Return the form, step or grid that answers a question, or "" if the user has none."""
    if key == APPLIANCES:
        return reverse("plan-wizard", args=[opened.row.code, "migration"], fragment=APPLIANCES)
    for fact in ALL_FACTS.values():
        if key == guess_key(fact):
            return guess_url(opened, request.user, fact)
    question = {question.key: question for question in open_questions(opened.report)}.get(key)
    if question is None:
        return ""
    for topic in topics:  # Those that await a review come first.
        if topic.answered_by and topic.text.slug == key:
            return _topic_url(opened, topic)
        if topic.answers(question):
            return url_instead_of_form(opened, request.user, question) or _topic_url(opened, topic)
    return url_instead_of_form(opened, request.user, question) or value_url(
        opened, request.user, *question.missing[0]
    )


def _topic_url(opened: OpenedPlan, topic: FormTopic | None) -> str:
    query = {"q": topic.slug} if topic else None
    return reverse("plan-questions", args=[opened.row.code], query=query)


def _heading(report: Report, topic: FormTopic) -> str:
    texts = (question.text for question in open_questions(report) if topic.answers(question))
    return next(texts, topic.text.words)


def _answered_hardware_questions(plan: Plan, unanswered: list[FormTopic]) -> list[FormTopic]:
    open_slugs = {question.slug for question in unanswered}
    return [question for question in hardware_questions(plan) if question.slug not in open_slugs]


def _find_question(questions: Iterable[FormTopic], slug: str) -> FormTopic | None:
    for question in questions:
        if slug == question.slug or (slug == HARDWARE and question.hardware):
            return question
    return None


def _following(topics: Sequence[FormTopic], current: FormTopic) -> FormTopic | None:
    """Return the next answer to review, or the next form of the same question."""
    for topic, next_topic in pairwise(topics):
        if topic is current and (next_topic.answered_by or next_topic.text is current.text):
            return next_topic
    return None


def _missing_lists(
    request: PageRequest, opened: OpenedPlan, question: FormTopic
) -> list[tuple[str, QuestionPlace]]:
    """Link the client's guessed hardware to Today, because an option would order what is added."""
    row = today_of(opened.row, request.user) if opened.plan.is_change and question.lists else None
    if row is None:
        return list(question.lists)
    today = snapshot(row)
    lists = []
    for label, place in question.lists:
        if field_path(place.subject, place.missing or "") in guessed_places(today):
            lists.append((f"{label} in Today", replace(place, links=PlanLinks(today, row.code))))
        else:
            lists.append((label, place))
    return lists


def _offered_fixes(question: FormTopic, links: PlanLinks) -> list[FixButton]:
    """Return the fixes that would answer a question, each only once."""
    offer_by_name = {}
    for field in questions_of(question.findings, links):
        for offer in field.offers:
            offer_by_name[offer.fix.name] = offer
    return list(offer_by_name.values())


def _question_form(
    request: PageRequest, opened: OpenedPlan, submitted: Submission, question: FormTopic
) -> QuestionForm:
    plan = opened.plan
    hardware = question.hardware
    if hardware is None:
        others = other_clusters(opened.row, request.user)
        return QuestionForm(submitted.data, question=question, plan=plan, others=others)
    models: dict[str, KnownModel] = {}
    library_size = 0
    if opened.editable and not opened.is_guest and not model_name(hardware.first):
        selected_model = str((submitted.data or request.GET).get("known", ""))
        models, library_size = known_models(
            opened.row, hardware, selected_model, request.GET.get("library", "")
        )
    form = HardwareForm(
        submitted.data, question=question, plan=plan, hardware=hardware, models=models
    )
    form.library_size = library_size
    return form


def _save(
    request: PageRequest, opened: OpenedPlan, form: QuestionForm, submitted: Submission
) -> bool:
    """Save the values entered for a question to the plan, and return whether that succeeded.

    Errors are added to ``form``, and a merge conflict is recorded in ``submitted``.
    """
    plan = form.apply_to_plan(opened.plan)
    # Only answers that came by link are stored. Their editions change if somebody answers again.
    answers = [value for value in form.question.values if value.pk]
    if submitted.data and submitted.data.get("editions", "") != form.question.editions:
        form.add_error(None, ANSWER_CHANGED)
        return False
    if plan == opened.plan and not answers:
        return True
    save = partial(save_reviewed, answers=answers) if answers else save_answered_plan
    try:
        saved = save(
            row=opened.row,
            plan=plan,
            version=submitted.version,
            by=request.user,
            choices=submitted.choices,
        )
    except ChangedAnswerError:
        form.add_error(None, ANSWER_CHANGED)
        return False
    except SharedChangeError as error:
        form.add_error(None, str(error))
        return False
    except StaleSaveError as error:
        submitted.conflict = error
        return False
    except FaultyPlanError as error:
        for fault in error.references:
            form.add_error(None, f"{position_text(error.plan, fault.place)} {fault.message}.")
        return False
    _report_saved(request, saved)
    if message := lost_status_message(opened.plan, plan):
        messages.warning(request, message)
    return True


def _report_saved(request: PageRequest, saved: SavedAnswers) -> None:
    today = saved.today if saved.today and saved.today.made_revision else None
    if today:
        message_done(request, today.row, SAVED_IN_TODAY, today.plan)
        if is_outdated(saved.own.row, today.row):
            messages.warning(request, NEEDS_UPDATE)
    if saved.own.made_revision or not today:
        message_saved(request, saved.own)
