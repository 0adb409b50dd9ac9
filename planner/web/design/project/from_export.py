"""Creates a plan from a VM export, the first step in sizing and planning a VMware migration."""

from typing import Any

from django.db.models import QuerySet
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.designer.assumptions import assume_changes
from planner.engine.designer.changes.move_defaults import ERASE_HOURS, SETUP_HOURS
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.questions.project import with_growth
from planner.engine.schema import CapacityPolicy, Client, MigrationChoices, OwnWork
from planner.engine.schema.fields import normalize_line
from planner.engine.sizing.node_count import USUAL_RATIOS
from planner.models import Team
from planner.models.import_vms import ImportOrigin
from planner.services.plans.saving import create_plan
from planner.services.teams.holidays import with_default_holidays
from planner.services.workload.vm_uploads import request_reading
from planner.web.design.workload.import_forms import ImportForm, may_import
from planner.web.http.requests import PageRequest
from planner.web.parts.forms.fields import ParsedField
from planner.web.parts.forms.team_choice import TeamChoice
from planner.web.parts.plan_access import recoverable_text_page
from planner.web.parts.wizard_steps import first_run


class NewPlanForm(ImportForm):
    client = ParsedField(read=normalize_line, label="Client", max_length=200, required=False)

    def __init__(self, *args: Any, teams: QuerySet[Team], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["team"] = TeamChoice(teams)
        self.order_fields(["team", "client"])

    def plan(self) -> Plan:
        """Return a new plan that has no VMs yet. Call ``is_valid()`` first."""
        client = self.cleaned_data["client"]
        plan = Plan(
            title=f"Hyper-V cluster for {client}"[:200] if client else "Migration to Hyper-V",
            client=Client(name=client or None),
            environment="production",
            scenario="vmware_migration",
            windows_server=VERSIONS[-1],
            capacity=CapacityPolicy(vcpus_per_core_limit=USUAL_RATIOS["general"]),
            work=OwnWork(even_waves=True),
            migration=MigrationChoices(setup_hours=SETUP_HOURS, erase_hours=ERASE_HOURS),
        )
        return assume_changes(plan, with_growth(plan, default_answers()))


def start_from_export(request: PageRequest, form: NewPlanForm, plan: Plan) -> HttpResponse:
    """Store the plan, and go on to the import of its VMs."""
    plan = with_default_holidays(plan, form.cleaned_data["team"])
    row = create_plan(team=form.cleaned_data["team"], plan=plan, by=request.user, summary="Created")
    first_run.begin_after_import(row)
    reading = request_reading(
        row=row,
        by=request.user,
        files=form.contents,
        name=form.name,
        file_names=form.names,
        origin=ImportOrigin.EXISTING,
    )
    return redirect(reading)


@recoverable_text_page
@require_http_methods(["GET", "HEAD", "POST"])
def from_export(request: PageRequest) -> HttpResponse:
    teams = Team.objects.editable_by(request.user).order_by("name")
    form = NewPlanForm(teams=teams, initial={"client": request.GET.get("client", "")})
    if request.method == "POST":
        form = NewPlanForm(request.POST, request.FILES, teams=teams)
        if form.is_valid() and may_import(request, form):
            return start_from_export(request, form, form.plan())
    return render(
        request, "design/project/from_export.html", {"form": form, "can_create": teams.exists()}
    )
