"""Keeps form input that could not be saved because the session expired or a role changed.

The input is stored in the visitor's own session under a random key and is tied to its page. It is
used to fill in the form again or is shown for copying. Nothing is saved automatically.
"""

import secrets
from dataclasses import dataclass
from typing import Any
from urllib.parse import urlsplit

from django.http import HttpRequest, QueryDict

SESSION_KEY = "kept_words"
MAX_CHARACTERS = 200_000
MAX_PAGES = 3
SECRET_FIELDS = ("csrfmiddlewaretoken", "password")
FREE_TEXT_FIELDS = (
    "text",
    "comment",
    "note",
    "because",
    "reason",
    "label",
    "own",
    "name",
    "email",
    "rows",
)


@dataclass(frozen=True, slots=True)
class RecoveredInput:
    """Stored form data that was posted to ``path``.

    ``page`` is the URL of the page that the form was on, or "" if it is unknown.
    """

    path: str
    page: str
    data: QueryDict


def store_input(request: HttpRequest) -> str | None:
    """Store the posted fields in the session and return their key, or None if they are too long."""
    data = request.POST.copy()
    for name in SECRET_FIELDS:
        data.pop(name, None)
    text = data.urlencode()
    if len(text) > MAX_CHARACTERS:
        return None
    key = secrets.token_urlsafe(12)
    inputs_by_key: dict[str, Any] = request.session.get(SESSION_KEY, {})
    inputs = list(inputs_by_key.items())
    entry = {"path": request.path, "page": _referring_page(request), "text": text}
    inputs.append((key, entry))
    request.session[SESSION_KEY] = dict(inputs[-MAX_PAGES:])
    return key


def _referring_page(request: HttpRequest) -> str:
    """Return the URL of the plan page that the form was posted from, or "" if there is none."""
    referrer = urlsplit(request.headers.get("Referer", ""))
    if referrer.netloc != request.get_host() or not referrer.path.startswith("/plans/"):
        return ""
    return f"{referrer.path}?{referrer.query}" if referrer.query else referrer.path


def stored_input(request: HttpRequest) -> RecoveredInput | None:
    """Return the unsaved form input that the ``restore`` query parameter identifies, or None."""
    inputs_by_key: dict[str, Any] = request.session.get(SESSION_KEY, {})
    entry = inputs_by_key.get(request.GET.get("restore", ""))
    return RecoveredInput(entry["path"], entry["page"], QueryDict(entry["text"])) if entry else None


def take_input(request: HttpRequest) -> QueryDict | None:
    """Return the unsaved form data to fill in on this page again, or None if there is none.

    The ``restore`` query parameter identifies the data, which must have been posted to the same
    path. It stays in the session until it is replaced or the session ends, so that a reload does
    not lose it.
    """
    recovered_input = stored_input(request)
    return (
        recovered_input.data if recovered_input and recovered_input.path == request.path else None
    )


def typed_texts(data: QueryDict) -> list[str]:
    """Return the nonblank values of a posted form's free-text fields."""
    return [text for name in FREE_TEXT_FIELDS for text in data.getlist(name) if text.strip()]
