"""Recommended changes, for a stored plan or for one in the request."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Annotated, Any
from uuid import UUID

from django.http import HttpRequest
from ninja import Query, Router
from ninja.errors import ValidationError

import clusterwright
from planner.engine import plan_json
from planner.engine.core.faults import ArgumentError
from planner.engine.recommendation import Recommendation, recommend
from planner.services.plans.designing import other_clusters
from planner.services.plans.verdicts import verdict_terms
from planner.services.projects.plan_stage import notes_for
from planner.web.api.access import find_plan, log_api_download, user_of
from planner.web.api.plans import TAKES_PLAN

router = Router(tags=["Plans"])
Keys = Annotated[list[str] | None, Query(description="Apply only the changes with these keys.")]
Declined = Annotated[
    list[str] | None, Query(description="Recommend the next best changes instead of these.")
]


@router.get("plans/{uuid:code}/recommendation/", response=dict[str, Any])
def get_recommendation(
    request: HttpRequest, code: UUID, change: Keys = None, decline: Declined = None
) -> dict[str, Any]:
    """Recommend changes that resolve a plan's problems. Nothing is saved.

    The response is that of `clusterwright recommend --format json`, plus the improved `plan`.
    """
    row = find_plan(request, code)
    plan = row.document
    others = other_clusters(row, user_of(request))
    with _query_parameter("decline"):
        recommendation = recommend(plan, *verdict_terms(row, plan), others, decline or ())
    response = _response(recommendation, change)
    response["notes"] = notes_for(row, response["notes"])
    log_api_download(request, "recommendation.json", row.team, row)
    return response


@router.post("tools/recommend/", response=dict[str, Any], openapi_extra=TAKES_PLAN, tags=["Tools"])
def recommend_changes(
    request: HttpRequest, change: Keys = None, decline: Declined = None
) -> dict[str, Any]:
    """Recommend changes for the plan in the request body without saving it."""
    plan = plan_json.loads(request.body)
    with _query_parameter("decline"):
        recommendation = clusterwright.recommend(plan, decline=decline or ())
    return _response(recommendation, change)


@contextmanager
def _query_parameter(name: str) -> Iterator[None]:
    """Report an invalid argument as an error in this query parameter."""
    try:
        yield
    except ArgumentError as error:
        raise ValidationError([{"loc": ("query", name), "msg": str(error)}]) from None


def _response(recommendation: Recommendation, keys: list[str] | None) -> dict[str, Any]:
    with _query_parameter("change"):
        recommendation = recommendation.select(keys) if keys else recommendation
    return {**recommendation.as_json(), "plan": json.loads(plan_json.dumps(recommendation.plan))}
