"""Rate limits for actions that load the workers or the server. See ``ACCOUNT_RATE_LIMITS``."""

import logging
from collections.abc import Callable
from functools import wraps
from typing import Concatenate, ParamSpec

from allauth.core import ratelimit
from django.conf import settings
from django.forms import Form
from django.http import HttpRequest, HttpResponse

from planner.web.http.requests import PageRequest, banner_response

SECONDS = {"m": 60, "h": 3600}  # time units used in ACCOUNT_RATE_LIMITS
TOO_MANY = "You have sent too many requests. Wait a few minutes, then try again."
MANY_EMAILS = (
    "You have reached the limit for sending emails. Send this link yourself, or try again in an "
    "hour."
)

log = logging.getLogger(__name__)

P = ParamSpec("P")
View = Callable[Concatenate[PageRequest, P], HttpResponse]

PREVIEWED_FILE = "previewed-file"  # the field in which a preview page posts a file again


def within_limit(request: HttpRequest, action: str) -> bool:
    """Count an action against its rate limit and return whether it is allowed.

    Refusals are logged. GET requests are not counted.
    """
    allowed = bool(ratelimit.consume(request, action=action))
    if not allowed:
        log.warning("Rate limit exceeded: %s", action)
    return allowed


def longest_wait(action: str) -> int:
    """Return the maximum number of seconds until a rate-limited action is allowed again."""
    period = settings.ACCOUNT_RATE_LIMITS[action].split("/")[1]  # "5m" in "30/5m/user"
    count, unit = period[:-1], period[-1]
    return int(count or 1) * SECONDS[unit]


def limits_documents[**P](view: View[P]) -> View[P]:
    """Decorate a view to return 429 if the user requests too many documents. GET is exempt."""

    @wraps(view)
    def wrapper(request: PageRequest, /, *args: P.args, **kwargs: P.kwargs) -> HttpResponse:
        if within_limit(request, "document"):
            return view(request, *args, **kwargs)
        return too_many(request)

    return wrapper


def may_upload(request: HttpRequest) -> bool:
    """Return whether the request is within the upload rate limit or has no files.

    Uploads are limited because parsing a file can take a minute.
    """
    has_files = bool(request.FILES) or PREVIEWED_FILE in request.POST
    return not has_files or within_limit(request, "import")


def may_email(request: PageRequest, form: Form) -> bool:
    """Return whether the user is within the email rate limit, adding a form error if not."""
    allowed = within_limit(request, "email")
    if not allowed:
        form.add_error("email", MANY_EMAILS)
    return allowed


def too_many(request: HttpRequest) -> HttpResponse:
    if request.headers.get("HX-Request"):
        return banner_response(TOO_MANY, status=429)
    response: HttpResponse = ratelimit.respond_429(request)
    return response
