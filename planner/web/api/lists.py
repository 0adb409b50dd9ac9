"""Lists in parts: how many there are, and the address of what comes next."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from ninja import Schema
from ninja.errors import ValidationError
from pydantic import Field

from planner.web.http import public_url

MAX_PAGE_SIZE = 100  # rows in one answer
UNKNOWN = "There is no such filter. Remove it, or correct its name."


class Paging(Schema):
    """The part of a list that is wanted; lists add their filters.

    One that does not exist is refused: without it a program would change every plan, not some.
    """

    offset: int = Field(0, ge=0, le=10**9, description="Rows to leave out at the beginning.")
    limit: int = Field(
        MAX_PAGE_SIZE, ge=1, le=MAX_PAGE_SIZE, description="Most rows in the answer."
    )


class OptionalPaging(Schema):
    """The same for lists that are complete unless a program asks for a part."""

    offset: int = Field(0, ge=0, le=10**9, description="Rows to leave out at the beginning.")
    limit: int | None = Field(
        None, ge=1, le=10**9, description="Most rows in the answer; all by default."
    )


class Page(Schema):
    """A part of a list."""

    count: int = Field(description="Length of the whole list.")
    next: str | None = Field(None, description="Address of the next part; null at the end.")


@dataclass(frozen=True, slots=True)
class Part:
    """The rows of an answer, with the fields of ``Page``."""

    rows: list[Any]
    count: int
    next: str | None

    @property
    def place(self) -> dict[str, Any]:
        """The arguments of a ``Page``."""
        return {"count": self.count, "next": self.next}


def part_of(
    request: HttpRequest,
    response: HttpResponse,
    rows: QuerySet[Any] | Sequence[Any],
    paging: Paging | OptionalPaging,
) -> Part:
    """The wanted rows; ``Link`` (RFC 8288) leads to the next ones, also for lists without page."""
    if isinstance(paging, Paging) and (
        unknown := sorted(request.GET.keys() - type(paging).model_fields.keys())
    ):
        raise ValidationError([{"loc": (name,), "msg": UNKNOWN} for name in unknown])
    count = rows.count() if isinstance(rows, QuerySet) else len(rows)
    end = paging.offset + (paging.limit or count)
    address = None
    if end < count:
        query = request.GET.copy()
        query["offset"] = str(end)
        address = public_url(request, f"{request.path}?{query.urlencode()}")
        response["Link"] = f'<{address}>; rel="next"'
    return Part(list(rows[paging.offset : end]), count, address)


def tell_location(request: HttpRequest, response: HttpResponse, *path: object) -> None:
    """Say where a new thing is: ``path`` is below ``/api/``."""
    response["Location"] = public_url(request, f"/api/{'/'.join(map(str, path))}/")
