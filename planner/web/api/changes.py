"""The tasks and purchases of a change, for a stored plan or for one in the request."""

import json
from collections.abc import Sequence
from datetime import date
from typing import Any
from uuid import UUID

from django.http import HttpRequest
from django.utils import timezone
from ninja import Field, Query, Router, Schema
from ninja.errors import HttpError, ValidationError

import clusterwright
from planner.engine import plan_json
from planner.engine.change_plan.overview import change_overview
from planner.engine.core.dates.project_dates import ProjectDates
from planner.engine.core.faults import ArgumentError
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.change_request import read_request
from planner.engine.designer.changes.planned_changes import ChangeError
from planner.engine.recommendation import Recommendation, recommend
from planner.engine.recommendation.requested_change import Advisor, plan_request
from planner.services.plans.designing import other_clusters
from planner.services.plans.verdicts import verdict_terms
from planner.services.projects.project_dates import project_dates
from planner.web.api.access import find_plan, log_api_download, user_of
from planner.web.api.plans import TAKES_PLAN

router = Router(tags=["Plans"])


class Wishes(Schema):
    """What to change in a running cluster."""

    replace: list[str] = Field([], description="New hardware: servers, array or switches.")
    windows_server: str | None = Field(None, description="The version to plan, such as 2025.")
    add_nodes: int = Field(0, description="The number of nodes to add.")
    recommended: bool = Field(default=False, description="Plan the recommended changes too.")


@router.get("plans/{uuid:code}/changes/", response=dict[str, Any])
def get_change_plan(request: HttpRequest, code: UUID, wishes: Query[Wishes]) -> dict[str, Any]:
    """List the tasks and purchases that lead from a plan's baseline to its design.

    The response is that of `clusterwright changes --format json`. If the parameters request a
    change, it also has the changed `plan`. The dates follow the proposal. Nothing is saved.
    """
    row = find_plan(request, code)
    plan = row.document
    others = other_clusters(row, user_of(request))

    def advise(changed: Plan) -> Recommendation:
        return recommend(changed, *verdict_terms(row, plan), others)

    response = _response(plan, wishes, advise, others, project_dates(row))
    log_api_download(request, "changes.json", row.team, row)
    return response


@router.post("tools/changes/", response=dict[str, Any], openapi_extra=TAKES_PLAN, tags=["Tools"])
def plan_changes(request: HttpRequest, wishes: Query[Wishes]) -> dict[str, Any]:
    """List the tasks and purchases for the plan in the request body without saving it."""
    plan = plan_json.loads(request.body)
    return _response(plan, wishes, clusterwright.recommend, planned_on=timezone.localdate())


def _response(
    plan: Plan,
    wishes: Wishes,
    advise: Advisor,
    others: Sequence[Plan] = (),
    dates: ProjectDates | None = None,
    planned_on: date | None = None,
) -> dict[str, Any]:
    try:
        request = read_request(wishes.replace, wishes.windows_server, wishes.add_nodes)
        if not (request or wishes.recommended):
            return change_overview(plan, dates, planned_on).as_json()
        planned = plan_request(plan, request, advise, None if wishes.recommended else (), others)
    except ArgumentError as error:
        raise ValidationError([{"loc": ("query", error.argument), "msg": error.message}]) from None
    except ChangeError as error:
        raise HttpError(422, str(error)) from None
    overview = change_overview(planned.plan, dates, planned_on).with_warnings(planned.warnings)
    return {**overview.as_json(), "plan": json.loads(plan_json.dumps(planned.plan))}
