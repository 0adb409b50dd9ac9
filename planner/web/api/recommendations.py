"""Recommended changes, for a stored plan or for one in the request."""

import json
from typing import Annotated, Any
from uuid import UUID

from django.http import HttpRequest
from ninja import Query, Router
from ninja.errors import ValidationError

import clusterwright
from planner import plan_json
from planner.core.faults import ArgumentError
from planner.recommendation import Recommendation, recommend
from planner.services.plans.designing import other_clusters
from planner.services.plans.stored_plan import load_stored_plan
from planner.services.plans.verdicts import verdict_terms
from planner.web.api.access import find_plan, log_api_download, user_of
from planner.web.api.plans import TAKES_PLAN

router = Router(tags=["Plans"])
Keys = Annotated[list[str] | None, Query(description="Apply only the changes with these keys.")]


@router.get("plans/{uuid:code}/recommendation/", response=dict[str, Any])
def get_recommendation(request: HttpRequest, code: UUID, change: Keys = None) -> dict[str, Any]:
    """Recommend changes that resolve a plan's problems. Nothing is saved.

    The response is that of `clusterwright recommend --format json`, plus the improved `plan`.
    """
    row = find_plan(request, code)
    plan = load_stored_plan(row)
    others = other_clusters(row, user_of(request))
    response = _response(recommend(plan, *verdict_terms(row, plan), others), change)
    log_api_download(request, "recommendation.json", row.team, row)
    return response


@router.post("tools/recommend/", response=dict[str, Any], openapi_extra=TAKES_PLAN, tags=["Tools"])
def recommend_changes(request: HttpRequest, change: Keys = None) -> dict[str, Any]:
    """Recommend changes for the plan in the request body without saving it."""
    return _response(clusterwright.recommend(plan_json.loads(request.body)), change)


def _response(recommendation: Recommendation, keys: list[str] | None) -> dict[str, Any]:
    try:
        recommendation = recommendation.select(keys) if keys else recommendation
    except ArgumentError as error:
        raise ValidationError([{"loc": ("query", "change"), "msg": str(error)}]) from None
    return {**recommendation.as_json(), "plan": json.loads(plan_json.dumps(recommendation.plan))}
