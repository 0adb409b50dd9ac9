"""Asks which volume holds each VM, and saves the answers in Today."""

import hashlib
from uuid import UUID

from django import forms
from django.http import Http404, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.engine.change_plan.effects.vm_files import vm_volumes
from planner.engine.change_plan.guesses import FACT_BY_KEY
from planner.engine.core.paths import Names, find_value, path
from planner.engine.core.plan import Plan
from planner.engine.designer.changes.answered_facts import with_answers
from planner.engine.schema import Vm, VmDisk
from planner.models import Action
from planner.services.plans.today import today_of
from planner.web.design.storage.volume_table import NOT_KNOWN
from planner.web.http.recovered_input import take_input
from planner.web.http.requests import PageRequest
from planner.web.parts.grid.items import save_from_button
from planner.web.parts.grid.undo import message_done
from planner.web.parts.plan_access import OpenedPlan, open_plan, read_version, recoverable_form_page

FACT = FACT_BY_KEY["vm-volumes"]
MAX_FIELDS = 200  # The others are asked once these are answered.
OUTDATED = "Today has changed since you opened this page. Check your answers, and save them again."


class VmVolumesForm(forms.Form):
    """Has a field for each disk whose volume is open, and for each VM that lists no disks.

    No guess is preselected, because saving the form would then confirm it.
    """

    def __init__(self, data: QueryDict | None, today: Plan) -> None:
        super().__init__(data)
        self.today = today
        open_places = FACT.open_places(today)
        self.later_count = len(open_places[MAX_FIELDS:])
        self.places: dict[str, Names] = {}
        for names in open_places[:MAX_FIELDS]:
            key = f"volume-{hashlib.sha256(path(*names).encode()).hexdigest()[:16]}"
            self.places[key] = names
            vm = find_value(today, names[:2])
            self.fields[key] = self._field(vm, find_value(today, names[:-1]) if vm.disks else None)

    def _field(self, vm: Vm, disk: VmDisk | None) -> forms.ChoiceField:
        label = f"{vm.name} ({vm.count} VMs)" if vm.count > 1 else vm.name
        if disk and len(vm.disks) > 1:
            label += f", {disk.name}"
        volumes = vm_volumes(self.today)
        if disk and disk.format == "pass_through":
            volumes = [lun for lun in self.today.storage.volumes if lun.purpose == "pass_through"]
        choices = [("", NOT_KNOWN), *((volume.name, volume.name) for volume in volumes)]
        return forms.ChoiceField(label=label, choices=choices, required=False)

    def corrected_plan(self) -> Plan:
        values: dict[Names, object] = {}
        for key, names in self.places.items():
            if volume := self.cleaned_data[key]:
                lists_no_disks = names[-1] == "disks"
                values[names] = (VmDisk(name="OS", volume=volume),) if lists_no_disks else volume
                values[(*names[:2], "more_volumes")] = ()
        return with_answers(self.today, values) if values else self.today


@recoverable_form_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    opened = open_plan(request, code, Action.EDIT)
    back = redirect("plan-wizard-result", code)
    row = today_of(opened.row, request.user, Action.EDIT) if opened.plan.is_change else opened.row
    if row is None:
        raise Http404
    today = open_plan(request, row.code, Action.EDIT)
    if not (today.editable and today.plan.is_existing):
        return back
    is_post = request.method == "POST"
    form = VmVolumesForm(request.POST if is_post else take_input(request), today.plan)
    if not form.fields or (is_post and form.is_valid() and _save(request, today, form)):
        return back
    context = {
        "row": opened.row,
        "answered_row": today.row,
        "fact": FACT,
        "form": form,
        "restored": form.is_bound and not is_post,
        "has_groups": any(vm.count > 1 for vm in today.plan.vms),
    }
    return render(request, "design/storage/vm_volumes.html", context)


def _save(request: PageRequest, today: OpenedPlan, form: VmVolumesForm) -> bool:
    if read_version(request, today.row) != today.row.version:
        form.add_error(None, OUTDATED)
        return False
    plan = form.corrected_plan()
    if plan == today.plan:
        return True
    saved = save_from_button(request, today, plan, f"Answered “{FACT.question}”")
    if saved:
        message_done(request, saved, "Saved the VMs' volumes in Today.")
    return saved is not None
