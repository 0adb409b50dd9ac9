"""Views to email, protect, extend and revoke a plan's share links, and to handle client replies."""

from uuid import UUID

from django.conf import settings
from django.contrib import messages
from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from planner.models import Action, Plan as PlanRow, ShareLink, User
from planner.services.links import client_replies, sharing
from planner.services.links.client_replies import unread_replies
from planner.services.links.link_mail import mail_link
from planner.services.links.link_passwords import set_link_password
from planner.web.http.rate_limits import may_email
from planner.web.http.requests import PageRequest
from planner.web.links.forms import NewPasswordForm
from planner.web.parts.forms.reply_forms import LONGEST
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page
from planner.web.parts.public_links import (
    MailLinkForm,
    extend_any_link,
    get_share_link_url,
    take_any_link,
)


def links_of(opened: OpenedPlan, user: User) -> QuerySet[ShareLink]:
    """Return the plan's share links that the user may see.

    Guests see only their own links, because the names on other links are private to the team.
    """
    links = ShareLink.objects.filter(plan=opened.row)
    return links.filter(made_by=user) if opened.is_guest else links


def project_links(opened: OpenedPlan, user: User) -> QuerySet[ShareLink]:
    """Return the links to all of the project's plans. A guest's role covers only one plan."""
    if opened.is_guest:
        return links_of(opened, user)
    plans = PlanRow.objects.visible_to(user).of_project(opened.row)
    return ShareLink.objects.filter(plan__in=plans)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def link_page(request: PageRequest, code: UUID, link: int) -> HttpResponse:
    """Show a share link and its URL, and handle emailing it or changing its password."""
    opened = open_plan(request, code, Action.SHARE)
    link_row = _link_or_404(opened, request.user, link)
    address = get_share_link_url(request, link_row)
    action = request.POST.get("do", "")
    mail_form = MailLinkForm(request.POST if action == "mail" else None)
    password_form = NewPasswordForm(request.POST if action == "password" else None)
    can_mail = address and link_row.state == "open" and settings.MAIL_LEAVES
    if can_mail and mail_form.is_valid() and may_email(request, mail_form):
        recipient = mail_form.cleaned_data["email"]
        mail_link(link=link_row, to=recipient, address=address, by=request.user)
        messages.success(request, f"Link sent to {recipient}.")
        return redirect("plan-access-link", code, link)
    if password_form.is_valid():
        password = password_form.cleaned_data["password"]
        set_link_password(link=link_row, password=password, by=request.user)
        messages.success(request, "Password changed." if password else "Password removed.")
        return redirect("plan-access-link", code, link)
    context = {
        "row": opened.row,
        "link": link_row,
        "address": address,
        "mail_form": mail_form,
        "password_form": password_form,
    }
    return render(request, "project/share_link.html", context)


@plan_page
@require_POST
def settle_reply(request: PageRequest, code: UUID, clientreply: int) -> HttpResponse:
    """Mark a client's reply as read, and send the posted answer if there is one."""
    opened = open_plan(request, code, Action.SHARE, for_team=True)
    # Every option's overview shows the replies to the proposal, which belong to the first option.
    option_reply = unread_replies(opened.row).filter(pk=clientreply).first()
    reply = option_reply or get_object_or_404(
        unread_replies(opened.row.proposal_plan), pk=clientreply
    )
    is_answering = "read" not in request.POST  # "read" is the button that only marks it as read
    answer = request.POST.get("answer", "").strip()[:LONGEST] if is_answering else ""
    if is_answering and not answer and reply.kind == reply.Kind.QUESTION:
        messages.error(request, "Enter a reply, or mark the question as read.")
        return redirect(opened.row)
    client_replies.settle_reply(
        reply=reply, answer=answer, by=request.user, address=get_share_link_url(request, reply.link)
    )
    messages.success(request, "Reply sent." if answer else "Marked as read.")
    return redirect(opened.row)


@plan_page
@require_POST
def revoke(request: PageRequest, code: UUID, link: int) -> HttpResponse:
    link_row = _get_link_to_manage(request, code, link)
    sharing.revoke_link(link=link_row, by=request.user)
    messages.success(request, f"Link \u201c{link_row}\u201d revoked.")
    return redirect("plan" if request.POST.get("back") == "overview" else "plan-access", code)


@plan_page
@require_POST
def extend(request: PageRequest, code: UUID, link: int) -> HttpResponse:
    """Extend a share link's expiration date without changing its URL."""
    extend_any_link(request, _get_link_to_manage(request, code, link))
    return redirect("plan-access", code)


@plan_page
@require_POST
def take_ownership(request: PageRequest, code: UUID, link: int) -> HttpResponse:
    """Make the user the owner of a suspended share link, which reactivates it."""
    link_row = _get_link_to_manage(request, code, link)
    return take_any_link(request, link_row) or redirect("plan-access", code)


def _get_link_to_manage(request: PageRequest, code: UUID, pk: int) -> ShareLink:
    return _link_or_404(open_plan(request, code, Action.SHARE), request.user, pk)


def _link_or_404(opened: OpenedPlan, user: User, pk: int) -> ShareLink:
    links = project_links(opened, user).select_related("plan__team", "release")
    return get_object_or_404(links, pk=pk)
