"""Password protection for public links. A correct password unlocks the link for one hour."""

import datetime

from django.conf import settings
from django.http import HttpResponse, HttpResponseRedirect
from django.shortcuts import render

from planner.models import PublicLink
from planner.services.accounts import sign_ins
from planner.services.links.link_passwords import TooManyTriesError, is_link_password
from planner.services.tokens import token_digest
from planner.web.http.requests import PublicRequest, client_address
from planner.web.links.forms import LinkPasswordForm
from planner.web.links.public_pages import PAGE

COOKIE = "__Secure-unlocked" if settings.HTTPS else "unlocked"
UNLOCKED_FOR = datetime.timedelta(hours=1)


def is_unlocked(request: PublicRequest, link: PublicLink) -> bool:
    """Return whether the link has no password or this browser entered it in the last hour."""
    cookie = request.get_signed_cookie(COOKIE, default="", salt=COOKIE, max_age=UNLOCKED_FOR)
    return not link.password or cookie == _cookie_value(link)


def _cookie_value(link: PublicLink) -> str:
    """Return the cookie value that unlocks a link. Changing the password invalidates it."""
    return f"{link.pk}-{token_digest(link.password)}"


def password_page(request: PublicRequest, link: PublicLink) -> HttpResponse:
    """Ask for a public link's password, and redirect to the linked page if it is correct.

    A password unlocks the link for one hour. If the visitor submits a form on the linked page after
    that hour, its values are carried through the password form and then resubmitted.
    """
    form = LinkPasswordForm(request.POST if "password" in request.POST else None)
    carried_fields = []
    for name, values in request.POST.lists():
        if name != "password":
            carried_fields += [(name, value) for value in values]
    if form.is_valid():
        try:
            if is_link_password(link, form.cleaned_data["password"]):
                return _redirect_with_unlock_cookie(request, link, resubmits=bool(carried_fields))
            form.add_error("password", "Incorrect password.")
        except TooManyTriesError:
            form.add_error("password", "Too many failed attempts. Try again in 15 minutes.")
        sign_ins.link_password_refused(link, address=client_address(request))
    return render(request, "links/password.html", {"form": form, "kept": carried_fields})


def _redirect_with_unlock_cookie(
    request: PublicRequest, link: PublicLink, *, resubmits: bool
) -> HttpResponse:
    response = HttpResponseRedirect(PAGE, preserve_request=resubmits)
    response.set_signed_cookie(
        COOKIE,
        _cookie_value(link),
        salt=COOKIE,
        max_age=UNLOCKED_FOR,
        path=request.path,
        secure=settings.HTTPS,
        httponly=True,
        samesite="Lax",
    )
    return response
