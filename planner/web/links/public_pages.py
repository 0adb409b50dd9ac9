"""Helpers for public pages that are opened by a secret token in the URL.

The pages use no session or tracking, and do not reveal why a token is invalid.
"""

import logging
from collections.abc import Callable
from functools import wraps
from typing import Any, Concatenate, ParamSpec, TypeVar

from django.db import DatabaseError
from django.http import HttpResponse
from django.template.loader import render_to_string
from django.views.decorators.csrf import csrf_exempt

from planner.models import Plan as PlanRow, PublicLink, User
from planner.services.links.link_visits import contact_for
from planner.web.http.requests import PublicRequest

log = logging.getLogger(__name__)

PAGE = "./"  # A relative URL for the page itself, so that no response has to repeat the token.

P = ParamSpec("P")
L = TypeVar("L", bound=PublicLink)
View = Callable[Concatenate[PublicRequest, L, P], HttpResponse]


def public_page[L: PublicLink](
    find: Callable[[str], L | None],
) -> Callable[[View[L, P]], Callable[..., HttpResponse]]:
    """Decorate a public view that is opened with a secret token in the URL.

    ``find`` looks up the share link or question link for a token. Every token that no longer works
    gets the same response, which says whom to contact. CSRF protection is off because it would
    protect nothing: the browser sends no credentials other than the URL, and anyone who can forge a
    request to that URL already knows the token.
    """

    def decorator(view: View[L, P]) -> Callable[..., HttpResponse]:
        @csrf_exempt
        @wraps(view)
        def wrapper(
            request: PublicRequest, /, token: str, *args: P.args, **kwargs: P.kwargs
        ) -> HttpResponse:
            link = find(token)
            try:
                if link:
                    response = view(request, link, *args, **kwargs)
                else:
                    response = not_found_page(contact_for(token))
            except PlanRow.DoesNotExist:  # the plan was deleted a moment ago
                response = not_found_page(contact_for(token))
            response.headers["Cache-Control"] = "private, no-store"
            response.headers["Referrer-Policy"] = "no-referrer"
            response.headers["X-Robots-Tag"] = "noindex, nofollow, noarchive"
            return response

        return wrapper

    return decorator


def not_found_page(contact: User | None) -> HttpResponse:
    """Return the 404 page for an invalid link, naming a contact if the link once existed."""
    return HttpResponse(render_to_string("links/nothing.html", {"contact": contact}), status=404)


class CountedResponse(HttpResponse):
    """A response that records a page view after it has been sent, so the visitor does not wait."""

    def __init__(self, *args: Any, count: Callable[[], object], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.count = count

    def close(self) -> None:
        """Record the page view, then close the response as usual."""
        try:
            self.count()
        except DatabaseError:
            log.warning("Could not record a page view for a link.", exc_info=True)
        super().close()
