"""Invitations to a team or a single plan. The link is shown once and can also be emailed."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from django import forms
from django.conf import settings
from django.http import HttpResponse
from django.urls import reverse

from planner.models import Plan as PlanRow, Role, Team
from planner.services.accounts.users import invitation_mark
from planner.services.teams import teams
from planner.services.teams.teams import ROLE_WORDS
from planner.web.http.rate_limits import may_email
from planner.web.http.requests import PageRequest, public_url
from planner.web.http.shown_once import show_once


def invite(
    request: PageRequest, form: InvitationForm, *, team: Team, plan: PlanRow | None = None
) -> HttpResponse | None:
    """Create an invitation to ``team``, or to a single ``plan``, and email it if requested.

    Return the redirect that shows its link, or None if the form was not submitted or has errors.
    """
    if not form.is_valid():
        return None
    email, role = form.cleaned_data["email"], form.cleaned_data["role"]
    mailed = form.cleaned_data.get("mailed", False)
    if mailed and not may_email(request, form):
        return None
    try:
        token = teams.invite(team=team, plan=plan, email=email, role=role, by=request.user)
    except teams.AlreadyMemberError as error:
        form.add_error("email", str(error))
        return None
    link = public_url(request, reverse("join", args=[token]))
    if mailed:
        destination = f"{plan.title} ({team})" if plan else str(team)
        mailed_link = f"{link}?mail={invitation_mark(token)}"
        teams.mail_invitation(
            email=email,
            link=mailed_link,
            role=role,
            by=request.user,
            to=destination,
            as_guest=plan is not None,
        )
    return show_once(request, invited={"email": email, "link": link, "mailed": mailed})


class InvitationForm(forms.Form):
    """Asks for the invitee's email address, a role from ``roles`` and whether to email the link."""

    email = forms.EmailField(
        label="Email address",
        max_length=254,
        widget=forms.EmailInput(attrs={"autocomplete": "off"}),
    )
    role = forms.ChoiceField(label="Role", widget=forms.RadioSelect)
    mailed = forms.BooleanField(
        label="Send the link by email",
        required=False,
        initial=True,
        help_text="The link will also be displayed after you create the invitation, but only once.",
    )

    def __init__(self, *args: Any, roles: Mapping[Role, str] = ROLE_WORDS, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field = cast(forms.ChoiceField, self.fields["role"])
        field.choices = [
            (role.value, f"{role.label}: can {permissions}") for role, permissions in roles.items()
        ]
        field.initial = Role.EDITOR
        if not settings.MAIL_LEAVES:
            del self.fields["mailed"]
