"""Pagination for the API's list endpoints, and the ``Location`` header for new objects."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from ninja import Schema
from ninja.errors import ValidationError
from pydantic import Field

from planner.web.http.requests import public_url

MAX_PAGE_SIZE = 100  # rows per response
UNKNOWN_FILTER = "This filter is not recognized. Remove it or correct its name."


class Paging(Schema):
    """Paging parameters of a list, which subclasses extend with filters.

    Unknown filters are rejected. If they were ignored, a script meant for some plans could change
    them all.
    """

    offset: int = Field(0, ge=0, le=10**9, description="The number of items to skip.")
    limit: int = Field(
        MAX_PAGE_SIZE, ge=1, le=MAX_PAGE_SIZE, description="The maximum number of items to return."
    )


class OptionalPaging(Schema):
    """Paging parameters for lists that are returned in full unless a limit is given."""

    offset: int = Field(0, ge=0, le=10**9, description="The number of items to skip.")
    limit: int | None = Field(
        None,
        ge=1,
        le=10**9,
        description="The maximum number of items to return. By default, all items are returned.",
    )


class Page(Schema):
    """One page of a list."""

    count: int = Field(description="The total number of items across all pages.")
    next: str | None = Field(
        None, description="The URL of the next page, or null if this is the last page."
    )


@dataclass(frozen=True, slots=True)
class RowPage:
    """The rows of one page of results, with the total count and the next page's URL."""

    rows: list[Any]
    count: int
    next: str | None


def paginate_rows(
    request: HttpRequest,
    response: HttpResponse,
    rows: QuerySet[Any] | Sequence[Any],
    paging: Paging | OptionalPaging,
) -> RowPage:
    """Return the requested page of ``rows``, and set a ``Link`` header to the next page.

    The header (RFC 8288) also serves endpoints that return a plain list. With ``Paging``, unknown
    query parameters raise ``ValidationError``.
    """
    if isinstance(paging, Paging):
        unknown_names = sorted(request.GET.keys() - type(paging).model_fields.keys())
        if unknown_names:
            raise ValidationError(
                [{"loc": (name,), "msg": UNKNOWN_FILTER} for name in unknown_names]
            )
    count = rows.count() if isinstance(rows, QuerySet) else len(rows)
    end = paging.offset + (paging.limit or count)
    next_url = None
    if end < count:
        query = request.GET.copy()
        query["offset"] = str(end)
        next_url = public_url(request, f"{request.path}?{query.urlencode()}")
        response["Link"] = f'<{next_url}>; rel="next"'
    return RowPage(list(rows[paging.offset : end]), count, next_url)


def set_location_header(request: HttpRequest, response: HttpResponse, *path: object) -> None:
    """Set the ``Location`` header to a new object's URL, given its path below ``/api/``."""
    response["Location"] = public_url(request, f"/api/{'/'.join(map(str, path))}/")
