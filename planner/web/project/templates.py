"""Saves a plan, its networks, a node or a VM as a template in the team's library."""

from dataclasses import replace
from typing import Any, cast
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.engine.core.editing.plan_templates import (
    for_other_clients,
    item_template,
    network_template,
)
from planner.models import Action, Plan as PlanRow
from planner.services.clients.client_change import client_names, present_revisions
from planner.services.plans.copying import design_for_other_clients
from planner.services.teams import library
from planner.web.http.requests import PageRequest
from planner.web.parts.plan_access import open_plan, plan_page

VMS_OFFERED = 100


class TemplateForm(forms.Form):
    """Selects the part of a plan to save as a template, and names the template."""

    name = forms.CharField(label="Template name", max_length=200)
    what = forms.ChoiceField(label="Content")
    with_vms = forms.BooleanField(
        label="Include VMs in a whole plan",
        required=False,
        help_text="VM names are kept too. Make sure that they reveal nothing about the client.",
    )
    keeps_steps = forms.BooleanField(
        label="Keep your own build steps in a whole plan",
        required=False,
        help_text="Make sure that the steps reveal nothing about the client. Notes are never kept.",
    )

    def __init__(self, data: Any = None, *, row: PlanRow, first: str = "plan") -> None:
        """Offer the whole plan, its networks, and each node and VM.

        ``first`` is the default choice, such as ``node/HV01``.
        """
        super().__init__(data, initial={"what": first})
        selection = self.data.get("what", first)
        self.row = row
        plan = self.plan = row.document
        if not plan.work.steps or plan.is_change:  # A template has no tasks for them to follow.
            del self.fields["keeps_steps"]
        items = [(f"node/{node.name}", f"Node {node.name}") for node in plan.nodes]
        for index, vm in enumerate(plan.vms):
            value = f"vm/{vm.name}"
            if index < VMS_OFFERED or value == selection:
                items.append((value, f"VM {vm.name}"))
        cast(forms.ChoiceField, self.fields["what"]).choices = [
            ("plan", "Whole plan"),
            ("networks", "Networks, teams and virtual switches"),
            *items,
        ]

    def piece(self) -> tuple[str, Any]:
        """Return the template's type and its content, without the client's data.

        The type is "plan" or "networks" with a plan as content, or else names a single node or VM.
        Call ``is_valid()`` first.
        """
        values = self.cleaned_data
        kind, _, name = values["what"].partition("/")
        if kind == "plan":
            design = design_for_other_clients(
                self.row,
                self.plan,
                with_vms=values["with_vms"],
                with_steps=values.get("keeps_steps", False),
            )
            return kind, replace(design, title=values["name"])
        names = (self.plan.client.name, *client_names(present_revisions(self.row)))
        if kind == "networks":
            networks = for_other_clients(network_template(self.plan), *names)
            return kind, replace(networks, title=values["name"])
        items = self.plan.nodes if kind == "node" else self.plan.vms
        item = item_template(next(candidate for candidate in items if candidate.name == name))
        return kind, for_other_clients(item, *names)


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def save(request: PageRequest, code: UUID) -> HttpResponse:
    """Ask what to save as a template, and save it on POST. Guests may not do this."""
    row = open_plan(request, code, Action.EDIT, for_team=True).row
    data = request.POST if request.method == "POST" else None
    form = TemplateForm(data, row=row, first=request.GET.get("what", "plan"))
    if form.is_valid():
        kind, part = form.piece()
        name = form.cleaned_data["name"]
        try:
            library.store_template(team=row.team, kind=kind, name=name, part=part, by=request.user)
        except library.LibraryError as error:
            form.add_error("name", str(error))
        else:
            messages.success(request, f"“{name}” was saved to the team library.")
            return redirect(row)
    return render(request, "project/template.html", {"row": row, "form": form})
