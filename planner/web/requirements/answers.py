"""The page for changing a plan's quick start answers, with a preview of the effect."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpResponse
from django.shortcuts import redirect, render
from django.views.decorators.http import require_http_methods

from planner.comparison.changed_values import changed_values
from planner.core.formatting import and_list, gib, join_names, plain_text, pluralize
from planner.core.labels import choices
from planner.core.plan import Plan
from planner.rules import check
from planner.schema import Vm
from planner.services.clusters import other_clusters
from planner.services.offers.options import (
    TooManyOptionsError,
    letter_to_add,
    save_in_options,
)
from planner.services.plans.revisions import plan_as_of
from planner.sizing.answers import Answers, AnswersError, VmKind
from planner.sizing.changed_answers import answers_of, change_answers, has_own_vms
from planner.web.findings.change_preview import preview_changes
from planner.web.grid.items import save_from_button
from planner.web.grid.undo import message_done
from planner.web.http import PageRequest, wants_fragment
from planner.web.plan_access import OpenedPlan, open_plan, plan_page, read_version
from planner.web.plans.quick_start_fields import AmountField, select
from planner.web.plans.quick_start_form import GIB_PER_TB, STORAGE
from planner.web.plans.quick_start_vms import COLUMNS
from planner.web.requirements.told_change import summarize_change
from planner.web.requirements.vms_of_options import OptionWithVms, options_with_vms

FIELD_OF = {  # answers whose form field has a different name
    "server": "cores",
    "usable_gib": "capacity",
    "growth_percent": "growth",
}
SIZED = "Leave blank to calculate this value from your VMs"
MAX_KINDS = 12  # more VM types than this must be edited in the VM list
SIZES = {"vcpus": "vCPUs", "memory_gib": "Memory", "disk_gib": "Disk space"}  # per VM
WORDS = {  # phrase for each changed answer; {} is the new value and {was} the old one
    "nodes": "{} nodes instead of {was}",
    "nics": "{} NIC ports per node instead of {was}",
    "cores": "{} cores per processor",
    "memory": "{} GiB of memory per node",
    "storage": "{} instead of {was}",
    "capacity": "{} TB of usable capacity",
    "failures": "Node failure tolerance of {} instead of {was}",
    "growth": "{}% annual growth instead of {was}%",
}


class AnswersForm(forms.Form):
    """Edits the quick start answers that change most often.

    Answers that are not submitted keep the plan's value.
    """

    nodes = AmountField(
        "Nodes", "New nodes will match the existing nodes", limits=(2, 64), example=3
    )
    nics = AmountField("NIC ports", "Number of ports per node", limits=(2, 16), example=4)
    cores = AmountField("Cores per processor", SIZED, limits=(1, 288), example=16, required=False)
    memory = AmountField(
        "Memory per node",
        SIZED,
        limits=(4, 48 * 1024),
        example=512,
        unit="GiB",
        integer=False,
        required=False,
    )
    storage = select("Storage", "", [(each, choices("Storage", "type")[each]) for each in STORAGE])
    capacity = AmountField(
        "Usable capacity",
        SIZED,
        limits=(0.1, 10_000),
        example=40,
        typed_unit="TB",
        integer=False,
        required=False,
    )
    failures = AmountField(
        "Node failures to tolerate",
        "Number of nodes that the cluster can lose and still run all VMs",
        limits=(0, 63),
        example=1,
    )
    growth = AmountField(
        "Annual VM growth",
        "The cluster is sized for three years of growth",
        limits=(0, 100),
        example=10,
        typed_unit="%",
        integer=False,
    )

    def __init__(self, sent: Mapping[str, Any], *, answers: Answers, plan: Plan) -> None:
        self.before = answers
        server, usable_gib = answers.server, answers.usable_gib
        usual = {
            "nodes": answers.nodes,
            "nics": len(answers.nics),
            "cores": server.cores_per_socket,
            "memory": server.memory_gib,
            "storage": answers.storage,
            "capacity": usable_gib and round(usable_gib / GIB_PER_TB, 2),
            "failures": answers.failures,
            "growth": answers.growth_percent,
        }
        self.kinds = answers.vms if len(answers.vms) <= MAX_KINDS and not has_own_vms(plan) else ()
        for index, kind in enumerate(self.kinds):
            usual[f"vms_{index}"] = kind.count
            for size, value in _sizes(kind).items():
                usual[f"vms_{index}_{size}"] = value and round(value, 2)
        self.usual = {name: plain_text(value) for name, value in usual.items()}
        super().__init__({name: sent.get(name, text) for name, text in self.usual.items()})
        for index, kind in enumerate(self.kinds):
            label = f"Quantity for {_name(kind, index)}"
            self.fields[f"vms_{index}"] = AmountField(label, limits=(1, 5000), example=12)
            for size, value in _sizes(kind).items():
                _, maximum, unit = COLUMNS[size]
                self.fields[f"vms_{index}_{size}"] = AmountField(
                    f"{SIZES[size]} for {_name(kind, index)}",
                    limits=(min(value or 1, 1), maximum),
                    example=16,
                    unit=unit,
                    integer=not unit,
                    required=value is not None,
                )
        node = plan.nodes[0]
        for name, now in (
            ("cores", node.processor.cores_per_socket),
            ("memory", node.memory_gib and gib(node.memory_gib)),
        ):
            if now and not self.usual[name]:
                self.fields[name].help_text = f"Currently {now}, based on your VMs"

    @property
    def changed(self) -> list[str]:
        """Return the names of the fields whose values differ from the plan."""
        return [name for name, text in self.usual.items() if self.data[name].strip() != text]

    def answers(self) -> Answers:
        """Return the plan's answers with the changes applied. Call ``is_valid()`` first."""
        given, before = self.cleaned_data, self.before
        capacity = given["capacity"]
        kinds = before.nics + before.nics[-1:] * given["nics"]
        values: dict[str, dict[str, Any]] = {
            "nodes": {"nodes": given["nodes"]},
            "nics": {"nics": kinds[: given["nics"]]},
            "storage": {"storage": given["storage"]},
            "capacity": {"usable_gib": capacity and capacity * GIB_PER_TB},
            "failures": {"failures": given["failures"]},
            "growth": {"growth_percent": given["growth"]},
        }
        server = replace(before.server, cores_per_socket=given["cores"], memory_gib=given["memory"])
        changes = {k: v for name in self.changed for k, v in values.get(name, {}).items()}
        if self.kinds:
            changes["vms"] = tuple(
                _resize(replace(kind, count=given[f"vms_{index}"]), self._changed_sizes(index))
                for index, kind in enumerate(self.kinds)
            )
        return replace(before, server=server, **changes)

    def _changed_sizes(self, index: int) -> dict[str, Any]:
        names = {size: f"vms_{index}_{size}" for size in SIZES}
        return {size: self.cleaned_data[e] for size, e in names.items() if e in self.changed}

    @property
    def vm_rows(self) -> list[tuple[str, list[forms.BoundField], float | None]]:
        """Return (name, form fields, total disk space) for each VM type in the quick start.

        The total is in GiB and is shown read-only. It is None for a VM type with a single disk,
        whose size is edited in a form field instead.
        """
        return [
            (
                kind.name or f"Type {index + 1}",
                [self[f"vms_{index}"], *(self[f"vms_{index}_{size}"] for size in _sizes(kind))],
                None if "disk_gib" in _sizes(kind) else _disks_gib(kind),
            )
            for index, kind in enumerate(self.kinds)
        ]

    def describe_changes(self) -> list[str]:
        """Return a phrase for each changed answer, to be used at the start of a sentence."""
        texts = []
        more = sum(
            self.cleaned_data[f"vms_{index}"] - kind.count for index, kind in enumerate(self.kinds)
        )
        if more:
            texts.append(
                f"{abs(more):,} {'more' if more > 0 else 'fewer'} VM{'s' * (abs(more) > 1)}"
            )
        for index, kind in enumerate(self.kinds):
            sizes = [
                pluralize(value, "vCPU")
                if size == "vcpus"
                else f"{gib(value)} of {size_label.lower()}"
                for size, size_label in SIZES.items()
                if (value := self._changed_sizes(index).get(size))
            ]
            if sizes:
                texts.append(f"{_name(kind, index)} with {and_list(sizes)}")
        for name in self.changed:
            if name in WORDS:
                now, was = self.data[name].strip(), self.usual[name]
                if name == "storage":
                    now, was = (choices("Storage", "type")[each] for each in (now, was))
                texts.append(
                    WORDS[name].format(now, was=was)
                    if now
                    else f"{self[name].label} sized automatically"
                )
        return texts or ["VM changes"]

    def add_answer_error(self, error: AnswersError) -> None:
        field = FIELD_OF.get(error.field, error.field)
        self.add_error(field if field in self.fields else None, error.message)


def _name(kind: VmKind | Vm, index: int) -> str:
    return kind.name or f"VM type {index + 1}"


def _sizes(kind: VmKind | Vm) -> dict[str, float | None]:
    """Return the editable sizes of a VM type: vCPUs, memory and the size of a single disk.

    VMs with several disks have their disks edited in the VM list instead.
    """
    sizes = {"vcpus": kind.vcpus, "memory_gib": kind.memory_gib}
    if isinstance(kind, VmKind):
        return sizes | {"disk_gib": kind.disk_gib}
    return sizes | ({"disk_gib": kind.disks[0].size_gib} if len(kind.disks) == 1 else {})


def _resize(kind: VmKind | Vm, sizes: dict[str, Any]) -> VmKind | Vm:
    if isinstance(kind, Vm) and "disk_gib" in sizes:
        disk = replace(kind.disks[0], size_gib=sizes.pop("disk_gib"))
        return replace(kind, disks=(disk,), **sizes)
    return replace(kind, **sizes)


def _disks_gib(kind: VmKind | Vm) -> float:
    return sum(disk.size_gib or 0 for disk in kind.disks) if isinstance(kind, Vm) else kind.disk_gib


@plan_page
@require_http_methods(["GET", "HEAD", "POST"])
def page(request: PageRequest, code: UUID) -> HttpResponse:
    """Preview the effect of changed answers, as a fragment for htmx, or save them on POST."""
    opened = open_plan(request, code)
    plan = opened.plan
    if request.method == "POST":
        version = read_version(request, opened.row)
        if version != opened.row.version:
            plan = plan_as_of(opened.row, version, plan)
    name = "requirements/_answers.html" if wants_fragment(request) else "requirements/answers.html"
    context: dict[str, Any] = {"row": opened.row, "plan": plan, "editable": opened.editable}
    answers = answers_of(plan)
    if answers is None:
        return render(request, name, context)
    answers = replace(answers, others=other_clusters(opened.row, request.user))
    sent = request.POST if request.method == "POST" else request.GET
    form = AnswersForm(sent, answers=answers, plan=plan)
    changed = _apply_answers(plan, form)
    context["form"] = form
    if changed is None or changed == plan:
        return render(request, name, context)
    options = tuple(options_with_vms(request, opened, answers, form.answers()))
    if request.method == "POST" and (
        saved := _save_answers(request, opened, changed, form, options)
    ):
        return saved
    before, after = (check(each, *opened.terms) for each in (plan, changed))
    preview = preview_changes(before, after, code)
    with_price = not opened.is_guest
    context |= {
        "outlook": preview,
        "told": summarize_change(
            form.describe_changes(), opened.row, preview, with_price=with_price
        ),
        "differences": changed_values(plan, replace(changed, assumed=plan.assumed)),
        "options": [(each, each.effect(with_price=with_price)) for each in options],
        "letter": letter_to_add(opened.row) if opened.edits_for_team else "",
    }
    return render(request, name, context)


def _apply_answers(plan: Plan, form: AnswersForm) -> Plan | None:
    """Return the plan updated for the changed quick start answers, or None if they are invalid."""
    if not form.is_valid():
        return None
    try:
        return change_answers(plan, form.answers())
    except AnswersError as error:
        form.add_answer_error(error)
        return None


def _save_answers(
    request: PageRequest,
    opened: OpenedPlan,
    plan: Plan,
    form: AnswersForm,
    options: Sequence[OptionWithVms],
) -> HttpResponse | None:
    """Save the plan that results from changed quick start answers, and redirect to it.

    It replaces the current plan, or becomes a new option (an alternative plan) if the user chose
    that. The changed VMs are also saved to those of the existing ``options`` that the user
    selected. If one of them cannot take the VMs, save nothing and return None.
    """
    as_option = "as_option" in request.POST
    if as_option:
        open_plan(request, opened.row.code, for_team=True)
    ticked = set(request.POST.getlist("also"))
    wanted = [each for each in options if each.code in ticked and (as_option or not each.is_opened)]
    if refused := [each for each in wanted if each.plan is None]:
        name, why = refused[0].name, refused[0].refusal
        messages.error(
            request, f"Nothing was saved because the VM changes cannot be applied to {name}. {why}"
        )
        return None
    summary = (
        f"Quick start answers changed: {join_names(str(form[each].label) for each in form.changed)}"
    )
    others = {each.row: each.plan for each in wanted if each.plan}
    save = partial(save_in_options, others=others, as_option=as_option)
    try:
        row = save_from_button(request, opened, plan, summary=summary, save=save)
    except TooManyOptionsError:
        messages.error(
            request,
            "Nothing was saved because this plan has reached the limit of 26 options, including "
            "deleted options.",
        )
        return None
    if row is None:
        return redirect("plan-requirements-answers", opened.row.code)
    if as_option:
        messages.success(request, f"Saved as option {row.letter}.")
    else:
        message_done(request, row, f"{summary}.")
    if wanted:
        text = f"The VM changes were also applied to {and_list(each.name for each in wanted)}."
        messages.success(request, text)
    return redirect("plan", row.code)
