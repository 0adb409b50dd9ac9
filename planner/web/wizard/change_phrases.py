"""Puts changed answers into words, for the preview of a change and for the plan's history."""

from collections.abc import Iterator

from planner.comparison.workload import describe_growth, describe_vms
from planner.core.formatting import (
    and_list,
    choice,
    gbps,
    gib,
    pluralize,
    storage_size,
)
from planner.core.labels import lower_first, version_name
from planner.designer.nic_cards import NicKind
from planner.designer.questions.answers import Answers
from planner.designer.questions.project import named_vms
from planner.designer.stages.vms import placeholders
from planner.web.wizard.draft import Draft
from planner.web.wizard.fields import Choice
from planner.web.wizard.step_form import SUGGEST, StepForm

IN_PHRASES = (  # the fields that have a phrase of their own
    *("windows_server", "nodes", "storage", "vm_", "held", "failures", "growth"),
    *("cores", "memory", "capacity", "nics", "speed", "rdma"),
)


def describe_changes(draft: Draft, after: Answers, *, is_first: bool) -> list[str]:
    """Return a phrase for each answer that the user changed, such as "4 nodes instead of 3".

    With ``is_first``, VMs that replace the example VMs are counted in full.
    """
    is_first = is_first and len(placeholders(draft.base)) == len(draft.base.vms)
    phrases = [*_about_workload(draft.before, after, is_first=is_first)]
    phrases += _about_hardware(draft.before, after)
    phrases += [
        _about_field(form, name)
        for form, name in draft.changed_fields
        if not name.startswith(IN_PHRASES)
    ]
    first, *rest = phrases or ["answers confirmed" if draft.is_changed else "design completed"]
    return [first if first.startswith("iSCSI") else first[0].upper() + first[1:], *rest]


def _about_field(form: StepForm, name: str) -> str:
    label = lower_first(form.label(name))
    if name.startswith(SUGGEST):
        return f"“{form.label(name)}” selected"
    if isinstance(form.fields[name], Choice):
        return f"{label} set to “{form.describe(name, form.data[name])}”"
    return f"{label} changed"


def _about_vms(before: Answers, after: Answers, *, is_first: bool) -> list[str]:
    if is_first:
        return [pluralize(sum(vm.count for vm in after.vms), "VM")]
    return [*describe_vms(before.vms, tuple(named_vms(after.vms)))] or ["VM list changed"]


def _about_workload(before: Answers, after: Answers, *, is_first: bool) -> Iterator[str]:
    changed = after.changed_from(before)
    if after.windows_server != before.windows_server:
        yield " instead of ".join(version_name(e.windows_server) for e in (after, before))
    if "vms" in changed:
        yield from _about_vms(before, after, is_first=is_first)
    if "growth_percent" in changed:
        yield describe_growth(before.growth_percent, after.growth_percent)
    if "failures" in changed:
        yield f"{pluralize(after.failures, 'node failure')} to survive instead of {before.failures}"


def _about_hardware(before: Answers, after: Answers) -> Iterator[str]:
    changed = after.changed_from(before)
    if after.nodes != before.nodes:
        yield f"{pluralize(after.nodes, 'node')} instead of {before.nodes}"
    if "cores_per_socket" in changed and after.cores_per_socket:
        yield f"{after.cores_per_socket} cores per socket"
    if "memory_gib" in changed and after.memory_gib:
        yield f"{gib(after.memory_gib)} of memory per node"
    if after.storage != before.storage:
        yield " instead of ".join(choice(e.storage, "Storage.type") for e in (after, before))
    if "usable_gib" in changed and after.usable_gib:
        yield f"{storage_size(after.usable_gib)} of usable capacity"
    elif "usable_gib" in changed and after.storage == before.storage:
        yield "capacity sized for the VMs"
    if len(after.nics) != len(before.nics):
        yield f"{len(after.nics)} NIC ports per node instead of {len(before.nics)}"
    if after.nics != before.nics and (
        len(after.nics) == len(before.nics) or set(after.nics) != set(before.nics)
    ):
        yield f"NICs with {and_list(dict.fromkeys(map(_about_nic, after.nics)))}"


def _about_nic(kind: NicKind) -> str:
    speed_gbps, rdma = kind
    return gbps(speed_gbps) + ("" if rdma == "none" else f" {choice(rdma, 'Nic.rdma')}")
