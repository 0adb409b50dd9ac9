"""The as-built page: shows configuration drift and how to correct the cluster or the plan."""

import datetime
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.http import Http404, HttpResponse
from django.shortcuts import get_object_or_404, redirect, render
from django.views.decorators.http import require_http_methods, require_POST

from planner.engine.as_built import NOT_VISIBLE, AsBuilt, Deviation, differs, summary
from planner.engine.as_built.process import RefusedReportError
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps import steps
from planner.engine.documents.cluster_report_script import report_script
from planner.models import Action, ClusterReport
from planner.services.background.jobs import live_workers
from planner.services.build import cluster_reports
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.saving import save_plan
from planner.web.build.report_upload import take_report
from planner.web.build.uploaded_reports import select_report
from planner.web.http.requests import PageRequest, read_integer, wants_fragment
from planner.web.parts.findings.plan_pages import plan_page_context
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page

MAX_SHOWN = 200  # deviations listed on the page; the rest are only counted
OLD_REPORT_AGE = datetime.timedelta(days=45)  # the page points out that an older report is old


@dataclass(frozen=True, slots=True)
class ShownDeviation:
    """A difference between the running cluster and the plan, prepared for the as-built page.

    ``number`` is its index in the list of all deviations. ``script`` is the build kit file that
    corrects the cluster. ``is_changed_in_plan`` means that the affected values have been edited
    since the revision that the cluster was compared with.
    """

    number: int
    deviation: Deviation
    is_new: bool
    script: str
    is_changed_in_plan: bool


@dataclass(frozen=True, slots=True)
class DeviationGroup:
    key: str
    title: str
    meaning: str
    deviations: tuple[ShownDeviation, ...]


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID, cluster_report: UUID | None = None) -> HttpResponse:
    """Show how the latest or the given cluster report differs from the plan; POST uploads one."""
    opened = open_plan(request, code)
    form = take_report(request, opened)
    if isinstance(form, HttpResponse):
        return form
    files = list(opened.filter_visible(cluster_reports.reports_of(opened.row)))
    report = select_report(files, cluster_report)
    if report and report == files[0] and cluster_reports.is_outdated(report, opened.row):
        cluster_reports.compare_again(report)
    needs_worker = report is not None and report.is_open
    context = {
        **plan_page_context(opened, opened.report),
        "form": form,
        "files": files,
        "shown": report,
        "script": report_script(),
        "worker": not needs_worker or live_workers().exists(),
    }
    if report and report.state == report.State.DONE:
        context |= _comparison_context(opened, report)
    template = "build/_as_built.html" if wants_fragment(request) else "build/as_built.html"
    return render(request, template, context)


def _comparison_context(opened: OpenedPlan, report: ClusterReport) -> dict[str, Any]:
    row = opened.row
    result = cluster_reports.result_of(report)
    release = cluster_reports.latest_build_release(row)
    number = report.compared_with or row.version
    compared_plan = plan_as_of(row, number, opened.plan)
    read_at = datetime.datetime.fromisoformat(result.read_at)
    return {
        "result": result,
        "read_at": read_at,
        "is_old": datetime.datetime.now(datetime.UTC) - read_at > OLD_REPORT_AGE,
        "summary": summary(result),
        "groups": list(_groups(opened, result, compared_plan)),
        "urgent": sum(deviation.needs_action for deviation in result.deviations),
        "harmless": sum(not deviation.needs_action for deviation in result.deviations),
        "more": max(0, len(result.deviations) - MAX_SHOWN),
        "new": sum(map(result.is_new, result.deviations)),
        "release": release if release and release.revision.number == number else None,
        "compared_with": number,
        "equal": sum(result.equal.values()),
        "not_visible": NOT_VISIBLE,
        "may_release": Action.RELEASE in opened.may,
    }


def _groups(opened: OpenedPlan, result: AsBuilt, compared_plan: Plan) -> Iterator[DeviationGroup]:
    """Yield the deviations from the plan in two groups: those that need action, then the rest.

    ``result`` compares the running cluster with ``compared_plan``. An empty group is skipped.
    """
    scripts = _scripts(opened, result.deviations)
    urgent_rows = []
    harmless_rows = []
    for number, deviation in enumerate(result.deviations[:MAX_SHOWN]):
        is_changed_in_plan = bool(deviation.values) and all(
            differs(compared_plan, opened.plan, value) for value in deviation.values
        )
        script = scripts.get(deviation.script, "")
        row = ShownDeviation(
            number, deviation, result.is_new(deviation), script, is_changed_in_plan
        )
        if deviation.needs_action:
            urgent_rows.append(row)
        else:
            harmless_rows.append(row)
    if urgent_rows:
        yield DeviationGroup("action", "Action required", "", tuple(urgent_rows))
    if harmless_rows:
        meaning = "Copy these values to the plan to keep it accurate."
        yield DeviationGroup("differs", "Differs from the plan", meaning, tuple(harmless_rows))


def _scripts(opened: OpenedPlan, deviations: Sequence[Deviation]) -> dict[str, str]:
    """Map each build kit script's file name without its number prefix to the full file name.

    Return an empty dict if none of the deviations refers to a script.
    """
    if not any(deviation.script for deviation in deviations):
        return {}
    phases = steps(opened.plan)
    names = (step.script for phase in phases for step in phase.steps if step.script)
    return {name.partition("-")[2]: name for name in names}


@plan_page
@require_POST
def take_over(request: PageRequest, code: UUID, cluster_report: UUID) -> HttpResponse:
    """Copy values from a report of the running cluster into the plan, and save the plan.

    The POST parameter ``deviation`` is the index of the one deviation to copy, or "all" for all
    reported values.
    """
    opened = open_plan(request, code)
    if not opened.editable:
        raise Http404
    compared = opened.row.cluster_reports.exclude(compared_with=None)
    report = get_object_or_404(opened.filter_visible(compared), code=cluster_report)
    result = cluster_reports.result_of(report)
    selection = request.POST.get("deviation", "")
    number = read_integer(selection, -1)
    if selection == "all":
        values = None  # ``plan_after`` then copies everything
        scope = "all values"
    elif 0 <= number < len(result.deviations):
        values = result.deviations[number].values
        scope = "1 difference"
    else:
        messages.error(
            request,
            "The plan was not updated because the selected difference is not in the report.",
        )
        return redirect(report)
    try:
        plan = cluster_reports.plan_after(opened.plan, report, values)
    except RefusedReportError as error:
        messages.error(request, f"The plan was not updated. {error}")
        return redirect(report)
    description = f"Updated the plan with {scope} from cluster {result.cluster}"
    row = save_from_button(request, opened, plan, summary=description, save=save_plan)
    if row is not None:
        message_done(request, row, f"{description}.")
        if cluster_reports.is_outdated(report, row):
            cluster_reports.compare_again(report, at_once=True)
    return redirect(report)
