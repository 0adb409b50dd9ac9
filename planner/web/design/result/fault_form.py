"""The form for entering a running cluster's faults without a cluster report."""

import datetime
from dataclasses import replace
from typing import Any

from django import forms
from django.http import QueryDict
from django.utils import timezone

from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import Observation
from planner.engine.schema.health import FaultKind
from planner.web.parts.forms.fields import DayField

MAX_DESCRIPTION = 300
TICKED_KINDS: tuple[FaultKind, ...] = ("witness_offline", "node_down", "link_down")


class FaultForm(forms.Form):
    """Adds faults. Each group of checkboxes is named after its kind, and has subjects as values."""

    summary = "Health check recorded"

    description = forms.CharField(
        label="Another fault",
        help_text="Example: Controller B of the array has a failed battery.",
        max_length=MAX_DESCRIPTION,
        required=False,
    )
    seen_on = DayField(label="Checked on", initial=timezone.localdate)

    def __init__(self, plan: Plan, data: QueryDict | None = None) -> None:
        super().__init__(data, label_suffix="")
        self.plan = plan
        self.described = next((fault for fault in plan.observed if fault.kind == "other"), None)
        if self.described:
            self.initial["description"] = self.described.detail
        if plan.quorum.witness.type not in (None, "none"):
            self._offer("witness_offline", "Quorum", {"quorum/witness": "Witness is offline"})
        nodes = {path("nodes", node.name): node.name for node in plan.nodes}
        self._offer("node_down", "Nodes that are down", nodes)
        ports = {}
        for node in plan.nodes:
            for list_name in ("nics", "hbas"):
                for port in getattr(node, list_name):
                    subject = path("nodes", node.name, list_name, port.name)
                    ports[subject] = f"{port.name} on {node.name}"
        self._offer("link_down", "Ports without a link", ports)
        self.order_fields(TICKED_KINDS)

    def _offer(self, kind: FaultKind, label: str, names_by_subject: dict[str, str]) -> None:
        known = {fault.subject.casefold() for fault in self.plan.observed if fault.kind == kind}
        choices = [
            (subject, name)
            for subject, name in names_by_subject.items()
            if subject.casefold() not in known
        ]
        if choices:
            self.fields[kind] = forms.MultipleChoiceField(
                label=label, choices=choices, widget=forms.CheckboxSelectMultiple, required=False
            )

    def clean_seen_on(self) -> datetime.date:
        seen_on: datetime.date = self.cleaned_data["seen_on"]
        # The user's time zone may be a day ahead of the server's.
        if seen_on > timezone.localdate() + datetime.timedelta(days=1):
            raise forms.ValidationError("Enter today's date or an earlier one.")
        return seen_on

    def clean(self) -> dict[str, Any]:
        if self.errors:
            return self.cleaned_data
        has_faults = bool(self._entered_faults())
        if "healthy" in self.data and has_faults:
            raise forms.ValidationError("You have entered a fault. Clear it, or save the faults.")
        if "healthy" not in self.data and not has_faults:
            raise forms.ValidationError("Select a broken part, or describe the fault.")
        return self.cleaned_data

    def _entered_faults(self) -> list[Observation]:
        seen_on = self.cleaned_data["seen_on"].isoformat()
        faults = [
            Observation(kind=kind, subject=subject, on=seen_on)
            for kind in TICKED_KINDS
            for subject in self.cleaned_data.get(kind, ())
        ]
        description = " ".join(self.cleaned_data["description"].split())
        if description and description != self.initial.get("description"):
            subject = self.described.subject if self.described else "cluster"
            faults.append(
                Observation(kind="other", subject=subject, on=seen_on, detail=description)
            )
        return faults

    def answered_plan(self) -> Plan:
        faults = {
            (fault.kind, fault.subject): fault
            for fault in (*self.plan.observed, *self._entered_faults())
        }
        plan = replace(self.plan, observed=tuple(faults.values()))
        seen_on = self.cleaned_data["seen_on"].isoformat()
        if seen_on <= (plan.health_checked_on or ""):
            return plan
        return replace(plan, health_checked_on=seen_on, health_source="manual")
