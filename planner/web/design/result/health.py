"""What the assessment shows below its headline: current faults and the form for the switches."""

from dataclasses import replace
from typing import Any, NamedTuple

from django.contrib import messages
from django.utils import timezone

from planner.engine.core.running.health import (
    current_faults,
    describe_fault,
    describe_health_check,
    fault_heading,
    is_minor,
    remedy_for,
    repair_advice,
)
from planner.engine.rules import Level
from planner.engine.schema import Observation
from planner.services.plans.saving import save_derived_plan
from planner.web.design.result.fault_form import FaultForm
from planner.web.http.requests import PageRequest
from planner.web.parts.forms.switch_form import SwitchForm
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, read_version

MAX_FAULTS = 4  # The others are one click away.
OUTDATED = "Nothing was saved because the plan has changed. Check your answers, and save again."


class FaultLine(NamedTuple):
    key: str
    level: Level
    text: str
    remedy: str


def health_context(opened: OpenedPlan) -> dict[str, Any]:
    plan = opened.plan
    lines = []
    for fault in current_faults(plan):
        level = Level.ADVICE if is_minor(fault) else Level.RISK
        lines.append(FaultLine(_key(fault), level, describe_fault(fault), remedy_for(fault)))
    switch_form = SwitchForm(plan)
    asks_about_switches = opened.editable and bool(switch_form.fields)
    is_incomplete = opened.report.verdict == "incomplete"
    return {
        "worst_faults": lines[:MAX_FAULTS],
        "further_faults": lines[MAX_FAULTS:],
        "repair_advice": repair_advice(plan),
        "health_check": describe_health_check(plan),
        "fault_form": FaultForm(plan),
        "switch_form": switch_form,
        "awaits_answers": is_incomplete and asks_about_switches,
    }


def _key(fault: Observation) -> str:
    """Identify a fault with its date, so that an old page cannot end a newer sighting."""
    return f"{fault.kind}:{fault.on}:{fault.subject}"


def mark_repaired(request: PageRequest, opened: OpenedPlan) -> None:
    faults = {_key(fault): fault for fault in opened.plan.observed}
    repaired = faults.pop(request.POST["repaired"], None)
    if repaired is None or read_version(request, opened.row) != opened.row.version:
        messages.warning(request, "Nothing was saved because the plan has changed. Try again.")
        return
    plan = replace(
        opened.plan,
        observed=tuple(faults.values()),
        health_checked_on=timezone.localdate().isoformat(),
        health_source="manual",
    )
    summary = f"Repaired: {fault_heading(repaired)}"
    if saved := save_from_button(request, opened, plan, summary, save_derived_plan):
        message_done(request, saved, "Marked the fault as repaired.")


def save_form(request: PageRequest, opened: OpenedPlan, form: FaultForm | SwitchForm) -> bool:
    """Save a posted form, or return False if it has to be shown again."""
    if read_version(request, opened.row) != opened.row.version:
        messages.warning(request, OUTDATED)
        return False
    if not form.is_valid():
        return False
    saved = save_from_button(request, opened, form.answered_plan(), form.summary, save_derived_plan)
    if saved:
        message_done(request, saved, f"{form.summary}.")
    return saved is not None
