"""Handles a client's reply on a shared page, which accepts, declines or asks a question.

The page shows either a plan or a proposal. Only a proposal has ``Choices``, so ``order`` is None
for a plan.
"""

import datetime
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any
from urllib.parse import urlencode

from django.forms import ChoiceField, MultipleChoiceField
from django.http import HttpResponse, HttpResponseRedirect, QueryDict
from django.urls import reverse
from django.utils.html import format_html

from planner.engine.offers.schema import ReplacedOrder
from planner.models import ClientReply, Release, ShareLink
from planner.services.links.client_replies import (
    ReplyError,
    decision_on,
    is_overtaken,
    questions_by,
    save_reply,
)
from planner.services.offers.page_content import Assumption
from planner.web.http.requests import PublicRequest, public_url, read_integer
from planner.web.links.public_pages import PAGE
from planner.web.parts.forms.reply_forms import (
    AcceptForm,
    DeclineForm,
    OptionalItem,
    OrderForm,
    QuestionForm,
    ReplyForm,
)

Kind = ClientReply.Kind
REPLY_URL = f"{PAGE}#answer"
TOP_URL = f"{PAGE}#main"  # without a fragment, a browser would keep that of REPLY_URL
REPLACED = (
    "{} has replaced the version that you were viewing. Review the changes, then respond again."
)
WITHDRAWN = "The version that you were viewing has been withdrawn, so your response was not saved."


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplyOption:
    """One of the alternative designs in a proposal that the client can accept.

    ``total`` is its formatted price excluding VAT, and ``price`` also states the price with VAT.
    """

    key: str
    name: str
    total: str
    price: str

    @property
    def title(self) -> str:
        return f"{self.key}: {self.name}" if self.name else self.key


@dataclass(frozen=True, slots=True)
class Choices:
    """The choices of a client who accepts a proposal: option, assumptions and optional items."""

    options: Sequence[ReplyOption]
    assumptions: Sequence[Assumption]
    items: Sequence[OptionalItem]
    tax: str
    replaces: ReplacedOrder | None = None


def take_reply(
    request: PublicRequest,
    link: ShareLink,
    release: Release | None,
    order: Choices | None = None,
) -> HttpResponse | ReplyForm | None:
    """Save the client's posted reply to ``release``: an acceptance, a refusal or a question.

    Return a redirect on success, the form if it has errors, or None if no reply was posted. For a
    proposal, ``order`` holds the designs to choose from and the assumptions to confirm.
    """
    kind = request.POST.get("reply", "")
    if release is None or kind not in Kind.values:
        return None
    form = _reply_form(kind, request.POST, order)
    form.full_clean()
    number = str(release.number)
    seen_number = read_integer(request.POST.get("release", number))
    if seen_number != release.number and kind != Kind.QUESTION:
        form.add_error(
            None, WITHDRAWN if seen_number > release.number else REPLACED.format(release)
        )
    if not form.is_valid():
        return form

    reply = form.reply
    plan_url = public_url(request, _plan_path(link, release, reply.option))
    if reply.option and order:
        title = next(option.title for option in order.options if option.key == reply.option)
        reply = replace(reply, option=title)
    try:
        save_reply(link=link, release=release, new=reply, page=plan_url)
    except ReplyError as error:
        form.add_error(None, str(error))
        return form

    if order is None:
        return HttpResponseRedirect(REPLY_URL)
    if kind == Kind.QUESTION and (choices := _order_choices(request.POST, release, order)):
        query = urlencode({"release": number, **choices}, doseq=True)
        return HttpResponseRedirect(f"{PAGE}?{query}#main")
    return HttpResponseRedirect(TOP_URL)


def _plan_path(link: ShareLink, release: Release, option_key: str) -> str:
    """Return the URL path of the plan that a reply concerns, for the team's notification."""
    if option_key and (released_plan := release.plans.get(option_key)):
        return reverse("plan", args=[released_plan["code"]])
    plan = link.plan.chosen_option if link.plan.is_first else link.plan
    return reverse("plan", args=[plan.code])


def _order_choices(data: QueryDict, release: Release, order: Choices) -> dict[str, Any]:
    """Return the option, items and answers in ``data``, if they were chosen for ``release``.

    The page has no session, so its URL carries them while the client asks a question.
    """
    if data.get("release") != str(release.number):
        return {}
    choices: dict[str, Any] = {}
    for name, field in _reply_form(Kind.ACCEPTED, None, order).fields.items():
        if not data.get(name):
            continue
        if isinstance(field, MultipleChoiceField):
            choices[name] = data.getlist(name)
        elif isinstance(field, ChoiceField) or name == "purchase_order":
            choices[name] = data[name]
    return choices


def proposal_reply_context(
    request: PublicRequest,
    link: ShareLink,
    release: Release,
    order: Choices,
    posted_form: ReplyForm | None,
) -> dict[str, Any]:
    """Return the ``reply_context`` of a proposal, whose order form survives asking a question.

    An order and a question share the inputs for the name, role and email address. ``who`` holds
    these fields, each from the question's form if it has an error there.
    """
    context = reply_context(link, release, order, posted_form)
    order_form = context["forms"].get(Kind.ACCEPTED)
    if order_form is None:
        return context
    order_form.initial |= _order_choices(request.POST or request.GET, release, order)
    context["who"] = []
    for name in ("name", "role", "email"):
        if name not in order_form.fields:
            continue
        form = order_form
        if posted_form and posted_form.kind == Kind.QUESTION:
            order_form.initial[name] = posted_form[name].value()
            if name in posted_form.errors:
                form = posted_form
        context["who"].append(form[name])
    return context


def _reply_form(kind: str, data: Any, order: Choices | None) -> ReplyForm:
    if kind == Kind.ACCEPTED and order:
        text = "<strong>{}</strong> <span>{}</span>"
        options = [
            (option.key, format_html(text, option.title, option.price)) for option in order.options
        ]
        form = OrderForm(data, options, order.assumptions, order.items, order.tax)
        form.start_from(order.replaces)
        return form
    forms = {Kind.ACCEPTED: AcceptForm, Kind.DECLINED: DeclineForm, Kind.QUESTION: QuestionForm}
    return forms[Kind(kind)](data)


def reply_context(
    link: ShareLink,
    release: Release,
    order: Choices | None = None,
    posted_form: ReplyForm | None = None,
) -> dict[str, Any]:
    """Return the template context for the section of a shared page where the client replies.

    It holds the client's decision, the reply forms and the questions asked through this link. For a
    proposal, ``order`` holds the designs to choose from and the assumptions to confirm.
    ``posted_form`` is shown again with its errors.

    The forms start with the name and role of the last reply. A proposal's ``recent`` questions,
    which were asked or answered since that reply, are shown above everything else.
    """
    decision = decision_on(release)
    forms = {}
    is_work_done = is_overtaken(release)
    is_open = release.standing == Release.Standing.VALID and not hasattr(release, "order")
    for kind in list(Kind) if is_open and not is_work_done else [Kind.QUESTION]:
        if posted_form and posted_form.kind == kind:
            forms[str(kind)] = posted_form
        else:
            forms[str(kind)] = _reply_form(kind, None, order)

    questions = sorted(questions_by(link, release), key=_last_change, reverse=True)
    link_replies = list(questions)
    if decision and decision.link_id == link.pk:
        link_replies.append(decision)
    last_reply = max(link_replies, key=lambda reply: reply.at, default=None)
    if last_reply:
        for form in forms.values():
            form.initial.update(name=last_reply.name, role=last_reply.role)
    recent_questions = []
    if last_reply and order:
        recent_questions = [question for question in questions if _is_recent(question, last_reply)]
    return {
        "release": release,
        "decision": decision,
        "is_just_declined": last_reply is not None and last_reply.kind == Kind.DECLINED,
        "is_work_done": is_work_done,
        "forms": forms,
        "sent": posted_form,
        "to": REPLY_URL,
        "recent": recent_questions,
        "asked": [question for question in questions if question not in recent_questions],
    }


def _is_recent(question: ClientReply, last_reply: ClientReply) -> bool:
    was_closed_unanswered = question.read_at and not question.answer
    return not was_closed_unanswered and _last_change(question) >= last_reply.at


def _last_change(question: ClientReply) -> datetime.datetime:
    """Return when a question was answered, or else when it was asked."""
    return question.read_at if question.answer and question.read_at else question.at
