"""Lets the Migration step retire a VMware appliance, or migrate it after all."""

from typing import NamedTuple

from django.contrib import messages

from planner.engine.analysis.placement.model import instance_names
from planner.engine.change_plan.new_cluster.fixed_waves import planned_waves
from planner.engine.vm_moves.appliances import (
    conversion_warning,
    converted_appliances,
    retired_appliances,
    undecided_vms,
    with_confirmed,
    with_migrated,
    with_retired,
)
from planner.services.plans.revisions import plan_as_of
from planner.services.plans.wave_records import started_waves
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, read_version


class ApplianceChoice(NamedTuple):
    name: str
    is_retired: bool
    warning: str = ""


def appliance_choices(opened: OpenedPlan) -> list[ApplianceChoice]:
    """List the appliances, except those whose wave has started."""
    plan = opened.plan
    retired_names = dict.fromkeys(vm.name for vm in retired_appliances(plan).values())
    choices = [ApplianceChoice(name, is_retired=True) for name in retired_names]
    if converted := converted_appliances(plan):
        started = started_waves(opened.row)
        moving = {name for wave in planned_waves(plan) if wave.name in started for name in wave.vms}
        for vm in converted:
            if moving.isdisjoint(instance_names(vm)):
                warning = conversion_warning(plan, vm)
                choices.append(ApplianceChoice(vm.name, is_retired=False, warning=warning))
    return choices


def save_appliance_choice(request: PageRequest, opened: OpenedPlan) -> None:
    retires = "retire" in request.POST
    name = request.POST["retire" if retires else "migrate"]
    seen = plan_as_of(opened.row, read_version(request, opened.row), opened.plan)
    offered = [choice.name for choice in appliance_choices(opened) if choice.is_retired != retires]
    if name not in offered:
        messages.warning(request, "Nothing was changed, because that choice no longer applies.")
        return
    plan = (
        with_confirmed(with_retired(seen, [name]), [name]) if retires else with_migrated(seen, name)
    )
    summary = f"{name} will be {'retired with VMware' if retires else 'migrated'}"
    if row := save_from_button(request, opened, plan, summary):
        message_done(request, row, f"{summary}.")


def confirm_vms(request: PageRequest, opened: OpenedPlan) -> None:
    seen = plan_as_of(opened.row, read_version(request, opened.row), opened.plan)
    summary = "Confirmed which VMs are migrated"
    if row := save_from_button(request, opened, with_confirmed(seen, undecided_vms(seen)), summary):
        message_done(request, row, f"{summary}.")
