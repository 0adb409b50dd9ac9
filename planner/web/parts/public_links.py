"""The form and helpers shared by share links and client question links."""

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse

from planner.engine.core.text import quantities
from planner.engine.core.text.formatting import pluralize
from planner.models import QuestionLink, ShareLink
from planner.services.dates import date_text
from planner.services.links import sharing
from planner.web.http.requests import PageRequest, public_url
from planner.web.parts.forms.quantity_fields import WholeQuantityField

SHOWN = 100
TOO_MANY = (
    "This plan already has the maximum of {most} active links. Revoke a link, then try again."
)
DAYS = 30
MAX_DAYS = 365
MIN_PASSWORD = 8
LONGEST_PASSWORD = 128  # limits the cost of hashing each attempt


class PublicLinkForm(forms.Form):
    """Base form for a public link, with its recipient, days of validity and optional password."""

    label = forms.CharField(
        label="Recipient",
        max_length=100,
        help_text="This name is visible only to your team.",
        widget=forms.TextInput(attrs={"autocomplete": "off"}),
    )
    days = WholeQuantityField(
        quantity=quantities.DAYS,
        label="Valid for (days)",
        min_value=1,
        max_value=MAX_DAYS,
        initial=DAYS,
    )
    password = forms.CharField(
        label="Password",
        required=False,
        strip=False,
        min_length=MIN_PASSWORD,
        max_length=LONGEST_PASSWORD,
        help_text="Optional. Send the password separately from the link.",
        widget=forms.TextInput(attrs={"autocomplete": "off", "spellcheck": "false"}),
    )


def get_share_link_url(request: PageRequest, link: ShareLink) -> str:
    """Return a share link's absolute URL, or "" if its token is no longer available."""
    token = sharing.link_token(link)
    return public_url(request, reverse("shared", args=[token])) if token else ""


def extend_any_link(request: PageRequest, link: ShareLink | QuestionLink) -> None:
    """Extend a share link or question link, and report the new expiration date or an error."""
    try:
        until = sharing.extend_link(link=link, by=request.user)
    except sharing.TooManyLinksError:
        messages.error(request, TOO_MANY.format(most=sharing.MAX_OPEN))
        return
    if until:
        message = f"The link “{link}” was extended until {date_text(until)}."
        if link.is_suspended:
            message += " It stays suspended until someone takes ownership of it."
        messages.success(request, message)
    else:
        messages.error(
            request,
            f"The link “{link}” has been revoked and cannot be extended. Create a new link "
            "instead.",
        )


def take_any_link(request: PageRequest, link: ShareLink | QuestionLink) -> HttpResponse | None:
    """Reactivate a suspended link, and return to the Team page if the request came from there."""
    sharing.take_link_ownership(link=link, by=request.user)
    messages.success(request, f"The link “{link}” was reactivated, and you are now its owner.")
    return redirect("team", link.plan.team_id) if request.POST.get("back") == "team" else None


def report_suspended(request: PageRequest, count: int) -> None:
    if count:
        messages.warning(
            request,
            f"This suspended {pluralize(count, 'link')} whose owner may no longer share the plan. "
            "You can take ownership of a suspended link on the Team page.",
        )


class MailLinkForm(forms.Form):
    email = forms.EmailField(
        label="Email address",
        max_length=254,
        widget=forms.EmailInput(attrs={"autocomplete": "off"}),
    )
