"""API endpoint that compares two revisions of a plan, as readable changes and as a patch."""

from typing import Annotated, Any
from uuid import UUID

from django.http import HttpRequest
from ninja import Query, Router, Schema
from pydantic import Field

from planner.engine.comparison.changed_values import ChangedValue
from planner.engine.comparison.merge_patch import patch_between
from planner.engine.core.plan import Plan
from planner.services.plans.comparison import compare_revisions
from planner.web.api.access import find_plan, log_api_download, refuse
from planner.web.api.revisions import complete_document
from planner.web.parts.plan_access import first_revision, may_see_revision, nearest_revision

router = Router(tags=["Plans"])


class ValueChange(Schema):
    """A plan value that differs between two revisions, with the old and new values as text.

    ``places`` lists the plan objects in which the value changed.
    """

    label: str
    before: str
    after: str
    places: list[str]

    @classmethod
    def of(cls, value: ChangedValue) -> ValueChange:
        """Build the response schema from a ``ChangedValue``, worded as on the web pages."""
        return cls(
            label=value.label, before=value.before, after=value.after, places=list(value.places)
        )


class FindingChange(Schema):
    """The new or resolved findings for a single rule."""

    rule: str
    level: str
    title: str
    where: str


class RevisionComparison(Schema):
    """The changes between two revisions. Both revisions are checked against the current rules."""

    before: int
    after: int
    summary: str
    changes: list[ValueChange]
    verdict_before: str
    verdict_after: str
    new_findings: list[FindingChange]
    resolved_findings: list[FindingChange]
    patch: dict[str, Any] = Field(
        description="A JSON Merge Patch that transforms the earlier revision into the later one."
    )


@router.get("plans/{uuid:code}/comparison/", response=RevisionComparison)
def compare_plan_revisions(
    request: HttpRequest,
    code: UUID,
    before: Annotated[int | None, Query(ge=1, le=10**9)] = None,
    after: Annotated[int | None, Query(ge=1, le=10**9)] = None,
) -> RevisionComparison:
    """Compare the values, findings and verdicts of two revisions of a plan.

    By default, the latest revision is compared with the one before it.
    """
    row = find_plan(request, code)
    first = first_revision(row)
    later = row.version if after is None else after
    earlier = nearest_revision(row, later - 1, or_earlier=True) if before is None else before
    for name, number in (("before", earlier), ("after", later)):
        if not first <= number <= row.version:
            raise refuse(name, f"Specify a revision from {first} to {row.version}.")
        if not may_see_revision(row, number):
            raise refuse(
                name,
                "This revision is not available because the plan belonged to a different client "
                "at the time.",
            )
    comparison = compare_revisions(row, earlier, later)
    old_report, new_report = comparison.finding_changes.before, comparison.finding_changes.after
    log_api_download(request, f"revision-{earlier}-to-{later}.json", row.team, row)
    return RevisionComparison(
        before=earlier,
        after=later,
        patch=patch_between(
            complete_document(Plan, old_report.plan), complete_document(Plan, new_report.plan)
        ),
        **comparison.as_json(),
    )
