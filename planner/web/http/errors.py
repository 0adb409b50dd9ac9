"""Error handlers that explain exceeded limits, and outages such as an unavailable database."""

import sys

from django.conf import settings
from django.contrib import messages
from django.core.exceptions import TooManyFieldsSent, TooManyFilesSent
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.views import defaults

from planner.services.outages import outage_cause
from planner.web.http.requests import banner_response, is_api_request


def bad_request(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Respond with 400, and name the limit if the request has too many files or fields."""
    if isinstance(exception, TooManyFilesSent):
        reason = (
            f"You can upload at most {settings.DATA_UPLOAD_MAX_NUMBER_FILES} files at once. "
            "Nothing was saved. Upload the files in smaller groups."
        )
    elif isinstance(exception, TooManyFieldsSent):
        reason = (
            f"A request can have at most {settings.DATA_UPLOAD_MAX_NUMBER_FIELDS:,} fields. "
            "Nothing was saved. Enter fewer rows at a time."
        )
    else:
        response: HttpResponse = defaults.bad_request(request, exception)
        return response
    if is_api_request(request):
        return HttpResponse(reason, content_type="text/plain; charset=utf-8", status=400)
    return render(None, "400.html", {"reason": reason}, status=400)


def server_error(request: HttpRequest) -> HttpResponse:
    """Respond with 503 and the cause during an outage, and with the usual 500 page otherwise."""
    cause = outage_cause(sys.exc_info()[1])
    if not cause:
        response: HttpResponse = defaults.server_error(request)
        return response
    if is_api_request(request):
        return HttpResponse(cause, content_type="text/plain; charset=utf-8", status=503)
    if request.headers.get("HX-Request"):
        message = f"Your changes were not saved. {cause} Your input is still on this page."
        return banner_response(message, status=503)
    return _outage_page(request, cause)


def _outage_page(request: HttpRequest, cause: str) -> HttpResponse:
    is_sign_out = request.path == reverse("account_logout")
    context = {
        "cause": cause,
        "reading": request.method in ("GET", "HEAD"),
        "left": is_sign_out,
        "path": request.get_full_path(),
        "sent": fields_to_resubmit(request),
    }
    response = render(None, "503.html", context, status=503)
    response.headers["Cache-Control"] = "private, no-store"
    list(messages.get_messages(request))  # discard messages about actions that did not happen
    if is_sign_out:
        response.delete_cookie(settings.SESSION_COOKIE_NAME)
    return response


def fields_to_resubmit(request: HttpRequest) -> list[tuple[str, str]]:
    """Return the POST data as (name, value) pairs, so that the error page can resubmit it.

    Return an empty list if the request has a file or may contain a secret, such as a password.
    """
    is_account_page = request.path.startswith(("/account/", "/setup/", "/join/"))
    if is_account_page or "password" in request.POST or request.FILES:
        return []
    return [(name, value) for name, values in request.POST.lists() for value in values]
