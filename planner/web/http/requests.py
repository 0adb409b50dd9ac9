"""Typed request classes and HTTP helper functions for the views."""

from __future__ import annotations

from typing import TYPE_CHECKING

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.utils.http import content_disposition_header

from planner.engine.schema.fields import one_line

if TYPE_CHECKING:
    from django_htmx.middleware import HtmxDetails

    from planner.models import User
import ipaddress

Address = ipaddress.IPv4Address | ipaddress.IPv6Address


class PageRequest(HttpRequest):
    """A request from a signed-in user, as guaranteed by ``login_required``."""

    user: User
    htmx: HtmxDetails


class PublicRequest(HttpRequest):
    """A request to a public page, where the user may be anonymous."""

    htmx: HtmxDetails


def wants_fragment(request: PageRequest | PublicRequest) -> bool:
    """Return whether this is an htmx request for a page fragment rather than a full page."""
    htmx = request.htmx
    return bool(htmx) and not htmx.boosted and not htmx.history_restore_request


def mail_server(request: HttpRequest) -> dict[str, bool]:
    """Add ``mail_leaves`` to the template context, which says whether emails are delivered."""
    return {"mail_leaves": settings.MAIL_LEAVES, "mail_is_dropped": settings.MAIL_IS_DROPPED}


def file_headers(name: str, *, inline: bool = False) -> dict[str, str]:
    """Return the ``Content-Disposition`` header for a download, or for ``inline`` display.

    ``name`` may be any text, because it is sanitized here.
    """
    name = one_line(name).replace("/", "-") or "file"
    header = content_disposition_header(not inline, name)
    return {"Content-Disposition": header or ""}


def is_api_request(request: HttpRequest) -> bool:
    """Return whether the request is for the REST API and so expects JSON rather than HTML."""
    return request.path.startswith("/api/")


def client_address(request: HttpRequest) -> str:
    """Return the client's IP address, which is the nearest hop not in ``TRUSTED_PROXIES``.

    ``X-Forwarded-For`` is read from right to left. A client cannot spoof its address, because the
    entries that it sends are to the left of those that the proxies add. A request without
    ``REMOTE_ADDR`` came through a local socket and is treated as coming from 127.0.0.1.
    """
    address = _parse_address(request.META.get("REMOTE_ADDR") or "127.0.0.1")
    if address is None:
        raise ValueError("the server did not provide the client's IP address")
    for hop in reversed(request.headers.get("X-Forwarded-For", "").split(",")):
        sender = _parse_address(hop)
        if sender is None or not _is_proxy(address):
            break
        address = sender
    return str(address)


def _parse_address(text: str) -> Address | None:
    try:
        address = ipaddress.ip_address(text.strip())
    except ValueError:
        return None
    return getattr(address, "ipv4_mapped", None) or address


def _is_proxy(address: Address) -> bool:
    return any(address in network for network in settings.TRUSTED_PROXIES)


def public_url(request: HttpRequest, path: str) -> str:
    """Return the absolute URL for a path, preferring ``PUBLIC_URL`` to the request's headers."""
    return (
        f"{settings.PUBLIC_URL}{path}" if settings.PUBLIC_URL else request.build_absolute_uri(path)
    )


def banner_response(text: str, status: int) -> HttpResponse:
    """Refuse an htmx request with a message for the page's connection banner.

    The header tells ``app.js`` that the message is ours, and not a proxy's error page.
    """
    headers = {"Content-Type": "text/plain; charset=utf-8", "Clusterwright-Banner": "true"}
    return HttpResponse(text, status=status, headers=headers)


def read_integer(text: str, default: int = 0) -> int:
    """Return a request parameter as a number that fits in a database column, or ``default``."""
    return int(text) if text.isascii() and text.isdigit() and len(text) < 10 else default
