"""Views for searching across all plans and for listing the hardware they use."""

import datetime
from collections.abc import Iterable
from itertools import islice

from django import forms
from django.contrib.auth.decorators import login_required
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe

from planner.engine.core.text.formatting import gbps
from planner.engine.core.text.labels import choices
from planner.engine.core.text.quantities import SPEED
from planner.engine.importers.table_export import CONTENT_TYPES, ExportTable, write_table
from planner.models import Plan as PlanRow, SearchTerm
from planner.services.search import (
    IS_CERTIFIED,
    Hardware,
    HardwareFilter,
    by_project,
    find_hardware,
    find_plans,
    find_terms,
    port_speeds,
)
from planner.services.teams.audit import record_download
from planner.services.teams.library import CATALOG_DAYS
from planner.web.http.requests import PageRequest, file_headers
from planner.web.parts.forms.quantity_fields import QuantityField

MAX_RESULTS = 50  # per type of result
MAX_HARDWARE = 200
ANY = ("", "Any")
CERTIFICATION = {**choices("Certification", "status"), "unknown": "Not checked"}
CONCLUSIONS = {IS_CERTIFIED[status]: label for status, label in CERTIFICATION.items()}


class HardwareForm(forms.Form):
    """The filters of the hardware inventory."""

    q = forms.CharField(label="Model or firmware", required=False, max_length=200)
    certification = forms.ChoiceField(
        label="Certification", required=False, choices=[ANY, *CERTIFICATION.items()]
    )
    storage = forms.ChoiceField(
        label="Storage type", required=False, choices=[ANY, *choices("Storage", "type").items()]
    )
    speed = QuantityField(quantity=SPEED, label="Port speed", required=False, min_value=0)
    role = forms.ChoiceField(
        label="Traffic role", required=False, choices=[ANY, *choices("Network", "purposes").items()]
    )
    support = forms.BooleanField(label="Windows Server support ends this year", required=False)
    check = forms.BooleanField(label="Certification check overdue", required=False)

    def offer_speeds(self, speeds: Iterable[float]) -> None:
        """List port speeds to select from, along with the one that a saved link asks for."""
        offered = {speed: str(speed).removesuffix(".0") for speed in speeds}
        if self.is_valid() and self.cleaned_data["speed"] is not None:
            offered[self.cleaned_data["speed"]] = self.data["speed"]
        options = [(value, gbps(speed)) for speed, value in sorted(offered.items())]
        self.fields["speed"].widget = forms.Select(choices=[ANY, *options])

    def to_filter(self) -> HardwareFilter:
        """Return the filter that this valid form describes."""
        today = timezone.localdate()
        values = self.cleaned_data
        overdue = today - datetime.timedelta(days=CATALOG_DAYS)
        return HardwareFilter(
            query=values["q"],
            support_ends=today.year if values["support"] else None,
            checked_before=overdue.isoformat() if values["check"] else "",
            certification=values["certification"],
            storage_type=values["storage"],
            speed_gbps=values["speed"],
            role=values["role"],
        )


@never_cache
@login_required
@require_safe
def page(request: PageRequest) -> HttpResponse:
    query = request.GET.get("q", "").replace("\x00", "").strip()[:200]
    plans = []
    matches = []
    if query:
        limit = MAX_RESULTS + 1  # the extra result shows that there are more
        plans = list(find_plans(request.user, query).one_per_project()[:limit])
        matches = list(islice(by_project(find_terms(request.user, query)), limit))
    context = {
        "sought": query,
        "plans": _chosen_options(request, plans[:MAX_RESULTS]),
        "terms": [_prefer_chosen(term, options) for term, options in matches[:MAX_RESULTS]],
        "more": max(len(plans), len(matches)) > MAX_RESULTS,
    }
    return render(request, "plans/search.html", context)


def _chosen_options(request: PageRequest, plans: list[PlanRow]) -> list[PlanRow]:
    """Replace each rejected option with the chosen one, if the user may open that."""
    chosen_ids = [plan.project.chosen_id for plan in plans if plan.is_closed]
    visible_plans = PlanRow.objects.visible_to(request.user).select_related("project")
    chosen_by_id = visible_plans.in_bulk(chosen_ids)
    options = []
    for plan in plans:
        option = chosen_by_id.get(plan.project.chosen_id, plan) if plan.is_closed else plan
        if option not in options:
            options.append(option)
    return options


def _prefer_chosen(term: SearchTerm, plans: list[PlanRow]) -> tuple[SearchTerm, list[PlanRow]]:
    """Point ``term.plan`` at the first of the matching ``plans`` that was not rejected, if any."""
    term.plan = next((plan for plan in plans if not plan.is_closed), term.plan)
    return term, plans


@never_cache
@login_required
@require_safe
def hardware(request: PageRequest) -> HttpResponse:
    form = HardwareForm(request.GET)
    form.offer_speeds(port_speeds(request.user))
    matches = find_hardware(request.user, form.to_filter()) if form.is_valid() else ()
    rows = list(islice(matches, MAX_HARDWARE + 1))
    context = {"form": form, "rows": rows[:MAX_HARDWARE], "more": len(rows) > MAX_HARDWARE}
    return render(request, "plans/hardware.html", context)


@never_cache
@login_required
@require_safe
def download_hardware(request: PageRequest) -> HttpResponse:
    """Download the complete filtered hardware list as a .csv file."""
    form = HardwareForm(request.GET)
    if not form.is_valid():  # the page explains what is wrong
        return redirect(reverse("hardware", query=request.GET))
    rows = list(find_hardware(request.user, form.to_filter()))
    if request.method == "GET":
        for team in {row.plan.team for row in rows}:
            record_download(team=team, name="hardware.csv", by=request.user)
    table = ExportTable("Hardware", HEADERS, map(_cells, rows))
    return HttpResponse(
        write_table(table, "csv"),
        content_type=CONTENT_TYPES["csv"],
        headers=file_headers("hardware.csv"),
    )


HEADERS = (
    "Client",
    "Plan",
    "Team",
    "Kind",
    "Name",
    "Vendor",
    "Model",
    "Firmware",
    "Driver",
    "Certification",
    "Checked on",
    "Support of Windows Server ends",
    "Certification for the version in use",
    "Storage type",
    "Processor",
    "Sockets",
    "Cores per socket",
    "Memory (GiB)",
    "Speed (Gbit/s)",
    "Traffic roles",
)


def _cells(row: Hardware) -> tuple[str | float | None, ...]:
    return (
        row.plan.client_name or "",
        row.plan.title,
        row.plan.team.name,
        row.kind,
        row.name,
        row.vendor,
        row.model,
        row.firmware,
        row.driver,
        row.certification,
        row.checked_on,
        row.support_ends,
        CONCLUSIONS[row.is_certified],
        row.storage_type,
        row.processor,
        row.sockets,
        row.cores_per_socket,
        row.memory_gib,
        row.speed_gbps,
        "; ".join(row.roles),
    )
