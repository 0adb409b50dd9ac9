"""Compares two revisions of a plan, on a page with highlighted changes or in a PDF appendix."""

from __future__ import annotations

from typing import Any
from uuid import UUID

from django.core.exceptions import SuspiciousOperation
from django.core.paginator import Paginator
from django.http import HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_POST, require_safe

from planner.engine.comparison import lines_by_section
from planner.engine.comparison.summary import causes_first
from planner.models import Action, Plan as PlanRow
from planner.services.clients.client_change import change_text
from planner.services.documents import exports
from planner.services.documents.exports import ExportOptions
from planner.services.plans.comparison import compare_revisions
from planner.services.plans.summaries import without_bookkeeping
from planner.web.http.rate_limits import limits_documents
from planner.web.http.requests import PageRequest
from planner.web.parts.downloads import start_download
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.plan_access import (
    OpenedPlan,
    first_revision,
    open_plan,
    plan_page,
    read_requested_revision,
    visible_revisions,
)

LINES_PER_PAGE = 200
MAX_SAVES = 50


@plan_page
@require_safe
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the changes between two revisions, with insertions and deletions highlighted."""
    opened = open_plan(request, code)
    before, after = _read_revision_range(request, opened.row)
    context = comparison_context(opened, request, before, after)
    if before < after:
        query = {"from": before, "to": after}
        context["annex_url"] = reverse("plan-history-make-annex", args=[code], query=query)
    first = first_revision(opened.row)
    one_save = before == max(first, after - 1)
    heading = f"Revision {after}" if one_save else f"Changes from revision {before} to {after}"
    saves = visible_revisions(opened.row).filter(number__gt=before, number__lte=after)
    listed_saves = [] if one_save else list(saves.select_related("author")[:MAX_SAVES])
    context["saves"] = [
        (revision, without_bookkeeping(change_text(revision, first))) for revision in listed_saves
    ]
    context |= {"one_save": one_save, "heading": heading, "first": first}
    context["may_duplicate"] = Action.EDIT in opened.team_may
    context["summary"] = without_bookkeeping(change_text(context["found"].after, first))
    return render(request, "project/comparison.html", context)


def _read_revision_range(request: PageRequest, row: PlanRow) -> tuple[int, int]:
    """Return the "from" and "to" revision numbers in the query string.

    "to" defaults to the latest revision, and "from" to the revision before "to".
    """
    after = read_requested_revision(request, "to", row, row.version)
    before = read_requested_revision(request, "from", row, max(1, after - 1), or_earlier=True)
    return before, after


@plan_page
@require_POST
@limits_documents
def make_annex(request: PageRequest, code: UUID) -> HttpResponse:
    """Download the comparison of two revisions as a PDF. Read permission is sufficient."""
    row = open_plan(request, code, Action.READ).row
    before, after = _read_revision_range(request, row)
    if before >= after:
        raise SuspiciousOperation(
            "the first revision in a comparison must be older than the second"
        )
    options = ExportOptions(kind=exports.CHANGES, revision=after, since=before)
    export = exports.request_document(row=row, by=request.user, options=options)
    return start_download(request, row, export)


def comparison_context(
    opened: OpenedPlan, request: PageRequest, before: int, after: int
) -> dict[str, Any]:
    """Return the template context that compares plan revisions ``before`` and ``after``.

    Both are revision numbers. The context holds the findings and one page of the changed values.
    """
    comparison = compare_revisions(opened.row, before, after)
    lines = causes_first(line for line in comparison.lines if not line.is_bookkeeping)
    page = Paginator(lines, LINES_PER_PAGE).get_page(request.GET.get("page"))
    return {
        **plan_page_context(opened, opened.report),
        "found": comparison,
        "page": page,
        "more": f"?from={before}&to={after}&page=",
        "sections": lines_by_section(page.object_list),
        "counts": {
            title: len(section_lines) for title, section_lines in lines_by_section(lines).items()
        },
    }
