"""API endpoints for scheduled tasks to upload reports of running clusters and read the drift."""

import datetime
import uuid
from typing import Annotated, Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from ninja import Query, Router, Schema, Status
from ninja.errors import HttpError

from planner.engine import plan_json
from planner.engine.as_built.process import RefusedReportError, plan_as_read
from planner.engine.importers.cluster_report import NotAClusterReportError
from planner.models import Action, ClusterReport
from planner.services.build import cluster_reports
from planner.services.build.validation import HiddenReportError
from planner.services.clients.client_change import since_client_change
from planner.web.api.access import check_limit, find_plan, is_member, log_api_download, user_of
from planner.web.api.lists import OptionalPaging, paginate_rows, set_location_header
from planner.web.api.plans import GIVES_PLAN
from planner.web.api.schemas import REF

router = Router(tags=["Running clusters"])
REPORT: dict[str, Any] = {
    "requestBody": {
        "required": True,
        "content": {"application/json": {"schema": {"$ref": f"{REF}ClusterReport"}}},
    }
}


class ClusterReportState(Schema):
    """The processing status of an uploaded cluster report: waiting, running, done or failed.

    ``counts`` contains the number of differences from the plan at each severity level.
    """

    code: uuid.UUID
    read_at: datetime.datetime
    state: str
    reason: str
    compared_with: int | None
    counts: dict[str, int]

    @classmethod
    def of(cls, report: ClusterReport) -> ClusterReportState:
        """Build the response schema from a ``ClusterReport`` row."""
        return cls(**{name: getattr(report, name) for name in cls.model_fields})


@router.get("plans/{uuid:code}/cluster-reports/", response=list[ClusterReportState])
def list_cluster_reports(
    request: HttpRequest, response: HttpResponse, code: uuid.UUID, paging: Query[OptionalPaging]
) -> list[ClusterReportState]:
    """List the cluster reports uploaded for a plan, newest first."""
    row = find_plan(request, code)
    rows = cluster_reports.reports_of(row)
    visible_reports = rows if is_member(row) else since_client_change(rows, row)
    return [
        ClusterReportState.of(report)
        for report in paginate_rows(request, response, visible_reports, paging).rows
    ]


@router.post(
    "plans/{uuid:code}/cluster-reports/",
    response={201: ClusterReportState},
    openapi_extra=REPORT,
)
def send_cluster_report(
    request: HttpRequest,
    response: HttpResponse,
    code: uuid.UUID,
    file_name: Annotated[str, Query(max_length=200)] = "report.json",
) -> Status[ClusterReportState]:
    """Upload the output of Get-ClusterReport.ps1 to compare it with the published plan."""
    check_limit(request, "import")
    row = find_plan(request, code, Action.EDIT)
    try:
        report, _ = cluster_reports.store_cluster_report(
            row=row, data=request.body, file_name=file_name, by=user_of(request)
        )
    except (NotAClusterReportError, HiddenReportError) as error:
        raise HttpError(422, str(error)) from None
    set_location_header(request, response, "plans", code, "cluster-reports", report.code)
    return Status(201, ClusterReportState.of(report))


@router.get(
    "plans/{uuid:code}/cluster-reports/{uuid:report}/",
    response={200: dict[str, Any], 202: ClusterReportState},
)
def get_cluster_comparison(
    request: HttpRequest, code: uuid.UUID, report: uuid.UUID
) -> dict[str, Any] | Status[ClusterReportState]:
    """Get the configuration drift found in a cluster report.

    The response matches the output of `clusterwright drift --format json`. Until the report has
    been compared for the first time, the response is 202 with its state.
    """
    row = find_plan(request, code)
    rows = ClusterReport.objects.filter(plan=row)
    stored_report = get_object_or_404(
        rows if is_member(row) else since_client_change(rows, row), code=report
    )
    if stored_report.state == stored_report.State.FAILED:
        raise HttpError(
            409, f"The report could not be compared with the plan. {stored_report.reason}"
        )
    if stored_report.compared_with is None:
        return Status(202, ClusterReportState.of(stored_report))
    log_api_download(request, stored_report.file_name, row.team, row)
    return cluster_reports.result_of(stored_report).as_json()


@router.post(
    "tools/cluster-plan/",
    openapi_extra={**GIVES_PLAN, **REPORT},
)
def create_plan_of_cluster(request: HttpRequest) -> HttpResponse:
    """Generate a plan from a cluster report.

    The plan is not saved. To save it, send it to `POST /api/plans/`.
    """
    check_limit(request, "import")
    try:
        plan = plan_as_read(request.body)
    except RefusedReportError as error:
        raise HttpError(422, str(error)) from None
    return HttpResponse(plan_json.dumps(plan), content_type="application/json")
