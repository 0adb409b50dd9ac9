"""Views to create, email, extend and revoke the links that send questions to other people."""

from uuid import UUID

from django.conf import settings
from django.contrib import messages
from django.db.models import Count, Q
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import Plan
from planner.engine.documents.open_questions.placeholders import ALL_FACTS
from planner.engine.documents.open_questions.texts import TITLES, Owner
from planner.models import Action, QuestionLink
from planner.models.sharing import PublicLinkQuerySet
from planner.services.links import client_questions, sharing
from planner.web.checks.question_choices import link_choices
from planner.web.checks.question_forms import QuestionLinkForm
from planner.web.http.rate_limits import may_email
from planner.web.http.requests import PageRequest, public_url
from planner.web.parts.plan_access import (
    OpenedPlan,
    open_plan,
    plan_page,
    recoverable_text_page,
)
from planner.web.parts.public_links import TOO_MANY, MailLinkForm, extend_any_link, take_any_link


def owner_title(plan: Plan, owner: Owner) -> str:
    """Return the display name of ``owner``, the party who is expected to answer a question.

    The client is shown by the name of its contact person or company, if the plan has one.
    """
    if owner is Owner.CLIENT:
        return plan.client.contact or plan.client.name or TITLES[owner]
    return TITLES[owner]


def links_of(opened: OpenedPlan) -> PublicLinkQuerySet[QuestionLink]:
    """Return the question links visible to the user, with ``asked`` and ``answered`` counts."""
    answered = Count("questions", filter=Q(questions__answered_at__isnull=False))
    links = opened.filter_visible(opened.row.question_links.all())
    return links.select_related("made_by", "plan__team").annotate(
        asked=Count("questions"), answered=answered
    )


@recoverable_text_page
@require_http_methods(["GET", "HEAD", "POST"])
def send(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the form for choosing questions and a recipient. POST creates the link."""
    opened = open_plan(request, code, Action.SHARE)
    plan = opened.plan
    slug = request.GET.get("q", "")
    owner = next((party for party in Owner if party == request.GET.get("for")), Owner.OTHER)
    choices = link_choices(opened)
    form = QuestionLinkForm(
        request.POST or None,
        recipient="" if owner is Owner.OTHER else owner_title(plan, owner),
        choices=choices,
        picked=[slug] if slug else [choice.slug for choice in choices if choice.is_for(owner)],
    )
    guess_keys = request.GET.getlist("guess")
    form.initial["own"] = "\n".join(
        fact.question for fact in ALL_FACTS.values() if fact.key in guess_keys
    )
    if form.is_valid():
        values = form.cleaned_data
        try:
            link, _ = client_questions.create_question_link(
                row=opened.row,
                by=request.user,
                owner=owner,
                label=values["label"],
                days=values["days"],
                password=values["password"],
                questions=form.chosen,
            )
        except sharing.TooManyLinksError:
            form.add_error(None, TOO_MANY.format(most=sharing.MAX_OPEN))
        else:
            return redirect(link)
    return render(request, "checks/send_questions.html", {"row": opened.row, "form": form})


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def link_page(request: PageRequest, code: UUID, ask: int) -> HttpResponse:
    """Show a question link and its URL. POST emails, extends, revokes or reactivates it."""
    opened = open_plan(request, code, Action.SHARE)
    link = get_object_or_404(links_of(opened), pk=ask)
    token = sharing.link_token(link)
    address = public_url(request, reverse("asked", args=[token])) if token else ""
    action = request.POST.get("do", "")
    form = MailLinkForm(request.POST if action == "mail" else None)
    can_mail = settings.MAIL_LEAVES and bool(address) and link.state == "open"
    if can_mail and form.is_valid() and may_email(request, form):
        email = form.cleaned_data["email"]
        client_questions.mail_question_link(link=link, to=email, address=address, by=request.user)
        messages.success(request, f"Link sent to {email}.")
    elif action == "extend":
        extend_any_link(request, link)
    elif action == "revoke":
        sharing.revoke_link(link=link, by=request.user)
        messages.success(request, f"Link \u201c{link}\u201d revoked.")
    elif action == "keep":
        return take_any_link(request, link) or redirect("plan-questions", code)
    else:
        context = {"row": opened.row, "link": link, "address": address, "form": form}
        return render(request, "checks/question_link.html", {**context, "can_mail": can_mail})
    return redirect("plan-questions", code)
