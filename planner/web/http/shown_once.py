"""Shows a new secret after a redirect, so that reloading the page does not create another."""

import json
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect

from planner.services.encryption import decrypt, encrypt


def show_once(request: HttpRequest, **context: Any) -> HttpResponse:
    """Redirect to the same page, which gets ``context`` from ``take_shown``."""
    request.session[_key(request)] = encrypt(json.dumps(context))
    return redirect(request.path)


def take_shown(request: HttpRequest) -> dict[str, Any]:
    sealed = request.session.pop(_key(request), None)
    return dict(json.loads(decrypt(sealed))) if sealed else {}


def _key(request: HttpRequest) -> str:
    return f"shown once at {request.path}"
