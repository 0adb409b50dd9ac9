"""Middleware for health checks, request size limits, slash redirects and JSON error responses."""

import json
from collections.abc import Callable
from http import HTTPStatus
from typing import Any

from django.conf import settings
from django.db import DatabaseError, connection
from django.http import HttpRequest, HttpResponse, HttpResponsePermanentRedirect
from django.middleware.common import CommonMiddleware
from django.template.loader import render_to_string
from django.urls import is_valid_path
from django.utils.cache import patch_vary_headers
from django.utils.crypto import constant_time_compare

from planner.services.background.metrics import metrics
from planner.services.outages import outage_cause
from planner.web.http.requests import is_api_request

# Plain JSON is for clients that request it, because earlier versions sent only that type.
PROBLEM_TYPES = ["application/problem+json", "application/json"]


class ProbeMiddleware:
    """Serves ``/healthz`` (the process is running) and ``/readyz`` (the database responds too).

    It also serves Prometheus metrics at ``/metrics`` to requests that carry ``METRICS_TOKEN``. This
    middleware comes first, because load balancers and Prometheus connect by IP address and without
    TLS.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        """Answer a health check or metrics request, and pass any other request on."""
        if request.path == "/healthz":
            return _text_response("ok")
        if request.path == "/metrics" and _may_read_metrics(request):
            return HttpResponse(metrics(), content_type="text/plain; version=0.0.4; charset=utf-8")
        if request.path != "/readyz":
            return self.get_response(request)
        try:
            with connection.cursor() as cursor:
                cursor.execute("SELECT 1")
        except DatabaseError as error:
            return _text_response(outage_cause(error) or "The database reported an error.", 503)
        return _text_response("ready")


def _may_read_metrics(request: HttpRequest) -> bool:
    authorization = request.headers.get("Authorization", "")
    token = settings.METRICS_TOKEN
    return bool(token) and constant_time_compare(authorization, f"Bearer {token}")


def _text_response(text: str, status: int = 200) -> HttpResponse:
    headers = {"Cache-Control": "no-store"}
    content_type = "text/plain; charset=utf-8"
    return HttpResponse(f"{text}\n", content_type=content_type, status=status, headers=headers)


class RequestSizeMiddleware:
    """Responds with 413 if ``Content-Length`` exceeds ``UPLOAD_MAX_BYTES``.

    The body itself is not read.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        """Pass the request on, or return a 413 page that states the size limit."""
        max_bytes = settings.DATA_UPLOAD_MAX_MEMORY_SIZE
        length = request.META.get("CONTENT_LENGTH") or "0"
        if length.isdigit() and int(length) > max_bytes:
            page = render_to_string("413.html", {"most_mib": max_bytes // 1024 // 1024})
            return HttpResponse(page, status=413)
        return self.get_response(request)


class UncachedRedirect(HttpResponsePermanentRedirect):
    """A permanent redirect for URLs that may be secret, with caching and referrers disabled."""

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self.headers["Cache-Control"] = "private, no-store"
        self.headers["Referrer-Policy"] = "no-referrer"


class SlashMiddleware(CommonMiddleware):
    """Django's ``CommonMiddleware``, with caching and referrers disabled for its redirects."""

    response_redirect_class = UncachedRedirect

    def should_redirect_with_slash(self, request: HttpRequest) -> bool:
        """Return whether to append a slash, which is never done for API write requests.

        Clients repeat a redirected request as GET, so the change would not be saved.
        """
        if is_api_request(request) and request.method not in ("GET", "HEAD"):
            return False
        return super().should_redirect_with_slash(request)


class JsonRefusalMiddleware:
    """Formats API error responses as problem details (RFC 9457).

    This applies no matter which part of the server rejected the request.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        """Convert an API error response, whether JSON, text or HTML, to problem details."""
        response = self.get_response(request)
        if response.status_code < 400 or not is_api_request(request):
            return response
        is_json = response.get("Content-Type", "").startswith("application/json")
        details = (
            json.loads(response.content) if is_json else {"detail": _reason(request, response)}
        )
        status = HTTPStatus(response.status_code)
        problem = {"type": "about:blank", "title": status.phrase, "status": status, "faults": []}
        response.content = json.dumps({**problem, **details})
        response["Content-Type"] = request.get_preferred_type(PROBLEM_TYPES) or PROBLEM_TYPES[0]
        response["Content-Length"] = str(len(response.content))
        patch_vary_headers(response, ["Accept"])
        if status == HTTPStatus.UNAUTHORIZED:
            response["WWW-Authenticate"] = "Bearer"
        return response


def _reason(request: HttpRequest, response: HttpResponse) -> str:
    if response.get("Content-Type", "").startswith("text/plain"):
        return response.text.strip()
    if response.status_code == HTTPStatus.NOT_FOUND and is_valid_path(f"{request.path_info}/"):
        return f"Not found. Add a trailing slash to the URL: {request.path}/"
    if response.status_code == HTTPStatus.METHOD_NOT_ALLOWED:
        methods = sorted(response["Allow"].split(", "))
        return (
            f"The {request.method} method is not allowed for this URL. Use {' or '.join(methods)}."
        )
    if response.status_code == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        return (
            "The request exceeds the size limit of "
            f"{settings.DATA_UPLOAD_MAX_MEMORY_SIZE // 1024 // 1024} MiB."
        )
    if response.status_code == HTTPStatus.INTERNAL_SERVER_ERROR:
        return "An internal server error occurred. See the server log for details."
    return f"{HTTPStatus(response.status_code).phrase.capitalize()}."
