"""The link that ``serve`` prints on the first run, which carries the setup code in its query.

Opening the link moves the code to a cookie and redirects. No page is ever shown at the secret URL,
so the code cannot appear in a ``Referer`` header or a form's address.
"""

from django.conf import settings
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect

from planner.services.accounts import sign_ins, users
from planner.web.http.requests import PublicRequest, client_address

COOKIE = "__Host-setup" if settings.HTTPS else "setup"
OUTDATED = (
    "This setup link is not valid. The server prints a new link each time it starts. Open the "
    "latest link, or type its code."
)


def open_link(request: PublicRequest, code: str) -> HttpResponse:
    """Redirect to the setup page, and let the browser keep the code if it is correct."""
    response = redirect("setup")
    try:
        users.check_setup_code(code)
    except users.AccountError as error:
        sign_ins.record_failed_sign_in(None, way="setup code", address=client_address(request))
        is_wrong = isinstance(error, users.WrongCodeError)
        messages.error(request, OUTDATED if is_wrong else str(error))
    else:
        response.set_signed_cookie(
            COOKIE, code, salt=COOKIE, secure=settings.HTTPS, httponly=True, samesite="Lax"
        )
    return response


def code_from_link(request: PublicRequest) -> str:
    """Return the code of the link that this browser opened if it is still valid, or else ""."""
    code = request.get_signed_cookie(COOKIE, default="", salt=COOKIE)
    return code if code and users.is_setup_code(code) else ""


def forget_code(response: HttpResponse) -> None:
    response.delete_cookie(COOKIE, samesite="Lax")
