"""Extend the API's OpenAPI schema with document schemas and common error responses."""

import json
from typing import Any

from planner.engine import plan_json
from planner.engine.offers.schema import Offer
from planner.web.api.schemas import REF, Problem, QuickStartAnswers
from planner.web.http.middleware import PROBLEM_TYPES

REFUSALS = {
    400: "The request body is not valid JSON or a valid form upload.",
    401: "The API token is missing, invalid or expired.",
    403: (
        "The token is read-only or was sent unencrypted, or you do not have permission to make "
        "this change."
    ),
    404: "The resource does not exist, or you do not have access to it.",
    412: "Someone else has saved a newer revision. Retrieve the latest revision and try again.",
    413: "The request is too large.",
    422: "The request contains invalid values, which are listed in `faults`.",
    428: "The `If-Match` header is missing.",
    429: "Too many requests.",
    503: "The database is unavailable, or the disk is full.",
}
ANYTHING = {"type": "object", "additionalProperties": True}
PATCH = {
    **ANYTHING,
    "description": (
        "A JSON Merge Patch (RFC 7396). Include only the values to change, and use null to remove "
        "a value. To update list items by name, send an object keyed by name instead of the list. "
        "To add an item this way, include its `name` field."
    ),
}
CLUSTER_REPORT = {**ANYTHING, "description": "The JSON report created by Get-ClusterReport.ps1."}
RETRY_HEADERS = {
    "Retry-After": {
        "description": "The number of seconds to wait before retrying.",
        "schema": {"type": "integer"},
    }
}
PROBLEM = {kind: {"schema": {"$ref": f"{REF}Problem"}} for kind in PROBLEM_TYPES}


def describe_refusals(method: str, operation: dict[str, Any]) -> None:
    """Add the standard error responses that an operation can return to its OpenAPI entry."""
    responses = operation["responses"]
    for status in _error_statuses(method, operation):
        responses[status] = {"description": REFUSALS[status]}
    for status, response in responses.items():
        if int(status) >= 400:
            responses[status] = {**response, "content": PROBLEM}
    if 429 in responses:
        responses[429]["headers"] = RETRY_HEADERS
    operation["responses"] = dict(sorted(responses.items()))


def _error_statuses(method: str, operation: dict[str, Any]) -> set[int]:
    parameters = {parameter["name"] for parameter in operation["parameters"]}
    statuses = {401, 403, 503}
    if parameters:
        statuses |= {404, 422}
    if method != "get":
        statuses |= {413, 422, 429}
    if "requestBody" in operation:
        statuses.add(400)
    if "If-Match" in parameters:
        statuses |= {412, 428}
    return statuses


def describe_defaults(operation: dict[str, Any], components: dict[str, Any]) -> None:
    """Move the defaults of an operation's request fields into the fields' description texts.

    Generated API clients would otherwise treat every field with a default as required, because
    responses always include such a field. The plan and offer schemas are skipped, since they are
    used in both requests and responses.
    """
    for body in operation.get("requestBody", {}).get("content", {}).values():
        name = body["schema"].get("$ref", "").removeprefix(REF)
        if name in ("", "Plan", "Offer"):
            continue
        for field in components[name].get("properties", {}).values():
            default = field.pop("default", None)
            if default:
                description = field.get("description", "").removesuffix(".")
                remark = f"Defaults to {json.dumps(default)}."
                field["description"] = f"{description}. {remark}" if description else remark


def require_if_match(method: str, operation: dict[str, Any]) -> None:
    """Mark the ``If-Match`` header as required in an OpenAPI operation, for generated clients.

    The header stays optional for PUT, because a PUT may create a document that has no ETag yet.
    """
    for parameter in operation["parameters"]:
        if parameter["name"] == "If-Match" and method != "put":
            parameter.update(required=True, schema={"type": "string"})


def document_components() -> dict[str, Any]:
    """Return the OpenAPI components that Ninja does not generate, such as plans and offers."""
    plan = plan_json.schema()
    offer = plan_json.adapter(Offer).json_schema()
    for key in ("$schema", "$id"):
        del plan[key]
    schemas = {
        "Plan": {**plan, "title": "Plan"},
        "Offer": offer,
        "Problem": Problem.model_json_schema(),
        "QuickStartAnswers": QuickStartAnswers.model_json_schema(),
        "MergePatch": PATCH,
        "ClusterReport": CLUSTER_REPORT,
    }
    definitions = {}
    for schema in schemas.values():
        definitions.update(schema.pop("$defs", {}))
    components: dict[str, Any] = _rewrite_refs({**schemas, **definitions})
    return components


def _rewrite_refs(part: Any) -> Any:
    """Return a copy of a schema whose references lead to OpenAPI components, not to ``$defs``."""
    if isinstance(part, dict):
        return {
            key: value.replace("#/$defs/", REF) if key == "$ref" else _rewrite_refs(value)
            for key, value in part.items()
        }
    return [_rewrite_refs(child) for child in part] if isinstance(part, list) else part


def name_choices(part: Any) -> None:
    """Give the enum of each optional field that field's title, recursively in an OpenAPI schema.

    Client generators name an enum type after its title. Without one, they name it after its
    position in the schema.
    """
    if isinstance(part, dict):
        for child in part.get("anyOf", ()):
            if "enum" in child and "title" in part:
                child.setdefault("title", part["title"])
        for child in part.values():
            name_choices(child)
    elif isinstance(part, list):
        for child in part:
            name_choices(child)
