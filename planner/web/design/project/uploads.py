"""Starts a plan from the cluster report or the VMware export that the first step offers."""

from collections.abc import Iterator
from dataclasses import replace

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.utils.datastructures import MultiValueDict

from planner.engine.core.hardware.rooms import are_same_sites, rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import version_name
from planner.engine.designer.answering import answers_of
from planner.engine.designer.questions.room_limits import why_rooms_are_fixed
from planner.engine.designer.questions.rooms import with_rooms
from planner.models import Team
from planner.web.design.project.from_cluster import ClusterForm, start_from_report
from planner.web.design.project.from_export import NewPlanForm, start_from_export
from planner.web.design.project.project import UPLOADS, ProjectForm
from planner.web.http.requests import PageRequest


def has_upload(request: PageRequest, plan: Plan) -> bool:
    """Return whether a file was selected for the plan's scenario. Any other one is hidden."""
    return UPLOADS.get(plan.scenario) in request.FILES


def start_from_upload(
    request: PageRequest, project: ProjectForm, answered: Plan, team: Team
) -> HttpResponse | None:
    """Create a plan from the file and the step's answers, or add the errors to ``project``."""
    field = UPLOADS[answered.scenario]
    data = {"team": team.pk, "client": answered.client.name}
    files = MultiValueDict({"file": request.FILES.getlist(field)})
    teams = Team.objects.filter(pk=team.pk)

    def with_answers(plan: Plan) -> Plan:
        title = project.value("title") or plan.title
        return replace(plan, title=title, client=answered.client, environment=answered.environment)

    upload: forms.Form
    if answered.is_existing:
        upload = report = ClusterForm(data, files, teams=teams)
        if plan := report.read_plan():
            response = start_from_report(request, report, with_answers(plan))
            for notice in _overruled_answers(project, answered, plan):
                messages.warning(request, notice)
            return response
    else:
        upload = export = NewPlanForm(data, files, teams=teams)
        if export.is_valid():
            plan = replace(export.plan(), windows_server=answered.windows_server)
            plan = with_rooms(plan, answers_of(answered))
            return start_from_export(request, export, with_answers(plan))
    for errors in upload.errors.as_data().values():
        project.add_error(field, forms.ValidationError(errors))
    return None


def _overruled_answers(project: ProjectForm, answered: Plan, reported: Plan) -> Iterator[str]:
    """Explain the answers that give way to a report. Adding a room would invent its hardware."""
    if project.is_changed("windows_server") and answered.windows_server != reported.windows_server:
        yield (
            f"The report shows {version_name(reported.windows_server)}, so the plan uses that "
            f"instead of {version_name(answered.windows_server)}."
        )
    rooms = rooms_of(answered)
    sites = list(dict.fromkeys(node.site for node in reported.nodes if node.site))
    if not rooms or are_same_sites(rooms, sites):
        return
    if len(sites) > 1:
        yield (
            f"The report places the nodes in {and_list(sites)}, so the plan uses those names "
            f"instead of {and_list(rooms)}."
        )
        return
    remedy = why_rooms_are_fixed(reported) or (
        "Select two rooms on the Project step, and then check the nodes, arrays and switches."
    )
    yield (
        f"{and_list(rooms)} were not added, because the report does not say which hardware is in "
        f"which room. {remedy}"
    )
