"""The public page where people without an account answer client questions one at a time.

A question asks for one or more plan values. A value is *open* while it can be answered, and
*settled* once it no longer can. After a save, the URL has the parameter ``saved``, and ``q`` names
the next question if one is left.
"""

import re
from collections.abc import Sequence
from functools import partial

from django.http import HttpResponse, HttpResponseRedirect
from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.http import urlencode
from django.views.decorators.http import require_http_methods

from planner.models import QuestionLink
from planner.services.links import client_questions
from planner.services.links.link_visits import count_view
from planner.services.teams.teams import document_branding
from planner.web.checks.question_forms import AnswerForm
from planner.web.http.requests import PublicRequest, public_url
from planner.web.links.link_password import is_unlocked, password_page
from planner.web.links.public_pages import PAGE, CountedResponse, not_found_page, public_page
from planner.web.parts.findings.question_list import FormTopic, group_into_questions

TOO_OFTEN = "You have saved your answers too many times in a short period. Try again in 15 minutes."


@public_page(client_questions.link_by_token)
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PublicRequest, link: QuestionLink) -> HttpResponse:
    """Show one question of a question link, and save the recipient's answers on POST.

    A question can have several fields, and valid ones are saved even if others have errors. If the
    URL names no question, show the first unanswered one, or the list of all questions if none is
    unanswered.
    """
    if not is_unlocked(request, link):
        return password_page(request, link)
    values = client_questions.open_questions(link)
    questions = group_into_questions(values)
    question = _requested_question(request, questions)
    index = questions.index(question) if question else len(questions)
    latest_answer = max(values, key=lambda value: str(value.answered_at or ""), default=None)
    form = None
    if question:
        respondent = latest_answer.answered_by if latest_answer else ""
        form = AnswerForm(request.POST or None, question=question, who=respondent)

    if request.method == "POST":
        try:
            # Without a form, no question is left to answer, so there is nothing to save.
            if form is None or _save(request, link, form):
                open_ids = {value.pk for value in values}
                return _redirect_to_next(request, questions[index + 1 :], open_ids)
        except client_questions.GoneLinkError:
            return not_found_page(link.made_by)

    context = {
        "link": link,
        "branding": document_branding(link.plan.team),
        "questions": questions,
        "question": question,
        "number": index + 1,
        "form": form,
        "saved": request.GET.get("saved"),
        "last": latest_answer,
        "entered": sum(value.answered_at is not None for value in values),
        "count": len(values),
    }
    html = render_to_string("links/answer_page.html", context, request)
    is_new_visit = request.method == "GET" and not request.GET
    if is_new_visit:
        return CountedResponse(html, count=partial(count_view, link))
    return HttpResponse(html)


def _requested_question(request: PublicRequest, questions: Sequence[FormTopic]) -> FormTopic | None:
    slug = (request.POST or request.GET).get("q", "")
    for question in questions:
        if question.slug == slug:
            return question
    has_reached_end = "saved" in request.GET
    return None if has_reached_end else _first_unanswered(questions)


def _first_unanswered(questions: Sequence[FormTopic]) -> FormTopic | None:
    return next((question for question in questions if not question.is_answered), None)


def _redirect_to_next(
    request: PublicRequest, later_questions: Sequence[FormTopic], open_ids: set[int]
) -> HttpResponse:
    """Go to the next unanswered question, and note if a posted value was already settled."""
    settled_ids = _read_posted_ids(request) - open_ids
    next_question = _first_unanswered(later_questions)
    query = {
        "saved": "settled" if settled_ids else "",
        "q": next_question.slug if next_question else "",
    }
    return HttpResponseRedirect(f"{PAGE}?{urlencode(query)}")


def _save(request: PublicRequest, link: QuestionLink, form: AnswerForm) -> bool:
    """Save every valid answer and return whether all answers were valid and saved."""
    is_valid = form.is_valid()
    address = public_url(request, reverse("plan-questions", args=[link.plan.code]))
    answers = form.answers(unsure="unsure" in request.POST)
    respondent = form.cleaned_data.get("who", "")
    try:
        client_questions.save_answers(link=link, answers=answers, who=respondent, page=address)
    except client_questions.TooManySavesError:
        form.add_error(None, TOO_OFTEN)
        return False
    return is_valid


def _read_posted_ids(request: PublicRequest) -> set[int]:
    """Return the question IDs in the posted field names, such as 12 for ``q12``.

    The IDs are not checked, so they may include questions that can no longer be answered.
    """
    names = (re.fullmatch(r"q([0-9]{1,18})", key, re.ASCII) for key in request.POST)
    return {int(name[1]) for name in names if name}
