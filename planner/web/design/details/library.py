"""Copy hardware models and templates between a plan and its team's hardware library."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any, cast
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_http_methods, require_POST

from planner.engine.analysis.several_clusters import reserved_names
from planner.engine.core.editing.plan_templates import add_items, apply_network_template
from planner.engine.core.hardware.components import model_name, model_of
from planner.engine.core.hardware.model_groups import ModelGroup, group_by_model, replace_models
from planner.engine.core.plan import Plan
from planner.engine.core.text.labels import choices
from planner.engine.core.text.name_series import numbered_copies
from planner.engine.importers.hardware_list import SLUGS
from planner.models import LibraryEntry
from planner.services.plans.designing import other_clusters
from planner.services.plans.revisions import plan_as_of
from planner.services.teams import library
from planner.services.teams.library import LibraryItem, Wanted
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.sections import BY_SLUG
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, plan_page, read_version

OWNERS_NAMED = 3
# plan section for each template type
SECTION_OF_TEMPLATE = {"networks": "networks", "node": "nodes", "vm": "vms"}
MAX_ADDED = 64


class AddTemplateForm(forms.Form):
    """Selects a template from the library to add to a plan, and the quantity."""

    entry = forms.ModelChoiceField(
        queryset=LibraryEntry.objects.none(), label="Template", empty_label=None
    )
    count = forms.IntegerField(
        label="Quantity",
        min_value=1,
        max_value=MAX_ADDED,
        initial=1,
        help_text="The quantity applies only to node and VM templates.",
    )

    def __init__(self, data: Any = None, *, entries: QuerySet[LibraryEntry]) -> None:
        super().__init__(data)
        field = cast(forms.ModelChoiceField[LibraryEntry], self.fields["entry"])
        field.queryset = entries
        field.label_from_instance = _with_kind  # type: ignore[method-assign, assignment]  # Django's own way


def _with_kind(entry: LibraryEntry) -> str:
    return f"{entry.name} ({entry.kind_name})"


@dataclass(frozen=True, slots=True)
class HardwareLine:
    """A group of identical devices in a plan, with the library entries that could apply to it."""

    number: int
    devices: ModelGroup
    offers: list[tuple[LibraryItem, str]]  # with certification status for the plan's version
    is_in_library: bool  # with everything that the plan says about this model

    @property
    def name(self) -> str:
        """Return the model name, or "" if it is not set."""
        return model_name(self.devices.first)

    @property
    def kind(self) -> str:
        device_class, _, _ = self.devices.group
        return str(LibraryEntry.Kind(SLUGS[device_class]).label)

    @property
    def where(self) -> str:
        owners = list(dict.fromkeys(self.devices.owners))
        unnamed_count = len(owners) - OWNERS_NAMED
        if unnamed_count > 1:
            names = f"{', '.join(owners[:OWNERS_NAMED])} and {unnamed_count} more"
        else:
            names = ", ".join(owners)
        return f"{self.devices.port} on {names}" if self.devices.port else names


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Show the plan's hardware next to the library's. POST copies models in either direction.

    The parameter ``of`` limits the page to the hardware of one node or array.
    """
    opened = _open_editable_plan_or_404(request, code)
    if request.method != "POST":
        return _render_page(request, opened, owner_name=request.GET.get("of", ""))

    owner_name = request.POST.get("of", "")
    version = read_version(request, opened.row)
    opened = replace(opened, plan=plan_as_of(opened.row, version, opened.plan))
    lines, _ = _hardware_lines(opened, owner_name, data=request.POST)
    if "keep" in request.POST:
        _save_to_library(request, opened, lines)
    else:
        _apply_from_library(request, opened, lines, owner_name)
    query = {"of": owner_name} if owner_name else None
    return redirect(reverse("plan-servers-library", args=[code], query=query))


def _render_page(
    request: PageRequest,
    opened: OpenedPlan,
    owner_name: str = "",
    add_form: AddTemplateForm | None = None,
) -> HttpResponse:
    search = request.GET.get("library", "")
    lines, library_size = _hardware_lines(opened, owner_name, search)
    entries = _team_templates(opened)
    context = {
        "add_form": add_form or AddTemplateForm(entries=entries),
        "can_add": entries.exists(),
        "row": opened.row,
        "lines": lines,
        "only": owner_name,
        "search": search,
        "library_size": library_size,
        "can_take": any(line.offers for line in lines),
        "has_choices": any(line.offers or line.name or library_size for line in lines),
    }
    return render(request, "design/details/library.html", context)


def _team_templates(opened: OpenedPlan) -> QuerySet[LibraryEntry]:
    return opened.row.team.library.filter(kind__in=("networks", "node", "vm"))


def _open_editable_plan_or_404(request: PageRequest, code: UUID) -> OpenedPlan:
    """Open the plan for a team member who may edit it, or raise 404.

    Guests are excluded because they must not see the library.
    """
    opened = open_plan(request, code, for_team=True)
    if not opened.editable:
        raise Http404
    return opened


@plan_page
@require_POST
def add_template(request: PageRequest, code: UUID) -> HttpResponse:
    """Apply a network template to the plan, or add nodes or VMs from a template."""
    opened = _open_editable_plan_or_404(request, code)
    version = read_version(request, opened.row)
    plan = plan_as_of(opened.row, version, opened.plan)
    form = AddTemplateForm(request.POST, entries=_team_templates(opened))
    if not form.is_valid():
        return _render_page(request, opened, add_form=form)
    entry: LibraryEntry = form.cleaned_data["entry"]
    part = library.template_of(entry)
    if isinstance(part, Plan):
        plan = apply_network_template(plan, part)
    else:
        used_names = reserved_names(type(part), (plan, *other_clusters(opened.row, request.user)))
        plan = add_items(plan, numbered_copies(part, form.cleaned_data["count"], used_names))
    row = save_from_button(
        request, opened, plan, f"{entry.get_kind_display()} added from the library"
    )
    if row is not None:
        message_done(request, row, f"“{entry.name}” was added to the plan.")
    return redirect(BY_SLUG[SECTION_OF_TEMPLATE[entry.kind]].url(code))


def _hardware_lines(
    opened: OpenedPlan, owner_name: str, search: str = "", data: Mapping[str, Any] | None = None
) -> tuple[list[HardwareLine], int]:
    """Return a ``HardwareLine`` for each hardware model in the plan, and the library's size.

    The size is 0 unless the library has too many entries to list. ``owner_name`` optionally limits
    the lines to one node or array. ``search`` is the text to search the library for, and ``data``
    holds the submitted choice of library entry for each line.
    """
    groups = group_by_model(opened.plan, owner_name)
    lookups = []
    for number, devices in enumerate(groups):
        device_class, _, model = devices.group
        selected_entry = data.get(f"take-{number}", "") if data else ""
        lookups.append(Wanted(SLUGS[device_class], model, selected_entry))
    matches, library_size = library.offer_hardware(opened.row.team, lookups, search)

    lines = []
    for number, (devices, items) in enumerate(zip(groups, matches, strict=True)):
        offers = [(item, _certification_text(item, opened.plan.windows_server)) for item in items]
        lines.append(HardwareLine(number, devices, offers, _is_in_library(devices, items)))
    return lines, library_size


def _is_in_library(devices: ModelGroup, items: Iterable[LibraryItem]) -> bool:
    _, _, model = devices.group
    for item in items:
        if item.entry.name.casefold() == model:
            return not library.adds_to_library(item.model, model_of(devices.first))
    return False


def _is_certified(item: LibraryItem, version: str | None) -> bool:
    """Return whether a model is certified for a Windows Server version, with no recheck due."""
    certification = item.model.get_certification(version)
    if certification is None or version in item.stale:
        return False
    return certification.status == "certified"


def _certification_text(library_item: LibraryItem, version: str | None) -> str:
    """Describe a library model's certification status for a Windows Server version."""
    certification = library_item.model.get_certification(version)
    if certification is None or certification.status is None:
        return "certification not checked"
    status = choices("Certification", "status")[certification.status].lower()
    return f"{status}, recheck due" if version in library_item.stale else status


def _save_to_library(request: PageRequest, opened: OpenedPlan, lines: list[HardwareLine]) -> None:
    line_by_number = {str(line.number): line for line in lines}
    line = line_by_number.get(request.POST["keep"])
    if line is None or not line.name:
        raise Http404
    model = model_of(line.devices.first).without_notes()
    library.save_hardware_models(team=opened.row.team, models=[model], by=request.user)
    messages.success(request, f"{line.name} was saved to the team library.")


def _apply_from_library(
    request: PageRequest, opened: OpenedPlan, lines: list[HardwareLine], owner_name: str
) -> None:
    item_by_group = {}
    for line in lines:
        for item, _ in line.offers:
            if request.POST.get(f"take-{line.number}") == str(item.entry.pk):
                item_by_group[line.devices.group] = item
    if not item_by_group:
        messages.error(request, "Select hardware from the library first.")
        return
    models = {group: item.model for group, item in item_by_group.items()}
    plan = replace_models(opened.plan, models, owner_name)
    row = save_from_button(request, opened, plan, "Applied hardware models from the library")
    if row is None:
        return
    item_by_name = {item.entry.name: item for item in item_by_group.values()}
    for name, item in item_by_name.items():
        if not _is_certified(item, plan.windows_server):
            messages.warning(request, f"{name}: {_certification_text(item, plan.windows_server)}.")
    message_done(
        request, row, f"Library hardware was applied to {len(models)} of {len(lines)} rows."
    )
