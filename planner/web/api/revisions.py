"""Conditional API requests that use a document's revision number as its ``ETag``.

Unchanged documents are not sent again, and concurrent changes are not overwritten.
"""

import json
import re
from collections.abc import Callable
from typing import Annotated, Any

from django.http import HttpResponse
from django.utils.http import parse_etags
from ninja import Header
from ninja.errors import HttpError

from planner.engine import plan_json
from planner.engine.comparison.merge_patch import PatchError, apply_patch
from planner.web.api.access import refuse

ETAG = re.compile(r'(?:W/)?"(\d{1,9})"')
TAG = {"ETag": {"description": "The revision number.", "schema": {"type": "string"}}}
PATCH_TYPE = "application/merge-patch+json"

IfMatch = Annotated[
    str | None,
    Header(
        alias="If-Match",
        description=(
            "The ETag of the revision that you last retrieved. If this header is missing, the API "
            "returns 428."
        ),
    ),
]
IfNoneMatch = Annotated[
    str | None,
    Header(
        alias="If-None-Match",
        description=(
            "The ETag of a revision that you already have. If it is still the latest revision, "
            "the API returns 304."
        ),
    ),
]


def gives(description: str, content: dict[str, Any]) -> dict[str, Any]:
    """Return the OpenAPI description of the 200 and 304 responses of ``document_response``.

    ``description`` belongs to the 200 response, and ``content`` maps its media types to
    schemas.
    """
    unchanged = {
        "description": "Not modified. The ETag in `If-None-Match` matches the current revision.",
        "headers": TAG,
    }
    success = {"description": description, "content": content, "headers": TAG}
    return {"responses": {200: success, 304: unchanged}}


def takes(content: dict[str, Any], status: int) -> dict[str, Any]:
    """Return the OpenAPI description of an endpoint that stores a plan or offer sent to it.

    ``content`` maps the request body's media types to schemas. ``status`` is the status code of the
    success response, which carries the new ETag.
    """
    body = {"required": True, "content": content}
    return {"requestBody": body, "responses": {status: {"headers": TAG}}}


def takes_patch(status: int, **examples: dict[str, Any]) -> dict[str, Any]:
    """Return the OpenAPI description of an endpoint that accepts a JSON Merge Patch.

    ``status`` is the status code of the success response, and ``examples`` are example patches by
    name.
    """
    example_objects = {name: {"value": value} for name, value in examples.items()}
    schema = {"$ref": "#/components/schemas/MergePatch"}
    return takes({PATCH_TYPE: {"schema": schema, "examples": example_objects}}, status)


def parse_if_match(tag: str | None) -> int:
    """Return the revision number in ``tag``, the value of an ``If-Match`` header.

    Raise a 428 error if the header is missing or is not such an ETag.
    """
    match = ETAG.fullmatch((tag or "").strip())
    if match is None:
        raise HttpError(
            428,
            "Set the If-Match header to the ETag of the revision that you last retrieved, such "
            'as "14".',
        )
    return int(match[1])


def complete_document(kind: type, part: object) -> dict[str, Any]:
    """Return a plan or offer as a dict, including the empty fields that its JSON file omits.

    ``part`` is the plan or offer, and ``kind`` is its class.
    """
    values = plan_json.adapter(kind).dump_python(part, by_alias=True)
    document: dict[str, Any] = plan_json.document(values)
    return document


def apply_merge_patch_body(document: Any, body: bytes) -> str:
    """Apply the JSON Merge Patch in ``body`` to a document and return the result as JSON text."""
    try:
        patch = json.loads(body)
    except (ValueError, RecursionError) as error:
        raise refuse("", f"The request body is not valid JSON: {error}.") from None
    if not isinstance(patch, dict):
        raise refuse(
            "",
            "The request body must be a JSON Merge Patch object that contains the values to "
            "change.",
        )
    try:
        return json.dumps(apply_patch(document, patch))
    except PatchError as error:
        raise refuse(error.place, error.message) from None


def document_response(
    if_none_match: str | None, version: int, read: Callable[[], str]
) -> HttpResponse:
    """Return a plan or offer as a JSON response with an ETag, or 304 if the client has it.

    ``if_none_match`` is the ``If-None-Match`` header, ``version`` is the revision number that
    serves as the ETag, and ``read`` returns the JSON text. ETags are compared weakly (RFC 9110,
    13.1.2), because compression turns them into weak tags.
    """
    tag = f'"{version}"'
    if tag in (etag.removeprefix("W/") for etag in parse_etags(if_none_match or "")):
        return HttpResponse(status=304, headers={"ETag": tag})
    return HttpResponse(read(), content_type="application/json", headers={"ETag": tag})
